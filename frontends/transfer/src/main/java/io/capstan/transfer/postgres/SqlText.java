package io.capstan.transfer.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Writes names and values as SQL and `COPY` read them. Values are in their text form.
final class SqlText {
    private static final Pattern COPY_ESCAPE = Pattern.compile("\\\\(.)");
    private static final Pattern QUOTED_IN_RECORD = Pattern.compile("[\"\\\\(),\\s]");

    private SqlText() {}

    static String identifier(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    /// Needs `standard_conforming_strings`, which every [Session] sets.
    static String literal(@Nullable String value) {
        return value == null ? "NULL" : "'" + value.replace("'", "''") + "'";
    }

    static <T> String commas(Collection<T> items, Function<T, String> text) {
        return items.stream().map(text).collect(Collectors.joining(", "));
    }

    static String tuple(List<@Nullable String> values) {
        var text = new StringJoiner(", ", "(", ")");
        for (String value : values) text.add(literal(value));
        return text.toString();
    }

    static byte[] copyLine(List<@Nullable String> row) {
        var line = new StringJoiner("\t", "", "\n");
        for (String value : row) line.add(value == null ? "\\N" : escapeForCopy(value));
        return line.toString().getBytes(UTF_8);
    }

    /// The values of a line that `COPY` has written.
    static List<@Nullable String> copyFields(byte[] line) {
        List<@Nullable String> values = new ArrayList<>();
        for (String field : new String(line, 0, line.length - 1, UTF_8).split("\t", -1))
            values.add(
                    field.equals("\\N")
                            ? null
                            : COPY_ESCAPE.matcher(field).replaceAll(SqlText::unescape));
        return values;
    }

    private static String unescape(MatchResult escape) {
        int control = "bfnrtv".indexOf(escape.group(1));
        return control < 0 ? "$1" : "\b\f\n\r\t\013".substring(control, control + 1);
    }

    private static String escapeForCopy(String value) {
        return value.replace("\\", "\\\\")
                .replace("\t", "\\t")
                .replace("\n", "\\n")
                .replace("\r", "\\r");
    }

    /// What `ROW(...)::text` gives.
    static String recordText(List<@Nullable String> row) {
        var text = new StringJoiner(",", "(", ")");
        for (String value : row) text.add(value == null ? "" : escapeForRecord(value));
        return text.toString();
    }

    private static String escapeForRecord(String value) {
        boolean needsQuotes = value.isEmpty() || QUOTED_IN_RECORD.matcher(value).find();
        return needsQuotes ? identifier(value.replace("\\", "\\\\")) : value;
    }

    static String count(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1000.0);
    }
}
