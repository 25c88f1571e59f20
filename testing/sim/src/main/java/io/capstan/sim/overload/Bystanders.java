package io.capstan.sim.overload;

import static io.capstan.sim.overload.LoadedCluster.MILLI;

import io.capstan.client.Requester;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionId;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.overload.OverloadPlan.Mark;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.workload.SimClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Three clients that each wait for their answers: one writes to the quiet table, one writes to the
/// flooded table in the background, and one runs transactions there.
///
/// Law, while there are no faults: the first request of a transaction may be refused, and nothing
/// else may fail.
final class Bystanders {
    private static final Duration DEADLINE = Duration.ofSeconds(5);
    private static final long MAX_PAUSE_NANOS = 400 * MILLI;

    private final LoadedCluster cluster;
    private final ExternalWorkload.Run run;
    private final TableId flooded;
    private final TableId quiet;
    private boolean runs;
    private boolean mustSucceed;
    private int loops;
    private long keys;

    Bystanders(LoadedCluster cluster, ExternalWorkload.Run run, TableId flooded, TableId quiet) {
        this.cluster = cluster;
        this.run = run;
        this.flooded = flooded;
        this.quiet = quiet;
    }

    void start(boolean withoutFaults) {
        runs = true;
        mustSucceed = withoutFaults;
        loops = 3;
        writeQuietTable();
        writeInBackground();
        beginTransaction();
    }

    void stop() {
        runs = false;
    }

    boolean isIdle() {
        return loops == 0;
    }

    private void repeat(Runnable step) {
        if (runs) cluster.after(cluster.random.below(MAX_PAUSE_NANOS), step);
        else loops--;
    }

    private Bytes newKey() {
        return Bytes.utf8("b" + ++keys);
    }

    private void writeQuietTable() {
        Bytes key = newKey();
        cluster.bystander(0)
                .submit(
                        LoadedCluster.request(quiet, Requests.put(key, key), DEADLINE),
                        outcome -> ended("a put to another table", outcome, this::writeQuietTable));
    }

    private void writeInBackground() {
        Bytes key = newKey();
        cluster.bystander(1)
                .submit(
                        LoadedCluster.request(flooded, Requests.put(key, key), DEADLINE),
                        Requester.BACKGROUND,
                        outcome -> ended("a background put", outcome, this::writeInBackground));
    }

    private void beginTransaction() {
        Bytes key = newKey();
        inTransaction(
                read(key, ReadTime.atLeast(HybridTime.ZERO)),
                first -> {
                    count(true, first);
                    if (first instanceof Outcome.Done done) continueTransaction(key, done.stamp());
                    else repeat(this::beginTransaction);
                });
    }

    private void continueTransaction(Bytes key, HybridTime snapshot) {

        inTransaction(
                read(key, ReadTime.exactly(snapshot)),
                second -> {
                    if (second instanceof Outcome.Done) commit(key, snapshot);
                    else ended("the second read of a transaction", second, this::beginTransaction);
                });
    }

    private void commit(Bytes key, HybridTime snapshot) {
        var id = new TransactionId(transacting().clusterMillis(), cluster.random.nextLong());
        var rows = new ReadWriteSet(List.of(), List.of(), List.of(new Mutation.Put(key, key)));
        var parts = List.of(new CommitRequest.TablePart(flooded, rows));
        inTransaction(
                new CommitRequest(Attempt.first(id), 0, true, parts, List.of(), snapshot, false),
                outcome -> {
                    if (mustSucceed && outcome instanceof Outcome.Done)
                        run.marks().accept(Mark.TRANSACTION_COMMITTED_IN_A_FLOOD);
                    ended("the commit of a transaction", outcome, this::beginTransaction);
                });
    }

    private static Operation read(Bytes key, ReadTime time) {
        return new TransactionQuery.Read(new RowsToRead.Keys(List.of(key)), time, Optional.empty());
    }

    private SimClient transacting() {
        return cluster.bystander(2);
    }

    private void inTransaction(Operation step, Consumer<NodeOutcome> then) {
        transacting().submit(LoadedCluster.request(flooded, step, DEADLINE), then);
    }

    private void count(boolean isRead, NodeOutcome outcome) {
        boolean isDone = outcome instanceof Outcome.Done;
        var result = isDone ? ClientOperation.Result.OK : ClientOperation.Result.UNKNOWN;
        run.counts().transactionEnded(isRead, result, loops > 1);
    }

    private void ended(String what, NodeOutcome outcome, Runnable next) {
        count(false, outcome);
        if (mustSucceed && !(outcome instanceof Outcome.Done))
            run.violations()
                    .report(ViolationCollector.OVERLOAD, what + " failed in a flood: " + outcome);
        repeat(next);
    }
}
