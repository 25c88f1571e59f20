package io.capstan.sql.type;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/// The types `bit` and `bit varying`. Their typmod is the length itself.
record BitStringType(boolean isVarying) implements TypeHandler<BitString> {
    @Override
    public Class<BitString> valueClass() {
        return BitString.class;
    }

    @Override
    public BitString parse(SqlType type, String text, TypeContext context) {
        char prefix = text.isEmpty() ? '0' : Character.toLowerCase(text.charAt(0));
        String digits = prefix == 'b' || prefix == 'x' ? text.substring(1) : text;
        int width = prefix == 'x' ? 4 : 1;
        digits.codePoints()
                .forEachOrdered(digit -> {
                    if (digit > 'f' || Character.digit(digit, 1 << width) < 0)
                        throw SqlErrors.of(
                                SqlState.INVALID_TEXT_REPRESENTATION,
                                "\"%s\" is not a valid %s digit",
                                Character.toString(digit),
                                width == 1 ? "binary" : "hexadecimal");
                });
        return BitString.of(
                (long) digits.length() * width,
                i ->
                        ((Character.digit(digits.charAt(i / width), 16) >> (width - 1 - i % width))
                                        & 1)
                                != 0);
    }

    @Override
    public String format(SqlType type, BitString value, TypeContext context) {
        ValueLimits.reserveLength(value.length(), context);
        return value.toString();
    }

    @Override
    public BitString receive(WireReader in, SqlType type, TypeContext context) {
        int length = in.i32();
        if (length < 0) throw BinaryFormat.invalid("invalid length in external bit string");
        return new BitString(length, in.raw(Math.ceilDiv(length, Byte.SIZE))).slice(0, length);
    }

    @Override
    public void send(WireWriter out, SqlType type, BitString value, TypeContext context) {
        out.i32(value.length()).raw(value.bytes());
    }

    @Override
    public void writeKey(WireWriter out, SqlType type, BitString value) {
        KeyEncoding.integer(KeyEncoding.bytes(out, value.bytes()), value.length());
    }

    @Override
    public long sizeBytes(BitString value) {
        return Values.sizeBytes(value.bytes());
    }

    @Override
    public boolean isPreferred() {
        return isVarying;
    }

    @Override
    public OptionalInt typmod(int length) {
        if (length >= 1 && length <= BitString.MAX_LENGTH) return OptionalInt.of(length);
        throw SqlErrors.of(
                SqlState.INVALID_PARAMETER_VALUE,
                "length for type %s %s",
                isVarying ? "varbit" : "bit",
                length < 1 ? "must be at least 1" : "cannot exceed " + BitString.MAX_LENGTH);
    }

    @Override
    public BitString fit(SqlType type, BitString value, boolean explicit) {
        int limit = type.typmod();
        if (value.length() == limit || (isVarying && value.length() < limit)) return value;
        if (explicit) return BitString.of(limit, value::isSet);
        throw isVarying
                ? SqlErrors.of(
                        SqlState.STRING_DATA_RIGHT_TRUNCATION,
                        "bit string too long for type %s",
                        type)
                : SqlErrors.of(
                        SqlState.STRING_DATA_LENGTH_MISMATCH,
                        "bit string length %s does not match type %s",
                        value.length(),
                        type);
    }

    @Override
    public @Nullable Conversion conversion(SqlType from, SqlType to) {
        if (from.category() == to.category()) return Conversion.relabel(CastContext.IMPLICIT);
        if (isVarying) return null;
        if (from.is(SqlType.INT4) || from.is(SqlType.INT8))
            return Conversion.immutable(
                    CastContext.EXPLICIT,
                    value -> BitString.ofInteger((Long) value, Math.max(1, to.typmod())));
        return to.is(SqlType.INT4) || to.is(SqlType.INT8)
                ? Conversion.immutable(
                        CastContext.EXPLICIT, value -> toInteger((BitString) value, to))
                : null;
    }

    private static long toInteger(BitString bits, SqlType type) {
        if (bits.length() > type.length() * Byte.SIZE)
            throw SqlErrors.of(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "%s out of range", type);
        long value = 0;
        for (int i = 0; i < bits.length(); i++) value = (value << 1) | (bits.isSet(i) ? 1 : 0);
        return type.is(SqlType.INT4) ? (int) value : value;
    }
}
