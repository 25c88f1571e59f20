package io.capstan.replication.quorum.read;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.Command;
import io.capstan.core.shard.Member;
import io.capstan.core.time.DotSet;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.replication.merge.ReadPage;
import io.capstan.replication.quorum.handoff.CoordinatorHints;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.message.Watermark;
import io.capstan.replication.quorum.state.ClosedTimestamps;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumMark;
import io.capstan.replication.quorum.state.QuorumState;
import io.capstan.replication.quorum.state.StabilityTracker;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Read repair: sends the newest rows that a read has found to the replicas that answered with
/// older ones. The read waits until as many replicas as it needs hold them.
///
/// A repair carries the start time of its read. Rows that were read before a deletion must not
/// return once the deletion is forgotten ([QuorumState#isTooOld]).
final class ReadRepair {
    private final QuorumState state;
    private final MutationLog log;
    private final ClosedTimestamps closedTimestamps;
    private final StabilityTracker stabilityTracker;
    private final Map<Long, PendingRead> byCorrelationId = new LinkedHashMap<>();

    /// Reads that wait until this replica's own repair is durable.
    private final Set<PendingRead> ownRepairs = new LinkedHashSet<>();

    ReadRepair(
            QuorumState state,
            MutationLog log,
            ClosedTimestamps closedTimestamps,
            StabilityTracker stabilityTracker) {
        this.state = state;
        this.log = log;
        this.closedTimestamps = closedTimestamps;
        this.stabilityTracker = stabilityTracker;
    }

    /// Sends each replica that has answered the rows of `whole` that it lacks.
    void begin(PendingRead reading, ReadPage whole) {
        reading.answers.forEach(
                (member, answer) -> sendMissing(reading, member, reading.pageOf(answer), whole));
    }

    /// Sends one replica the rows of `whole` that its answer `page` lacks.
    void sendMissing(
            PendingRead reading, ReplicaId member, @Nullable ReadPage page, ReadPage whole) {
        List<VersionedRow> stale = page == null ? whole.rows() : page.outdatedRows(whole);
        if (state.policy.conflict() == ConflictRule.CELLS) stale = withCellsToKeep(stale, page);
        stale =
                stale.stream()
                        .filter(row ->
                                !stabilityTracker.isStableDeletion(row)
                                        && !isSkippedDeletion(reading, member, row))
                        .toList();
        if (stale.isEmpty()) reading.holders.add(member);
        else send(reading, member, stale);
    }

    /// Leaves out the rows that differ only in deleted cells which the member may have removed.
    private List<VersionedRow> withCellsToKeep(List<VersionedRow> stale, @Nullable ReadPage page) {
        if (page == null || stale.isEmpty()) return stale;
        Map<Bytes, List<RowVersion>> held = new LinkedHashMap<>();
        for (VersionedRow row : page.rows()) held.put(row.key(), row.versions());
        return stale.stream().filter(row -> lacksCells(held.get(row.key()), row)).toList();
    }

    private boolean lacksCells(@Nullable List<RowVersion> held, VersionedRow row) {
        if (held == null || !row.versions().containsAll(held)) return true;
        return row.versions().stream()
                .anyMatch(version ->
                        !held.contains(version)
                                && !stabilityTracker.isStableDeletion(
                                        new VersionedRow(row.key(), version)));
    }

    /// Whether the member holds the deletion, and so may have left it out.
    private boolean isSkippedDeletion(PendingRead reading, ReplicaId member, VersionedRow row) {
        if (!reading.skipsDeletedRows || !row.values(state.now.hybrid()).isEmpty()) return false;
        DotSet held = stabilityTracker.heldBy(member);
        return row.versions().stream().allMatch(version -> held.contains(version.dot()));
    }

    private void send(PendingRead reading, ReplicaId member, List<VersionedRow> stale) {
        Command.Merge merge = new Command.Merge(CoordinatorHints.NO_CLIENT, List.of(), stale);
        state.mark(QuorumMark.READ_REPAIRED);
        if (member.equals(state.self)) {
            if (!state.hasRoomFor(merge) || state.isTooOld(reading.startTime)) return;
            reading.repairTicket = log.append(merge);
            ownRepairs.add(reading);
            return;
        }
        long ask = state.nextCorrelationId(log.writer().epoch());
        byCorrelationId.put(ask, reading);
        Watermark mark = closedTimestamps.ownWatermark().withSentTime(reading.startTime);
        for (Member other : state.otherMembers)
            if (other.replica().equals(member))
                log.sendWhenEpochIsDurable(
                        state.address(other), new QuorumMessage.Write(ask, merge, mark));
    }

    /// The read whose repair has this number; null if there is none.
    @Nullable PendingRead acknowledged(ReplicaId member, long ask) {
        PendingRead reading = byCorrelationId.remove(ask);
        if (reading != null) reading.holders.add(member);
        return reading;
    }

    /// The reads whose own repair has just become durable.
    List<PendingRead> persisted() {
        List<PendingRead> done = new ArrayList<>();
        for (PendingRead each : ownRepairs) if (log.isDurable(each.repairTicket)) done.add(each);
        done.forEach(ownRepairs::remove);
        done.removeIf(each -> !each.holders.add(state.self));
        return done;
    }

    void forget(PendingRead reading) {
        ownRepairs.remove(reading);
        if (!byCorrelationId.isEmpty()) byCorrelationId.values().removeIf(reading::equals);
    }
}
