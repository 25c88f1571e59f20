package io.capstan.sql.copy;

import java.util.List;
import java.util.Set;

/// The validated options of a `COPY` statement. Columns are given by their index in its column
/// list.
///
/// @param forceQuote columns whose values are always written in quotes
/// @param forceNotNull columns in which the unquoted `nullText` is read as a value
/// @param forceNull columns in which the quoted `nullText` is read as NULL too
public record CopyOptions(
        Format format,
        Header header,
        char delimiter,
        String nullText,
        char quote,
        char escape,
        Set<Integer> forceQuote,
        Set<Integer> forceNotNull,
        Set<Integer> forceNull) {
    /// How rows are encoded.
    public enum Format {
        TEXT,
        CSV,
        BINARY
    }

    /// Whether the first line names the columns, and whether those names are checked.
    public enum Header {
        ABSENT,
        PRESENT,
        MATCH
    }

    /// An option as the statement spells it: with no value, one value, `*`, or column names.
    public record Option(String name, List<String> values, int position) {}

    /// Validates the options of a `COPY FROM` or `COPY TO` of these columns.
    public static CopyOptions of(List<Option> options, boolean isFrom, List<String> columnNames) {
        return new CopyOptionParser(options, isFrom, columnNames).parse();
    }
}
