package io.capstan.replication.quorum.repair;

import io.capstan.core.Bytes;
import io.capstan.core.crdt.ArchiveRows;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Query;
import io.capstan.core.shard.Member;
import io.capstan.core.time.DotSet;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.cell.CellRows;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.replication.merge.MerkleTree;
import io.capstan.replication.quorum.handoff.CoordinatorHints;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumMark;
import io.capstan.replication.quorum.state.QuorumState;
import io.capstan.replication.quorum.state.StabilityTracker;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Compares this replica's rows with those of other members, part by part, and copies what is
/// missing here. For each part it first compares the root of a [MerkleTree], then the leaves, and
/// then gets the rows that differ. At the end, this replica holds every mutation that the other one
/// held at the beginning.
///
/// Rows are compared
/// - by a new replica, with all members, before it counts alone;
/// - after a replica has left, to find what it left behind
///   ([io.capstan.replication.quorum.membership.DepartedReplicas]);
/// - before the table's quorum sizes change;
/// - if the rows of missing mutations are forgotten;
/// - as a scheduled check ([ScheduledComparison]), if there is no other reason.
///
/// A value that is missing here although its mutation was held means a defect or disk corruption.
/// It is repaired, counted and reported, whatever the reason for the comparison.
///
/// Compares with one member at a time, with one part in flight, and at most [#PARTS_PER_SECOND]; a
/// scheduled check takes two parts per second.
public final class MerkleSync {
    /// The most parts that are compared per second.
    private static final int PARTS_PER_SECOND = 100;

    private static final long PAUSE_NANOS = 1_000_000_000L / PARTS_PER_SECOND;

    private static final long SCHEDULED_PAUSE_NANOS = 500_000_000;

    /// The comparison with one member.
    private static final class MemberSync {
        final Member member;
        final long pauseNanos;
        Bytes after = Bytes.EMPTY;

        /// The mutations that the other member held at the beginning.
        DotSet theirMutations = new DotSet();

        /// The mutations held here when the rows of `tree` were read.
        DotSet ourMutations = new DotSet();

        /// The same for the read under way. A late answer may meanwhile meet the former tree.
        DotSet mutationsAtRead = new DotSet();

        @Nullable MerkleTree tree;
        long ticket;
        long correlationId;
        long dueNanos;

        MemberSync(Member member, long pauseNanos) {
            this.member = member;
            this.pauseNanos = pauseNanos;
        }
    }

    private final QuorumState state;
    private final MutationLog log;
    private final StabilityTracker stabilityTracker;
    private final ScheduledComparison scheduledComparison;
    private final SortedSet<ReplicaId> scheduledMembers = new TreeSet<>();
    private final SortedSet<ReplicaId> syncedMembers = new TreeSet<>();
    private @Nullable MemberSync current;
    private long timerAtNanos = Long.MAX_VALUE;

    /// The ticket under which every copied row is durable.
    private long lastAppendTicket;

    private long repairedRows;

    public MerkleSync(
            QuorumState state,
            MutationLog log,
            StabilityTracker stabilityTracker,
            ScheduledComparison scheduledComparison) {
        this.state = state;
        this.log = log;
        this.stabilityTracker = stabilityTracker;
        this.scheduledComparison = scheduledComparison;
    }

    // ---- which members ----------------------------------------------------------------------

    /// Schedules a comparison with this member.
    void schedule(ReplicaId member) {
        if (scheduledMembers.add(member)) scheduleTimer(0);
    }

    /// Schedules a comparison with every member that this replica has not compared with in the
    /// current epoch.
    public void scheduleAll() {
        for (Member member : state.otherMembers)
            if (!syncedMembers.contains(member.replica())) schedule(member.replica());
    }

    /// Whether a comparison with a member that is not dead is scheduled or running.
    public boolean isPending() {
        for (Member member : state.otherMembers)
            if (scheduledMembers.contains(member.replica()) && !state.isDead(member)) return true;
        return false;
    }

