package io.capstan.sql.function.template;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.number.Floats;
import io.capstan.sql.type.number.Integers;
import io.capstan.sql.type.number.Numerics;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;

/// Prints a number by a [NumberTemplate]. Each `9`, `0` and point of the template is a *place*. The
/// first places are padding, and the others take the characters of the rounded number.
final class NumberPrinter {
    private static final int ROMAN_WIDTH = 15;
    private static final List<String> ROMAN_SIGNS =
            List.of("M", "CM", "D", "CD", "C", "XC", "L", "XL", "X", "IX", "V", "IV", "I");
    private static final List<Integer> ROMAN_VALUES =
            List.of(1000, 900, 500, 400, 100, 90, 50, 40, 10, 9, 5, 4, 1);

    private final NumberTemplate template;
    private final Number number;
    private final boolean isFloat;
    private final StringBuilder out = new StringBuilder();
    private final boolean fillMode;
    private final String blank;

    private String digits = "";
    private boolean negative;
    private int scale;
    private int padding;

    /// In fill mode, the last character of `digits` that a `9` prints; else -1.
    private int lastRelevant = -1;

    private int placeCount;
    private int place;
    private int nextDigit;
    private boolean hasSign;
    private boolean afterDigit;

    /// As in PostgreSQL, the text ends where a place has no digit left.
    private int end = Integer.MAX_VALUE;

    NumberPrinter(String template, Number number, boolean isFloat) {
        this.template = new NumberTemplate(template);
        this.number = number;
        this.isFloat = isFloat;
        fillMode = this.template.has("FM");
        blank = fillMode ? "" : " ";
    }

    String print(char currency) {
        if (template.has("EEEE")) return scientific();
        if (template.has("RN")) digits = roman();
        else layOut();
        for (TemplatePart part : template.parts) {
            switch (part.field()) {
                case "" -> out.append(part.text());
                case "9", "0", ".", "D" -> printPlace(part.field().equals("0"));
                case ",", "G" -> out.append(afterDigit ? "," : blank);
                case "L" -> out.append(currency);
                case "MI" -> out.append(negative ? "-" : blank);
                case "PL" -> out.append(negative ? blank : "+");
                case "SG" -> out.append(sign());
                case "RN" ->
                        out.repeat(blank, ROMAN_WIDTH - digits.length())
                                .append(part.inCase(digits));
                case "TH" -> out.append(part.inCase(ordinal()));
                default -> {}
            }
        }
        return out.substring(0, Math.min(end, out.length()));
    }

    private void layOut() {
        int integerPlaces = template.integerPlaces + template.shiftedPlaces;
        String rounded = rounded();
        negative = rounded.startsWith("-");
        digits = rounded.substring(negative ? 1 : 0);
        int integerDigits = digits.contains(".") ? digits.indexOf('.') : digits.length();
        if (integerDigits > integerPlaces)
            digits = "#".repeat(integerPlaces) + "." + "#".repeat(scale);
        padding = Math.max(0, integerPlaces - integerDigits);
        hasSign = template.has("MI", "SG") || (!template.has("PL", "S") && !negative && fillMode);
        if (fillMode && template.has(".") && digits.contains("."))
            lastRelevant =
                    Math.max(
                            digits.replaceFirst("0+$", "").length() - 1,
                            Math.min(digits.length() - 1, template.endOfZeros - padding));
        placeCount =
                integerPlaces
                        + scale
                        + (template.has(".") ? 1 : 0)
                        - (hasSign && padding == 0 ? 1 : 0);
    }

    /// A float is rounded from its exact binary value, keeps its sign if that gives zero, and gets
    /// no more digits than are reliable.
    private String rounded() {
        scale = template.fractionPlaces;
        if (!isFloat) {
            Number shifted =
                    Numerics.multiply(
                            Numerics.of(number), BigDecimal.TEN.pow(template.shiftedPlaces));
            return Numerics.format(Numerics.round(shifted, scale, RoundingMode.HALF_UP));
        }
        double value = number.doubleValue() * StrictMath.pow(10, template.shiftedPlaces);
        int integerDigits =
                Double.isFinite(value)
                        ? new BigDecimal(Math.rint(value)).precision()
                        : Double.toString(Math.abs(value)).length();
        scale =
                Math.clamp(
                        (number instanceof Float ? Floats.FLOAT_DIGITS : Floats.DOUBLE_DIGITS)
                                - integerDigits,
                        0,
                        scale);
        if (!Double.isFinite(value)) return Double.toString(value);
        return (Math.copySign(1, value) < 0 ? "-" : "")
                + new BigDecimal(Math.abs(value))
                        .setScale(scale, RoundingMode.HALF_EVEN)
                        .toPlainString();
    }

