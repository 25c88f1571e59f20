package io.capstan.sql.type;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.number.Numerics;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The type `money` in the locale C: a number of cents, printed as `-$1,234.50`.
final class MoneyType implements TypeHandler<Long> {
    private static final Pattern AMOUNT =
            Pattern.compile(
                    "\\s*+\\$?\\s*+([-(+]?)\\s*+\\$?\\s*+([\\d,]*+)(?:\\.([\\d,]*+))?([\\s)+$-]*+)");
    private static final int MAX_LENGTH = 1000;

    @Override
    public Class<Long> valueClass() {
        return Long.class;
    }

    @Override
    public Long parse(SqlType type, String text, TypeContext context) {
        Matcher parts = AMOUNT.matcher(text);
        if (text.length() > MAX_LENGTH || !parts.matches()) throw TextFormat.invalid(type, text);
        var amount =
                new BigDecimal(
                        ("0"
                                        + parts.group(2)
                                        + "."
                                        + Objects.requireNonNullElse(parts.group(3), ""))
                                .replace(",", ""));
        boolean negative = parts.group(1).matches("[-(]") || parts.group(4).contains("-");
        return cents(
                negative ? amount.negate() : amount,
                "value \"" + text + "\" is out of range for type money");
    }

    @Override
    public String format(SqlType type, Long value, TypeContext context) {
        return String.format(
                Locale.US, "%s$%,.2f", value < 0 ? "-" : "", BigDecimal.valueOf(value, 2).abs());
    }

    @Override
    public Long receive(WireReader in, SqlType type, TypeContext context) {
        return in.i64();
    }

    @Override
    public void send(WireWriter out, SqlType type, Long value, TypeContext context) {
        out.i64(value);
    }

    @Override
    public void writeKey(WireWriter out, SqlType type, Long value) {
        KeyEncoding.integer(out, value);
    }

    @Override
    public @Nullable Conversion conversion(SqlType from, SqlType to) {
        if (to.is(SqlType.NUMERIC))
            return Conversion.immutable(
                    CastContext.ASSIGNMENT, value -> BigDecimal.valueOf((Long) value, 2));
        if (!from.is(SqlType.INT4) && !from.is(SqlType.INT8) && !from.is(SqlType.NUMERIC))
            return null;
        return Conversion.immutable(
                CastContext.ASSIGNMENT,
                value -> {
                    if (Numerics.of((Number) value) instanceof BigDecimal amount)
                        return cents(amount, "bigint out of range");
                    throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "cannot convert "
                                    + (Numerics.isNaN((Number) value) ? "NaN" : "infinity")
                                    + " to bigint");
                });
    }

    private static long cents(BigDecimal amount, String ifTooLarge) {
        BigInteger cents = amount.setScale(2, RoundingMode.HALF_UP).unscaledValue();
        if (cents.bitLength() >= Long.SIZE)
            throw new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, ifTooLarge);
        return cents.longValue();
    }

    @Override
    public char alignment() {
        return 'd';
    }

    @Override
    public String codecPrefix(SqlType type) {
        return "cash_";
    }
}
