package io.capstan.sql.type.time;

import static io.capstan.sql.type.time.DateTimes.HOUR_MICROS;
import static io.capstan.sql.type.time.DateTimes.MINUTE_MICROS;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;

/// The setting `IntervalStyle`.
public enum IntervalStyle {
    POSTGRES,
    POSTGRES_VERBOSE,
    SQL_STANDARD,
    ISO_8601;

    public String format(Interval interval) {
        return switch (this) {
            case POSTGRES -> DateTimeText.interval(interval);
            case POSTGRES_VERBOSE -> verbose(interval);
            case SQL_STANDARD -> standard(interval);
            case ISO_8601 -> DateTimeText.isoInterval(interval);
        };
    }

    /// The sign of the first part becomes `ago`.
    private static String verbose(Interval interval) {
        long micros = interval.micros();
        long[] amounts = {
            interval.months() / 12,
            interval.months() % 12,
            interval.days(),
            micros / HOUR_MICROS,
            micros / MINUTE_MICROS % 60,
            micros % MINUTE_MICROS
        };
        List<String> units = List.of("year", "mon", "day", "hour", "min", "sec");
        int sign =
                Long.signum(
                        Arrays.stream(amounts).filter(amount -> amount != 0).findFirst().orElse(0));
        var out = new StringBuilder(sign == 0 ? "@ 0" : "@");
        for (int i = 0; i < amounts.length; i++) {
            if (amounts[i] == 0) continue;
            boolean isSeconds = i == amounts.length - 1;
            String amount =
                    BigDecimal.valueOf(sign * amounts[i], isSeconds ? 6 : 0)
                            .stripTrailingZeros()
                            .toPlainString();
            boolean isOne = amount.equals("1") || (isSeconds && amount.equals("-1"));
            out.append(' ')
                    .append(amount)
                    .append(' ')
                    .append(units.get(i))
                    .append(isOne ? "" : "s");
        }
        return out + (sign < 0 ? " ago" : "");
    }

    /// The standard has one sign, and either months or days and time. Anything else gets three
    /// signs.
    private static String standard(Interval interval) {
        long months = interval.months();
        long days = interval.days();
        long micros = interval.micros();
        boolean negative = months < 0 || days < 0 || micros < 0;
        boolean positive = months > 0 || days > 0 || micros > 0;
        if (!negative && !positive) return "0";
        String years = Math.abs(months / 12) + "-" + Math.abs(months % 12);
        String time = DateTimeText.time(micros).replaceFirst("^0", "");
        if ((negative && positive) || (months != 0 && (days != 0 || micros != 0)))
            return sign(months)
                    + years
                    + " "
                    + sign(days)
                    + Math.abs(days)
                    + " "
                    + sign(micros)
                    + time;
        return (negative ? "-" : "")
                + (months != 0 ? years : days != 0 ? Math.abs(days) + " " + time : time);
    }

    private static String sign(long amount) {
        return amount < 0 ? "-" : "+";
    }
}
