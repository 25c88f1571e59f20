package io.capstan.replication.primarybackup;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.Member;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.Timer;
import io.capstan.replication.log.Leader;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Makes a backup ask the system group for the next epoch when its primary is silent. It first asks
/// the others, so that a replica with a bad link does not depose a primary that works. Safety does
/// not depend on their answers.
///
/// Invariant: only a replica of a row's in-sync set proposes to succeed that row, and it keeps the
/// set. The compare-and-set fails if the replica has been dropped meanwhile.
final class Takeover {
    static final Timer TIMER = new Timer("takeover");

    /// For how many heartbeat intervals it waits for objections.
    private static final int POLL_HEARTBEATS = 2;

    private enum Stage {
        IDLE,
        POLLING,
        PROPOSING
    }

    private final PrimaryBackupReplica replica;
    private final PrimaryBackupState state;
    private final SortedSet<ReplicaId> unanswered = new TreeSet<>();
    private Stage stage = Stage.IDLE;

    /// The epoch that the attempt is to end.
    private long term;

    private long sinceNanos;

    /// The epoch whose primary has given up its lease for this replica.
    private long releasedTerm = -1;

    Takeover(PrimaryBackupReplica replica, PrimaryBackupState state) {
        this.replica = replica;
        this.state = state;
    }

    /// A replica that is not in sync asks too: that wakes a quiescent primary, which lets it catch
    /// up.
    void primaryTimedOut() {
        if (replica.promotion.isPending() || state.uninitialized) return;
        boolean isOpposable = state.row.exists() && !state.row.primary().equals(state.self);
        if (!state.isInSync()) state.mark(PrimaryBackupMark.TAKEOVER_NOT_IN_SYNC);
        if (isOpposable || !state.isInSync()) askMembers();
        begin(isOpposable ? Stage.POLLING : Stage.PROPOSING);
    }

    private void askMembers() {
        unanswered.clear();
        for (Member member : state.configurations.descriptor().members()) {
            ReplicaId other = member.replica();
            if (other.equals(state.self)) continue;
            state.tell(other, new PrimaryBackupMessage.LogEndRequest(state.term()));
            if (state.livenessOf(other) == Liveness.ALIVE) unanswered.add(other);
        }
    }

    /// Why a request that needs a primary would wait in vain; null if one may come.
    @Nullable Refusal refusalWithoutCandidate() {
        if (!state.row.exists() || state.uninitialized || state.isInSync()) return null;
        SortedSet<ReplicaId> inSync = state.row.inSync();
        if (replica.electionTimer.isBoundToLeader()
                || inSync.stream().anyMatch(other -> state.livenessOf(other) != Liveness.DEAD))
            return null;
        return new Refusal(
                ErrorCode.NO_LEADER,
                "shard "
                        + state.shard()
                        + " has no primary: its replicas in sync, on "
                        + inSync.stream().map(state::nodeOf).toList()
                        + ", are down, and the one on "
                        + state.node
                        + " may have missed writes. Start one of those nodes; if they are lost"
                        + " for good, see capstan recover --help");
    }

    /// The primary hands over.
    void released() {
        if (state.role instanceof Leader) return;
        releasedTerm = state.term();
        begin(Stage.PROPOSING);
    }

    /// Whether no earlier primary has a lease when this epoch begins.
    boolean followsRelease(long epoch) {
        return epoch == releasedTerm + 1 && releasedTerm > 0;
    }

    private void begin(Stage first) {
        stage = first;
        term = state.term();
        sinceNanos = state.nanos();
        advance();
    }

    void on(ActorAddress from, PrimaryBackupMessage.LogEndResponse response) {
        if (stage != Stage.POLLING) return;
        unanswered.remove(from.replica());
        if (response.hasPrimary()) {
            state.mark(PrimaryBackupMark.TAKEOVER_OBJECTED);
            stage = Stage.IDLE;
        }
        advance();
    }

    /// Time has passed, or the row has changed. A proposal is repeated until it has an effect.
    void advance() {
        if (stage != Stage.IDLE && !isStillWanted()) stage = Stage.IDLE;
        if (stage == Stage.IDLE) return;
        state.schedule(TIMER, state.heartbeatNanos());
        long waited = state.nanos() - sinceNanos;
        boolean awaitsAnswers =
                !unanswered.isEmpty() && waited < POLL_HEARTBEATS * state.heartbeatNanos();
        if (stage == Stage.POLLING && awaitsAnswers) return;
        stage = Stage.PROPOSING;
        state.mark(PrimaryBackupMark.TAKEOVER_PROPOSED);
        state.propose(state.row.withPrimary(state.self, term + 1, state.inSync()));
    }

    private boolean isStillWanted() {
        if (state.term() != term || state.role instanceof Leader || replica.promotion.isPending())
            return false;
        if (!state.isInSync() || !replica.electionTimer.isFitToLead()) return false;
        boolean isHandedOver =
                releasedTerm == term && state.nanos() - sinceNanos < state.electionTimeoutNanos;
        return isHandedOver || !replica.electionTimer.isBoundToLeader();
    }
}
