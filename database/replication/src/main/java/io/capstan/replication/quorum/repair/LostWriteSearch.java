package io.capstan.replication.quorum.repair;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.Command;
import io.capstan.core.shard.Member;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.ConflictRule;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.replication.quorum.handoff.CoordinatorHints;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.state.ClosedTimestamps;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// After a restart, finds the writes that this replica had sent to others and not yet synced. A
/// session may have read one, so a watermark without it would prove a `causal` read that misses it.
/// Thanks to this search, a write is sent and synced at the same time.
///
/// 1. Each member acknowledges a write without rows. All that it got from the former process is
///    then durable, and its node accepts no more from that one.
/// 2. Its later summaries name those writes, and [AntiEntropy] fetches them.
/// 3. The search ends once each of them is either in this replica's watermark or, if it follows a
///    gap, at every member.
///
/// It waits for a member that is down, as every proof by time does.
public final class LostWriteSearch {
    private final QuorumState state;
    private final MutationLog log;
    private final ClosedTimestamps closedTimestamps;
    private final AntiEntropy antiEntropy;
    private final SortedMap<ReplicaId, HybridTime> acknowledgedAt = new TreeMap<>();
    private final SortedMap<ReplicaId, DotSet> reports = new TreeMap<>();
    private long correlationId;

    public LostWriteSearch(
            QuorumState state,
            MutationLog log,
            ClosedTimestamps closedTimestamps,
            AntiEntropy antiEntropy) {
        this.state = state;
        this.log = log;
        this.closedTimestamps = closedTimestamps;
        this.antiEntropy = antiEntropy;
    }

    /// Registers serve `causal` by consensus, and updates of CRDTs are synced before they are sent.
    /// An outdated replica does not search: it never closes a time again.
    public void open() {
        state.mayHaveLostWrites = state.isOutdated;
        if (state.isOutdated
                || log.writer().epoch() == 1
                || state.sizes.isConditional()
                || state.policy.conflict() == ConflictRule.CRDT) return;
        state.mayHaveLostWrites = true;
        correlationId = state.nextCorrelationId(log.writer().epoch());
        advance();
    }

    /// Asks the members from which something is missing. No timer runs for those that are dead.
    public void advance() {
        if (hasEnded()) return;
        List<Member> open =
                state.otherMembers.stream()
                        .filter(member -> !state.isDead(member) && !agrees(member))
                        .toList();
        open.forEach(this::ask);
        if (!open.isEmpty()) state.schedule(QuorumState.LOST_WRITES, state.hintIntervalNanos());
    }

    private void ask(Member member) {
        if (acknowledgedAt.containsKey(member.replica())) {
            antiEntropy.sendSummary(state.address(member), true);
            return;
        }
        var nothing = new Command.Merge(CoordinatorHints.NO_CLIENT, List.of(), List.of());
        log.sendWhenEpochIsDurable(
                state.address(member),
                new QuorumMessage.Write(correlationId, nothing, closedTimestamps.ownWatermark()));
    }

    public void writeAcknowledged(ActorAddress from, long ask) {
        if (!state.mayHaveLostWrites || ask != correlationId) return;
        acknowledgedAt.putIfAbsent(from.replica(), state.now.hybrid());
        antiEntropy.sendSummary(from, true);
    }

    public void summaryReceived(ReplicaId member, QuorumMessage.Summary summary) {
        if (!state.mayHaveLostWrites
                || !summary.watermark()
                        .sentTime()
                        .isAfter(acknowledgedAt.getOrDefault(member, HybridTime.MAX))) return;
        reports.computeIfAbsent(member, _ -> new DotSet()).addAll(summary.held());
        var _ = hasEnded();
    }

    /// At the end, the members get the first watermark that closes a time.
    private boolean hasEnded() {
        if (!state.mayHaveLostWrites || state.isOutdated) return true;
        if (!state.otherMembers.stream().allMatch(this::agrees)) return false;
        state.mayHaveLostWrites = false;
        reports.clear();
        state.otherMembers.forEach(member -> antiEntropy.sendSummary(state.address(member), false));
        return true;
    }

    private boolean agrees(Member member) {
        DotSet theirs = reports.get(member.replica());
        return theirs != null
                && log.isRecovered()
                && beyondWatermark(theirs).equals(beyondWatermark(log.heldMutations()));
    }

    /// Those of this replica's earlier epochs that its watermark does not name.
    private DotSet beyondWatermark(DotSet held) {
        var beyond = new DotSet();
        held.intervals()
                .forEach((writer, intervals) -> {
                    if (!writer.replica().equals(state.self) || writer.equals(log.writer())) return;
                    for (DotSet.Interval each : intervals)
                        if (each.last() > log.heldMutations().contiguous(writer))
                            beyond.add(writer, each);
                });
        return beyond;
    }
}
