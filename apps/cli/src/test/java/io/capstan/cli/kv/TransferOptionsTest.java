package io.capstan.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.transfer.row.RowFormat;
import io.capstan.transfer.write.WriteSettings;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// The options of import and export become the settings of readers and writers.
class TransferOptionsTest {
    private static <T> T parsed(T options, String line) {
        new CommandLine(
                        CommandSpec.create()
                                .addMixin("options", CommandSpec.forAnnotatedObject(options)))
                .parseArgs(line.split(" "));
        return options;
    }

    @ParameterizedTest
    @CsvSource({
        "--format CSV, format=Optional[CSV]",
        "--key k, key=Optional[k]",
        "--key k --value v, value=Optional[v]",
        "--header, header=true",
        "--encoding UTF-16LE, charset=UTF-16LE",
        "--encoding binary, binary=true",
        "--separator ;, separator=Optional[;]",
        "--separator tab, separator=Optional[\t]",
        "--quotes on, quotes=Optional[true]",
        "--quotes off, quotes=Optional[false]",
        "--backslash-escapes, escapes=true",
        "--trim, trim=true",
        "--lines 3-7, 'first=3, last=7'",
        "--key k --short-rows, shortRows=true",
        "--null empty, nulls=Optional[EMPTY]",
        "--null skip, nulls=Optional[SKIP]",
        "--line-ends cr, returnEndsLines=true"
    })
    void anOptionOfImportSetsItsSetting(String line, String setting) {
        InputOptions input = parsed(new InputOptions(), line);
        input.check();
        assertThat(input.settings().toString()).contains(setting);
        assertThat(new InputOptions().settings().toString()).doesNotContain(setting);
    }

    @Test
    void theOptionsOfExportAndTheFileNameSetTheSettings() {
        OutputOptions output =
                parsed(new OutputOptions(), "--key k --value v --separator ; --byte-order-mark");
        assertThat(output.settings("x.csv", false))
                .isEqualTo(
                        new WriteSettings(
                                RowFormat.CSV, Optional.of("k"), Optional.of("v"), ';', true));
    }
}
