package io.capstan.bench.kv;

import io.capstan.client.FinishedRequest;
import io.capstan.client.Requests;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.catalog.TransactionalTables;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.transaction.CommitProtocol;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;

/// Benchmarks one table of a running cluster: stores all keys, then measures one concurrency after
/// the other.
///
/// Requests go to the client's sessions in turn, through the asynchronous API; no thread waits for
/// a response. Processor time is read at the start and the end of the measured time.
public final class KvBench {
    /// How many keys are being stored at the same time.
    private static final int MAX_CONCURRENT_LOADS = 128;

    private final List<CapstanClient> sessions;
    private final TableId table;
    private final String tableName;
    private final KvLoad load;
    private final BenchRows rows;
    private final BenchCall call;
    private final Duration deadline;
    private final CpuMeter client = CpuMeter.ofThisProcess();
    private final CpuMeter servers;

    /// `sessions`: at least one. `deadline`: the deadline of the sessions, after which every
    /// request has a result. Throws a [CapstanException] if the table does not suit the load.
    public KvBench(
            List<CapstanClient> sessions,
            Table table,
            KvLoad load,
            Duration deadline,
            CpuMeter servers) {
        this.sessions = List.copyOf(sessions);
        this.table = table.id();
        this.tableName = table.entry().name();
        this.load = load;
        this.rows = BenchRows.of(load);
        this.deadline = deadline;
        this.servers = servers;
        this.call = callOn(table);
    }

    private BenchCall callOn(Table target) {
        Optional<Refusal> refusal = TransactionalTables.refusal(target.entry());
        if (load.operation().isTransaction() && refusal.isPresent())
            throw CapstanException.refused(refusal.get());
        TransactionOptions options = TransactionOptions.DEFAULT.withDeadline(deadline);
        return switch (load.operation()) {
            case PUT, GET -> new SingleRowCall(table, load, rows);
            case TXN_ONE_SHARD ->
                    new TwoWritesCall(
                            target,
                            sessions.getFirst().shards(),
                            rows,
                            false,
                            CommitProtocol.TWO_PHASE);
            case TXN_TWO_SHARDS ->
                    new TwoWritesCall(
                            target,
                            sessions.getFirst().shards(),
                            rows,
                            true,
                            CommitProtocol.TWO_PHASE);
            case TXN_TWO_SHARDS_3PC ->
                    new TwoWritesCall(
                            target,
                            sessions.getFirst().shards(),
                            rows,
                            true,
                            CommitProtocol.THREE_PHASE);
            case TXN_READ -> new SnapshotReadCall(target, rows, options.asReadOnly());
            case TXN_COUNTER -> CounterCall.startingAtZero(target, options);
        };
    }

    public String tableName() {
        return tableName;
    }

    /// How the table contradicts the answers of the measurements so far; empty if it does not.
    public Optional<String> findContradiction() {
        return call.findContradiction();
    }

    /// Whether [#loadKeys] must run before the first measurement.
    public boolean needsKeys() {
        return load.operation() != KvLoad.LoadOperation.TXN_COUNTER;
    }

    /// Stores every key once. If a key cannot be stored, it stops and returns the reason; the table
    /// may then hold any subset of the keys.
    public Optional<String> loadKeys() throws InterruptedException {
        Semaphore room = new Semaphore(MAX_CONCURRENT_LOADS);
        AtomicReference<Optional<String>> problem = new AtomicReference<>(Optional.empty());
        for (int i = 0; i < rows.keys().size() && problem.get().isEmpty(); i++) {
            room.acquire();
            sessions.get(i % sessions.size())
                    .send(table, load.level(), Requests.put(rows.keys().get(i), rows.value()))
                    .whenComplete((finished, _) -> {
                        problem(finished)
                                .ifPresent(why ->
                                        problem.compareAndSet(Optional.empty(), Optional.of(why)));
                        room.release();
                    });
        }
        room.acquire(MAX_CONCURRENT_LOADS);
        return problem.get();
    }

    private static Optional<String> problem(FinishedRequest finished) {
        return switch (finished.outcome()) {
            case Outcome.Done _ -> Optional.empty();
            case Refusal refused -> Optional.of(refused.code() + ": " + refused.message());
            case Outcome.Unknown unknown -> Optional.of("outcome unknown: " + unknown.reason());
            case Outcome.Redirected to -> Optional.of("redirected too often: " + to);
        };
    }

    /// Sends calls at these rates, and returns a result for each.
    public List<OpenLoop.Result> offer(List<OpenLoop.Phase> phases) throws InterruptedException {
        return new OpenLoop(sessions, call, load.seed()).run(phases, deadline);
    }

    /// Keeps `inFlight` requests in flight, at least 1, for as long as the load says. Runs
    /// `counting` when the measured time begins.
    public BenchResult measure(int inFlight, Runnable counting) throws InterruptedException {
        // The first reading may start an HTTP client, which would slow the measured time.
        var _ = servers.seconds();
        ClosedLoop loop = new ClosedLoop(sessions, load, call);
        loop.start(inFlight);
        loop.awaitWarmupEnd();
        counting.run();
        OptionalDouble clientBefore = client.seconds();
        OptionalDouble serversBefore = servers.seconds();
        loop.awaitMeasurementEnd();
        OptionalDouble clientAfter = client.seconds();
        OptionalDouble serversAfter = servers.seconds();
        loop.awaitEnd(deadline);
        LatencyRecorder counts = loop.latencies();
        return new BenchResult(
                load,
                inFlight,
                sessions.size(),
                load.measured().toNanos() / CpuMeter.NANOS,
                counts.operations(),
                counts.millis(50),
                counts.millis(99),
                counts.millis(99.9),
                counts.millis(100),
                counts.errors(),
                perThousand(clientBefore, clientAfter, counts.operations()),
                perThousand(serversBefore, serversAfter, counts.operations()),
                loop.seconds().stream()
                        .map(each ->
                                new BenchResult.SecondResult(
                                        each.operations(), each.millis(99), each.errors()))
                        .toList());
    }

    private static OptionalDouble perThousand(
            OptionalDouble before, OptionalDouble after, long operations) {
        if (before.isEmpty() || after.isEmpty() || operations == 0) return OptionalDouble.empty();
        return OptionalDouble.of((after.getAsDouble() - before.getAsDouble()) * 1_000 / operations);
    }
}