    boolean isScheduled(ReplicaId member) {
        return scheduledMembers.contains(member);
    }

    /// The members that this replica has compared with in the current epoch.
    public SortedSet<ReplicaId> syncedMembers() {
        return Collections.unmodifiableSortedSet(syncedMembers);
    }

    /// Whether every copied row is durable here.
    public boolean isDurable() {
        return log.isDurable(lastAppendTicket);
    }

    /// How many rows lacked a value although its mutation was held.
    public long repairedRows() {
        return repairedRows;
    }

    /// The members have changed. Comparisons of the previous epoch do not count: the members may
    /// have accepted more of its writes since.
    public void membersChanged() {
        current = null;
        syncedMembers.clear();
        scheduledMembers.removeIf(member -> state.member(member).isEmpty());
    }

    /// A member is alive again.
    public void memberRecovered() {
        if (isPending()) scheduleTimer(0);
    }

    /// All members have reported the same mutations.
    void allMembersAgreed() {
        scheduledComparison.allMembersAgreed();
        if (scheduledComparison.dueNanos() != Long.MAX_VALUE)
            scheduleTimer(scheduledComparison.dueNanos() - state.nanos());
    }

    // ---- timing -----------------------------------------------------------------------------

    private void scheduleTimer(long nanos) {
        if (state.nanos() + nanos >= timerAtNanos) return;
        timerAtNanos = state.nanos() + nanos;
        state.schedule(QuorumState.COMPARE, nanos);
    }

    public void timerFired() {
        timerAtNanos = Long.MAX_VALUE;
        MemberSync of = current;
        boolean verifies = of != null && !scheduledMembers.contains(of.member.replica());
        if (of == null || state.isDead(of.member) || (verifies && isPending())) of = nextSync();
        current = of;
        if (of != null) advance(of);
        else if (scheduledComparison.dueNanos() != Long.MAX_VALUE)
            scheduleTimer(scheduledComparison.dueNanos() - state.nanos());
    }

    private @Nullable MemberSync nextSync() {
        for (Member member : state.otherMembers)
            if (scheduledMembers.contains(member.replica()) && !state.isDead(member))
                return new MemberSync(member, PAUSE_NANOS);
        return scheduledComparison
                .nextPeer()
                .map(member -> new MemberSync(member, SCHEDULED_PAUSE_NANOS))
                .orElse(null);
    }

    /// Starts the next part, or repeats a message that got no answer.
    private void advance(MemberSync of) {
        if (of.dueNanos <= state.nanos() && of.ticket == 0) {
            if (!log.isFull() && !state.diskLevel.isFull() && log.isRecovered()) lookUp(of);
            of.dueNanos = state.nanos() + state.timeoutNanos();
        }
        scheduleTimer(Math.max(PAUSE_NANOS, of.dueNanos - state.nanos()));
    }

