package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.jsonpath.JsonPath;

/// The type `jsonpath`. Its binary format is a version byte and the text.
final class JsonPathType implements TypeHandler<JsonPath> {
    private static final int VERSION = 1;

    /// An estimate of the tree's heap for each character of its text.
    private static final int CHARACTER_BYTES = 32;

    @Override
    public Class<JsonPath> valueClass() {
        return JsonPath.class;
    }

    @Override
    public JsonPath parse(SqlType type, String text, TypeContext context) {
        context.reserveValue((long) CHARACTER_BYTES * text.length());
        return JsonPath.parse(text);
    }

    @Override
    public String format(SqlType type, JsonPath value, TypeContext context) {
        return value.text();
    }

    @Override
    public JsonPath receive(WireReader in, SqlType type, TypeContext context) {
        int version = in.u8();
        if (version != VERSION)
            throw new SqlException(
                    SqlState.INVALID_BINARY_REPRESENTATION,
                    "unsupported jsonpath version number: " + version);
        return parse(type, Utf8.decode(in.raw(in.remaining())), context);
    }

    @Override
    public void send(WireWriter out, SqlType type, JsonPath value, TypeContext context) {
        out.u8(VERSION).raw(Bytes.utf8(value.text()));
    }

    @Override
    public boolean isComparable() {
        return false;
    }

    @Override
    public long sizeBytes(JsonPath value) {
        return (long) CHARACTER_BYTES * value.text().length();
    }
}
