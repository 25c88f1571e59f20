package io.capstan.cql.store;

import io.capstan.client.ClientRequest;
import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.RequestFailure;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.trace.TraceContext;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.cluster.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Sends single requests to tables by name, at CQL's levels, and says in CQL's terms why one
/// failed. A request for which too few replicas are alive is not sent.
///
/// @param maxRecordBytes the most that the batch log or a register stores for one statement
record TableRequests(GatewayNode node, Cluster cluster, LiveReplicas replicas, int maxRecordBytes) {
    /// How long one request may take; then it is a timeout.
    static final Duration DEADLINE = Duration.ofSeconds(5);

    static final StoreOutcome NO_MEMORY = new StoreOutcome.Overloaded(Cluster.NO_MEMORY.message());

    private static final Duration CATALOG_POLL = Duration.ofMillis(10);
    private static final List<Consistency> EVENTUAL = List.of(Consistency.EVENTUAL);
    private static final List<Consistency> LINEARIZABLE = List.of(Consistency.LINEARIZABLE);

    /// Finds the table. If this node's catalog lacks it, the cluster is asked whether it exists.
    Promise<TableEntry> table(String name) {
        Optional<TableEntry> known = node.view().table(name);
        if (known.isPresent()) return Promise.of(known.get());
        return requireExisting(name).then(_ -> awaitTable(name, deadlineNanos()));
    }

    private Promise<TableEntry> awaitTable(String name, long untilNanos) {
        return Promise.repeat(() -> {
            Optional<TableEntry> known = node.view().table(name);
            if (known.isPresent()) return Promise.of(known);
            if (isPast(untilNanos)) return StoreFailure.of(unknownHere(name));
            return node.loop().pause(CATALOG_POLL).map(_ -> known);
        });
    }

    private static StoreOutcome unknownHere(String name) {
        return new StoreOutcome.Overloaded(
                "this node does not know table " + name + " yet; retry, or use another node");
    }

    /// `key`: one in the first shard that the query reads.
    Promise<Result.Rows> read(TableEntry table, Bytes key, Query query, Level level) {
        return submit(table, key, query, level, StoreOutcome.Step.READ).map(TableRequests::rowsOf);
    }

    Promise<Outcome.Done> submit(
            TableEntry table, Bytes key, Operation operation, Level level, StoreOutcome.Step step) {
        StoreOutcome shortage = replicas.shortage(table, key, level);
        if (shortage != null) return StoreFailure.of(shortage);
        ClientRequest request =
                new ClientRequest(
                        table.id(),
                        ShardId.NONE,
                        level.isSerial() ? LINEARIZABLE : EVENTUAL,
                        replicas.count(table, key, level),
                        operation,
                        TraceContext.NONE,
                        DEADLINE);
        return cluster.submit(request)
                .recover(
                        RequestFailure.class,
                        why ->
                                why.is(ErrorCode.UNKNOWN_TABLE)
                                        ? requireExisting(table.name())
                                                .then(_ ->
                                                        StoreFailure.of(unknownHere(table.name())))
                                        : StoreFailure.of(
                                                failure(table, key, level, step, why.outcome())));
    }

    /// A node whose catalog is late also calls a new table unknown. Writes to a missing table are
    /// passed over, so only the cluster may say that it is missing.
    private Promise<Nothing> requireExisting(String name) {
        return cluster.findTable(name)
                .recover(RequestFailure.class, _ -> StoreFailure.of(unknownHere(name)))
                .then(found ->
                        found.isPresent()
                                ? Promise.done()
                                : StoreFailure.of(new StoreOutcome.TableMissing(name)));
    }

    private StoreOutcome failure(
            TableEntry table, Bytes key, Level level, StoreOutcome.Step step, NodeOutcome outcome) {
        int required = replicas.required(table, key, level);
        int answered =
                Math.clamp(replicas.alive(table, key, level).size(), 0, Math.max(0, required - 1));
        if (!(outcome instanceof Refusal(ErrorCode code, String message, var _)))
            return new StoreOutcome.Timeout(
                    level,
                    answered,
                    required,
                    step,
                    outcome instanceof Outcome.Unknown(String why) ? why : outcome.toString());
        return StoreOutcome.ofRefusal(
                code,
                new StoreOutcome.Timeout(level, answered, required, step, message),
                replicas.shortage(table, key, level) != null);
    }

    static Result.Rows rowsOf(Outcome.Done done) {
        return (Result.Rows) done.result();
    }

    long deadlineNanos() {
        return node.loop().monotonicNanos() + DEADLINE.toNanos();
    }

    boolean isPast(long nanos) {
        return node.loop().monotonicNanos() - nanos >= 0;
    }

    void after(Duration delay, Runnable task) {
        var _ = node.loop().schedule(delay, task);
    }

    long nowSeconds() {
        return node.loop().wallMillis() / 1000;
    }
}
