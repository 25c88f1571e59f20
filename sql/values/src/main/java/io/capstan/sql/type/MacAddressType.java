package io.capstan.sql.type;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.type.network.MacAddress;
import org.jspecify.annotations.Nullable;

/// The types `macaddr` and `macaddr8`, by their length in bytes.
record MacAddressType(int length) implements TypeHandler<MacAddress> {
    @Override
    public Class<MacAddress> valueClass() {
        return MacAddress.class;
    }

    @Override
    public MacAddress parse(SqlType type, String text, TypeContext context) {
        MacAddress value = MacAddress.parse(text, length);
        if (value == null) throw TextFormat.invalid(type, text);
        return value;
    }

    @Override
    public String format(SqlType type, MacAddress value, TypeContext context) {
        return value.toString();
    }

    @Override
    public MacAddress receive(WireReader in, SqlType type, TypeContext context) {
        MacAddress value = read(in, in.remaining() == 6 ? 6 : length);
        return length == 8 ? value.lengthened() : value;
    }

    @Override
    public MacAddress load(WireReader in, SqlType type) {
        return read(in, in.remaining() == 6 ? 6 : 8);
    }

    @Override
    public void send(WireWriter out, SqlType type, MacAddress value, TypeContext context) {
        out.raw(value.bytes());
    }

    @Override
    public void writeKey(WireWriter out, SqlType type, MacAddress value) {
        out.raw(value.bytes());
    }

    @Override
    public @Nullable Conversion conversion(SqlType from, SqlType to) {
        if (from.kind() == TypeKind.MACADDR && to.kind() == TypeKind.MACADDR8)
            return Conversion.immutable(
                    CastContext.IMPLICIT, value -> ((MacAddress) value).lengthened());
        return from.kind() == TypeKind.MACADDR8 && to.kind() == TypeKind.MACADDR
                ? Conversion.immutable(
                        CastContext.IMPLICIT, value -> ((MacAddress) value).shortened())
                : null;
    }

    private static MacAddress read(WireReader in, int count) {
        long bits = 0;
        for (int i = 0; i < count; i++) bits = (bits << Byte.SIZE) | in.u8();
        return new MacAddress(count, bits);
    }
}
