package io.capstan.sql.search;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/// The options of `ts_headline`.
public record HeadlineOptions(
        int maxWords,
        int minWords,
        int shortWord,
        int maxFragments,
        boolean highlightsAll,
        String startSelection,
        String stopSelection,
        String fragmentDelimiter) {
    private static final List<String> NAMES =
            List.of(
                    "maxwords",
                    "minwords",
                    "shortword",
                    "maxfragments",
                    "highlightall",
                    "startsel",
                    "stopsel",
                    "fragmentdelimiter");
    private static final List<String> TRUE = List.of("1", "on", "true", "t", "y", "yes");

    public HeadlineOptions {
        if (!highlightsAll) {
            require(minWords < maxWords, "MinWords should be less than MaxWords");
            require(minWords > 0, "MinWords should be positive");
            require(shortWord >= 0, "ShortWord should be >= 0");
            require(maxFragments >= 0, "MaxFragments should be >= 0");
        }
        require(startSelection.length() <= Short.MAX_VALUE, "value for \"StartSel\" is too long");
        require(stopSelection.length() <= Short.MAX_VALUE, "value for \"StopSel\" is too long");
        require(
                fragmentDelimiter.length() <= Short.MAX_VALUE,
                "value for \"FragmentDelimiter\" is too long");
    }

    public static HeadlineOptions parse(String text) {
        var given = new TreeMap<String, String>();
        for (var option : OptionList.parse(text)) {
            String name = option.getKey().toLowerCase(Locale.ROOT);
            require(
                    NAMES.contains(name),
                    "unrecognized headline parameter: \"" + option.getKey() + '"');
            given.put(name, option.getValue());
        }
        return new HeadlineOptions(
                number(given.getOrDefault("maxwords", "35")),
                number(given.getOrDefault("minwords", "15")),
                number(given.getOrDefault("shortword", "3")),
                number(given.getOrDefault("maxfragments", "0")),
                TRUE.contains(given.getOrDefault("highlightall", "").toLowerCase(Locale.ROOT)),
                given.getOrDefault("startsel", "<b>"),
                given.getOrDefault("stopsel", "</b>"),
                given.getOrDefault("fragmentdelimiter", " ... "));
    }

    private static int number(String text) {
        return ((Long) TextFormat.parse(SqlType.INT4, text, TypeContext.UTC)).intValue();
    }

    private static void require(boolean condition, String message) {
        if (!condition) throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }
}
