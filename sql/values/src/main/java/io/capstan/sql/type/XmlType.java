package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import org.jspecify.annotations.Nullable;

/// The type `xml`. A value is well-formed content, and is stored as it was written.
final class XmlType implements TypeHandler<String> {
    @Override
    public Class<String> valueClass() {
        return String.class;
    }

    @Override
    public String parse(SqlType type, String text, TypeContext context) {
        return XmlText.check(text, false, context);
    }

    @Override
    public String format(SqlType type, String value, TypeContext context) {
        return XmlText.forClient(value);
    }

    @Override
    public String receive(WireReader in, SqlType type, TypeContext context) {
        ValueLimits.checkLength(in.remaining());
        return parse(type, Utf8.decode(in.raw(in.remaining())), context);
    }

    @Override
    public void send(WireWriter out, SqlType type, String value, TypeContext context) {
        store(out, type, XmlText.forClient(value));
    }

    @Override
    public void store(WireWriter out, SqlType type, String value) {
        out.raw(Bytes.utf8(value));
    }

    @Override
    public String load(WireReader in, SqlType type) {
        return in.raw(in.remaining()).utf8();
    }

    @Override
    public boolean isComparable() {
        return false;
    }

    @Override
    public @Nullable Conversion conversion(SqlType from, SqlType to) {
        return to.isText() && !to.is(SqlType.NAME)
                ? Conversion.immutable(CastContext.ASSIGNMENT, value -> value)
                : null;
    }
}
