package io.capstan.replication.primarybackup;

import io.capstan.core.id.ReplicaId;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.Timer;
import io.capstan.replication.log.EntryLog;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Leads from a row that names this replica to its first entry as primary.
///
/// Invariants
/// 1. A replica leads in an epoch at most once, and only after the epoch is durable here.
/// 2. It leads only after its promise to earlier primaries has ended. Their leases needed that
///    promise, because it was in sync.
/// 3. If the table can lose writes, it first asks the others in the set for the ends of their logs.
///    They answer in the new epoch, and so take nothing more from the old primary. If one has more,
///    that one is appointed instead. Otherwise the row records what is lost before anything is
///    appended. After a hand-over it has all that was acknowledged, and asks nobody.
final class Promotion {
    static final Timer TIMER = new Timer("promotion");

    /// After so many election timeouts it gives up, and no longer objects to other candidates.
    private static final int MAX_TIMEOUTS = 3;

    private static final int CHECKS_PER_HEARTBEAT = 2;

    /// The appointment of this replica for one epoch.
    private static final class Appointment {
        final long epoch;
        final long ticket;
        final long sinceNanos;
        final SortedSet<ReplicaId> unanswered = new TreeSet<>();

        /// The replica with the longest log that is longer than this one's, and its answer.
        ReplicaId ahead = ReplicaId.NONE;

        long aheadTerm;
        long aheadIndex;

        Appointment(long epoch, long ticket, long sinceNanos) {
            this.epoch = epoch;
            this.ticket = ticket;
            this.sinceNanos = sinceNanos;
        }
    }

    private final PrimaryBackupReplica replica;
    private final PrimaryBackupState state;
    private @Nullable Appointment appointment;

    /// The replica may have led in the epochs up to this one, perhaps before a restart.
    private long usedEpoch;

    /// The former primary, unless it has handed over or has answered since.
    private ReplicaId deposed = ReplicaId.NONE;

    Promotion(PrimaryBackupReplica replica, PrimaryBackupState state) {
        this.replica = replica;
        this.state = state;
        usedEpoch = state.term();
    }

    boolean isPending() {
        return appointment != null && appointment.epoch == state.term();
    }

    void rowChanged(EpochRow before) {
        EpochRow row = state.row;
        if (row.primary().equals(state.self)
                && row.epoch() == state.term()
                && row.epoch() > usedEpoch) begin(row, before.primary());
        advance();
    }

    private void begin(EpochRow row, ReplicaId former) {
        usedEpoch = row.epoch();
        deposed = replica.takeover.followsRelease(row.epoch()) ? ReplicaId.NONE : former;
        long ticket = state.persist(state.hard.withVote(row.epoch(), state.self));
        Appointment begun = new Appointment(row.epoch(), ticket, state.nanos());
        appointment = begun;
        if (!state.table.canLoseWrites() || replica.takeover.followsRelease(row.epoch())) return;
        begun.unanswered.addAll(row.inSync());
        begun.unanswered.remove(state.self);
        askForLogEnds(begun);
    }

    private void askForLogEnds(Appointment pending) {
        for (ReplicaId other : pending.unanswered)
            state.tell(other, new PrimaryBackupMessage.LogEndRequest(state.term()));
    }

    void tellLogEnd(ActorAddress from) {
        boolean fit = !state.uninitialized && !state.stopping && !state.isDiskStalled();
        boolean hearsPrimary = replica.electionTimer.isBoundToLeader() && !state.leader().isNone();
        state.respond(
                0,
                from,
                new PrimaryBackupMessage.LogEndResponse(
                        state.term(),
                        fit ? state.log.lastIndex() : 0,
                        fit ? state.log.lastTerm() : 0,
                        hearsPrimary || (fit && isPending())));
    }

    void on(ActorAddress from, PrimaryBackupMessage.LogEndResponse response) {
        Appointment pending = appointment;
        if (pending == null || !isPending() || !pending.unanswered.remove(from.replica())) return;
        if (from.replica().equals(deposed)) deposed = ReplicaId.NONE;
        if (isLonger(response, state.log.lastTerm(), state.log.lastIndex())
                && isLonger(response, pending.aheadTerm, pending.aheadIndex)) {
            pending.ahead = from.replica();
            pending.aheadTerm = response.lastTerm();
            pending.aheadIndex = response.lastIndex();
        }
        advance();
    }

    private static boolean isLonger(
            PrimaryBackupMessage.LogEndResponse log, long term, long index) {
        return log.lastTerm() > term || (log.lastTerm() == term && log.lastIndex() > index);
    }

    void timerFired() {
        if (appointment != null && isPending()) askForLogEnds(appointment);
        advance();
    }

    /// Something that the appointment waits for may have happened.
    void advance() {
        Appointment pending = appointment;
        if (pending == null) return;
        long waited = state.nanos() - pending.sinceNanos;
        if (!isPending() || waited > MAX_TIMEOUTS * state.electionTimeoutNanos) {
            appointment = null;
            return;
        }
        state.schedule(TIMER, state.heartbeatNanos() / CHECKS_PER_HEARTBEAT);
        if (!state.isDurable(pending.ticket)
                || !state.isInSync()
                || !replica.electionTimer.isFitToLead()) return;
        if (state.table.canLoseWrites() && state.row.endsEpoch() != pending.epoch)
            settleLog(pending, waited);
        else if (isBoundByLease(pending)) state.mark(PrimaryBackupMark.PROMOTION_AWAITS_LEASE);
        else lead();
    }

    private boolean isBoundByLease(Appointment pending) {
        return replica.electionTimer.isBoundToLeader()
                && !replica.takeover.followsRelease(pending.epoch);
    }

    private void settleLog(Appointment pending, long waited) {
        if (waited < state.electionTimeoutNanos
                && pending.unanswered.stream().anyMatch(this::isWorthWaitingFor)) return;
        pending.unanswered.clear();
        if (pending.ahead.isNone()) {
            state.propose(state.row.withEnds(endsOfLog()));
        } else {
            state.mark(PrimaryBackupMark.PASSED_TO_LONGER_LOG);
            state.propose(
                    state.row.withPrimary(pending.ahead, pending.epoch + 1, state.row.inSync()));
        }
    }

    /// With `semi_sync`, a backup that is merely slow may have the only other copy of a write.
    private boolean isWorthWaitingFor(ReplicaId other) {
        Liveness liveness = state.livenessOf(other);
        return other.equals(deposed) ? liveness == Liveness.ALIVE : liveness != Liveness.DEAD;
    }

    /// The row may describe the log of a primary that never committed anything, so it counts only
    /// for the epochs that this log has compacted. All later primaries agree on those.
    private SortedMap<Long, Long> endsOfLog() {
        EntryLog log = state.log;
        long oldest = log.termAt(log.previousIndex());
        SortedMap<Long, Long> ends = new TreeMap<>(state.row.ends().headMap(oldest));
        for (long index = log.lastIndex(); index > 0; ) {
            long epoch = log.termAt(index);
            ends.put(epoch, index);
            if (epoch == oldest) break;
            index = log.backOff(index, epoch - 1);
        }
        return ends;
    }

    private void lead() {
        appointment = null;
        state.out.cancel(TIMER);
        state.mark(PrimaryBackupMark.PROMOTED);
        replica.lead(deposed);
    }
}
