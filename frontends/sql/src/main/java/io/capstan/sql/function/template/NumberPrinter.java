package io.capstan.sql.function.template;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.number.Floats;
import io.capstan.sql.type.number.Numerics;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Prints a number by a template such as `FM999,990.00`. The digits are first laid out with one
/// character for each `9`, `0` and point of the template, where a space is a digit that is left
/// out.
final class NumberPrinter {
    private final List<TemplatePart> parts;
    private final List<String> fields;
    private final StringBuilder out = new StringBuilder();
    private final String blank;
    private final boolean negative;
    private final String digits;
    private int printed;
    private boolean started;

    NumberPrinter(String template, Number number, boolean isFloat) {
        List<TemplatePart> written = TemplatePart.ofNumber(template);
        parts = isFloat ? withinPrecision(written, number) : written;
        fields = parts.stream().map(part -> part.field().equals("D") ? "." : part.field()).toList();
        blank = fields.contains("FM") ? "" : " ";
        String places = places(fields);
        int point = places.indexOf('.');
        if (point != places.lastIndexOf('.'))
            throw new SqlException(SqlState.SYNTAX_ERROR, "multiple decimal points");
        int scale = point < 0 ? 0 : places.length() - point - 1;
        // A float is rounded from its exact binary value, and keeps its sign if that gives zero.
        boolean binary = isFloat && Double.isFinite(number.doubleValue());
        Number rounded =
                binary
                        ? new BigDecimal(number.doubleValue())
                                .setScale(scale, RoundingMode.HALF_EVEN)
                        : Numerics.round(Numerics.of(number), scale, RoundingMode.HALF_UP);
        negative =
                binary ? Math.copySign(1, number.doubleValue()) < 0 : Numerics.signum(rounded) < 0;
        digits =
                rounded instanceof BigDecimal finite
                        ? layOut(finite.abs(), places)
                        : notFinite(rounded, places);
    }

    String print() {
        for (TemplatePart part : parts) {
            switch (part.field()) {
                case "" -> out.append(part.text());
                case "9", "0", ".", "D" -> printDigit();
                case ",", "G" -> out.append(started ? "," : blank);
                case "L" -> out.append(' ');
                case "MI" -> out.append(negative ? "-" : blank);
                case "PL" -> out.append(negative ? blank : "+");
                case "SG" -> out.append(sign());
                case "FM", "S", "PR" -> {}
                default -> throw part.unsupported();
            }
        }
        return out.toString();
    }

    /// Leaves out the places after the point for which a float has no reliable digits. As in
    /// PostgreSQL, the text ends at the first of them that would have been printed.
    private static List<TemplatePart> withinPrecision(List<TemplatePart> parts, Number number) {

        int left =
                (number instanceof Float ? Floats.FLOAT_DIGITS : Floats.DOUBLE_DIGITS)
                        - (Double.isFinite(number.doubleValue())
                                ? new BigDecimal(Math.rint(number.doubleValue())).precision()
                                : "Infinity".length());
        List<TemplatePart> kept = new ArrayList<>();
        boolean afterPoint = false;
        boolean fillMode = parts.stream().anyMatch(part -> part.field().equals("FM"));
        for (TemplatePart part : parts) {
            boolean isDigit = part.field().equals("9") || part.field().equals("0");
            if (!afterPoint || !isDigit || left-- > 0) kept.add(part);
            else if (!fillMode || part.field().equals("0")) break;
            afterPoint |= part.field().equals(".") || part.field().equals("D");
        }
        return kept;
    }

    private String layOut(BigDecimal size, String places) {
        String plain = size.toPlainString() + (places.endsWith(".") ? "." : "");
        if (plain.length() > places.length()) return overflow(places);
        char[] laidOut = (" ".repeat(places.length() - plain.length()) + plain).toCharArray();
        int point = places.indexOf('.');
        if (point >= 0 && blank.isEmpty()) {
            for (int i = laidOut.length - 1; laidOut[i] == '0' && places.charAt(i) == '9'; i--)
                laidOut[i] = ' ';
        }
        if (plain.startsWith("0.") && point + 1 < laidOut.length && laidOut[point + 1] != ' ')
            laidOut[point - 1] = ' ';
        for (int i = places.indexOf('0'); i >= 0 && laidOut[i] == ' '; i++) laidOut[i] = '0';
        return new String(laidOut);
    }

    private void printDigit() {
        char digit = digits.charAt(printed++);
        if (digit != ' ' && !started) out.append(signBefore());
        started |= digit != ' ';
        boolean endsWithPoint = digit == '.' && printed == digits.length() && !digits.contains("#");
        if (!endsWithPoint) out.append(digit == ' ' ? blank : String.valueOf(digit));
        if (printed == digits.length()) out.append(signAfter());
    }

    private String signBefore() {
        if (fields.contains("S")) return signFollowsDigits() ? "" : sign();
        if (fields.contains("MI") || fields.contains("SG")) return "";
        return !negative ? blank : fields.contains("PR") ? "<" : "-";
    }

    private String signAfter() {
        if (fields.contains("PR")) return negative ? ">" : blank;
        return fields.contains("S") && signFollowsDigits() ? sign() : "";
    }

    private boolean signFollowsDigits() {
        return !places(fields.subList(0, fields.indexOf("S"))).isEmpty();
    }

    private String sign() {
        return negative ? "-" : "+";
    }

    private static String places(List<String> fields) {
        return fields.stream().filter("90."::contains).collect(Collectors.joining());
    }

    private static String notFinite(Number value, String places) {
        if (Numerics.isNaN(value)) throw SqlException.unsupported("to_char of NaN");
        return overflow(places);
    }

    private static String overflow(String places) {
        return places.replace('9', '#').replace('0', '#');
    }
}
