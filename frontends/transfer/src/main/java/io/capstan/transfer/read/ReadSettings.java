package io.capstan.transfer.read;

import io.capstan.transfer.row.RowFormat;
import java.util.Optional;

/// How the rows of an input are written, as far as the user has said it. What is left open is told
/// from the input where only one meaning is possible.
///
/// - `key`: the first row names the columns, and this one holds the keys.
/// - `value`: the one column that is stored; empty: all others, as a JSON object.
/// - `header`: the first row is skipped.
/// - `separator`, `quotes`, `escapes`, `trim`: see [FieldSyntax].
/// - `shortRows`: rows may lack columns at their end.
/// - `nulls`: empty: a null value is refused.
/// - `returnEndsLines`: lines end with a carriage return alone.
public record ReadSettings(
        Optional<RowFormat> format,
        Optional<String> key,
        Optional<String> value,
        boolean header,
        Optional<TextEncoding> encoding,
        Optional<Character> separator,
        Optional<Boolean> quotes,
        boolean escapes,
        boolean trim,
        Optional<FileLineRange> lines,
        boolean shortRows,
        Optional<NullRule> nulls,
        boolean returnEndsLines) {
    /// The options behind [#saysHowFieldsAreWritten], for messages.
    public static final String FIELD_OPTIONS =
            "--separator, --quotes, --backslash-escapes, --trim, --header, --lines, --short-rows"
                    + " and --line-ends";

    /// What becomes of a row without a value.
    public enum NullRule {
        EMPTY,
        SKIP
    }

    /// Whether a setting is given that has no meaning for JSON.
    public boolean saysHowFieldsAreWritten() {
        return separator.isPresent()
                || quotes.isPresent()
                || escapes
                || trim
                || header
                || shortRows
                || returnEndsLines
                || lines.isPresent();
    }

    /// `file`: its name may tell the form.
    Optional<RowFormat> form(String file) {
        return format.or(() -> RowFormat.ofName(file));
    }
}