    private void lookUp(MemberSync of) {
        of.mutationsAtRead = log.heldMutations().copy();
        Query part = new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, MerkleTree.PART_ROWS, of.after);
        of.ticket = state.out.fetch(new FetchRequest.Rows(part, log.durable()));
    }

    /// Whether the ticket was ours.
    public boolean fetched(long ticket, FetchResult answer) {
        MemberSync of = current;
        if (of == null || of.ticket != ticket) return false;
        of.ticket = 0;
        if (!(answer instanceof FetchResult.Rows found)) return true;
        MerkleTree tree =
                new MerkleTree(state.descriptor.partitioning(), found.rows(), found.continuation());
        of.tree = tree;
        of.ourMutations = of.mutationsAtRead;
        boolean small = found.rows().size() <= MerkleTree.LEAF_ROWS;
        sendCompare(of, small ? tree.leaves() : List.of(tree.root()), !small);
        return true;
    }

    private void sendCompare(MemberSync of, List<MerkleTree.Range> ranges, boolean root) {
        of.correlationId = state.nextCorrelationId(log.writer().epoch());
        of.dueNanos = state.nanos() + state.timeoutNanos();
        log.sendWhenEpochIsDurable(
                state.address(of.member),
                new QuorumMessage.CompareRanges(
                        of.correlationId, state.epoch(), of.after, ranges, root));
        scheduleTimer(state.timeoutNanos());
    }

    // ---- rows -------------------------------------------------------------------------------

    /// The member has answered. Returns whether the comparison is complete.
    public boolean differencesReceived(QuorumMessage.DifferingRows answer) {
        MemberSync of = current;
        if (of == null || of.correlationId != answer.correlationId() || of.tree == null)
            return false;
        if (of.after.isEmpty() && of.theirMutations.isEmpty()) of.theirMutations = answer.held();
        if (answer.leavesWanted()) {
            sendCompare(of, of.tree.leaves(), false);
            return false;
        }
        of.ticket = 0; // a repeated read of this part must not pass for the next one
        of.correlationId = 0;
        applyDifferences(of, of.tree, answer.rows());
        of.after = answer.reachedKey();
        of.dueNanos = state.nanos() + of.pauseNanos;
        scheduleTimer(of.pauseNanos);
        if (!of.after.isEmpty()) return false;
        finish(of);
        return true;
    }

    /// Copies the rows that are newer than those here.
    private void applyDifferences(MemberSync of, MerkleTree part, List<VersionedRow> theirs) {
        Map<Bytes, VersionedRow> ours = new LinkedHashMap<>();
        for (VersionedRow row : part.rows()) ours.put(row.key(), row);
        List<VersionedRow> news = new ArrayList<>();
        int lacked = 0;
        for (VersionedRow row : theirs) {
            VersionedRow here = ours.get(row.key());
            VersionedRow merged =
                    here == null ? row : CellRows.merge(state.policy.conflict(), here, row);
            // A CRDT may still need a chunk of its archive, although that looks like a deletion.
            if (merged.equals(here)
                    || (stabilityTracker.isStableDeletion(row) && !ArchiveRows.isKey(row.key())))
                continue;
            news.add(row);
            if (isLostValue(of, here, merged, row)) lacked++;
        }
        if (lacked > 0) reportRepaired(lacked, of.member.replica());
        if (!news.isEmpty())
            lastAppendTicket =
                    log.append(new Command.Merge(CoordinatorHints.NO_CLIENT, List.of(), news));
    }

    /// Whether the value should have been here: its mutation was held, and no later one replaces
    /// it.
    private boolean isLostValue(
            MemberSync of, @Nullable VersionedRow here, VersionedRow merged, VersionedRow theirs) {
        for (RowVersion each : theirs.versions())
            if ((here == null || !hasVersion(here, each))
                    && merged.versions().contains(each)
                    && each.isLive(state.now.hybrid())
                    && of.ourMutations.contains(each.dot())) return true;
        return false;
    }

    /// A version loses the cells that later writes replace, so replicas can have it in two forms.
    private boolean hasVersion(VersionedRow row, RowVersion version) {
        return state.policy.conflict() == ConflictRule.CELLS
                ? row.versions().stream().anyMatch(own -> own.dot().equals(version.dot()))
                : row.versions().contains(version);
    }

    private void reportRepaired(int rows, ReplicaId from) {
        repairedRows += rows;
        state.out.publish(new ActorEvent.RowsRepaired(rows, from));
    }

    private void finish(MemberSync of) {
        current = null;
        scheduledMembers.remove(of.member.replica());
        syncedMembers.add(of.member.replica());
        state.mark(QuorumMark.MEMBER_COMPARED);
        if (!log.missingHere(of.theirMutations).isEmpty())
            lastAppendTicket =
                    log.append(
                            new Command.Merge(
                                    CoordinatorHints.NO_CLIENT,
                                    List.of(),
                                    List.of(),
                                    of.theirMutations));
    }
}
