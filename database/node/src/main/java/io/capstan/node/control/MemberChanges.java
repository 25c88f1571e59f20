package io.capstan.node.control;

import io.capstan.core.Invariant;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.control.job.Jobs;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The member changes that the runner has asked of shards for node removals and for its upkeep.
///
/// Invariant: at most one change per shard is in progress, and at most [#MAX_MOVES] in all.
final class MemberChanges {
    /// The most shards that change their members at once: each one fills a replica from a snapshot,
    /// and the cluster must go on serving. The others wait.
    static final int MAX_MOVES = 4;

    private record PendingMove(ShardId shard, boolean replicaExists, long askedNanos) {}

    private final Catalog catalog;
    private final SystemTableRequests calls;
    private final SortedMap<RequestId, PendingMove> moves = new TreeMap<>();
    private final SortedMap<ShardId, Long> changedEpochs = new TreeMap<>();
    private final SortedMap<ShardId, List<MemberChange>> lastChanges = new TreeMap<>();
    private final SortedMap<ShardId, FailedCalls> failures = new TreeMap<>();

    MemberChanges(Catalog catalog, SystemTableRequests calls) {
        this.catalog = catalog;
        this.calls = calls;
    }

    /// The system group has another leader.
    void reset() {
        changedEpochs.clear();
        lastChanges.keySet().retainAll(moves.values().stream().map(PendingMove::shard).toList());
        failures.clear();
    }

    int inProgress() {
        return moves.size();
    }

    /// Whether this node is changing the shard, or has changed it and the catalog does not show it
    /// yet.
    boolean isChanging(ShardDescriptor shard) {
        return changedEpochs.getOrDefault(shard.shard(), 0L) > shard.epoch()
                || moves.values().stream().anyMatch(move -> move.shard.equals(shard.shard()));
    }

    /// Whether a change of the shard can begin now.
    boolean canChange(ShardDescriptor shard) {
        return moves.size() < MAX_MOVES
                && calls.hasRoom()
                && !isChanging(shard)
                && !Jobs.isClaimed(catalog, shard.shard());
    }

    /// A change that was asked for adds the node before any row says so.
    boolean mayAdd(NodeId node) {
        return catalog.shards().stream()
                .filter(this::isChanging)
                .flatMap(shard -> lastChanges.getOrDefault(shard.shard(), List.of()).stream())
                .anyMatch(change ->
                        change instanceof MemberChange.AddVoter(Member added)
                                && added.node().equals(node));
    }

    boolean hasFailedTooOften(ShardDescriptor shard) {
        return failures.containsKey(shard.shard()) && failuresOf(shard.shard()).areTooMany();
    }

    void endAttempt(ShardDescriptor shard) {
        failuresOf(shard.shard()).endAttempt();
    }

    private FailedCalls failuresOf(ShardId shard) {
        return failures.computeIfAbsent(
                shard,
                _ -> new FailedCalls(SystemTableRequests.MEMBER_CHANGE_TIMEOUT_MILLIS * 1_000_000));
    }

    /// `begun`: whether the new replica exists already.
    void ask(Turn turn, ShardDescriptor shard, AdminOperation.ChangeMembers change, boolean begun) {
        Request call = calls.changeMembers(turn.now(), shard, change);
        moves.put(call.id(), new PendingMove(shard.shard(), begun, turn.now().monotonicNanos()));
        lastChanges.put(shard.shard(), change.changes());
        turn.out().call(call);
    }

    void answered(RequestId call, NodeOutcome outcome) {
        PendingMove move = moves.remove(call);
        if (move == null) return;
        if (outcome instanceof Outcome.Done done
                && done.result() instanceof Result.AdminCompleted(long epoch)) {
            changedEpochs.put(move.shard, epoch);
            // The removal of a learner only prepares the next attempt.
            if (lastChanges.getOrDefault(move.shard, List.of()).stream()
                    .anyMatch(MemberChange.AddVoter.class::isInstance)) failures.remove(move.shard);
        } else if (move.replicaExists) {
            failuresOf(move.shard).add(move.askedNanos);
        }
    }

    void checkInvariants() {
        Invariant.check(
                moves.size() <= MAX_MOVES
                        && moves.values().stream().map(PendingMove::shard).distinct().count()
                                == moves.size(),
                "moves under way: %s",
                moves);
    }
}
