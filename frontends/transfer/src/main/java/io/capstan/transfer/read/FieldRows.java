package io.capstan.transfer.read;

import io.capstan.transfer.row.QuoteCheck;
import io.capstan.transfer.row.RowFormat;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The rows of a CSV or tab-separated input that hold something, within the lines that were asked
/// for.
final class FieldRows {
    private static final String SEPARATOR_HINT = "sep=";

    private final DecodedInput in;
    private final FieldReader fields;
    private final FileLineRange lines;
    private final Optional<QuoteCheck> quoteCheck;
    private final char separator;
    private boolean afterBlank;

    /// `whole`: a file, of which many rows can be looked at before the first is read; of a pipe
    /// only the first line is, so that it means the same however fast it comes.
    FieldRows(DecodedInput in, RowFormat form, ReadSettings settings, boolean whole)
            throws IOException {
        this.in = in;
        this.lines = settings.lines().orElse(FileLineRange.ALL);
        boolean tab = form == RowFormat.TAB;
        FieldSyntax syntax =
                new FieldSyntax(
                        '\t', settings.quotes().orElse(!tab), settings.escapes(), settings.trim());
        while (in.line() < lines.first() && in.next() != DecodedInput.END) {}
        separator =
                settings.separator().isPresent()
                        ? settings.separator().get()
                        : tab ? '\t' : separator(syntax, settings, whole);
        fields = new FieldReader(in, syntax.withSeparator(separator));
        quoteCheck =
                tab && settings.quotes().isEmpty() && !settings.escapes()
                        ? Optional.of(new QuoteCheck())
                        : Optional.empty();
    }

    private char separator(FieldSyntax syntax, ReadSettings settings, boolean whole)
            throws IOException {
        String beginning = in.beginning();
        // A spreadsheet's note to itself, in a line of its own.
        if (beginning.matches("(?s)sep=[^\\r\\n]\\r?\\n.*")) {
            while (in.next() != '\n') {}
            return beginning.charAt(SEPARATOR_HINT.length());
        }
        String looked = whole ? beginning : beginning.strip().lines().findFirst().orElse("");
        SeparatorChoice choice = new SeparatorChoice(looked, syntax, in.line());
        return settings.key().isPresent()
                ? choice.ofColumn(settings.key().get())
                : choice.ofPairs();
    }

    char separator() {
        return separator;
    }

    /// The line in which the last row begins.
    long line() {
        return fields.line();
    }

    /// Whether blank rows stand between the last row and the one before it.
    boolean isAfterBlank() {
        return afterBlank;
    }

    /// The next row; without a field at the end.
    List<@Nullable String> next() throws IOException {
        afterBlank = false;
        while (in.line() <= lines.last()) {
            List<@Nullable String> row = fields.next();
            if (row.isEmpty()) return row;
            if (!isBlank(row)) {
                check(row);
                return row;
            }
            afterBlank = true;
        }
        return List.of();
    }

    /// Whether it has no text: an empty line, or separators alone, as spreadsheets write empty
    /// rows.
    static boolean isBlank(List<@Nullable String> row) {
        if (row.size() == 1) return row.getFirst() != null && row.getFirst().isBlank();
        for (String field : row) if (field == null || !field.isEmpty()) return false;
        return true;
    }

    private void check(List<@Nullable String> row) throws IOException {
        if (quoteCheck.isPresent() && quoteCheck.get().isAmbiguous(row))
            throw new MalformedRow(
                    line(),
                    "quotes around a field; say --quotes on if they only enclose it, as"
                            + " spreadsheets write it, or --quotes off if they are a part of the text");
        boolean onlyLine = in.line() == 1 && in.peek() == DecodedInput.END;
        if (onlyLine && row.stream().anyMatch(field -> field != null && field.indexOf('\r') >= 0))
            throw new MalformedRow(
                    1, "the lines end with a carriage return alone; say --line-ends cr");
    }
}