    private void printPlace(boolean isZero) {
        if (template.has("RN")) return;
        boolean padsWithZero = template.firstZero >= 0 && place >= template.firstZero;
        boolean isOnlyPoint = lastRelevant >= 0 && digits.charAt(lastRelevant) == '.';
        boolean hidesZero =
                template.firstZero < 0 && nextDigit == 0 && digits.startsWith("0") && scale != 0;
        if (!hasSign && (place >= padding || padsWithZero) && (!hidesZero || isOnlyPoint))
            printLeadingSign();
        afterDigit = false;
        if (place < padding) {
            out.append(padsWithZero ? "0" : blank);
            afterDigit = padsWithZero;
        } else {
            if (digits.startsWith(".", nextDigit)) out.append('.');
            else if (hidesZero) out.append(isOnlyPoint ? "0" : blank);
            else if (isZero || lastRelevant < 0 || nextDigit <= lastRelevant) printDigit();
            nextDigit = Math.min(nextDigit + 1, digits.length());
        }
        if (++place == placeCount && lastRelevant != nextDigit) printTrailingSign();
    }

    private void printDigit() {
        if (nextDigit == digits.length()) end = Math.min(end, out.length());
        else out.append(digits.charAt(nextDigit));
        afterDigit = true;
    }

    private boolean signFollows() {
        return template.has("S")
                && (template.placesBeforeSign < 0
                        || template.placesBeforeSign
                                == template.integerPlaces + template.shiftedPlaces);
    }

    private void printLeadingSign() {
        if (signFollows()) return;
        out.append(template.has("S") ? sign() : !negative ? blank : template.has("PR") ? "<" : "-");
        hasSign = true;
    }

    private void printTrailingSign() {
        if (template.has("PR") && hasSign) out.append(negative ? ">" : blank);
        else if (signFollows()) out.append(sign());
    }

    private String sign() {
        return negative ? "-" : "+";
    }

    private String ordinal() {
        if (template.has("RN", ".") || digits.startsWith("#") || negative) return "";
        if (!Character.isDigit(digits.charAt(0)))
            throw new SqlException(
                    SqlState.INVALID_TEXT_REPRESENTATION, "\"" + digits + "\" is not a number");
        if (digits.matches(".*1.")) return "th";
        return digits.endsWith("1")
                ? "st"
                : digits.endsWith("2") ? "nd" : digits.endsWith("3") ? "rd" : "th";
    }

    private String roman() {
        double rest =
                isFloat ? Math.rint(number.doubleValue()) : Math.floor(number.doubleValue() + 0.5);
        if (!(rest >= 1 && rest < 4000)) return "#".repeat(ROMAN_WIDTH);
        var text = new StringBuilder();
        for (int i = 0; i < ROMAN_VALUES.size(); i++) {
            for (; rest >= ROMAN_VALUES.get(i); rest -= ROMAN_VALUES.get(i))
                text.append(ROMAN_SIGNS.get(i));
        }
        return text.toString();
    }

    private String scientific() {
        int places = template.fractionPlaces;
        if (!(Numerics.of(number) instanceof BigDecimal decimal))
            return " " + "#".repeat(template.integerPlaces) + "." + "#".repeat(places + 4);
        BigDecimal value =
                isFloat
                        ? new BigDecimal(
                                number.doubleValue(),
                                new MathContext(places + 1, RoundingMode.HALF_EVEN))
                        : decimal;
        int exponent = value.signum() == 0 ? 0 : value.precision() - value.scale() - 1;
        return (value.signum() < 0 ? "" : " ")
                + value.scaleByPowerOfTen(-exponent)
                        .setScale(places, RoundingMode.HALF_UP)
                        .toPlainString()
                + (exponent < 0 ? "e" : "e+")
                + Integers.padded(exponent, 2);
    }
}
