package io.capstan.sql.function.template;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// What a template for numbers, such as `FM999,990.00`, says as a whole.
final class NumberTemplate {
    final List<TemplatePart> parts;

    /// The places before the point, after it, and after a `V`.
    int integerPlaces;

    int fractionPlaces;
    int shiftedPlaces;

    /// The place of the first `0` before the point, or -1; and the place after the last `0`.
    int firstZero = -1;

    int endOfZeros;

    /// The integer places before an `S`; -1 if there is none before the point.
    int placesBeforeSign = -1;

    private final Set<String> fields = new TreeSet<>();

    NumberTemplate(String template) {
        parts = TemplatePart.ofNumber(template);
        for (TemplatePart part : parts) {
            if (part.field().isEmpty()) continue;
            String field = part.field().equals("D") ? "." : part.field();
            check(field);
            count(field);
            fields.add(field);
        }
    }

    boolean has(String... anyOf) {
        return Arrays.stream(anyOf).anyMatch(fields::contains);
    }

    private void count(String field) {
        if (field.equals("S") && !has(".")) placesBeforeSign = integerPlaces;
        if (!field.equals("9") && !field.equals("0")) return;
        if (field.equals("0") && firstZero < 0 && !has(".")) firstZero = integerPlaces;
        if (field.equals("9") && has("V")) shiftedPlaces++;
        else if (has(".")) fractionPlaces++;
        else integerPlaces++;
        if (field.equals("0")) endOfZeros = integerPlaces + fractionPlaces;
    }

    private void check(String field) {
        refuse(
                has("EEEE"),
                field.equals("EEEE")
                        ? "cannot use \"EEEE\" twice"
                        : "\"EEEE\" must be the last pattern used");
        switch (field) {
            case "9", "0" -> refuse(has("PR"), "\"" + field + "\" must be ahead of \"PR\"");
            case ".", "V" -> {
                refuse(field.equals(".") && has("."), "multiple decimal points");
                refuse(
                        has(field.equals("V") ? "." : "V"),
                        "cannot use \"V\" and decimal point together");
            }
            case "S" -> {
                refuse(has("S"), "cannot use \"S\" twice");
                refuse(
                        has("PL", "MI", "SG", "PR"),
                        "cannot use \"S\" and \"PL\"/\"MI\"/\"SG\"/\"PR\" together");
            }
            case "MI", "PL", "SG" ->
                    refuse(has("S"), "cannot use \"S\" and \"" + field + "\" together");
            case "PR" ->
                    refuse(
                            has("S", "PL", "MI", "SG"),
                            "cannot use \"PR\" and \"S\"/\"PL\"/\"MI\"/\"SG\" together");
            case "EEEE" ->
                    refuse(
                            has("B", "FM", "S", "PL", "MI", "SG", "PR", "RN", "V"),
                            "\"EEEE\" is incompatible with other formats");
            default -> {}
        }
    }

    private static void refuse(boolean isWrong, String message) {
        if (isWrong) throw new SqlException(SqlState.SYNTAX_ERROR, message);
    }
}
