package io.capstan.sql.session.setting;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads and prints amounts such as `1500ms` or `64MB`. A plain number is in the smallest unit.
///
/// @param units from the smallest to the largest
record Units(List<Unit> units, long min, long max) {
    record Unit(String name, long factor) {}

    static final Units MILLISECONDS =
            new Units(
                    List.of(
                            new Unit("ms", 1),
                            new Unit("s", 1000),
                            new Unit("min", 60_000),
                            new Unit("h", 3_600_000),
                            new Unit("d", 86_400_000)),
                    0,
                    Integer.MAX_VALUE);

    static final Units KILOBYTES =
            new Units(
                    List.of(new Unit("kB", 1), new Unit("MB", 1 << 10), new Unit("GB", 1 << 20)),
                    64,
                    1 << 20);

    private static final Pattern AMOUNT = Pattern.compile("(-?\\d+(?:\\.\\d+)?) *([a-zA-Z]*)");

    long parse(Setting setting, String text) {
        Matcher matcher = AMOUNT.matcher(text.strip());
        if (!matcher.matches()) throw setting.invalid(text);
        String name = matcher.group(2);
        Unit unit =
                units.stream()
                        .filter(known -> name.isEmpty() || known.name().equals(name))
                        .findFirst()
                        .orElseThrow(() -> setting.invalid(text));
        long amount = Math.round(Double.parseDouble(matcher.group(1)) * unit.factor());
        if (amount >= min && amount <= max) return amount;
        throw SqlErrors.of(
                SqlState.INVALID_PARAMETER_VALUE,
                "%s %s is outside the valid range for parameter \"%s\" (%s .. %s)",
                amount,
                units.getFirst().name(),
                setting.sqlName(),
                min,
                max);
    }

    String normalize(Setting setting, String text) {
        long amount = parse(setting, text);
        if (amount == 0) return "0";
        Unit largest =
                units.reversed().stream()
                        .filter(unit -> amount % unit.factor() == 0)
                        .findFirst()
                        .orElseThrow();
        return (amount / largest.factor()) + largest.name();
    }
}
