package io.capstan.serving.node;

import io.capstan.client.ClientRequest;
import io.capstan.client.Promise;
import io.capstan.client.Requester;
import io.capstan.client.transaction.TransactionCore;
import io.capstan.client.transaction.TransactionFailure;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.client.transaction.TransactionPort;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.serving.cluster.Cluster;
import io.capstan.serving.cluster.ClusterView;
import io.capstan.serving.cluster.GatewayLoop;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/// The requests of one requester, through a pool of sessions.
record PortCluster(GatewayLoop loop, ClusterView view, SessionPool sessions, Requester requester)
        implements Cluster, TransactionPort {

    @Override
    public void submit(ClientRequest request, Consumer<Outcome> then) {
        sessions.submit(request, requester, then);
    }

    @Override
    public <T> void transact(
            TransactionOptions options,
            Function<TransactionCore, Promise<T>> program,
            Consumer<T> committed,
            Consumer<Outcome> failed) {
        TransactionId id =
                new TransactionId(
                        Math.max(loop.wallMillis(), view.time().millis()), loop.randomLong());
        run(
                Promise.from(() ->
                        Promise.of(
                                TransactionCore.begin(
                                        this, id, options, TransactionLimits.MAX_PART_ROWS))),
                program,
                value -> loop.execute(() -> committed.accept(value)),
                failure -> loop.execute(() -> failed.accept(failure.outcome())));
    }

    private <T> void run(
            Promise<TransactionCore> begun,
            Function<TransactionCore, Promise<T>> program,
            Consumer<T> committed,
            Consumer<TransactionFailure> failed) {
        begun.whenDone(
                transaction ->
                        Promise.from(() -> program.apply(transaction))
                                .then(value -> transaction.commit().map(_ -> value))
                                .whenDone(
                                        committed,
                                        TransactionFailure.class,
                                        failure -> {
                                            transaction.rollback();
                                            if (transaction.canRunAgain())
                                                run(
                                                        transaction.nextRun(),
                                                        program,
                                                        committed,
                                                        failed);
                                            else failed.accept(failure);
                                        }),
                TransactionFailure.class,
                failed);
    }

    @Override
    public void ensureTable(
            String name,
            Map<String, String> options,
            Consumer<TableEntry> ready,
            Consumer<Outcome> failed) {
        loop.execute(new TableCreation(this, name, options, ready, failed)::start);
    }

    @Override
    public void dropTable(TableEntry table, Consumer<Outcome> then) {
        if (TableCreation.isForeign(table))
            loop.execute(() ->
                    then.accept(
                            new Outcome.Refused(
                                    ErrorCode.UNKNOWN_TABLE,
                                    "the gateway has no table " + table.name())));
        else administer(new AdminOperation.DropTableWithId(table.id(), table.name()), then);
    }

    @Override
    public long monotonicNanos() {
        return loop.monotonicNanos();
    }

    @Override
    public Duration requestDeadline() {
        return DEADLINE;
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        var _ = loop.schedule(delay, task);
    }
}
