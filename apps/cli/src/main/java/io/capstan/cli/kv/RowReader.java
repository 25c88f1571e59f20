package io.capstan.cli.kv;

import io.capstan.core.request.RequestLimits;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.Optional;

/// Rows from an input, one after another, in one of three forms.
///
/// Where the input can be meant in two ways it is refused with a [MalformedRow], which names the
/// line and the option that settles it. Nothing is guessed and nothing is replaced.
public final class RowReader {
    /// How rows are written.
    public enum Format {
        /// `key<TAB>value`; all further tabs belong to the value.
        TAB,
        /// `key,value`, in quotes as RFC 4180 has them.
        CSV,
        /// `{"key":…,"value":…}`.
        JSON;

        /// The form that a file's name tells; empty if it tells none.
        public static Optional<Format> ofName(String name) {
            String lower = name.toLowerCase(Locale.ROOT);
            if (lower.endsWith(".csv")) return Optional.of(CSV);
            if (lower.endsWith(".json") || lower.endsWith(".jsonl") || lower.endsWith(".ndjson"))
                return Optional.of(JSON);
            if (lower.endsWith(".tsv") || lower.endsWith(".tab")) return Optional.of(TAB);
            return Optional.empty();
        }
    }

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
    public RowReader(InputStream in, String name, InputOptions options, boolean whole)
            throws IOException {
        DecodedInput text = new DecodedInput(in, options.encoding(), options.returnEndsLines());
        Format form = options.form(name).orElse(null);
        if (form == null) form = FormatChoice.of(text.beginning(), options);
        if (form == Format.JSON) {
            if (options.saysHowFieldsAreWritten())
                throw new MalformedRow(
                        1, "the input is JSON, which goes without " + InputOptions.FIELD_OPTIONS);
            if (text.encoding().binary())
                throw new MalformedRow(1, "the input is JSON, which is text; name its encoding");
            rows = new JsonRows(text, options);
        } else {
            FieldRows fields = new FieldRows(text, form, options, whole);
            rows =
                    options.key().isPresent()
                            ? new ColumnRows(fields, options)
                            : new PairRows(fields, form, text.encoding(), options);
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
    static boolean skipsNull(Optional<InputOptions.NullRule> rule, long line) {
        if (rule.isEmpty())
            throw new MalformedRow(
                    line,
                    "the value is null; say --null empty to store an empty value, or --null skip to"
                            + " leave such rows out");
        return rule.get() == InputOptions.NullRule.SKIP;
    }
}
