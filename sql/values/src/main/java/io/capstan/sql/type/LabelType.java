package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import java.util.function.Function;

/// The types `ltree`, `lquery` and `ltxtquery`. A value's text is its `toString`, and its binary
/// format is a version byte and that text.
record LabelType<V>(Class<V> valueClass, Function<String, V> parser) implements TypeHandler<V> {
    private static final int VERSION = 1;

    /// An estimate of a value's heap for each character of its text.
    private static final long HEAP_PER_CHARACTER = 32;

    @Override
    public V parse(SqlType type, String text, TypeContext context) {

        context.reserveValue(HEAP_PER_CHARACTER * text.length());
        return parser.apply(text);
    }

    @Override
    public String format(SqlType type, V value, TypeContext context) {
        return value.toString();
    }

    @Override
    public V receive(WireReader in, SqlType type, TypeContext context) {
        int version = in.u8();
        if (version != VERSION)
            throw SqlErrors.of(
                    SqlState.INVALID_BINARY_REPRESENTATION,
                    "unsupported %s version number %s",
                    type.name(),
                    version);
        return parse(type, Utf8.decode(in.raw(in.remaining())), context);
    }

    @Override
    public void send(WireWriter out, SqlType type, V value, TypeContext context) {
        store(out.u8(VERSION), type, value);
    }

    @Override
    public void store(WireWriter out, SqlType type, V value) {
        out.raw(Bytes.utf8(value.toString()));
    }

    @Override
    public V load(WireReader in, SqlType type) {
        return parser.apply(in.raw(in.remaining()).utf8());
    }

    @Override
    public boolean isComparable() {
        return valueClass == LabelPath.class;
    }

    /// Label by label, so that a node's descendants follow it.
    @Override
    public void writeKey(WireWriter out, SqlType type, V value) {
        for (String label : ((LabelPath) value).labels()) KeyEncoding.bytes(out, Bytes.utf8(label));
        out.u8(0);
    }

    @Override
    public long sizeBytes(V value) {
        return HEAP_PER_CHARACTER * (1 + value.toString().length());
    }
}
