package io.capstan.serving.node;

import io.capstan.client.ClientRequest;
import io.capstan.client.Promise;
import io.capstan.client.RequestFailure;
import io.capstan.client.Requester;
import io.capstan.client.transaction.TransactionCore;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.client.transaction.TransactionPort;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.format.Feature;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.CommitShortcuts;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.serving.cluster.Cluster;
import io.capstan.serving.cluster.ClusterView;
import io.capstan.serving.cluster.GatewayLoop;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/// The requests of one requester, through a pool of sessions.
record PortCluster(GatewayLoop loop, ClusterView view, SessionPool sessions, Requester requester)
        implements Cluster, TransactionPort {

    @Override
    public void submit(ClientRequest request, Consumer<NodeOutcome> then) {
        sessions.submit(atReachableLevel(request), requester, then);
    }

    /// Without a majority, a program's stronger levels would only use up their part of the
    /// deadline.
    private ClientRequest atReachableLevel(ClientRequest request) {
        if (request.levels().size() < 2
                || !(request.ask() instanceof Query.Program program)
                || !view.isCutOffFrom(request.table(), program.call().keys().from()))
            return request;
        return new ClientRequest(
                request.table(),
                request.shard(),
                List.of(request.levels().getLast()),
                request.replicaCount(),
                program,
                request.trace(),
                request.deadline());
    }

    @Override
    public Promise<Outcome.Done> submit(ClientRequest request) {
        Promise<Outcome.Done> result = new Promise<>();
        submit(
                request,
                outcome -> {
                    if (outcome instanceof Outcome.Done done) result.complete(done);
                    else result.fail(new RequestFailure(outcome));
                });
        return result;
    }

    @Override
    public <T> Promise<T> transact(
            TransactionOptions options, Function<TransactionCore, Promise<T>> program) {
        long millis = Math.max(loop.wallMillis(), view.time().millis());
        TransactionId id = new TransactionId(millis, loop.randomLong());
        Promise<T> result = new Promise<>();
        run(
                Promise.of(id)
                        .map(_ ->
                                TransactionCore.begin(
                                        this, id, options, TransactionLimits.MAX_PART_ROWS)),
                program,
                result);
        return result;
    }

    private <T> void run(
            Promise<TransactionCore> begun,
            Function<TransactionCore, Promise<T>> program,
            Promise<T> result) {
        Consumer<RuntimeException> failed = why -> loop.execute(() -> result.fail(why));
        begun.whenDone(
                transaction ->
                        begun.then(program)
                                .then(value -> commit(transaction).map(_ -> value))
                                .whenDone(
                                        value -> loop.execute(() -> result.complete(value)),
                                        failure -> {
                                            transaction.rollback();
                                            if (transaction.canRunAgain())
                                                run(transaction.nextRun(), program, result);
                                            else failed.accept(failure);
                                        }),
                failed);
    }

    private Promise<HybridTime> commit(TransactionCore transaction) {
        if (view.allows(Feature.COMMIT_SHORTCUTS)) transaction.allow(CommitShortcuts.VOTES);
        return transaction.commit();
    }

    @Override
    public Promise<TableEntry> ensureTable(String name, Map<String, String> options) {
        return new TableCreation(this, name, options).run();
    }

    @Override
    public Promise<Outcome.Done> dropTable(TableEntry table) {
        if (!TableCreation.isForeign(table))
            return administer(new AdminOperation.DropTableWithId(table.id(), table.name()));
        var refusal =
                new Refusal(ErrorCode.UNKNOWN_TABLE, "the gateway has no table " + table.name());
        return loop.pause(Duration.ZERO).then(_ -> Promise.failed(new RequestFailure(refusal)));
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
