package io.capstan.transfer.read;

import io.capstan.core.request.RequestLimits;
import io.capstan.transfer.row.KeyValue;
import io.capstan.transfer.row.RowFormat;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/// Rows from an input, one after another, in one of three forms.
///
/// Where the input can be meant in two ways it is refused with a [MalformedRow], which names the
/// line and the option that settles it. Nothing is guessed and nothing is replaced.
public final class RowReader {
    /// The rows of one form.
    interface Rows {
        /// The next row; empty at the end.
        Optional<KeyValue> next() throws IOException;

        /// The line in which the last row begins.
        long line();
    }

    private final Rows rows;

    /// `name`: the file's, which may tell the form. `whole`: the input is a file and not a pipe, so
    /// that many of its rows can be looked at before the first is read.
    public RowReader(InputStream in, String name, ReadSettings settings, boolean whole)
            throws IOException {
        DecodedInput text = new DecodedInput(in, settings.encoding(), settings.returnEndsLines());
        RowFormat form = settings.form(name).orElse(null);
        if (form == null) form = FormatChoice.of(text.beginning(), settings);
        if (form == RowFormat.JSON) {
            if (settings.saysHowFieldsAreWritten())
                throw new MalformedRow(
                        1, "the input is JSON, which goes without " + ReadSettings.FIELD_OPTIONS);
            if (text.encoding().binary())
                throw new MalformedRow(1, "the input is JSON, which is text; name its encoding");
            rows = new JsonRows(text, settings);
        } else {
            FieldRows fields = new FieldRows(text, form, settings, whole);
            rows =
                    settings.key().isPresent()
                            ? new ColumnRows(fields, settings)
                            : new PairRows(fields, form, text.encoding(), settings);
        }
    }

    /// The line in which the last row begins, from 1.
    public long line() {
        return rows.line();
    }

    /// The next row; empty at the end. Throws [MalformedRow] for what is none. Blank lines are
    /// skipped.
    public Optional<KeyValue> next() throws IOException {
        Optional<KeyValue> row = rows.next();
        row.ifPresent(this::check);
        return row;
    }

    private void check(KeyValue row) {
        if (row.key().isEmpty()) throw new MalformedRow(line(), "an empty key; a row needs one");
        if (row.key().length() > RequestLimits.MAX_KEY_BYTES)
            throw tooLong("key", row.key().length(), RequestLimits.MAX_KEY_BYTES);
        if (row.value().length() > RequestLimits.MAX_VALUE_BYTES)
            throw tooLong("value", row.value().length(), RequestLimits.MAX_VALUE_BYTES);
    }

    private MalformedRow tooLong(String what, int bytes, int most) {
        return new MalformedRow(
                line(), "a " + what + " of " + bytes + " bytes; the most are " + most);
    }

    /// Whether a row whose value is null is left out; false: its value is empty.
    static boolean skipsNull(Optional<ReadSettings.NullRule> rule, long line) {
        if (rule.isEmpty())
            throw new MalformedRow(
                    line,
                    "the value is null; say --null empty to store an empty value, or --null skip to"
                            + " leave such rows out");
        return rule.get() == ReadSettings.NullRule.SKIP;
    }
}
