package io.capstan.sql.type;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.type.number.Integers;
import io.capstan.sql.type.number.Numerics;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;

/// A `numeric` on the wire, as 16-bit numbers: the count of digits in base 10,000, the exponent of
/// the first, the sign, the decimal scale, and the digits.
final class BinaryNumeric {
    private static final int POSITIVE = 0;
    private static final int NEGATIVE = 0x4000;
    private static final int NAN = 0xc000;
    private static final int INFINITY = 0xd000;
    private static final int MINUS_INFINITY = 0xf000;
    private static final int BASE = 10_000;
    private static final int BASE_DIGITS = 4;

    /// It means nothing, but PostgreSQL sends it.
    private static final int INFINITY_SCALE = 32;

    private BinaryNumeric() {}

    static WireWriter write(WireWriter out, Number value) {
        if (!(value instanceof BigDecimal number)) {
            double special = value.doubleValue();
            if (Double.isNaN(special)) return header(out, 0, 0, NAN, 0);
            return header(out, 0, 0, special > 0 ? INFINITY : MINUS_INFINITY, INFINITY_SCALE);
        }
        if (number.signum() == 0) return header(out, 0, 0, POSITIVE, number.scale());
        int fractionCount = Math.ceilDiv(number.stripTrailingZeros().scale(), BASE_DIGITS);
        String digits =
                number.abs().movePointRight(fractionCount * BASE_DIGITS).toBigInteger().toString();
        int count = Math.ceilDiv(digits.length(), BASE_DIGITS);
        header(
                out,
                count,
                count - fractionCount - 1,
                number.signum() < 0 ? NEGATIVE : POSITIVE,
                number.scale());
        for (int i = count - 1; i >= 0; i--) {
            int end = digits.length() - i * BASE_DIGITS;
            BinaryFormat.writeShort(
                    out, Integer.parseInt(digits, Math.max(0, end - BASE_DIGITS), end, 10));
        }
        return out;
    }

    static Number read(WireReader in) {
        int count = BinaryFormat.readUnsignedShort(in);
        int weight = (short) BinaryFormat.readUnsignedShort(in);
        int sign = BinaryFormat.readUnsignedShort(in);
        int scale = BinaryFormat.readUnsignedShort(in);
        if (scale > Numerics.MAX_SCALE) throw invalid("scale");
        var digits = new StringBuilder("0");
        for (int i = 0; i < count; i++) {
            int digit = BinaryFormat.readUnsignedShort(in);
            if (digit >= BASE) throw invalid("digit");
            digits.append(Integers.padded(digit, BASE_DIGITS));
        }
        BigDecimal magnitude =
                new BigDecimal(
                                new BigInteger(digits.toString()),
                                (count - weight - 1) * BASE_DIGITS)
                        .setScale(scale, RoundingMode.DOWN);
        return switch (sign) {
            case POSITIVE -> magnitude;
            case NEGATIVE -> magnitude.negate();
            case NAN -> Double.NaN;
            case INFINITY -> Double.POSITIVE_INFINITY;
            case MINUS_INFINITY -> Double.NEGATIVE_INFINITY;
            default -> throw invalid("sign");
        };
    }

    private static WireWriter header(WireWriter out, int count, int weight, int sign, int scale) {
        return out.i32((count << 16) | (weight & 0xffff)).i32((sign << 16) | scale);
    }

    private static SqlException invalid(String part) {
        return BinaryFormat.invalid("invalid " + part + " in external \"numeric\" value");
    }
}
