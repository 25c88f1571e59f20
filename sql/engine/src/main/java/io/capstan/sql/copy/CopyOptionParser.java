package io.capstan.sql.copy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.capstan.sql.copy.CopyOptions.Format;
import io.capstan.sql.copy.CopyOptions.Header;
import io.capstan.sql.copy.CopyOptions.Option;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Fills in the defaults of `COPY` options, and refuses those that would make the data ambiguous.
final class CopyOptionParser {
    private static final List<String> FOR_ALL_FORMATS =
            List.of("format", "freeze", "encoding", "header");
    private static final List<String> FOR_LINES = List.of("delimiter", "null");
    private static final List<String> FOR_CSV =
            List.of("quote", "escape", "force_quote", "force_not_null", "force_null");

    private final Map<String, Option> given = new LinkedHashMap<>();
    private final boolean isFrom;
    private final List<String> columnNames;

    CopyOptionParser(List<Option> options, boolean isFrom, List<String> columnNames) {
        this.isFrom = isFrom;
        this.columnNames = columnNames;
        for (Option option : options)
            if (given.put(option.name(), option) != null)
                throw syntaxError("conflicting or redundant options").at(option.position());
    }

    CopyOptions parse() {
        Format format = format();
        given.values().forEach(option -> checkAllowed(option, format));
        checkEncoding();
        // FREEZE spares PostgreSQL a later vacuum. Rows here never need one.
        var _ = isOn("freeze");
        boolean csv = format == Format.CSV;
        char quote = character("quote", '"');
        var options =
                new CopyOptions(
                        format,
                        header(format),
                        character("delimiter", csv ? ',' : '\t'),
                        text("null", csv ? "" : "\\N"),
                        quote,
                        character("escape", quote),
                        columns("force_quote", false),
                        columns("force_not_null", true),
                        columns("force_null", true));
        checkUnambiguous(options);
        return options;
    }

    private Format format() {
        String name = text("format", "text");
        for (Format format : Format.values())
            if (format.name().equalsIgnoreCase(name)) return format;
        throw invalid("COPY format \"" + name + "\" not recognized")
                .at(requireNonNull(given.get("format")).position());
    }

    private static void checkAllowed(Option option, Format format) {
        String name = option.name();
        if (FOR_CSV.contains(name)) {
            if (format != Format.CSV) throw refused(title(name) + " available only in CSV mode");
        } else if (FOR_LINES.contains(name)) {
            if (format == Format.BINARY)
                throw syntaxError(
                        "cannot specify " + name.toUpperCase(Locale.ROOT) + " in BINARY mode");
        } else if (!FOR_ALL_FORMATS.contains(name)) {
            throw syntaxError("option \"" + name + "\" not recognized").at(option.position());
        }
    }

    private void checkEncoding() {
        String encoding = text("encoding", "UTF8");
        if (!encoding.matches("(?i)utf[-_]?8|unicode"))
            throw SqlException.unsupported("COPY with encoding " + encoding);
    }

    private Header header(Format format) {
        boolean match = switchValue("header").equals("match");
        if (match && !isFrom) throw refused("cannot use \"match\" with HEADER in COPY TO");
        if (!match && !isOn("header")) return Header.ABSENT;
        if (format == Format.BINARY) throw refused("cannot specify HEADER in BINARY mode");
        return match ? Header.MATCH : Header.PRESENT;
    }

    private boolean isOn(String name) {
        return switch (switchValue(name)) {
            case "", "true", "on", "1" -> true;
            case "false", "off", "0" -> false;
            default -> throw syntaxError(name + " requires a Boolean value");
        };
    }

    private String switchValue(String name) {
        Option option = given.get(name);
        return option == null ? "off" : String.join(",", option.values()).toLowerCase(Locale.ROOT);
    }

    private String text(String name, String otherwise) {
        Option option = given.get(name);
        if (option == null) return otherwise;
        if (option.values().size() != 1) throw syntaxError(name + " requires a parameter");
        return option.values().getFirst();
    }

    private char character(String name, char otherwise) {
        String text = text(name, String.valueOf(otherwise));
        if (text.getBytes(UTF_8).length != 1)
            throw refused(title(name) + " must be a single one-byte character");
        return text.charAt(0);
    }

    private Set<Integer> columns(String name, boolean forFrom) {
        Set<Integer> indexes = new TreeSet<>();
        Option option = given.get(name);
        if (option == null) return indexes;
        if (forFrom != isFrom)
            throw refused(title(name) + " only available using COPY " + (forFrom ? "FROM" : "TO"));
        List<String> names = option.values().equals(List.of("*")) ? columnNames : option.values();
        for (String column : names)
            if (!columnNames.contains(column))
                throw new SqlException(
                        SqlState.INVALID_COLUMN_REFERENCE,
                        name.toUpperCase(Locale.ROOT)
                                + " column \""
                                + column
                                + "\" not referenced by COPY");
        for (int i = 0; i < columnNames.size(); i++)
            if (names.contains(columnNames.get(i))) indexes.add(i);
        return indexes;
    }

    private static void checkUnambiguous(CopyOptions options) {
        String delimiter = String.valueOf(options.delimiter());
        String nullText = options.nullText();
        boolean csv = options.format() == Format.CSV;
        if (hasLineBreak(delimiter))
            throw invalid("COPY delimiter cannot be newline or carriage return");
        if (hasLineBreak(nullText))
            throw invalid("COPY null representation cannot use newline or carriage return");
        if (!csv && delimiter.matches("[\\\\.a-z0-9]"))
            throw invalid("COPY delimiter cannot be \"" + delimiter + "\"");
        if (csv && options.delimiter() == options.quote())
            throw invalid("COPY delimiter and quote must be different");
        if (nullText.contains(delimiter))
            throw refused("COPY delimiter must not appear in the NULL specification");
        if (csv && nullText.indexOf(options.quote()) >= 0)
            throw refused("CSV quote character must not appear in the NULL specification");
    }

    private static boolean hasLineBreak(String text) {
        return text.contains("\n") || text.contains("\r");
    }

    private static String title(String option) {
        return "COPY " + option.replace('_', ' ');
    }

    private static SqlException syntaxError(String message) {
        return new SqlException(SqlState.SYNTAX_ERROR, message);
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }

    private static SqlException refused(String message) {
        return new SqlException(SqlState.FEATURE_NOT_SUPPORTED, message);
    }
}
