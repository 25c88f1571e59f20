package io.capstan.replication.quorum.handoff;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.Command;
import io.capstan.core.request.RequestTag;
import io.capstan.core.shard.Member;
import io.capstan.core.time.Dot;
import io.capstan.core.time.DotSet;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.replication.merge.LocalLog;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.state.ClosedTimestamps;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumMark;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Hinted handoff by the coordinator: tracks which of its own mutations each member has not
/// acknowledged, and sends them again, in batches, to members that are not dead.
///
/// Mutations become hints together, once per interval: acknowledgements of newer ones may still
/// arrive, and under load everything would be sent twice.
///
/// A hint is a number, not a copy: the mutation is in this replica's own state. Beyond [#MAX_HINTS]
/// for one member the oldest hints are dropped, and a restart drops all of them. Anti-entropy finds
/// what was dropped.
///
/// DeCandia et al., "Dynamo" (2007), section 4.6.
public final class CoordinatorHints {
    /// The most hints for one member.
    static final long MAX_HINTS = 1 << 20;

    /// The most bytes of rows in one batch of hints, by weight; one mutation always goes.
    private static final int BATCH_BYTES = 256 << 10;

    /// The tag of a merge that no client awaits.
    public static final RequestTag NO_CLIENT = LocalLog.NO_CLIENT;

    /// The mutations that one member has not acknowledged.
    private static final class MemberHints {
        final DotSet hints = new DotSet();

        /// Not acknowledged either, but too recent to be hints; the first was added at
        /// `sinceNanos`.
        DotSet recent = new DotSet();

        long sinceNanos;

        /// The hints in the last batch; one answer acknowledges all of them.
        List<Dot> batch = List.of();

        long ask;
        long fetching;
        long sentNanos;

        void promoteRecent() {
            hints.addAll(recent);
            recent = new DotSet();
        }

        long count() {
            return hints.count() + recent.count();
        }
    }

    private final QuorumState state;
    private final MutationLog log;
    private final ClosedTimestamps closedTimestamps;
    private final SortedMap<ReplicaId, MemberHints> hintsByMember = new TreeMap<>();
    private boolean timerSet;

    public CoordinatorHints(QuorumState state, MutationLog log, ClosedTimestamps closedTimestamps) {
        this.state = state;
        this.log = log;
        this.closedTimestamps = closedTimestamps;
        membersChanged();
    }

    /// The members have changed: those that left get no more hints.
    public void membersChanged() {
        hintsByMember.keySet().removeIf(member -> state.member(member).isEmpty());
        for (Member member : state.otherMembers)
            hintsByMember.putIfAbsent(member.replica(), new MemberHints());
        memberRecovered();
    }

    /// The member must hold the mutation and has not acknowledged it yet.
    public void expectAck(Member member, Dot dot) {
        MemberHints to = hintsByMember.get(member.replica());
        if (to == null) return;
        if (to.recent.isEmpty()) to.sinceNanos = state.nanos();
        to.recent.add(dot);
        if (to.count() > MAX_HINTS && !to.hints.isEmpty())
            to.hints.remove(to.hints.first(1).getFirst());
        scheduleTimer();
    }

    public void acknowledged(ReplicaId member, Dot dot) {
        MemberHints to = hintsByMember.get(member);
        if (to == null) return;
        to.hints.remove(dot);
        to.recent.remove(dot);
    }

    /// Whether some member has not acknowledged the mutation.
    public boolean isUnacknowledged(Dot dot) {
        for (MemberHints to : hintsByMember.values())
            if (to.hints.contains(dot) || to.recent.contains(dot)) return true;
        return false;
    }

    boolean isEmpty() {
        for (MemberHints to : hintsByMember.values()) if (to.count() > 0) return false;
        return true;
    }

    /// A member is alive again: it gets its hints at once.
    public void memberRecovered() {
        if (isEmpty()) return;
        for (MemberHints to : hintsByMember.values()) to.promoteRecent();
        timerSet = true;
        state.schedule(QuorumState.HINTS, 0);
    }

    private void scheduleTimer() {
        if (timerSet) return;
        timerSet = true;
        state.schedule(QuorumState.HINTS, state.hintIntervalNanos());
    }

    public void timerFired() {
        timerSet = false;
        for (Member member : state.otherMembers) {
            MemberHints to = hintsByMember.get(member.replica());
            if (to == null) continue;
            if (state.nanos() - to.sinceNanos >= state.hintIntervalNanos()) to.promoteRecent();
            if (to.hints.isEmpty() || state.isDead(member)) continue;
            boolean waits = state.nanos() - to.sentNanos < state.hintIntervalNanos();
            if (to.fetching != 0 || waits) continue;
            to.fetching = state.out.fetch(new FetchRequest.Mutations(to.hints.copy(), BATCH_BYTES));
        }
        if (!isEmpty()) scheduleTimer();
    }

    /// Whether the ticket was ours.
    public boolean fetched(long ticket, FetchResult answer) {
        for (Member member : state.otherMembers) {
            MemberHints to = hintsByMember.get(member.replica());
            if (to == null || to.fetching != ticket) continue;
            to.fetching = 0;
            if (answer instanceof FetchResult.Mutations found) send(member, to, found);
            return true;
        }
        return false;
    }

    /// Drops hints whose rows the store has forgotten; anti-entropy repairs those.
    private void send(Member member, MemberHints to, FetchResult.Mutations found) {
        for (Dot dot : found.forgotten().first(Integer.MAX_VALUE)) to.hints.remove(dot);
        if (found.complete().isEmpty()) return;
        state.mark(QuorumMark.HINT_HANDED);
        to.batch = found.complete();
        to.sentNanos = state.nanos();
        to.ask = state.nextCorrelationId(log.writer().epoch());
        Command.Merge merge = new Command.Merge(NO_CLIENT, found.complete(), found.rows());
        log.sendWhenEpochIsDurable(
                state.address(member),
                new QuorumMessage.Write(to.ask, merge, closedTimestamps.ownWatermark()));
    }

    /// A member has acknowledged a message. Returns the mutations of its batch, none if it was not
    /// ours.
    public List<Dot> batchAcknowledged(ReplicaId member, long ask) {
        MemberHints to = hintsByMember.get(member);
        if (to == null || to.ask != ask || ask == 0) return List.of();
        List<Dot> batch = to.batch;
        to.ask = 0;
        to.sentNanos = 0;
        to.batch = List.of();
        if (to.hints.count() > batch.size()) {
            timerSet = true;
            state.schedule(QuorumState.HINTS, 0);
        }
        return batch;
    }

    /// For the status: the number of hints per member.
    public SortedMap<ReplicaId, Long> counts() {
        TreeMap<ReplicaId, Long> counts = new TreeMap<>();
        for (Map.Entry<ReplicaId, MemberHints> each : hintsByMember.entrySet())
            if (each.getValue().count() > 0) counts.put(each.getKey(), each.getValue().count());
        return counts;
    }
}
