package io.capstan.cli.kv;

import io.capstan.cli.common.ConsistencyOptions;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ProgressLine;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.TableOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.server.port.IoErrorText;
import io.capstan.transfer.write.RowExporter;
import io.capstan.transfer.write.RowSink;
import io.capstan.transfer.write.RowWriter;
import io.capstan.transfer.write.UnrepresentableRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `capstan kv export`: all rows of a table into a file that `import` reads back to the same bytes.
@Command(
        name = "export",
        description = {
            "Writes all rows to a file or to standard output.",
            "A row is a line KEY<TAB>VALUE, a CSV row KEY,VALUE, or a JSON object",
            "{\"key\":..,\"value\":..}; import reads all of them back.",
            "With --key, values that are JSON objects become columns of a CSV table.",
            "The file gets its name once all rows are written and synced.",
            "Each concurrent value of a row has a line. Imported again, they are concurrent",
            "values in a table with conflict=siblings; in other tables the last one stays.",
            "Rows that change during the export may be written old or new: each page is read",
            "at the level asked for, but the pages are not one snapshot."
        },
        mixinStandardHelpOptions = true,
        footer = {"", "Exit codes: 0 all written, 1 failed, 2 unknown, 64 wrong usage."})
final class ExportCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Spec private CommandSpec spec = CommandSpec.create();

    @Mixin private ServerOptions server = new ServerOptions();

    @Mixin private TableOptions common = new TableOptions();

    @Mixin private ConsistencyOptions read = new ConsistencyOptions();

    @Parameters(
            paramLabel = "FILE",
            arity = "0..1",
            description = "The file to write; - is standard output, which is also the default.")
    private String file = RowSink.STANDARD_OUTPUT;

    @Mixin private OutputOptions output = new OutputOptions();

    ExportCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (!toOutput() && Files.isDirectory(Path.of(file)))
            throw new ParameterException(
                    spec.commandLine(), "'" + file + "' is a folder; name a file in it");
        read.check();
        output.check(file, common.json());
        return server.withClient(terminal, this::export);
    }

    private boolean toOutput() {
        return file.equals(RowSink.STANDARD_OUTPUT);
    }

    private int export(CapstanClient client) {
        Table table = common.openTable(client, read);
        RowExporter exporter = new RowExporter(table);
        var weakened = new ResponseOptions.FallbackNotice();
        RowWriter rows;
        try (RowSink sink = RowSink.of(file, terminal.out());
                ProgressLine _ = progress(exporter)) {
            rows = RowWriter.begin(sink.out(), output.settings(file, common.json()));
            exporter.run(
                    read.readOptions(table),
                    rows,
                    receipt -> weakened.print(terminal, spec.qualifiedName(), receipt));
            sink.keep();
        } catch (UnrepresentableRow e) {
            return failed(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return failed("cannot write " + file + ": " + IoErrorText.of(e));
        }
        if (!rows.importOptions().isEmpty())
            failed(
                    "note: to read these rows back as they are, import needs "
                            + rows.importOptions());
        if (exporter.expiring() > 0)
            failed(
                    "note: the export lacks the expiry times of "
                            + exporter.expiring()
                            + " of its rows; capstan backup create keeps them");
        if (!toOutput()) terminal.out().println(count(exporter));
        return ExitCode.OK;
    }

    /// None where the rows themselves appear on the terminal.
    private @Nullable ProgressLine progress(RowExporter exporter) {
        if (toOutput() && Boolean.getBoolean("capstan.terminal.out")) return null;
        long begun = System.nanoTime();
        return new ProgressLine(
                () -> {
                    double seconds = Math.max(1, System.nanoTime() - begun) / 1e9;
                    return count(exporter)
                            + String.format(
                                    Locale.ROOT,
                                    " rows, %,.0f a second",
                                    exporter.written() / seconds);
                },
                terminal.err());
    }

    private int failed(String why) {
        terminal.err().println("capstan kv export: " + why);
        return ExitCode.FAILED;
    }

    private static String count(RowExporter exporter) {
        return String.format(Locale.ROOT, "exported %d", exporter.written());
    }
}
