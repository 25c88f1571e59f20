package io.capstan.cli.kv;

import io.capstan.transfer.row.RowFormat;
import io.capstan.transfer.write.WriteSettings;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// How exported rows are written.
final class OutputOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec mixee = CommandSpec.create();

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "tab, csv or json (default: what the file's name says, else tab).")
    private @Nullable RowFormat format;

    @Option(
            names = "--key",
            paramLabel = "COLUMN",
            description =
                    "Write a first row with names: this one for the keys, then those of the fields"
                            + " in the first value. Values must be JSON objects, as import --key makes"
                            + " them.")
    private @Nullable String key;

    @Option(
            names = "--value",
            paramLabel = "COLUMN",
            description = "With --key: write the whole value in one column of this name.")
    private @Nullable String value;

    private char separator = ',';

    @Option(
            names = "--separator",
            paramLabel = "CHARACTER",
            description = "What stands between the fields of CSV (default: a comma).")
    void separator(String text) {
        if (text.length() != 1 || "\"\\\r\n\t".contains(text) || text.charAt(0) > 0x7e)
            throw usage("--separator takes one character, such as ';', not '" + text + "'");
        separator = text.charAt(0);
    }

    @Option(
            names = "--byte-order-mark",
            description = "Begin CSV with a byte-order mark, without which Excel misreads umlauts.")
    private boolean mark;

    /// Refuses options that do not go together. `file`: its name may tell the form.
    void check(String file, boolean json) {
        if (value != null && key == null) throw usage("--value goes with --key");
        if (key != null && key.equals(value)) throw usage("--key and --value name the same column");
        boolean csv = form(file, json) == RowFormat.CSV;
        if (!csv && (mark || key != null || separator != ','))
            throw usage("--key, --separator and --byte-order-mark are for CSV; add --format csv");
    }

    /// `json`: whether all output is to be JSON.
    WriteSettings settings(String file, boolean json) {
        return new WriteSettings(
                form(file, json),
                Optional.ofNullable(key),
                Optional.ofNullable(value),
                separator,
                mark);
    }

    private RowFormat form(String file, boolean json) {
        if (json) return RowFormat.JSON;
        return Optional.ofNullable(format).or(() -> RowFormat.ofName(file)).orElse(RowFormat.TAB);
    }

    private ParameterException usage(String problem) {
        return new ParameterException(mixee.commandLine(), problem);
    }
}
