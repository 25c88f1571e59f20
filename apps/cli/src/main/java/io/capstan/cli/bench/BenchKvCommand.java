package io.capstan.cli.bench;

import io.capstan.bench.kv.BenchResult;
import io.capstan.bench.kv.CpuMeter;
import io.capstan.bench.kv.KvBench;
import io.capstan.bench.kv.KvLoad;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.TableOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.status.AdminClient;
import io.capstan.client.ClientOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.ParseResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `capstan bench kv`: a closed-loop load of puts, gets or transactions on a running cluster. It
/// prints one line for each round, table, operation and number of calls in flight.
@Command(
        name = "kv",
        description = {
            "Measures a running cluster with a fixed number of calls in flight: each answer",
            "triggers the next call. Stores all keys first, so use a separate table."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Latency is from request to answer; a stalled cluster also slows down the load.",
            "CPU is processor seconds per 1,000 operations, of this process and the servers.",
            "Exit codes: 0 measured, 1 failed, 2 unknown, 64 wrong usage."
        })
final class BenchKvCommand implements Callable<Integer> {
    private static final int MAX_CONNECTIONS = 64;
    private static final int MAX_ROUNDS = 999;
    private static final Duration LONGEST = Duration.ofHours(1);

    /// Every second keeps its own counters in memory.
    private static final Duration LONGEST_BY_SECOND = Duration.ofMinutes(10);

    private final Terminal terminal;

    @Mixin private ServerOptions server = new ServerOptions();

    @Mixin private TableOptions common = new TableOptions();

    @Option(
            names = "--op",
            paramLabel = "OP",
            required = true,
            split = ",",
            description = {
                "One or several of put, get and these transactions:",
                "txn-one-shard: two writes in one shard;",
                "txn-two-shards: two writes in different shards;",
                "txn-two-shards-3pc: the same with three-phase commit;",
                "txn-read: read-only, ten rows;",
                "txn-counter: locks and increments one row."
            })
    private List<String> operations = List.of();

