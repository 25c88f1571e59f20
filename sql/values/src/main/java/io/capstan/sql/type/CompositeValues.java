package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads, converts and stores the values of composite types.
///
/// A stored value has the number and the value of each field that is not NULL. A reader skips the
/// numbers that it does not know, so adding or dropping an attribute rewrites no row. These bytes
/// are stored: never change them.
public final class CompositeValues {
    private CompositeValues() {}

    static Bytes encode(SqlType type, RecordValue row) {
        var out = new WireWriter();
        List<Integer> numbers = numbers(type);
        for (int i = 0; i < Math.min(numbers.size(), row.values().size()); i++) {
            Object value = row.values().get(i);
            if (value != null)
                ValueEncoding.write(out.varint(numbers.get(i)), type.fields().get(i).type(), value);
        }
        return out.take();
    }

    static RecordValue decode(SqlType type, WireReader in) {
        List<Integer> numbers = numbers(type);
        @Nullable Object[] values = new Object[numbers.size()];
        while (in.remaining() > 0) {
            int position = numbers.indexOf(in.varintAsInt());
            if (position < 0) ValueEncoding.skip(in);
            else values[position] = ValueEncoding.read(in, type.fields().get(position).type());
        }
        return new RecordValue(type.fields(), Arrays.asList(values));
    }

    private static List<Integer> numbers(SqlType type) {
        if (type.definition() instanceof CompositeType composite) return composite.numbers();
        throw new IllegalArgumentException("anonymous records are not stored");
    }

    /// Converts each field as an assignment does.
    public static RecordValue convert(RecordValue row, SqlType type, TypeContext context) {
        if (row.fields().equals(type.fields())) return row;
        requireFieldCount(row.fields().size(), type);
        List<@Nullable Object> values = new ArrayList<>();
        for (int i = 0; i < row.fields().size(); i++) {
            int index = i;
            SqlType from = row.fields().get(i).type();
            Cast cast =
                    Casts.find(from, type.fields().get(i).type(), CastContext.ASSIGNMENT)
                            .orElseThrow(() -> cannotCastField(from, type, index));
            values.add(cast.apply(row.values().get(i), context));
        }
        return new RecordValue(type.fields(), values);
    }

    public static void requireFieldCount(int count, SqlType type) {
        if (count != type.fields().size())
            throw cannotCast(type)
                    .withDetail(
                            "Input has too "
                                    + (count < type.fields().size() ? "few" : "many")
                                    + " columns.");
    }

    public static SqlException cannotCastField(SqlType from, SqlType row, int index) {
        return cannotCast(row)
                .withDetail(
                        SqlErrors.format(
                                "Cannot cast type %s to %s in column %s.",
                                from.displayName(),
                                row.fields().get(index).type().displayName(),
                                index + 1));
    }

    private static SqlException cannotCast(SqlType type) {
        return SqlErrors.of(
                SqlState.CANNOT_COERCE, "cannot cast type record to %s", type.displayName());
    }

    /// Reads `(1,"a b",)`.
    static RecordValue parse(SqlType type, String text, TypeContext context) {
        if (type.definition() == null) throw TextFormat.recordInput();
        int at = skipSpaces(text, 0);
        if (!text.startsWith("(", at++)) throw malformed(text, "Missing left parenthesis.");
        List<@Nullable Object> values = new ArrayList<>();
        for (SqlType.Field field : type.fields()) {
            if (!values.isEmpty() && !text.startsWith(",", at++))
                throw malformed(text, "Too few columns.");
            var content = new StringBuilder();
            int end = readField(text, at, content);
            values.add(
                    end == at
                            ? Domains.<@Nullable Object>check(field.type(), null, context)
                            : TextFormat.parse(field.type(), content.toString(), context));
            at = end;
        }
        if (!text.startsWith(")", at++)) throw malformed(text, "Too many columns.");
        if (skipSpaces(text, at) < text.length())
            throw malformed(text, "Junk after right parenthesis.");
        return new RecordValue(type.fields(), values);
    }

    /// Returns the position of the comma or parenthesis that ends the field.
    private static int readField(String text, int start, StringBuilder content) {
        boolean quoted = false;
        for (int at = start; at < text.length(); at++) {
            char next = text.charAt(at);
            if (!quoted && (next == ',' || next == ')')) return at;
            boolean escapes = next == '\\' || (quoted && text.startsWith("\"\"", at));
            if (escapes && ++at < text.length()) content.append(text.charAt(at));
            else if (next == '"') quoted = !quoted;
            else content.append(next);
        }
        throw malformed(text, "Unexpected end of input.");
    }

    private static int skipSpaces(String text, int start) {
        int at = start;
        while (at < text.length() && Texts.isSpace(text.charAt(at))) at++;
        return at;
    }

    private static SqlException malformed(String text, String detail) {
        return SqlErrors.of(
                        SqlState.INVALID_TEXT_REPRESENTATION,
                        "malformed record literal: \"%s\"",
                        text)
                .withDetail(detail);
    }

    /// Reads the binary format.
    static RecordValue read(WireReader in, SqlType type, TypeContext context) {
        if (type.definition() == null) throw TextFormat.recordInput();
        int count = in.i32();
        if (count != type.fields().size())
            throw SqlErrors.of(
                    SqlState.DATATYPE_MISMATCH,
                    "wrong number of columns: %s, expected %s",
                    count,
                    type.fields().size());
        List<@Nullable Object> values = new ArrayList<>();
        for (SqlType.Field field : type.fields()) {
            int oid = in.i32();
            if (oid != field.type().oid())
                throw SqlErrors.of(
                        SqlState.DATATYPE_MISMATCH,
                        "binary data has type %s instead of expected %s in record column %s",
                        Integer.toUnsignedString(oid),
                        field.type().unsignedOid(),
                        values.size() + 1);
            int length = in.i32();
            if (length < -1 || length > in.remaining())
                throw BinaryFormat.invalid("insufficient data left in message");
            values.add(
                    length < 0
                            ? Domains.<@Nullable Object>check(field.type(), null, context)
                            : BinaryFormat.decode(field.type(), in.raw(length), context));
        }
        return new RecordValue(type.fields(), values);
    }
}
