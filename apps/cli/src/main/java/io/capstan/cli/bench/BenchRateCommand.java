package io.capstan.cli.bench;

import io.capstan.bench.kv.CpuMeter;
import io.capstan.bench.kv.KvBench;
import io.capstan.bench.kv.KvLoad;
import io.capstan.bench.kv.OpenLoop;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.TableOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.json.JsonObject;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `capstan bench rate`: an open-loop load of puts or gets on a running cluster.
@Command(
        name = "rate",
        description = {
            "Measures a running cluster at fixed rates, also above what it can serve. A call",
            "is useful if it succeeds within --deadline. It overwrites rows, so use a",
            "separate table."
        },
        mixinStandardHelpOptions = true,
        footer = {"", "Latency begins when a call was due. Results are printed at the end."})
final class BenchRateCommand implements Callable<Integer> {
    private static final Pattern PHASE = Pattern.compile("([1-9]\\d{0,5})x([1-9]\\d{0,2})s");
    private static final int MAX_SECONDS = 600;
    private static final int MAX_CONNECTIONS = 256;
    private static final int PROBES_PER_SECOND = 200;

    private final Terminal terminal;

    @Mixin private ServerOptions server = new ServerOptions();
    @Mixin private TableOptions common = new TableOptions();

    @Parameters(
            arity = "1..*",
            paramLabel = "PHASE",
            description = "Calls per second and a time, such as 5000x10s; ten minutes in all.")
    private List<String> schedule = new ArrayList<>();

    @Option(names = "--get", description = "Store all keys, then send gets instead of puts.")
    private boolean gets;

    @Option(
            names = "--beside",
            paramLabel = "TABLE",
            description = "Another table, which meanwhile gets 200 puts a second.")
    private String beside = "";

    @Option(
            names = "--connections",
            paramLabel = "N",
            description =
                    "Client sessions, with 256 calls in flight each (default: ${DEFAULT-VALUE}).")
    private int connections = 64;

    @Mixin private LoadOptions data = new LoadOptions();

    @Option(names = "--by-second", description = "Print every second instead of every phase.")
    private boolean bySecond;

    BenchRateCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        List<OpenLoop.Phase> phases = schedule.stream().map(this::phase).toList();
        data.check(
                "the sum of the phases' seconds",
                phases.stream().mapToInt(OpenLoop.Phase::seconds).sum(),
                MAX_SECONDS);
        data.check("--connections", connections, MAX_CONNECTIONS);
        data.check();
        return server.withClient(
                terminal, first -> measure(first, bySecond ? OpenLoop.bySecond(phases) : phases));
    }

    private OpenLoop.Phase phase(String text) {
        Matcher parts = PHASE.matcher(text);
        if (!parts.matches())
            throw server.usage("'" + text + "' is no phase; write one such as 5000x10s");
        return new OpenLoop.Phase(
                Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)));
    }

    /// The last session is for the table beside.
    private int measure(CapstanClient first, List<OpenLoop.Phase> phases) {
        Table table = common.openTable(first);
        Optional<Table> second =
                beside.isEmpty() ? Optional.empty() : Optional.of(common.openNamed(first, beside));
        List<CapstanClient> sessions = new ArrayList<>();
        try {
            while (sessions.size() <= connections) sessions.add(server.client());
            KvBench bench = bench(sessions.subList(0, connections), table, gets, data.rows);
            Optional<KvBench> other =
                    second.map(its -> bench(List.of(sessions.getLast()), its, false, 1));
            Optional<String> problem = gets ? bench.loadKeys() : Optional.empty();
            problem.ifPresent(why ->
                    terminal.err().println("capstan bench rate: cannot store the keys: " + why));
            return problem.isPresent() ? ExitCode.FAILED : measure(bench, other, phases);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ExitCode.FAILED;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } finally {
            sessions.forEach(CapstanClient::close);
        }
    }

    private int measure(KvBench bench, Optional<KvBench> other, List<OpenLoop.Phase> phases)
            throws InterruptedException, ExecutionException {
        List<OpenLoop.Phase> probes =
                phases.stream()
                        .map(each -> new OpenLoop.Phase(PROBES_PER_SECOND, each.seconds()))
                        .toList();
        FutureTask<List<OpenLoop.Result>> probing =
                new FutureTask<>(() -> other.isEmpty() ? List.of() : other.get().offer(probes));
        Thread.ofPlatform().daemon().start(probing);
        List<OpenLoop.Result> results = bench.offer(phases);
        List<OpenLoop.Result> besides = probing.get();
        for (int i = 0; i < results.size(); i++) {
            print(bench.tableName(), results.get(i));
            if (!besides.isEmpty()) print(beside, besides.get(i));
        }
        return results.stream().anyMatch(each -> each.succeeded() > 0)
                ? ExitCode.OK
                : ExitCode.FAILED;
    }

    private KvBench bench(
            List<CapstanClient> sessions, Table table, boolean reads, int rowsPerPut) {
        var load =
                new KvLoad(
                        reads ? KvLoad.LoadOperation.GET : KvLoad.LoadOperation.PUT,
                        table.policy().consistency(),
                        table.replicaCount(),
                        data.valueBytes,
                        data.keys,
                        Duration.ZERO,
                        Duration.ofSeconds(MAX_SECONDS),
                        false,
                        1,
                        rowsPerPut);
        return new KvBench(sessions, table, load, server.requestTimeout(), CpuMeter.of(List.of()));
    }

    private void print(String table, OpenLoop.Result result) {
        terminal.out().println(common.json() ? json(table, result) : text(table, result));
    }

    private static String text(String table, OpenLoop.Result result) {
        return String.format(
                Locale.ROOT,
                "%-12s %3d s  offered %,7d/s  useful %,7d/s  p50 %7.1f ms  p99 %7.1f ms  errors %s",
                table,
                result.seconds(),
                result.offeredPerSecond(),
                result.succeeded() / result.seconds(),
                result.p50(),
                result.p99(),
                result.errors().isEmpty()
                        ? "0"
                        : String.format(
                                Locale.ROOT,
                                "%s, p50 %.1f ms, p99 %.1f ms",
                                result.errors(),
                                result.failureP50(),
                                result.failureP99()));
    }

    private static String json(String table, OpenLoop.Result result) {
        return new JsonObject()
                .put("table", table)
                .put("seconds", result.seconds())
                .put("offered", result.offeredPerSecond())
                .put("useful", result.succeeded() / result.seconds())
                .put("p50_millis", millis(result.p50()))
                .put("p99_millis", millis(result.p99()))
                .put("errors", result.errors())
                .put("error_p50_millis", millis(result.failureP50()))
                .put("error_p99_millis", millis(result.failureP99()))
                .toString();
    }

    private static BigDecimal millis(double value) {
        return BigDecimal.valueOf(value).setScale(2, RoundingMode.HALF_UP);
    }
}
