package io.capstan.cql.protocol;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.CqlType.*;
import io.capstan.cql.type.Scalar;
import java.util.StringJoiner;
import java.util.UUID;

/// Writes types as the protocol describes columns. Version 4 has no numbers for durations and
/// vectors, so they go by the names of Cassandra's classes, as drivers expect.
final class TypeOptions {
    private static final int CUSTOM = 0;

    private TypeOptions() {}

    static void write(BodyWriter out, CqlType type) {
        switch (type) {
            case VectorType _ -> out.int16(CUSTOM).string(className(type));
            case Scalar scalar when scalar == Scalar.DURATION ->
                    out.int16(CUSTOM).string(className(type));
            case Scalar scalar -> out.int16(scalar.id());
            case ListType _ -> out.int16(0x20);
            case MapType _ -> out.int16(0x21);
            case SetType _ -> out.int16(0x22);
            case UserType user ->
                    out.int16(0x30)
                            .string(user.keyspace())
                            .string(user.name())
                            .int16(user.names().size());
            case TupleType tuple -> out.int16(0x31).int16(tuple.fields().size());
        }
        for (int i = 0; i < type.parts().size() && !(type instanceof VectorType); i++) {
            if (type instanceof UserType user) out.string(user.names().get(i));
            write(out, type.partAt(i));
        }
    }

    private static String className(CqlType type) {
        var parts = new StringJoiner(",", "(", ")");
        if (type instanceof UserType user)
            parts.add(user.keyspace()).add(Bytes.utf8(user.name()).hex());
        for (int i = 0; i < type.parts().size(); i++) {
            parts.add(
                    (type instanceof UserType user
                                    ? Bytes.utf8(user.names().get(i)).hex() + ":"
                                    : "")
                            + className(type.partAt(i)));
        }
        return "org.apache.cassandra.db.marshal."
                + switch (type) {
                    case Scalar scalar -> scalarClass(scalar) + "Type";
                    case VectorType vector ->
                            "VectorType("
                                    + className(vector.element())
                                    + " , "
                                    + vector.dimension()
                                    + ")";
                    case ListType _, MapType _, SetType _, UserType _, TupleType _ ->
                            type.getClass().getSimpleName() + parts;
                };
    }

    private static String scalarClass(Scalar type) {
        return switch (type) {
            case BIGINT -> "Long";
            case BLOB -> "Bytes";
            case COUNTER -> "CounterColumn";
            case INT -> "Int32";
            case UUID -> "UUID";
            case TEXT -> "UTF8";
            case VARINT -> "Integer";
            case TIMEUUID -> "TimeUUID";
            case INET -> "InetAddress";
            case DATE -> "SimpleDate";
            case SMALLINT -> "Short";
            case TINYINT -> "Byte";
            case ASCII, BOOLEAN, DECIMAL, DOUBLE, FLOAT, TIMESTAMP, TIME, DURATION ->
                    type.name().charAt(0) + type.toString().substring(1);
        };
    }
}
