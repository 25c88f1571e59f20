package io.capstan.node.control.epoch;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.kernel.actor.ActorEvent.EpochProposed;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.CatalogActor;
import io.capstan.node.catalog.NoMessage;
import io.capstan.node.catalog.SystemTableRequests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Writes the epoch rows that this node's replicas propose, and deletes those of shards that are
/// gone. One call is in progress at a time. The proposals that arrive meanwhile share the next one,
/// so the failure of a node with a thousand shards costs the system group a few commands.
///
/// A proposal gets no answer. Its replica sees the row change, or proposes again.
///
/// Invariants
/// 1. A row changes only from the value that the replica has named.
/// 2. A row is written only while its shard exists. Otherwise a replica that has slept through a
///    merge would find no row, and start the shard again from its old state.
public final class EpochKeeper implements CatalogActor {
    /// Starts a call.
    public static final Timer WRITE = new Timer("write-epochs");

    /// The most shards in one call; the others wait for the next.
    static final int MAX_SHARDS = 256;

    /// A proposal has no effect after this time, when its reason may be over.
    private static final long VALID_MILLIS = 2_000;

    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(100);

    private final Catalog catalog;
    private final SystemTableRequests calls;
    private final NodeId self;
    private final EpochRows rows;

    /// At most one for each local replica.
    private final SortedMap<ShardId, EpochProposed> waiting = new TreeMap<>();

    private final SortedMap<ShardId, EpochProposed> sent = new TreeMap<>();
    private final SortedSet<ShardId> orphans = new TreeSet<>();
    private List<Mutation> written = List.of();
    private @Nullable RequestId call;

    public EpochKeeper(Catalog catalog, SystemTableRequests calls, NodeId self) {
        this.catalog = catalog;
        this.calls = calls;
        this.self = self;
        rows = new EpochRows(catalog);
    }

    public Optional<Bytes> row(ShardId shard) {
        return rows.of(shard);
    }

    /// Replaces the replica's earlier proposal, unless that was sent.
    public void proposed(ShardId shard, EpochProposed proposal) {
        waiting.put(shard, proposal);
    }

    /// The local replica was closed.
    public void closed(ShardId shard) {
        waiting.remove(shard);
    }

    /// The catalog has changed: passes on the rows that may be new.
    public void follow(BiConsumer<ShardId, Bytes> changed) {
        for (ShardId shard : rows.takeChanged()) {
            Bytes row = rows.of(shard).orElse(null);
            if (row == null) continue;
            changed.accept(shard, row);
            if (rows.isOrphan(shard) && isInSystemGroup()) orphans.add(shard);
        }
    }

    private boolean isInSystemGroup() {
        return catalog.shard(ShardId.SYSTEM).flatMap(group -> group.replicaOn(self)).isPresent();
    }

    public boolean hasWork() {
        return call == null && !(waiting.isEmpty() && orphans.isEmpty());
    }

    @Override
    public void timerFired(CurrentTime now, Outbox<NoMessage> out) {
        if (call != null || !calls.hasRoom()) return;
        List<Condition> conditions = new ArrayList<>();
        List<Mutation> mutations = new ArrayList<>();
        addProposals(conditions, mutations);
        if (mutations.isEmpty()) addDeletions(conditions, mutations);
        if (mutations.isEmpty()) return;
        Request request =
                calls.changeBefore(
                        now.hybrid().plusMillis(VALID_MILLIS), now, conditions, mutations);
        call = request.id();
        written = mutations;
        out.call(request);
    }

    /// The proposal of a shard that was just split off waits until the catalog has the shard.
    /// Outdated ones are left out, because each would fail a whole call.
    private void addProposals(List<Condition> conditions, List<Mutation> mutations) {
        waiting.entrySet().removeIf(each -> !isCurrent(each.getKey(), each.getValue()));
        waiting.forEach((shard, proposal) -> {
            if (sent.size() == MAX_SHARDS || catalog.shard(shard).isEmpty()) return;
            sent.put(shard, proposal);
            Bytes key = EpochRows.key(shard);
            conditions.add(
                    proposal.expected().isEmpty()
                            ? new Condition.Absent(key)
                            : new Condition.ValueIs(key, proposal.expected()));
            conditions.add(new Condition.Exists(CatalogKeys.shard(shard)));
            mutations.add(new Mutation.Put(key, proposal.next()));
        });
        waiting.keySet().removeAll(sent.keySet());
    }

    private boolean isCurrent(ShardId shard, EpochProposed proposal) {
        return proposal.expected().equals(rows.of(shard).orElse(Bytes.EMPTY));
    }

    private void addDeletions(List<Condition> conditions, List<Mutation> mutations) {
        orphans.removeIf(shard -> !rows.isOrphan(shard));
        for (ShardId shard : orphans.stream().limit(MAX_SHARDS).toList()) {
            conditions.add(new Condition.Absent(CatalogKeys.shard(shard)));
            mutations.add(new Mutation.Delete(EpochRows.key(shard)));
        }
    }

    @Override
    public void answered(
            CurrentTime now, RequestId id, NodeOutcome outcome, Outbox<NoMessage> out) {
        if (!id.equals(call)) return;
        calls.answered(id);
        call = null;
        if (outcome instanceof Outcome.Done done) carriedOut(done);
        sent.clear();
        if (hasWork())
            out.schedule(
                    WRITE, outcome instanceof Outcome.Done ? Duration.ZERO : PAUSE_AFTER_FAILURE);
    }

    private void carriedOut(Outcome.Done done) {
        long at = done.position().position().index();
        if (done.result() instanceof Result.ConditionFailed failed) {
            retryOthers(failed, at);
            return;
        }
        for (Mutation each : written) {
            Optional<Bytes> value =
                    each instanceof Mutation.Put put ? Optional.of(put.value()) : Optional.empty();
            catalog.updateFromAnswer(each.key(), value, at);
            orphans.remove(EpochRows.shardOf(each.key()));
        }
    }

    /// One shard's condition has failed the whole call.
    private void retryOthers(Result.ConditionFailed failed, long at) {
        ShardId shard = EpochRows.shardOf(failed.key());
        if (EpochRows.isEpoch(failed.key()))
            catalog.updateFromAnswer(
                    failed.key(), failed.actual().stream().map(Row::value).findFirst(), at);
        orphans.remove(shard);
        sent.remove(shard);
        sent.forEach(waiting::putIfAbsent);
    }

    @Override
    public ActorStatus status() {
        return new ActorStatus(
                call == null ? "idle" : "writing",
                0,
                0,
                catalog.version(),
                0,
                NodeId.NONE,
                "waiting=" + waiting.size());
    }

    @Override
    public void checkInvariants() {
        Invariant.check(sent.size() <= MAX_SHARDS, "%s shards in one call", sent.size());
    }
}
