package io.capstan.replication.quorum.handoff;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.Command;
import io.capstan.core.shard.Member;
import io.capstan.core.time.Dot;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.FetchResult;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.message.Watermark;
import io.capstan.replication.quorum.state.QuorumMark;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Sends the hints of a spare to every replica that is alive, in batches and in order of arrival.
/// Hints that all replicas hold are removed.
///
/// The number of a batch is the index of its last entry. So an answer keeps its meaning when the
/// spare restarts: the replica holds everything up to that index.
///
/// A hint keeps the time at which its coordinator numbered the write. Replicas accept nothing older
/// than the table's `version_age`, because a later deletion may already be forgotten. The spare
/// drops the hint at that age, and the coordinator's own copy remains.
///
/// DeCandia et al., "Dynamo" (2007), section 4.6.
final class HintReplay {
    /// How far one replica has acknowledged the hints.
    private static final class ReplayProgress {
        /// The replica holds everything up to this index.
        long acknowledgedUpTo;

        long fetching;
        long sentNanos = Long.MIN_VALUE;
    }

    private final QuorumState state;
    private final HintLog hintLog;
    private final SortedMap<ReplicaId, ReplayProgress> progressByMember = new TreeMap<>();
    private boolean timerSet;

    HintReplay(QuorumState state, HintLog hintLog) {
        this.state = state;
        this.hintLog = hintLog;
        membersChanged();
    }

    /// The members have changed: a new replica gets every hint that is still stored.
    void membersChanged() {
        progressByMember.keySet().removeIf(replica -> state.member(replica).isEmpty());
        for (Member member : state.otherMembers)
            progressByMember.computeIfAbsent(member.replica(), _ -> new ReplayProgress());
    }

    /// A hint was stored. The timer leaves slow replicas enough time to get the write from its
    /// coordinator.
    void hintAdded() {
        if (!timerSet) scheduleTimer(state.hintIntervalNanos());
    }

    /// A replica is alive again.
    void memberRecovered() {
        if (!hintLog.isEmpty()) scheduleTimer(0);
    }

    private void scheduleTimer(long nanos) {
        timerSet = true;
        state.schedule(QuorumState.HINTS, nanos);
    }

    void timerFired() {
        timerSet = false;
        hintLog.dropExpired();
        for (Member member : state.otherMembers) advance(member);
        removeDelivered();
        if (!hintLog.isEmpty()) scheduleTimer(state.hintIntervalNanos());
    }

    private void advance(Member member) {
        ReplayProgress way = progressOf(member.replica());
        boolean waits =
                way.sentNanos != Long.MIN_VALUE
                        && state.nanos() - way.sentNanos < state.hintIntervalNanos();
        if (state.isDead(member) || way.fetching != 0 || waits) return;
        long from = Math.max(way.acknowledgedUpTo + 1, hintLog.firstUndelivered());
        if (from <= hintLog.durable()) way.fetching = hintLog.fetch(from, hintLog.durable());
    }

    private ReplayProgress progressOf(ReplicaId replica) {
        return progressByMember.computeIfAbsent(replica, _ -> new ReplayProgress());
    }

    /// Whether the ticket was ours.
    boolean fetched(long ticket, FetchResult answer) {
        for (Member member : state.otherMembers) {
            ReplayProgress way = progressOf(member.replica());
            if (way.fetching != ticket) continue;
            way.fetching = 0;
            if (answer instanceof FetchResult.Entries(List<Entry> entries))
                send(member, way, entries);
            return true;
        }
        return false;
    }

    /// Sends the entries as one write, without those that the replica coordinated itself.
    private void send(Member member, ReplayProgress way, List<Entry> entries) {
        List<Dot> whole = new ArrayList<>();
        List<VersionedRow> rows = new ArrayList<>();
        HybridTime oldest = state.now.hybrid();
        for (Entry entry : entries) {
            Command.Merge merge = HintLog.merge(entry);
            if (isCoordinatedBy(member, merge) || state.isTooOld(HintLog.coordinatorTime(merge)))
                continue;
            whole.addAll(merge.mutations());
            rows.addAll(merge.rows());
            if (oldest.isAfter(HintLog.coordinatorTime(merge)))
                oldest = HintLog.coordinatorTime(merge);
        }
        long last = entries.getLast().index();
        if (whole.isEmpty()) {
            markAcknowledged(member.replica(), last);
            return;
        }
        way.sentNanos = state.nanos();
        Command.Merge merge =
                new Command.Merge(CoordinatorHints.NO_CLIENT, whole, rows, new DotSet());
        Watermark mark = new Watermark(VectorClock.EMPTY, HybridTime.ZERO, oldest, state.epoch());
        state.out.send(state.address(member), new QuorumMessage.Write(last, merge, mark));
    }

    private static boolean isCoordinatedBy(Member member, Command.Merge merge) {
        return merge.mutations().getFirst().writer().replica().equals(member.replica());
    }

    /// A replica holds everything up to this index.
    void acknowledged(ActorAddress from, long upTo) {
        if (state.member(from.replica()).isPresent()) markAcknowledged(from.replica(), upTo);
    }

    private void markAcknowledged(ReplicaId replica, long upTo) {
        ReplayProgress way = progressOf(replica);
        if (upTo <= way.acknowledgedUpTo) return;
        way.acknowledgedUpTo = upTo;
        way.sentNanos = Long.MIN_VALUE;
        removeDelivered();
        state.member(replica).ifPresent(this::advance);
    }

    private void removeDelivered() {
        if (progressByMember.isEmpty()) return;
        long everywhere = Long.MAX_VALUE;
        for (ReplayProgress way : progressByMember.values())
            everywhere = Math.min(everywhere, way.acknowledgedUpTo);
        boolean some = !hintLog.isEmpty();
        hintLog.delivered(everywhere);
        if (some && hintLog.isEmpty()) state.mark(QuorumMark.SPARE_EMPTIED);
    }
}
