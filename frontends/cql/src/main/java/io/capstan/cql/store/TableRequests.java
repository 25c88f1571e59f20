package io.capstan.cql.store;

import io.capstan.client.ClientRequest;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.trace.TraceContext;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.cluster.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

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
    void withTable(String name, Consumer<TableEntry> found, Consumer<StoreOutcome> failed) {
        Optional<TableEntry> known = node.view().table(name);
        if (known.isPresent()) {
            found.accept(known.get());
            return;
        }
        cluster.get(
                TableId.SYSTEM,
                Consistency.LINEARIZABLE,
                CatalogKeys.table(name),
                outcome -> {
                    if (!(outcome instanceof Outcome.Done done)) failed.accept(unknownHere(name));
                    else if (rowsOf(done).rows().isEmpty())
                        failed.accept(new StoreOutcome.TableMissing(name));
                    else awaitTable(name, deadlineNanos(), found, failed);
                });
    }

    private void awaitTable(
            String name,
            long untilNanos,
            Consumer<TableEntry> found,
            Consumer<StoreOutcome> failed) {
        Optional<TableEntry> known = node.view().table(name);
        if (known.isPresent()) found.accept(known.get());
        else if (isPast(untilNanos)) failed.accept(unknownHere(name));
        else after(CATALOG_POLL, () -> awaitTable(name, untilNanos, found, failed));
    }

    private static StoreOutcome unknownHere(String name) {
        return new StoreOutcome.Overloaded(
                "this node does not know table " + name + " yet; retry, or use another node");
    }

    /// `key`: one in the first shard that the query reads.
    void read(
            TableEntry table,
            Bytes key,
            Query query,
            Level level,
            Consumer<Result.Rows> found,
            Consumer<StoreOutcome> failed) {
        submit(
                table,
                key,
                query,
                level,
                StoreOutcome.Step.READ,
                done -> found.accept(rowsOf(done)),
                failed);
    }

    void submit(
            TableEntry table,
            Bytes key,
            Operation operation,
            Level level,
            StoreOutcome.Step step,
            Consumer<Outcome.Done> succeeded,
            Consumer<StoreOutcome> failed) {
        StoreOutcome shortage = replicas.shortage(table, key, level);
        if (shortage != null) {
            failed.accept(shortage);
            return;
        }
        ClientRequest request =
                new ClientRequest(
                        table.id(),
                        ShardId.NONE,
                        level.isSerial() ? LINEARIZABLE : EVENTUAL,
                        replicas.count(table, key, level),
                        operation,
                        TraceContext.NONE,
                        DEADLINE);
        cluster.submit(
                request,
                outcome -> {
                    if (outcome instanceof Outcome.Done done) succeeded.accept(done);
                    else if (outcome instanceof Outcome.Refused refused
                            && refused.code() == ErrorCode.UNKNOWN_TABLE)
                        confirmDropped(table.name(), failed);
                    else failed.accept(failure(table, key, level, step, outcome));
                });
    }

    /// A node whose catalog is late also calls a new table unknown. Writes to a missing table are
    /// passed over, so only the cluster may say that it is missing.
    private void confirmDropped(String name, Consumer<StoreOutcome> failed) {
        cluster.get(
                TableId.SYSTEM,
                Consistency.LINEARIZABLE,
                CatalogKeys.table(name),
                outcome ->
                        failed.accept(
                                outcome instanceof Outcome.Done done
                                                && rowsOf(done).rows().isEmpty()
                                        ? new StoreOutcome.TableMissing(name)
                                        : unknownHere(name)));
    }

    private StoreOutcome failure(
            TableEntry table, Bytes key, Level level, StoreOutcome.Step step, Outcome outcome) {
        int required = replicas.required(table, key, level);
        int answered =
                Math.clamp(replicas.alive(table, key, level).size(), 0, Math.max(0, required - 1));
        if (!(outcome instanceof Outcome.Refused(ErrorCode code, String message)))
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
