package io.capstan.cql.schema;

import static java.util.Objects.requireNonNull;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyReader;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.error.ErrorKind;
import io.capstan.cql.syntax.Definition;
import io.capstan.cql.syntax.Definition.Property;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.CqlType.*;
import io.capstan.cql.type.Scalar;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The stored form of a keyspace. A user type is written once, after those that it uses; elsewhere
/// only its name is.
public final class KeyspaceCodec {
    private static final int FORMAT_VERSION = 1;
    private static final List<Column.Role> ROLES = List.of(Column.Role.values());
    private static final List<Index.Part> PARTS = List.of(Index.Part.values());
    private static final int LIST = 0x20;
    private static final int MAP = 0x21;
    private static final int SET = 0x22;
    private static final int USER = 0x30;
    private static final int TUPLE = 0x31;
    private static final int VECTOR = 0x32;

    private final BodyReader in;
    private final SortedMap<String, UserType> types = new TreeMap<>();

    private KeyspaceCodec(Bytes stored) {
        in = new BodyReader(stored, ErrorKind.SERVER, "stored keyspace");
    }

    public static Bytes encode(Keyspace keyspace) {
        var out =
                new BodyWriter()
                        .int8(FORMAT_VERSION)
                        .string(keyspace.name())
                        .int8(keyspace.durableWrites() ? 1 : 0);
        writeEntries(out, keyspace.replication());
        writeAll(
                out,
                typesInOrder(keyspace),
                type -> {
                    out.string(type.name()).strings(type.names());
                    type.fields().forEach(field -> writeType(out, field));
                });
        writeAll(out, keyspace.tables().values(), table -> writeTable(out, table));
        return out.toBytes();
    }

    /// Each type comes after those inside it.
    public static List<UserType> typesInOrder(Keyspace keyspace) {
        return keyspace.types().values().stream()
                .sorted(Comparator.comparingInt(KeyspaceCodec::userDepth))
                .toList();
    }

    private static int userDepth(CqlType type) {
        return type.parts().stream().mapToInt(KeyspaceCodec::userDepth).max().orElse(0)
                + (type instanceof UserType ? 1 : 0);
    }

    private static void writeTable(BodyWriter out, Table table) {
        out.string(table.name()).raw(table.id()).string(table.storage()).int32(table.nextId());
        for (List<Column> columns : List.of(table.columns(), table.dropped())) {
            writeAll(
                    out,
                    columns,
                    column -> {
                        out.int32(column.id()).string(column.name());
                        writeType(out, column.type());
                        out.int8(ROLES.indexOf(column.role()))
                                .int32(column.position())
                                .int8(column.descending() ? 1 : 0);
                    });
        }
        writeAll(
                out,
                table.indexes(),
                index ->
                        out.raw(index.id())
                                .string(index.name())
                                .int32(index.column())
                                .int8(PARTS.indexOf(index.part()))
                                .string(index.attachedAs())
                                .int8(index.built() ? 1 : 0));
        writeAll(
                out,
                table.options().entrySet(),
                option -> {
                    out.string(option.getKey());
                    switch (option.getValue()) {
                        case Definition.Text(String value) -> out.int8(0).string(value);
                        case Definition.Entries(Map<String, String> values) ->
                                writeEntries(out.int8(1), values);
                    }
                });
    }

    private static void writeType(BodyWriter out, CqlType type) {
        out.int8(type.isMultiCell() ? 0 : 1);
        switch (type) {
            case Scalar scalar -> out.int8(scalar.id());
            case UserType user -> out.int8(USER).string(user.name());
            case ListType _ -> out.int8(LIST);
            case SetType _ -> out.int8(SET);
            case MapType _ -> out.int8(MAP);
            case TupleType tuple -> out.int8(TUPLE).int32(tuple.fields().size());
            case VectorType vector -> out.int8(VECTOR).int32(vector.dimension());
        }
        if (!(type instanceof UserType)) type.parts().forEach(part -> writeType(out, part));
    }

    private static void writeEntries(BodyWriter out, Map<String, String> entries) {
        writeAll(
                out,
                entries.entrySet(),
                entry -> out.string(entry.getKey()).string(entry.getValue()));
    }

    private static <T> void writeAll(BodyWriter out, Collection<T> elements, Consumer<T> write) {
        out.int32(elements.size());
        elements.forEach(write);
    }

    public static Keyspace decode(Bytes stored) {
        return new KeyspaceCodec(stored).keyspace();
    }

    private Keyspace keyspace() {
        int version = in.int8();
        if (version != FORMAT_VERSION)
            throw new CqlException(
                    ErrorKind.SERVER,
                    "a keyspace is stored in format "
                            + version
                            + ", which this release cannot read");
        String name = in.string();
        boolean durable = in.int8() == 1;
        SortedMap<String, String> replication = readMap(in::string);
        for (int left = in.int32(); left > 0; left--) {
            String type = in.string();
            List<String> names = in.strings();
            types.put(
                    type, new UserType(name, type, names, repeat(names.size(), this::type), false));
        }
        var tables = new TreeMap<String, Table>();
        for (Table table : repeat(in.int32(), () -> table(name))) tables.put(table.name(), table);
        return new Keyspace(name, replication, durable, types, tables);
    }

    private Table table(String keyspace) {
        return new Table(
                keyspace,
                in.string(),
                in.raw(16),
                in.string(),
                in.int32(),
                new Table.Parts(
                        repeat(in.int32(), this::column),
                        repeat(in.int32(), this::column),
                        repeat(in.int32(), this::index),
                        readMap(this::property)));
    }

    private Column column() {
        return new Column(
                in.int32(), in.string(), type(), ROLES.get(in.int8()), in.int32(), in.int8() == 1);
    }

    private Index index() {
        return new Index(
                in.raw(4),
                in.string(),
                in.int32(),
                PARTS.get(in.int8()),
                in.string(),
                in.int8() == 1);
    }

    private Property property() {
        return in.int8() == 0
                ? new Definition.Text(in.string())
                : new Definition.Entries(readMap(in::string));
    }

    private CqlType type() {
        boolean frozen = in.int8() == 1;
        int id = in.int8();
        return switch (id) {
            case LIST -> new ListType(type(), frozen);
            case SET -> new SetType(type(), frozen);
            case MAP -> new MapType(type(), type(), frozen);
            case TUPLE -> new TupleType(repeat(in.int32(), this::type));
            case VECTOR -> {
                int dimension = in.int32();
                yield new VectorType(type(), dimension);
            }
            case USER -> {
                UserType user = requireNonNull(types.get(in.string()));
                yield frozen ? user.freeze() : user;
            }
            default ->
                    Stream.of(Scalar.values())
                            .filter(scalar -> scalar.id() == id)
                            .findFirst()
                            .orElseThrow();
        };
    }

    private <T> SortedMap<String, T> readMap(Supplier<T> value) {
        var map = new TreeMap<String, T>();
        for (int left = in.int32(); left > 0; left--) map.put(in.string(), value.get());
        return map;
    }

    private static <T> List<T> repeat(int count, Supplier<T> element) {
        var elements = new ArrayList<T>();
        for (int i = 0; i < count; i++) elements.add(element.get());
        return elements;
    }
}
