package io.capstan.sql.schema;

import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.relation.Bindings;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.ValueEncoding;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The stored form of the parts that several catalog entries have: lists, types, expressions and
/// columns.
final class FieldCodec {
    private static final int NO_DEFAULT = 0;
    private static final int VALUE = 1;
    private static final int IDENTITY = 2;
    private static final int GENERATED = 3;

    /// Added to the oid of a type that a collation follows.
    private static final long HAS_COLLATION = 1L << 32;

    private FieldCodec() {}

    static <T> void writeList(WireWriter out, List<T> items, BiConsumer<WireWriter, T> writer) {
        out.varint(items.size());
        for (T item : items) writer.accept(out, item);
    }

    static <T> List<T> readList(WireReader in, Function<WireReader, T> reader) {
        List<T> items = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) items.add(reader.apply(in));
        return items;
    }

    static void writeNumbers(WireWriter out, List<Integer> numbers) {
        writeList(out, numbers, (_, number) -> out.varint(number));
    }

    static List<Integer> readNumbers(WireReader in) {
        return readList(in, WireReader::varintAsInt);
    }

    /// Reads a constant that was stored by name, so that reordering an enum changes no format.
    static <E extends Enum<E>> E readConstant(WireReader in, E[] constants) {
        String name = in.text();
        for (E constant : constants) {
            if (constant.name().equals(name)) return constant;
        }
        throw new MalformedDataException("the catalog has the unknown constant " + name);
    }

    static void writeType(WireWriter out, SqlType type) {
        Collation collation = type.collation();
        out.varint(type.unsignedOid() | (collation == null ? 0 : HAS_COLLATION)).i32(type.typmod());
        if (collation != null) CollationDefinition.writeUse(out, collation);
    }

    static SqlType readType(WireReader in) {
        long header = in.varint();
        SqlType type = readType(header & ~HAS_COLLATION, in);
        return (header & HAS_COLLATION) == 0
                ? type
                : type.withStoredCollation(CollationDefinition.readUse(in));
    }

    private static SqlType readType(long oid, WireReader in) {
        if (oid >= SqlCatalog.FIRST_USER_OID)
            return SqlType.unlinked((int) oid).withTypmod(in.i32());
        return SqlType.byOid(oid)
                .orElseThrow(
                        () -> new MalformedDataException("the catalog has the unknown type " + oid))
                .withTypmod(in.i32());
    }

    /// Bindings come first, behind an empty text, which no expression has.
    static void writeExpression(WireWriter out, StoredExpression expression) {
        if (expression.bindings().areRecorded())
            writeNumbers(out.text(""), expression.bindings().numbers());
        writeNumbers(out.text(expression.sql()), expression.columns());
    }

    static StoredExpression readExpression(WireReader in) {
        String sql = in.text();
        if (!sql.isEmpty()) return new StoredExpression(sql, readNumbers(in));
        Bindings bindings = Bindings.read(readNumbers(in));
        return new StoredExpression(in.text(), readNumbers(in), bindings);
    }

    static void writeOptional(WireWriter out, @Nullable StoredExpression expression) {
        out.bool(expression != null);
        if (expression != null) writeExpression(out, expression);
    }

    static @Nullable StoredExpression readOptional(WireReader in) {
        return in.bool() ? readExpression(in) : null;
    }

    static void writeColumn(WireWriter out, TableColumn column) {
        writeType(out, column.type());
        out.varint(column.number()).text(column.name()).bool(column.notNull());
        switch (column.defaultValue()) {
            case ColumnDefault.None _ -> out.u8(NO_DEFAULT);
            case ColumnDefault.Value value -> {
                writeExpression(out.u8(VALUE), value.expression());
                out.varint(value.sequenceOid());
            }
            case ColumnDefault.Identity identity ->
                    out.u8(IDENTITY).varint(identity.sequenceOid()).bool(identity.always());
            case ColumnDefault.Generated generated ->
                    writeExpression(out.u8(GENERATED), generated.expression());
        }
        ValueEncoding.write(out, column.type(), column.missingValue());
    }

    static TableColumn readColumn(WireReader in) {
        SqlType type = readType(in);
        return new TableColumn(
                in.varintAsInt(),
                in.text(),
                type,
                in.bool(),
                readDefault(in),
                ValueEncoding.read(in, type));
    }

    private static ColumnDefault readDefault(WireReader in) {
        return switch (in.u8()) {
            case NO_DEFAULT -> ColumnDefault.NONE;
            case VALUE -> new ColumnDefault.Value(readExpression(in), in.varintAsInt());
            case IDENTITY -> new ColumnDefault.Identity(in.varintAsInt(), in.bool());
            case GENERATED -> new ColumnDefault.Generated(readExpression(in));
            default -> throw new MalformedDataException("a column has an unknown kind of default");
        };
    }
}
