package io.capstan.replication.multiprimary;

import io.capstan.core.shard.Member;
import io.capstan.core.time.LatestWrites;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Pull;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Writes;

/// Gets the writes that a member has reported and that have not arrived by themselves: from its
/// log, or by a [RowComparison] if they are no longer there. It asks one member at a time, in turn.
final class CatchUp {
    /// After so many heartbeats without an answer, the next member is asked.
    private static final int PULL_TIMEOUT_HEARTBEATS = 4;

    private final PrimaryState state;
    private final DeliveryLog log;
    private final MemberProgress members;
    private final CausalDelivery delivery;
    private final RowComparison comparison;
    private long nextPullNanos = Long.MIN_VALUE;
    private int turn;

    CatchUp(
            PrimaryState state,
            DeliveryLog log,
            MemberProgress members,
            CausalDelivery delivery,
            RowComparison comparison) {
        this.state = state;
        this.log = log;
        this.members = members;
        this.delivery = delivery;
        this.comparison = comparison;
    }

    /// `isUrgent`: a request waits. Otherwise writes get a heartbeat's time to arrive.
    void pullIfBehind(boolean isUrgent) {
        if (comparison.isRunning()
                || state.nanos() < nextPullNanos
                || log.isFull()
                || state.diskLevel.isFull()) return;
        for (int i = 0; i < state.otherMembers.size(); i++) {
            turn = (turn + 1) % state.otherMembers.size();
            Member member = state.otherMembers.get(turn);
            if (state.isDead(member)
                    || !members.isAheadFor(member, isUrgent ? 0 : state.heartbeatNanos())) continue;
            if (delivery.needsFirstComparison()) comparison.begin(member);
            else pull(member);
            return;
        }
    }

    private void pull(Member member) {
        nextPullNanos = state.nanos() + PULL_TIMEOUT_HEARTBEATS * state.heartbeatNanos();
        state.send(member, new Pull(state.epoch(), log.appended().held()));
    }

    /// Delivers the answer to a pull, and goes on until the members' newest writes are here: with
    /// pauses, a replica might never overtake a steady stream of writes.
    void pulled(Writes batch) {
        state.mark(MultiPrimaryMark.WRITES_PULLED);
        long before = log.last();
        delivery.received(batch);
        // A disk that is nearly full takes nothing, and the same answer would come again at once.
        nextPullNanos = state.nanos() + (log.last() > before ? 0 : state.heartbeatNanos());
        pullIfBehind(true);
    }

    void forgottenAt(Member member) {
        nextPullNanos = Long.MIN_VALUE;
        if (!comparison.isRunning() && members.isAheadFor(member, 0)) comparison.begin(member);
    }

    /// A comparison that broke off has left rows that are ahead of the writes held here. Usually
    /// those writes follow. If they were lost with their last holder, no other member would ever
    /// get the rows. So this replica makes a write of its own that stands for them.
    ///
    /// Call it only while this replica may accept writes.
    void announceOrphanedRows() {
        LogPrefix here = log.appended();
        if (!here.hasRowsAhead() || comparison.isRunning()) return;
        for (VersionVector.Latest each : here.copied().entries())
            if (!here.held().covers(each.origin(), each.time())
                    && each.time().isAfter(members.completeUntil())) return;
        log.append(
                Delivery.withoutRows(
                        Delivery.Kind.ANNOUNCEMENT,
                        VersionVector.of(log.nextName()),
                        LatestWrites.NONE));
    }
}
