package io.capstan.sql.expression;

import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;

/// The syntax that the standard has for a call of a built-in function, as PostgreSQL prints it.
///
/// @param pattern has `#n` for an argument
public record KeywordForm(String pattern) {
    private static final String FIELDS =
            "(?i)(micro|milli)?seconds?|minutes?|hours?|days?|weeks?|months?|quarter|(iso)?(years?|dow)|doy|decade|century|millennium|epoch|julian|timezone(_hour|_minute)?";

    /// `literal` gives the value of an argument that is a string, and else an empty one.
    public static Optional<KeywordForm> of(
            String function, List<SqlType> types, IntFunction<String> literal) {
        String pattern =
                switch (function + "/" + types.size()) {
                    case "extract/2" ->
                            literal.apply(0).matches(FIELDS)
                                    ? "EXTRACT(" + literal.apply(0) + " FROM #1)"
                                    : "";
                    case "timezone/2" -> "(#1 AT TIME ZONE #0)";
                    case "position/2" -> "POSITION((#1) IN (#0))";
                    case "overlaps/4" -> "((#0, #1) OVERLAPS (#2, #3))";
                    case "substring/2" -> "SUBSTRING(#0 FROM #1)";
                    case "substring/3" ->
                            types.get(1).category() == 'N'
                                    ? "SUBSTRING(#0 FROM #1 FOR #2)"
                                    : "SUBSTRING(#0 SIMILAR #1 ESCAPE #2)";
                    case "overlay/3" -> "OVERLAY(#0 PLACING #1 FROM #2)";
                    case "overlay/4" -> "OVERLAY(#0 PLACING #1 FROM #2 FOR #3)";
                    case "normalize/1" -> "NORMALIZE(#0)";
                    case "normalize/2" -> withNormalForm("NORMALIZE(#0, ?)", literal.apply(1));
                    case "is_normalized/1" -> "(#0 IS NORMALIZED)";
                    case "is_normalized/2" ->
                            withNormalForm("(#0 IS ? NORMALIZED)", literal.apply(1));
                    case "xml_is_document/1" -> "(#0 IS DOCUMENT)";
                    case "xmlparse/2" ->
                            withXmlForm("XMLPARSE(? #0 STRIP WHITESPACE)", literal.apply(1));
                    case "xmlserialize/2" ->
                            withXmlForm("XMLSERIALIZE(? #0 AS text)", literal.apply(1));
                    case "btrim/1" -> "TRIM(BOTH FROM #0)";
                    case "btrim/2" -> "TRIM(BOTH #1 FROM #0)";
                    case "ltrim/1" -> "TRIM(LEADING FROM #0)";
                    case "ltrim/2" -> "TRIM(LEADING #1 FROM #0)";
                    case "rtrim/1" -> "TRIM(TRAILING FROM #0)";
                    case "rtrim/2" -> "TRIM(TRAILING #1 FROM #0)";
                    default -> "";
                };
        return pattern.isEmpty() ? Optional.empty() : Optional.of(new KeywordForm(pattern));
    }

    private static String withXmlForm(String pattern, String form) {
        return form.matches("DOCUMENT|CONTENT") ? pattern.replace("?", form) : "";
    }

    private static String withNormalForm(String pattern, String form) {
        return form.matches("NFK?[CD]") ? pattern.replace("?", form) : "";
    }

    /// Hands the text and the indexes of the arguments over in their order.
    public void write(Consumer<String> text, IntConsumer argument) {
        String[] parts = pattern.split("#", -1);
        text.accept(parts[0]);
        for (int i = 1; i < parts.length; i++) {
            argument.accept(parts[i].charAt(0) - '0');
            text.accept(parts[i].substring(1));
        }
    }
}
