package io.capstan.cli.kv;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.LatencyHistogram;
import io.capstan.cli.common.ProgressLine;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.TableOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.client.ClientOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.json.JsonObject;
import io.capstan.server.port.IoErrorText;
import io.capstan.transfer.load.AckedKeys;
import io.capstan.transfer.load.ImportCounts;
import io.capstan.transfer.load.OpenLoopSchedule;
import io.capstan.transfer.load.RowImporter;
import io.capstan.transfer.read.MalformedRow;
import io.capstan.transfer.read.RowReader;
import io.capstan.transfer.read.RowSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `capstan kv import`: stores the rows of a file, many at once, and counts what became of them.
///
/// A file is read twice: all of it is checked before its first row is stored. A pipe can be read
/// once, so a line that is wrong ends the import there.
@Command(
        name = "import",
        description = {
            "Stores the rows of a file or of standard input.",
            "A row is a line KEY<TAB>VALUE, a CSV row KEY,VALUE, or a JSON object",
            "{\"key\":..,\"value\":..}. With --key, any CSV file with named columns is read.",
            "A file is checked as a whole before its first row is stored.",
            "The last line counts the rows: acknowledged, retried and unknown."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Exit codes: 0 all acknowledged, 1 refused or a line is no row, 2 some unknown, 64"
                    + " usage."
        })
final class ImportCommand implements Callable<Integer> {
    private static final String NAME = "capstan kv import: ";

    private final Terminal terminal;
    private final LatencyHistogram latencies = new LatencyHistogram();

    @Spec private CommandSpec spec = CommandSpec.create();

    @Mixin private ServerOptions server = new ServerOptions();

    @Mixin private TableOptions common = new TableOptions();

    @Mixin private InputOptions input = new InputOptions();

    @Parameters(paramLabel = "FILE", description = "The file with the rows; - is standard input.")
    private String file = RowSource.STANDARD_INPUT;

