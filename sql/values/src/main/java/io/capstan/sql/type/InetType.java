package io.capstan.sql.type;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.network.Inet;
import io.capstan.sql.type.network.InetText;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/// The types `inet` and `cidr`. The latter is a network: it has no bits beyond its mask.
record InetType(boolean isNetwork) implements TypeHandler<Inet> {
    private static final int FAMILY_V4 = 2;
    private static final int FAMILY_V6 = 3;

    @Override
    public Class<Inet> valueClass() {
        return Inet.class;
    }

    @Override
    public Inet parse(SqlType type, String text, TypeContext context) {
        Inet value = InetText.parse(text, isNetwork);
        if (value == null) throw TextFormat.invalid(type, text);
        return check(
                value, SqlState.INVALID_TEXT_REPRESENTATION, "invalid cidr value: \"" + text + '"');
    }

    @Override
    public String format(SqlType type, Inet value, TypeContext context) {
        return isNetwork ? InetText.withMask(value) : InetText.brief(value);
    }

    @Override
    public Inet receive(WireReader in, SqlType type, TypeContext context) {
        int family = in.u8();
        if (family != FAMILY_V4 && family != FAMILY_V6) throw invalid("address family", type);
        int width = family == FAMILY_V4 ? Inet.V4_BITS : Inet.V6_BITS;
        int mask = in.u8();
        if (mask > width) throw invalid("bits", type);
        in.u8(); // Whether it is a network, which the type already says.
        if (in.u8() != width / Byte.SIZE) throw invalid("length", type);
        var value = new Inet(width, new BigInteger(1, in.raw(width / Byte.SIZE).toArray()), mask);
        return check(
                value, SqlState.INVALID_BINARY_REPRESENTATION, "invalid external \"cidr\" value");
    }

    @Override
    public void send(WireWriter out, SqlType type, Inet value, TypeContext context) {
        out.u8(value.isV4() ? FAMILY_V4 : FAMILY_V6)
                .u8(value.maskLength())
                .bool(isNetwork)
                .u8(value.width() / Byte.SIZE)
                .raw(value.bytes());
    }

    @Override
    public void writeKey(WireWriter out, SqlType type, Inet value) {
        out.u8(value.width())
                .raw(value.network().bytes())
                .u8(value.maskLength())
                .raw(value.bytes());
    }

    @Override
    public long sizeBytes(Inet value) {
        return 96;
    }

    @Override
    public boolean isPreferred() {
        return !isNetwork;
    }

    @Override
    public @Nullable Conversion conversion(SqlType from, SqlType to) {
        if (to.isText() && !to.is(SqlType.NAME))
            return Conversion.immutable(
                    CastContext.ASSIGNMENT, value -> InetText.withMask((Inet) value));
        if (from.category() != to.category()) return null;
        return to.kind() == TypeKind.INET
                ? Conversion.relabel(CastContext.IMPLICIT)
                : Conversion.immutable(CastContext.ASSIGNMENT, value -> ((Inet) value).network());
    }

    private Inet check(Inet value, SqlState state, String message) {
        if (isNetwork && !value.equals(value.network()))
            throw new SqlException(state, message)
                    .withDetail("Value has bits set to right of mask.");
        return value;
    }

    private static SqlException invalid(String part, SqlType type) {
        return BinaryFormat.invalid("invalid " + part + " in external \"" + type + "\" value");
    }
}