    @Option(
            names = "--beside",
            paramLabel = "TABLE",
            split = ",",
            description =
                    "Further tables that get the same load in turn, to compare their policies.")
    private List<String> beside = List.of();

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description =
                    "Repeats all measurements, every second time in reverse order"
                            + " (default: ${DEFAULT-VALUE}).")
    private int rounds = 1;

    @Option(
            names = "--consistency",
            paramLabel = "LEVEL",
            description = "The consistency level of gets (default: the table's).")
    private String consistency = "";

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            split = ",",
            description = "Calls in flight; one measurement for each number (default: 1,64,256).")
    private List<Integer> inFlight = List.of(1, 64, 256);

    @Option(
            names = "--connections",
            paramLabel = "N",
            description =
                    "Client sessions, each with its own thread and socket and up to 256 calls in"
                            + " flight (default: ${DEFAULT-VALUE}).")
    private int connections = 1;

    @Mixin private LoadOptions data = new LoadOptions();

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Seed for keys and values (default: ${DEFAULT-VALUE}).")
    private long seed = 1;

    @Option(
            names = "--warm",
            paramLabel = "TIME",
            description = "Warm-up before each measurement (default: ${DEFAULT-VALUE}).")
    private String warm = "5s";

    @Option(
            names = "--count",
            paramLabel = "TIME",
            description = "Length of each measurement (default: ${DEFAULT-VALUE}).")
    private String count = "10s";

    @Option(names = "--by-second", description = "Also print the calls completed in each second.")
    private boolean bySecond;

    @Option(
            names = "--server-pids",
            paramLabel = "PID",
            split = ",",
            description =
                    "Process ids of the nodes on this machine, to measure their processor time"
                            + " (default: from the nodes' /metrics).")
    private List<Long> serverPids = List.of();

    BenchKvCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        check();
        List<ProcessHandle> processes = processes();
        return server.withClient(terminal, first -> measure(first, processes));
    }

    private KvLoad.LoadOperation operation(String word) {
        List<KvLoad.LoadOperation> all = List.of(KvLoad.LoadOperation.values());
        for (KvLoad.LoadOperation each : all) if (each.word().equalsIgnoreCase(word)) return each;
        throw server.usage(
                "--op takes "
                        + all.stream().map(KvLoad.LoadOperation::word).toList()
                        + ", not '"
                        + word
                        + "'");
    }

    private void check() {
        if (operations.isEmpty()) throw server.usage("--op names no operation");
        if (operations.stream().map(this::operation).distinct().count() < operations.size())
            throw server.usage("--op names an operation twice; use --rounds to repeat it");
        for (String word : operations)
            if (operation(word).isTransaction() && !consistency.isEmpty())
                throw server.usage("--consistency does not apply to transactions; omit it");
        data.check("--rounds", rounds, MAX_ROUNDS);
        data.check("--connections", connections, MAX_CONNECTIONS);
        int most = connections * ClientOptions.WINDOW;
        for (int calls : inFlight)
            if (calls < 1 || calls > most)
                throw server.usage(
                        "--in-flight takes 1 to " + most + " (256 per connection), not " + calls);
        data.check();
        Duration counted = duration("--count", count);
        if (counted.isZero()) throw server.usage("--count takes a time above zero");
        if (bySecond && counted.compareTo(LONGEST_BY_SECOND) > 0)
            throw server.usage("--by-second allows a --count of at most 10m, not " + count);
        duration("--warm", warm);
        level(Consistency.EVENTUAL);
    }

    private KvLoad load(Table table, String word) {
        return new KvLoad(
                operation(word),
                level(table.policy().consistency()),
                table.replicaCount(),
                data.valueBytes,
                data.keys,
                duration("--warm", warm),
                duration("--count", count),
                bySecond,
                seed,
                data.rows);
    }

    private Consistency level(Consistency usual) {
        if (consistency.isEmpty()) return usual;
        return switch (LevelChoice.parseLevel(consistency)) {
            case ParseResult.Value<Consistency>(Consistency named) -> named;
            case ParseResult.Invalid<Consistency>(String message) ->
                    throw server.usage("--consistency: " + message);
        };
    }

    private Duration duration(String option, String text) {
        Duration read =
                switch (Durations.parse(text)) {
                    case ParseResult.Value<Duration>(Duration value) -> value;
                    case ParseResult.Invalid<Duration>(String message) ->
                            throw server.usage(option + ": " + message);
                };
        if (read.compareTo(LONGEST) > 0)
            throw server.usage(option + " takes at most 1h, not " + text);
        return read;
    }

    private List<ProcessHandle> processes() {
        List<ProcessHandle> processes = new ArrayList<>();
        for (long pid : serverPids)
            processes.add(
                    ProcessHandle.of(pid)
                            .orElseThrow(() ->
                                    server.usage("--server-pids: there is no process " + pid)));
        return processes;
    }

    private CpuMeter cpuMeter(CapstanClient client, List<ProcessHandle> processes) {
        if (!processes.isEmpty()) return CpuMeter.of(processes);
        return new NodeCpuMeter(client.nodes(), new AdminClient(server.credentials()));
    }

    private int measure(CapstanClient first, List<ProcessHandle> processes) {
        List<Table> tables = new ArrayList<>(List.of(common.openTable(first)));
        for (String name : beside) tables.add(common.openNamed(first, name));
        CpuMeter servers = cpuMeter(first, processes);
        List<CapstanClient> sessions = new ArrayList<>(List.of(first));
        try {
            while (sessions.size() < connections) sessions.add(server.client());
            List<KvBench> benches = new ArrayList<>();
            for (String word : operations)
                for (Table table : tables)
                    benches.add(
                            new KvBench(
                                    sessions,
                                    table,
                                    load(table, word),
                                    server.requestTimeout(),
                                    servers));
            return measure(benches);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ExitCode.FAILED;
        } finally {
            sessions.subList(1, sessions.size()).forEach(CapstanClient::close);
        }
    }

    private int measure(List<KvBench> benches) throws InterruptedException {
        if (!storeKeys(benches)) return ExitCode.FAILED;
        boolean whole = true;
        for (int round = 0; round < rounds; round++)
            for (KvBench bench : round % 2 == 0 ? benches : benches.reversed())
                for (int calls : inFlight) whole &= measureCell(bench, calls);
        List<String> contradictions =
                benches.stream().flatMap(bench -> bench.findContradiction().stream()).toList();
        contradictions.forEach(what -> terminal.err().println("capstan bench kv: " + what));
        return whole && contradictions.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    /// Once for each table, since all operations use the same keys.
    private boolean storeKeys(List<KvBench> benches) throws InterruptedException {
        Set<String> filled = new HashSet<>();
        for (KvBench bench : benches) {
            if (!bench.needsKeys() || !filled.add(bench.tableName())) continue;
            Optional<String> problem = bench.loadKeys();
            if (problem.isEmpty()) continue;
            terminal.err()
                    .printf(
                            "capstan bench kv: cannot store the keys in '%s': %s%n",
                            bench.tableName(), problem.get());
            return false;
        }
        return true;
    }

    /// Prints one line; false if no call succeeded.
    private boolean measureCell(KvBench bench, int calls) throws InterruptedException {
        BenchResult cell = bench.measure(calls, this::announceMeasurement);
        Optional<String> table =
                beside.isEmpty() ? Optional.empty() : Optional.of(bench.tableName());
        String prefix = table.map("%-16s "::formatted).orElse("");
        terminal.out().println(common.json() ? BenchJson.of(table, cell) : prefix + cell.text());
        if (!common.json()) cell.linesBySecond().forEach(terminal.out()::println);
        terminal.out().flush();
        return cell.operations() > 0;
    }

    /// Tells scripts that disturb the cluster during the measurement when its first second begins.
    private void announceMeasurement() {
        if (bySecond) terminal.err().println("counting");
        terminal.err().flush();
    }
}
