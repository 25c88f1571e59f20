package io.capstan.cli.kv;

import io.capstan.transfer.read.FileLineRange;
import io.capstan.transfer.read.ReadSettings;
import io.capstan.transfer.read.TextEncoding;
import io.capstan.transfer.row.RowFormat;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options that say how the rows of an input are written.
final class InputOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec mixee = CommandSpec.create();

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description =
                    "tab, csv or json (default: what the file's name says, else what its first line"
                            + " looks like).")
    private @Nullable RowFormat format;

    @Option(
            names = "--key",
            paramLabel = "COLUMN",
            description =
                    "The first row names the columns, and this one holds the keys. The other"
                            + " columns become the value, as a JSON object.")
    private @Nullable String key;

    @Option(
            names = "--value",
            paramLabel = "COLUMN",
            description = "With --key: store this column alone as the value, as plain text.")
    private @Nullable String value;

    @Option(names = "--header", description = "Skip the first row: it names the columns.")
    private boolean header;

    private Optional<TextEncoding> encoding = Optional.empty();

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description =
                    "The encoding of the text, such as windows-1252 or UTF-16LE; binary stores all"
                            + " bytes as they are (default: what a byte-order mark says, else UTF-8).")
    void encoding(String name) {
        encoding = TextEncoding.named(name);
        if (encoding.isEmpty())
            throw usage(
                    "--encoding: there is no encoding '"
                            + name
                            + "'; take UTF-8, UTF-16LE, windows-1252 or the like, or binary");
    }

    private Optional<Character> separator = Optional.empty();

    @Option(
            names = "--separator",
            paramLabel = "CHARACTER",
            description =
                    "What stands between the fields of CSV: a character, or tab (default: a comma,"
                            + " or what the first rows show).")
    void separator(String text) {
        String one = text.equalsIgnoreCase("tab") || text.equals("\\t") ? "\t" : text;
        if (one.length() != 1 || "\"\\\r\n".contains(one))
            throw usage("--separator takes one character, or tab, not '" + text + "'");
        separator = Optional.of(one.charAt(0));
    }

    private Optional<Boolean> quotes = Optional.empty();

    @Option(
            names = "--quotes",
            paramLabel = "on|off",
            description =
                    "on: double quotes may enclose a field, with a quote inside written twice. off:"
                            + " a quote is text (default: on for CSV; for tab, rows that could mean"
                            + " either are refused).")
    void quotes(String text) {
        quotes =
                switch (text.toLowerCase(Locale.ROOT)) {
                    case "on" -> Optional.of(true);
                    case "off" -> Optional.of(false);
                    default -> throw usage("--quotes takes on or off, not '" + text + "'");
                };
    }

    @Option(
            names = "--backslash-escapes",
            description =
                    "A backslash begins an escape, as in exports of MySQL and PostgreSQL: \\t, \\n,"
                            + " \\\\, and \\N for no value (default: a backslash is text).")
    private boolean escapes;

    @Option(names = "--trim", description = "Remove the blanks around each field.")
    private boolean trim;

    private Optional<FileLineRange> lines = Optional.empty();

    @Option(
            names = "--lines",
            paramLabel = "FROM-TO",
            description =
                    "Read these lines only, such as 3- or 3-120, where text stands above or below"
                            + " the table.")
    void lines(String text) {
        lines = FileLineRange.parse(text);
        if (lines.isEmpty()) throw usage("--lines takes 3-, 3-120 or -120, not '" + text + "'");
    }

    @Option(
            names = "--short-rows",
            description = "With --key: rows may lack columns at their end, which are then empty.")
    private boolean shortRows;

    private Optional<ReadSettings.NullRule> nulls = Optional.empty();

    @Option(
            names = "--null",
            paramLabel = "empty|skip",
            description =
                    "What to do with a row whose value is null: store an empty value, or skip the"
                            + " row (default: refuse the input).")
    void nulls(String text) {
        nulls =
                switch (text.toLowerCase(Locale.ROOT)) {
                    case "empty" -> Optional.of(ReadSettings.NullRule.EMPTY);
                    case "skip" -> Optional.of(ReadSettings.NullRule.SKIP);
                    default -> throw usage("--null takes empty or skip, not '" + text + "'");
                };
    }

    private boolean returnEndsLines;

    @Option(
            names = "--line-ends",
            paramLabel = "cr",
            description =
                    "cr: lines end with a carriage return alone, as old Mac programs wrote them.")
    void lineEnds(String text) {
        if (!text.equalsIgnoreCase("cr"))
            throw usage("--line-ends takes cr; other line ends need no option");
        returnEndsLines = true;
    }

    /// Refuses options that do not go together, before anything is read.
    void check() {
        if (value != null && key == null) throw usage("--value goes with --key");
        if (shortRows && key == null) throw usage("--short-rows goes with --key");
        if (key != null && isBinary())
            throw usage("--key reads names and texts, which --encoding binary does not have");
        if (key != null && key.equals(value)) throw usage("--key and --value name the same column");
        if (format == RowFormat.JSON && settings().saysHowFieldsAreWritten())
            throw usage(
                    "JSON has no fields to separate: --format json goes without "
                            + ReadSettings.FIELD_OPTIONS);
    }

    ReadSettings settings() {
        return new ReadSettings(
                Optional.ofNullable(format),
                Optional.ofNullable(key),
                Optional.ofNullable(value),
                header,
                encoding,
                separator,
                quotes,
                escapes,
                trim,
                lines,
                shortRows,
                nulls,
                returnEndsLines);
    }

    private boolean isBinary() {
        return encoding.filter(TextEncoding::binary).isPresent();
    }

    private ParameterException usage(String problem) {
        return new ParameterException(mixee.commandLine(), problem);
    }
}
