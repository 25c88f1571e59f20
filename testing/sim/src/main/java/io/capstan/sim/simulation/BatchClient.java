package io.capstan.sim.simulation;

import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Partitioning;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.workload.ReshardMark;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// A client of a table that begins with one shard, and that it goes on using as if it had one: with
/// batches, reads of several keys, and scans.
///
/// Only this client writes its keys, always all in one batch and with the same, rising number. So
/// it knows what it must find:
///
/// - A read of all its keys finds the same number in each.
/// - A scan finds each key once, in the order of the routing keys.
/// - A read that must include the session's writes finds no older number than the last acknowledged
///   one.
/// - A condition on the number holds, unless the batch was applied twice or an earlier one late.
final class BatchClient {
    public static final int KEYS = 3;

    private static final Duration DEADLINE = Duration.ofSeconds(5);
    private static final long MAX_PAUSE_NANOS = 500_000_000;
    private static final double NODE_CHANGES = 0.3;
    private static final List<Consistency> LEVELS =
            List.of(
                    Consistency.LINEARIZABLE,
                    Consistency.READ_YOUR_WRITES,
                    Consistency.READ_YOUR_WRITES,
                    Consistency.CAUSAL);

    /// Final refusals that a table of one shard can give too.
    private static final List<ErrorCode> OF_FAULTS =
            List.of(ErrorCode.EXPIRED, ErrorCode.UNKNOWN_TABLE);

    /// What the clients of the table share.
    public record Run(
            World world,
            TableId table,
            Partitioning partitioning,
            ViolationCollector violations,
            Consumer<CoverageMark> marks) {}

    private final Run run;
    private final SimClient session;
    private final Randomness random;
    private final List<Bytes> keys;
    private long acknowledged;

    /// The last number that may have been written.
    private long sent;

    private long lastNumber;
    private boolean busy;
    private boolean stopped;

    /// The keys of clients with different names lie between each other.
    public BatchClient(Run run, String name, SimClient session, Randomness random) {
        this.run = run;
        this.session = session;
        this.random = random;
        keys = IntStream.range(0, KEYS).mapToObj(i -> Bytes.utf8("k" + i + name)).toList();
    }

    public List<Bytes> keys() {
        return keys;
    }

    public void start() {
        if (stopped) return;
        act();
        run.world().scheduler().at(run.world().now() + random.below(MAX_PAUSE_NANOS), this::start);
    }

    public void stop() {
        stopped = true;
    }

    public boolean isIdle() {
        return !busy;
    }

    /// Sends a request unless one is open.
    public void act() {
        if (busy || stopped) return;
        busy = true;
        if (acknowledged == 0 || random.nextBoolean()) write();
        else read();
    }

    private void write() {
        long number = ++lastNumber;
        boolean isConditional = acknowledged > 0 && sent == acknowledged && random.chance(0.7);
        boolean mustFail = isConditional && random.chance(0.2);
        List<Condition> conditions =
                isConditional
                        ? List.of(
                                new Condition.ValueIs(
                                        random.pick(keys),
                                        Bytes.ofLong(mustFail ? -1 : acknowledged)))
                        : List.of();
        List<Mutation> puts =
                keys.stream()
                        .<Mutation>map(key -> new Mutation.Put(key, Bytes.ofLong(number)))
                        .toList();
        submit(
                Consistency.LINEARIZABLE,
                Requests.operation(conditions, puts),
                outcome -> written(outcome, number, mustFail));
        if (random.chance(NODE_CHANGES))
            run.world()
                    .scheduler()
                    .at(run.world().now() + random.below(10_000_000), session::switchNode);
    }

    private void written(NodeOutcome outcome, long number, boolean mustFail) {
        if (outcome instanceof Outcome.Unknown && !mustFail) sent = number;
        if (!(outcome instanceof Outcome.Done done)) {
            failed(outcome);
            return;
        }
        if (done.shard().isNone()) run.marks().accept(ReshardMark.BATCH_OVER_SEVERAL_SHARDS);
        if (done.result() instanceof Result.Written == mustFail)
            report(
                    ViolationCollector.LINEARIZABILITY,
                    "the batch " + number + " got " + done.result());
        if (!mustFail) acknowledged = sent = number;
        read();
    }

