package io.capstan.sim.copy;

import io.capstan.client.Requests;
import io.capstan.client.transaction.TransactionCore;
import io.capstan.client.transaction.TransactionFailure;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.ShardId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.transaction.SimulatedPort;
import io.capstan.sim.workload.SimClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;

/// A client that writes each of its keys once, so that no later write hides a loss. While the
/// copied table has transactions, it commits the key to the other table too.
///
/// Law: in the end the table has every acknowledged key, and a committed one is in both or neither.
final class RowPairs {

    private static final long GAP_NANOS = 60_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private final ExternalWorkload.Run run;
    private final SimClient client;
    private final Randomness random;
    private final Map<String, TableEntry> tables;
    private final SortedSet<Bytes> acknowledged = new TreeSet<>();
    private final SortedSet<Bytes> pairs = new TreeSet<>();
    private long keys;
    private int pending;
    private boolean stopped;

    RowPairs(ExternalWorkload.Run run, SimClient client, Map<String, TableEntry> tables) {
        this.run = run;
        this.client = client;
        this.tables = tables;
        random = new Randomness(run.config().seed()).stream("pairs");
    }

    void start() {
        if (stopped) return;
        if (pending < 8) write(Bytes.utf8("p" + ++keys), table(CopyPlan.COPIED));
        run.world().scheduler().at(run.world().now() + random.below(2 * GAP_NANOS), this::start);
    }

    private TableEntry table(String name) {
        return Objects.requireNonNull(tables.get(name));
    }

    private void write(Bytes key, TableEntry copied) {
        pending++;
        if (!copied.policy().has(Trait.TRANSACTIONS) || random.nextBoolean()) {
            client.submit(
                    copied.id(),
                    ShardId.NONE,
                    Consistency.LINEARIZABLE,
                    Requests.put(key, key),
                    TIMEOUT,
                    outcome -> ended(key, outcome instanceof Outcome.Done));
            return;
        }
        pairs.add(key);
        TransactionCore transaction =
                TransactionCore.begin(
                        new SimulatedPort(run.world(), client, TIMEOUT, () -> false),
                        new TransactionId(client.clusterMillis(), keys),
                        TransactionOptions.DEFAULT.withDeadline(TIMEOUT),
                        TransactionLimits.MAX_PART_ROWS);
        // The first table decides.
        List<TableEntry> both = List.of(copied, table(CopyPlan.OTHER));
        for (TableEntry each : random.nextBoolean() ? both : both.reversed())
            transaction.write(each, new Mutation.Put(key, key));
        transaction
                .commit()
                .whenDone(_ -> ended(key, true), TransactionFailure.class, _ -> ended(key, false));
    }

    private void ended(Bytes key, boolean isDone) {
        pending--;
        if (isDone) acknowledged.add(key);
    }

    void stop() {
        stopped = true;
    }

    boolean isDone() {
        return pending == 0;
    }

    void check(Runnable done) {
        WholeTable.read(
                run,
                client,
                table(CopyPlan.COPIED),
                copied ->
                        WholeTable.read(
                                run,
                                client,
                                table(CopyPlan.OTHER),
                                other -> {
                                    for (Bytes key : acknowledged)
                                        if (!copied.containsKey(key))
                                            run.violations()
                                                    .report(
                                                            ViolationCollector.LOST_WRITE,
                                                            "the table lacks "
                                                                    + key
                                                                    + ", which was acknowledged");
                                    for (Bytes key : pairs)
                                        if (copied.containsKey(key) != other.containsKey(key))
                                            run.violations()
                                                    .report(
                                                            ViolationCollector.LOST_WRITE,
                                                            "only one of its two tables has "
                                                                    + key);
                                    done.run();
                                }));
    }
}
