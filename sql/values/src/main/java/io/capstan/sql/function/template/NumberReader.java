package io.capstan.sql.function.template;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.number.Numerics;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads a number by a [NumberTemplate], for `to_number`. Each place takes one character of the
/// text, whether that is a digit or not.
final class NumberReader {
    private final NumberTemplate template;
    private final String text;
    private final StringBuilder digits = new StringBuilder();
    private int at;
    private char sign = ' ';
    private boolean afterPoint;
    private int fractionDigits;

    NumberReader(String text, String template) {
        this.text = text;
        this.template = new NumberTemplate(template);
    }

    @Nullable Number read() {
        if (template.parts.isEmpty()) return null;
        for (String field : List.of("EEEE", "RN")) {
            if (template.has(field))
                throw new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "\"" + field + "\" not supported for input");
        }
        for (TemplatePart part : template.parts) {
            if (at < text.length()) read(part);
        }
        Number value =
                Numerics.fit(
                        Numerics.parse(sign + digits.toString().replaceFirst("\\.$", "")),
                        template.integerPlaces + template.shiftedPlaces + fractionDigits,
                        fractionDigits);
        return template.has("V")
                ? Numerics.multiply(
                        value,
                        BigDecimal.ONE
                                .movePointLeft(template.shiftedPlaces)
                                .setScale(Math.max(16, template.shiftedPlaces)))
                : value;
    }

    private void read(TemplatePart part) {
        switch (part.field()) {
            case "" -> part.text().codePoints().forEach(_ -> skip(""));
            case "9", "0" -> readPlace(true);
            case ".", "D" -> readPlace(false);
            case ",", "G" -> at += !template.has("FM") && peek(0) == ',' ? 1 : 0;
            case "L" -> skipDecoration(1);
            case "TH" -> skipDecoration(template.has(".") ? 0 : 2);
            case "MI" -> readSignOrSkip("-");
            case "PL" -> readSignOrSkip("+");
            case "SG" -> readSignOrSkip("+-");
            default -> {}
        }
    }

    private void readPlace(boolean isDigit) {
        if (peek(0) == ' ') at++;
        if (isDigit && digits.isEmpty() && sign == ' ') readSign(template.has("PR") ? "+-<" : "+-");
        char next = peek(0);
        boolean isRead = isDigit(next) || (next == '.' && template.has(".") && !afterPoint);
        if (isDigit(next) && afterPoint && fractionDigits == template.fractionPlaces) {
            at++;
            return;
        }
        if (isRead) digits.append(next);
        if (isRead && afterPoint) fractionDigits++;
        afterPoint |= isRead && next == '.';
        boolean maySign = sign == ' ' && !digits.isEmpty();
        if (maySign && !isRead && template.has("MI", "PL", "SG") && readSign("+-")) return;
        at++;
        if (maySign && isRead && template.has("S")) readSign("+-");
    }

    private void readSignOrSkip(String signs) {
        if (!readSign(signs)) skipDecoration(1);
    }

    private boolean readSign(String signs) {
        if (signs.indexOf(peek(0)) < 0) return false;
        sign = text.charAt(at++) == '+' ? '+' : '-';
        return true;
    }

    private void skipDecoration(int count) {
        for (int i = 0; i < count; i++) skip("0123456789.,+-");
    }

    private void skip(String except) {
        if (at < text.length() && except.indexOf(peek(0)) < 0) at = text.offsetByCodePoints(at, 1);
    }

    private char peek(int ahead) {
        return at + ahead < text.length() ? text.charAt(at + ahead) : 0;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }
}
