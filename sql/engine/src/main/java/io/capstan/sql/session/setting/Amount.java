package io.capstan.sql.session.setting;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A numeric setting. Reads and prints amounts such as `0.25`, `1500ms` or `64MB`.
///
/// @param whole whether the amount is rounded to a whole number of `unit`
record Amount(Unit unit, boolean whole, double min, double max) implements SettingType {
    static final Amount TIMEOUT = new Amount(Unit.MILLISECONDS, true, 0, Integer.MAX_VALUE);
    static final Amount SECONDS = new Amount(Unit.SECONDS, true, 0, Integer.MAX_VALUE);
    static final Amount COUNT = new Amount(Unit.NONE, true, 0, Integer.MAX_VALUE);
    static final Amount STATEMENT_MEMORY = new Amount(Unit.KILOBYTES, true, 64, 1 << 20);

    static final Amount LOG_DURATION = new Amount(Unit.MILLISECONDS, true, -1, Integer.MAX_VALUE);
    static final Amount CHUNK_THRESHOLD = new Amount(Unit.KILOBYTES, true, 1, 1 << 10);
    static final Amount BATCH_ROWS = new Amount(Unit.NONE, true, 0, 100_000);
    static final Amount STAGING_ROWS = new Amount(Unit.NONE, true, 0, 100_000);

    private static final Pattern AMOUNT =
            Pattern.compile(
                    "([+-]?)(?:0[xX](\\p{XDigit}+)|((?:\\d+\\.?\\d*|\\.\\d+)(?:[eE][+-]?\\d+)?))"
                            + "\\s*([a-zA-Z]*)");

    /// A longer text is invalid; reading it would take quadratic time.
    private static final int MAX_CHARACTERS = 400;

    /// C's `%g`, with which PostgreSQL prints fractions.
    private static final MathContext PRINTED_DIGITS = new MathContext(6);

    /// The amount in [#unit].
    double parse(SettingDefinition setting, String text) {
        Matcher matcher = AMOUNT.matcher(text.strip());
        if (matcher.regionEnd() > MAX_CHARACTERS || !matcher.matches()) throw setting.invalid(text);
        double amount = number(matcher);
        if (!matcher.group(4).isEmpty()) amount = convert(amount, matcher.group(4), setting, text);
        if (whole) amount = Math.rint(amount);
        if (whole ? amount != (int) amount : Double.isInfinite(amount)) throw setting.invalid(text);
        if (amount < min || amount > max) throw outOfRange(setting, amount);
        return amount;
    }

    @Override
    public String normalize(SettingDefinition setting, String text) {
        double amount = parse(setting, text);
        if (amount <= 0 || unit.family().isEmpty()) return print(amount);
        double smallest = amount * unit.size();
        Unit largest =
                unit.family().reversed().stream()
                        .filter(candidate -> smallest % candidate.size() == 0)
                        .findFirst()
                        .orElse(unit.family().getFirst());
        return print(smallest / largest.size()) + largest.name();
    }

    private double number(Matcher matcher) {
        String decimal = matcher.group(3);
        double size;
        if (decimal == null) size = new BigInteger(matcher.group(2), 16).doubleValue();
        else if (whole && decimal.matches("0[0-7]+"))
            size = new BigInteger(decimal, 8).doubleValue();
        else size = Double.parseDouble(decimal);
        return matcher.group(1).equals("-") ? -size : size;
    }

    /// A fraction is first rounded to the next smaller unit: `30.1GB` is 30822 MB.
    private double convert(double amount, String unitName, SettingDefinition setting, String text) {
        List<String> names = unit.family().stream().map(Unit::name).toList();
        int index = names.indexOf(unitName);
        if (names.isEmpty()) throw setting.invalid(text);
        if (index < 0)
            throw setting.invalid(text)
                    .withHint("Valid units for this parameter: " + String.join(", ", names) + ".");
        double smallest = amount * unit.family().get(index).size();
        if (index > 0) {
            long step = unit.family().get(index - 1).size();
            smallest = Math.rint(smallest / step) * step;
        }
        return smallest / unit.size();
    }

    private SqlException outOfRange(SettingDefinition setting, double amount) {
        return SqlErrors.of(
                SqlState.INVALID_PARAMETER_VALUE,
                "%s is outside the valid range for parameter \"%s\" (%s .. %s)",
                (print(amount) + " " + unit.name()).strip(),
                setting.sqlName(),
                print(min),
                print(max));
    }

    String print(double amount) {
        if (whole) return Long.toString((long) amount);
        BigDecimal rounded = new BigDecimal(amount).round(PRINTED_DIGITS).stripTrailingZeros();
        int exponent = rounded.precision() - rounded.scale() - 1;
        if (exponent >= -4 && exponent < PRINTED_DIGITS.getPrecision())
            return rounded.toPlainString();
        return rounded.scaleByPowerOfTen(-exponent).toPlainString()
                + String.format(Locale.ROOT, "e%+03d", exponent);
    }
}