    @Option(
            names = "--acked",
            paramLabel = "FILE",
            description =
                    "Append each key to this file as soon as its row is acknowledged, one in a"
                            + " line.")
    private @Nullable Path acked;

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            description = "Send each row alone, so many at once (default: send blocks of rows).")
    private @Nullable Integer inFlight;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description =
                    "Send so many rows a second, each at its time, whatever became of those before"
                            + " it. Latencies count from that time (default: as fast as rows are"
                            + " acknowledged).")
    private @Nullable Integer rate;

    ImportCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (inFlight != null && (inFlight < 1 || inFlight > ClientOptions.WINDOW))
            throw usage("--in-flight takes 1 to " + ClientOptions.WINDOW + ", not " + inFlight);
        if (rate != null && (rate < 1 || rate > OpenLoopSchedule.MAX_RATE))
            throw usage(
                    "--rate takes 1 to "
                            + OpenLoopSchedule.MAX_RATE
                            + " rows a second, not "
                            + rate);
        if (!file.equals(RowSource.STANDARD_INPUT) && !Files.isReadable(Path.of(file)))
            throw usage("there is no file '" + file + "' to read");
        if (Files.isDirectory(Path.of(file))) throw usage("'" + file + "' is a folder, not a file");
        if (acked != null && AckedKeys.isInput(acked, file))
            throw usage("--acked names the file that is imported; name another one for the list");
        input.check();
        return server.withClient(terminal, this::importInto);
    }

    private int importInto(CapstanClient client) {
        Table table = common.openTable(client);
        AckedKeys list;
        try {
            list = acked == null ? AckedKeys.none() : AckedKeys.appendTo(acked);
        } catch (IOException e) {
            return failed("cannot write " + acked + ": " + IoErrorText.of(e));
        }
        try (list;
                RowSource source = RowSource.of(file)) {
            if (source.isFile() && !isValid(source))
                return report(ImportCounts.NOTHING, json(ImportCounts.NOTHING), false);
            Optional<OpenLoopSchedule> pace = Optional.ofNullable(rate).map(OpenLoopSchedule::new);
            return store(
                    new RowImporter(
                            client,
                            table,
                            list,
                            inFlight == null ? OptionalInt.empty() : OptionalInt.of(inFlight),
                            pace,
                            latencies::add),
                    source,
                    list);
        } catch (IOException e) {
            return failed("cannot read " + file + ": " + IoErrorText.of(e));
        }
    }

    /// Reads the whole file without storing anything.
    private boolean isValid(RowSource source) throws IOException {
        AtomicLong checked = new AtomicLong();
        Supplier<String> progress =
                () ->
                        String.format(
                                Locale.ROOT,
                                "%schecked %,d rows",
                                ProgressLine.prefix(source.partRead()),
                                checked.get());
        try (ProgressLine _ = new ProgressLine(progress, terminal.err())) {
            RowReader rows = rows(source, source.in());
            while (rows.next().isPresent()) checked.incrementAndGet();
        } catch (MalformedRow bad) {
            failed(bad.in(file) + ". Nothing was stored");
            return false;
        }
        source.readAgain();
        return true;
    }

    private RowReader rows(RowSource source, InputStream in) throws IOException {
        return new RowReader(in, file, input.settings(), source.isFile());
    }

    private int store(RowImporter rows, RowSource source, AckedKeys list) throws IOException {
        boolean whole = true;
        long begun = System.nanoTime();
        try (ProgressLine _ =
                new ProgressLine(() -> progress(rows, source, begun), terminal.err())) {
            rows.run(
                    rows(
                            source,
                            source.isFile() ? source.in() : rows.sendingBeforeReads(source.in())));
        } catch (MalformedRow bad) {
            failed(
                    bad.in(file)
                            + ". The rows before it are stored; correct the line and import again");
            whole = false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            whole = false;
        }
        if (list.problem().isPresent()) {
            failed("cannot write " + acked + ": " + IoErrorText.of(list.problem().get()));
            whole = false;
        }
        if (rate != null && !common.json())
            terminal.out().println("latency from when due: " + latencies.plain());
        JsonObject json = json(rows.tally());
        if (rate != null) latencies.addTo(json);
        return report(rows.tally(), json, whole);
    }

    private static String progress(RowImporter rows, RowSource source, long begunNanos) {
        ImportCounts now = rows.tally();
        double seconds = Math.max(1, System.nanoTime() - begunNanos) / 1e9;
        return ProgressLine.prefix(source.partRead())
                + plain(now)
                + String.format(Locale.ROOT, ", %,.0f rows a second", now.acknowledged() / seconds);
    }

    /// Prints the counts and chooses the exit code: an unknown outcome is worse than a refusal,
    /// after which a row is certainly not stored.
    private int report(ImportCounts counts, JsonObject json, boolean whole) {
        counts.firstRefusal()
                .ifPresent(why -> failed("refused " + counts.refused() + ", the first: " + why));
        counts.firstUnknown()
                .ifPresent(why -> failed("unknown " + counts.unknown() + ", the first: " + why));
        terminal.out().println(common.json() ? json : plain(counts));
        if (counts.unknown() > 0) return ExitCode.UNKNOWN;
        return whole && counts.refused() == 0 ? ExitCode.OK : ExitCode.FAILED;
    }

    private static String plain(ImportCounts counts) {
        return String.format(
                Locale.ROOT,
                "acknowledged %d, retried %d, unknown %d%s",
                counts.acknowledged(),
                counts.retried(),
                counts.unknown(),
                counts.refused() == 0 ? "" : ", refused " + counts.refused());
    }

    private static JsonObject json(ImportCounts counts) {
        return new JsonObject()
                .put("acknowledged", counts.acknowledged())
                .put("retried", counts.retried())
                .put("unknown", counts.unknown())
                .put("refused", counts.refused());
    }

    private int failed(String why) {
        terminal.err().println(NAME + why);
        return ExitCode.FAILED;
    }

    private ParameterException usage(String problem) {
        return new ParameterException(spec.commandLine(), problem);
    }
}
