package io.capstan.replication.multiprimary;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.Member;
import io.capstan.core.time.HybridTime;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Progress;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What the other members have reported in the current epoch, and what follows from it.
///
/// A report is *covered* once this replica durably holds all its writes. Only covered reports prove
/// something about the rows here. At most two reports per member wait to be covered: the oldest, so
/// that a stream of newer ones cannot delay it for ever, and the newest.
final class MemberProgress {
    private static final Progress NOTHING =
            new Progress(VersionVector.EMPTY, HybridTime.ZERO, 0, false);

    /// [#completeUntil] is stored for a restart without the others, once it has advanced so far.
    private static final long STORE_AFTER_MILLIS = 1_000;

    private static final class OfMember {
        Progress newest = NOTHING;
        Progress covered = NOTHING;
        @Nullable Progress oldestWaiting;
        long waitingSinceNanos;
    }

    private final PrimaryState state;
    private final DeliveryLog log;
    private final SortedMap<ReplicaId, OfMember> reports = new TreeMap<>();
    private HybridTime completeUntil;
    private VersionVector stable = VersionVector.EMPTY;

    MemberProgress(PrimaryState state, DeliveryLog log) {
        this.state = state;
        this.log = log;
        completeUntil = log.hardState().completeUntil();
    }

    /// Since their last reports, members may have got writes of a replica that has left now.
    void membersChanged() {
        reports.clear();
    }

    void received(Member member, Progress report) {
        OfMember of = reports.computeIfAbsent(member.replica(), _ -> new OfMember());
        of.newest = merge(of.newest, report);
        if (of.oldestWaiting == null) {
            of.oldestWaiting = of.newest;
            of.waitingSinceNanos = state.nanos();
        }
        update();
    }

    /// Reports may arrive out of order.
    private static Progress merge(Progress one, Progress other) {
        return new Progress(
                one.held().merge(other.held()),
                HybridTime.max(one.closed(), other.closed()),
                Math.max(one.answeredRound(), other.answeredRound()),
                one.sealed() || other.sealed());
    }

    /// Call it when more writes are durable here.
    void update() {
        for (OfMember of : reports.values()) cover(of);
        if (!state.isMember()) return;
        HybridTime closed = state.now.hybrid();
        VersionVector everywhere = log.held();
        for (Member member : state.otherMembers) {
            closed = HybridTime.min(closed, covered(member).closed());
            everywhere = everywhere.intersect(covered(member).held());
        }
        completeUntil = HybridTime.max(completeUntil, closed);
        stable = stable.merge(everywhere);
        long unstoredMillis = completeUntil.millis() - log.hardState().completeUntil().millis();
        if (unstoredMillis >= STORE_AFTER_MILLIS && !state.otherMembers.isEmpty())
            log.store(log.hardState().withCompleteUntil(completeUntil));
    }

    private void cover(OfMember of) {
        Progress oldest = of.oldestWaiting;
        if (oldest == null || !log.held().covers(oldest.held())) return;
        boolean all = log.held().covers(of.newest.held());
        of.covered = all ? of.newest : oldest;
        of.oldestWaiting = all ? null : of.newest;
        of.waitingSinceNanos = state.nanos();
    }

    Progress covered(Member member) {
        OfMember of = reports.get(member.replica());
        return of == null ? NOTHING : of.covered;
    }

    boolean hasCoveredReport(Member member) {
        return !covered(member).equals(NOTHING);
    }

    /// Whether this replica holds all that the member held when it got this round.
    boolean hasAnswered(Member member, long round) {
        return round != 0 && covered(member).answeredRound() >= round;
    }

    /// The writes that the member holds at least.
    VersionVector heldBy(Member member) {
        OfMember of = reports.get(member.replica());
        return of == null ? VersionVector.EMPTY : of.newest.held();
    }

    /// Whether the member has reported exactly the writes that are here.
    boolean agrees(Member member) {
        return hasCoveredReport(member) && heldBy(member).equals(log.appended().held());
    }

    /// Whether the member has had writes for this long that have not arrived here.
    boolean isAheadFor(Member member, long nanos) {
        OfMember of = reports.get(member.replica());
        if (of == null || of.oldestWaiting == null) return false;
        Progress awaited = nanos == 0 ? of.newest : of.oldestWaiting;
        return state.nanos() - of.waitingSinceNanos >= nanos
                && !log.appended().held().covers(awaited.held());
    }

    /// This replica holds every write of another replica up to this time that any member has or
    /// will ever get. A write that it lacks was lost with replicas that have left.
    HybridTime completeUntil() {
        if (state.otherMembers.isEmpty()) update();
        return completeUntil;
    }

    /// The writes that every member holds. This replica also holds all that the members accepted
    /// before they had these.
    VersionVector stable() {
        return stable;
    }
}
