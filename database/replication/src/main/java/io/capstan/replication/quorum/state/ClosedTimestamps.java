package io.capstan.replication.quorum.state;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.Member;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.replication.quorum.message.ReplicaFrontier;
import io.capstan.replication.quorum.message.Watermark;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// For each member, the time up to which this replica holds everything that the member coordinated.
/// It follows from the members' watermarks, once the mutations that they name have arrived.
///
/// At most two watermarks per member wait for mutations: the oldest, so that a stream of newer ones
/// cannot delay it for ever, and the newest.
public final class ClosedTimestamps {
    private static final class MemberWatermarks {
        HybridTime closedTime = HybridTime.ZERO;
        @Nullable Watermark oldest;
        @Nullable Watermark newest;
    }

    private final QuorumState state;
    private final MutationLog log;
    private final SortedMap<ReplicaId, MemberWatermarks> members = new TreeMap<>();

    public ClosedTimestamps(QuorumState state, MutationLog log) {
        this.state = state;
        this.log = log;
        membersChanged();
    }

    /// The members have changed.
    public void membersChanged() {
        members.keySet().removeIf(member -> state.member(member).isEmpty());
        for (Member member : state.otherMembers)
            members.putIfAbsent(member.replica(), new MemberWatermarks());
    }

    /// This replica's own watermark: everything that it has numbered so far. The time is just
    /// before that of the current step, because more mutations may be numbered within the step. Of
    /// earlier epochs, only mutations that this replica's log held were ever acknowledged.
    public Watermark ownWatermark() {
        HybridTime now = state.now.hybrid();
        if (!log.isRecovered())
            return new Watermark(VectorClock.EMPTY, HybridTime.ZERO, now, state.epoch());
        TreeMap<WriterIncarnation, Long> own =
                new TreeMap<>(log.heldMutations().contiguous(state.self).counts());
        own.put(log.writer(), log.lastNumber());
        HybridTime closed = state.mayHaveLostWrites ? HybridTime.ZERO : now.previous();
        return new Watermark(new VectorClock(own), closed, now, state.epoch());
    }

    /// A member has sent its watermark. It is ignored if its epoch is newer than the one used here:
    /// replicas that are unknown here may have coordinated writes as well.
    public void watermarkReceived(ReplicaId member, Watermark mark) {
        MemberWatermarks of = members.get(member);
        if (of == null || mark.epoch() > state.epoch()) return;
        if (mark.closedTime().compareTo(of.closedTime) <= 0) return;
        if (of.oldest == null || isObsolete(of.oldest, mark)) {
            of.oldest = mark;
            of.newest = null;
        } else {
            of.newest = mark;
        }
        updateClosedTime(of);
    }

    /// Whether a later watermark revokes an earlier one. A coordinator that crashes may lose
    /// mutations that it had numbered. After its restart it leaves them out of its watermark, and
    /// nobody waits for them any more.
    private static boolean isObsolete(Watermark mark, Watermark later) {
        return later.closedTime().isAfter(mark.closedTime())
                && !later.lastNumbers().covers(mark.lastNumbers());
    }

    /// A member has answered a read with what it can prove. For the mutations that it coordinated
    /// itself, that is a watermark, too; so a read that had to ask every member spares the next
    /// reads from doing so.
    public void frontierReceived(ReplicaId member, ReplicaFrontier told) {
        HybridTime time = told.closed(member);
        MemberWatermarks of = members.get(member);
        if (of == null || time.compareTo(of.closedTime) <= 0) return;
        TreeMap<WriterIncarnation, Long> own = new TreeMap<>(told.held().counts());
        own.keySet().removeIf(origin -> !origin.replica().equals(member));
        watermarkReceived(member, new Watermark(new VectorClock(own), time, time, state.epoch()));
    }

    private void updateClosedTime(MemberWatermarks of) {
        for (int i = 0; i < 2 && of.oldest != null; i++) {
            Watermark mark = of.oldest;
            if (!holds(log.heldMutations(), mark.lastNumbers())) return;
            of.closedTime = HybridTime.max(of.closedTime, mark.closedTime());
            of.oldest = of.newest;
            of.newest = null;
        }
    }

    private static boolean holds(DotSet held, VectorClock own) {
        for (Map.Entry<WriterIncarnation, Long> each : own.counts().entrySet())
            if (held.contiguous(each.getKey()) < each.getValue()) return false;
        return true;
    }

    /// The time up to which this replica holds everything that any other member coordinated.
    public HybridTime completeUntil() {
        HybridTime complete = HybridTime.MAX;
        for (MemberWatermarks of : members.values())
            if (of.closedTime.compareTo(complete) < 0) complete = of.closedTime;
        return complete;
    }

    /// What this replica can prove now. Of its own mutations it counts only durable ones: other
    /// replicas may already have answered reads with them.
    public ReplicaFrontier frontier() {
        TreeMap<ReplicaId, HybridTime> closed = new TreeMap<>();
        members.forEach((member, of) -> {
            updateClosedTime(of);
            closed.put(member, of.closedTime);
        });
        if (log.isRecovered() && !state.mayHaveLostWrites)
            closed.put(state.self, log.durableTime());
        return new ReplicaFrontier(log.heldMutations().contiguous(), closed);
    }
}