    private void read() {
        if (random.chance(NODE_CHANGES)) session.switchNode();
        Consistency level = random.pick(LEVELS);
        switch (random.below(4)) {
            case 0 -> get(level, keys);
            case 1 -> get(level, List.of(random.pick(keys)));
            default -> scan(level, 1 + random.below(3 * KEYS), Bytes.EMPTY, new ArrayList<>());
        }
    }

    private void get(Consistency level, List<Bytes> wanted) {
        readRows(
                level,
                new Query.Get(wanted),
                ReshardMark.GET_OVER_SEVERAL_SHARDS,
                found -> {
                    List<Row> rows = found.rows();
                    checkNumbers(level, rows);
                    if (!rows.stream().map(Row::key).toList().equals(wanted)
                            || rows.stream().map(Row::value).distinct().count() > 1)
                        report(
                                ViolationCollector.ISOLATION,
                                "a read of " + wanted + " found " + rows);
                    busy = false;
                });
    }

    private void scan(Consistency level, int limit, Bytes after, List<Row> rows) {
        readRows(
                level,
                new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, limit, after),
                ReshardMark.SCAN_OVER_SEVERAL_SHARDS,
                page -> {
                    rows.addAll(page.rows());
                    if (page.continuation().isEmpty()) scanned(level, rows);
                    else scan(level, limit, page.continuation(), rows);
                });
    }

    private void scanned(Consistency level, List<Row> rows) {
        List<Bytes> found = rows.stream().map(Row::key).toList();
        List<Bytes> inOrder =
                found.stream()
                        .distinct()
                        .sorted(Comparator.comparing(run.partitioning()::routingKey))
                        .toList();
        if (!found.equals(inOrder) || !found.containsAll(keys))
            report(ViolationCollector.SCAN, "a scan at " + level + " found " + found);
        checkNumbers(level, rows);
        busy = false;
    }

    private void checkNumbers(Consistency level, List<Row> rows) {
        for (Row row : rows) {
            long number = row.value().longAt(0);
            if (keys.contains(row.key()) && (number < acknowledged || number > sent))
                report(
                        level.equals(Consistency.LINEARIZABLE)
                                ? ViolationCollector.LINEARIZABILITY
                                : ViolationCollector.LEVELS,
                        "a read at " + level + " found " + number + " in " + row.key());
        }
    }

    private void readRows(
            Consistency level, Query query, ReshardMark ifSeveral, Consumer<Result.Rows> then) {
        submit(
                level,
                query,
                outcome -> {
                    if (outcome instanceof Outcome.Done done
                            && done.result() instanceof Result.Rows found) {
                        if (!found.earlierPositions().isEmpty()) run.marks().accept(ifSeveral);
                        then.accept(found);
                    } else {
                        failed(outcome);
                    }
                });
    }

    private void failed(NodeOutcome outcome) {
        if (outcome instanceof Refusal refused
                && refused.code().retry() == ErrorCode.Retry.NEVER
                && !OF_FAULTS.contains(refused.code()))
            report(
                    ViolationCollector.LIVENESS,
                    "a request that one shard would answer got " + refused);
        busy = false;
    }

    private void submit(Consistency level, Operation operation, Consumer<NodeOutcome> then) {
        session.submit(
                run.table(),
                ShardId.NONE,
                level,
                operation,
                DEADLINE,
                outcome -> {
                    run.world()
                            .logEvent(0, "the writer of " + keys.getFirst() + " gets " + outcome);
                    then.accept(outcome);
                });
    }

    private void report(String law, String what) {
        run.violations()
                .report(
                        law,
                        "The only writer of "
                                + keys
                                + " had "
                                + acknowledged
                                + " acknowledged, and "
                                + sent
                                + " may have been written. Then "
                                + what
                                + ".");
    }
}
