package io.capstan.replication.pbft;

import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.replication.pbft.message.Payload.Suspect;
import org.jspecify.annotations.Nullable;

/// Decides when the replica leaves its view.
///
/// A replica that suspects the primary says so, and goes on working. It joins the suspicion of f +
/// 1, and leaves once a quorum suspects. So f liars cannot depose a primary, a replica that is cut
/// off does not leave alone, and if one honest replica leaves, all do.
///
/// Bravo, Chockler, Gotsman, "Making Byzantine Consensus Live" (2020), section 3.
final class Suspicion {
    /// A router repeats a request after this time, so backups may be able to check a batch only
    /// then.
    private static final long ROUTER_REPEAT_NANOS = 1_000_000_000;

    private final PbftState state;
    private final RequestPool pool;
    private final PrimarySpeed speed;
    private final SnapshotReceiver snapshots;
    private long announced;
    private RequestPool.@Nullable Waiting oldest;
    private long oldestSinceNanos;
    private long lastCommitted;
    private long progressNanos;
    private boolean hadOpenBatch;
    private long witnessed;
    private long catchUpNanos;
    private boolean wasBehind;

    Suspicion(PbftState state, RequestPool pool, PrimarySpeed speed, SnapshotReceiver snapshots) {
        this.snapshots = snapshots;
        this.state = state;
        this.pool = pool;
        this.speed = speed;
    }

    void on(Peer from, Suspect suspect) {
        from.suspect = suspect;
        from.suspectNanos = state.nanos();
    }

    boolean suspects() {
        return announced > state.view;
    }

    /// The view that the replica must go on to, or its present one. `wish`: a view that it wants
    /// for reasons of other parts, or 0.
    long viewToEnter(long wish) {
        Members members = state.members();
        long entered = state.peers.reachedBy(members.weakQuorum(), this::viewOf);
        if (!state.isVoter() || entered > state.view) return Math.max(entered, state.view);
        watchProgress();
        long own = isRacing() ? 0 : Math.max(wish, hasReason() ? nextLiveView() : 0);
        long joined = Math.max(own, wantedBy(members.weakQuorum(), own));
        boolean isNew = joined > announced;
        announced = joined;
        if (!suspects()) return state.view;
        if (isNew) announce();
        return Math.max(state.view, wantedBy(members.quorum(), joined));
    }

    private long wantedBy(int voters, long own) {
        return state.peers.reachedBy(voters, peer -> peer.isSelf ? own : wantedBy(peer));
    }

    private long viewOf(Peer peer) {
        return peer.votes.epoch() == state.epoch() ? peer.votes.view() : 0;
    }

    private long wantedBy(Peer peer) {
        return Math.max(viewOf(peer), suspectedBy(peer));
    }

    /// A suspicion ends unless it is repeated.
    private long suspectedBy(Peer peer) {
        Suspect suspect = peer.suspect;
        boolean holds =
                suspect != null
                        && suspect.epoch() == state.epoch()
                        && state.nanos() - peer.suspectNanos < 3 * state.heartbeatNanos;
        return suspect != null && holds ? suspect.view() : 0;
    }

    void heartbeat() {
        announce();
        pool.releaseUpTo(
                state.nanos() - 2 * patienceNanos(), "has not ordered the request in time");
    }

    private void announce() {
        if (suspects())
            state.send(0, state.peers.otherVoters(), new Suspect(state.epoch(), announced));
    }

    long nextLiveView() {
        for (long view = state.view + 1;
                view <= state.view + state.members().voters().size();
                view++) if (!state.isDead(state.members().primaryOf(view))) return view;
        return state.view + 1;
    }

    /// While replicas disagree on who is dead, each view may be given up at once. So when every
    /// voter has had its turn, a view lasts at least a heartbeat.
    private boolean isRacing() {
        return state.failedViews > state.members().voters().size()
                && state.nanos() - state.viewSinceNanos < state.heartbeatNanos;
    }

    private boolean hasReason() {
        Peer primary = state.primaryPeer();
        if (primary == null || state.isDead(primary) || wantedBy(primary) > state.view) return true;
        if (!state.active) return hasPassed(state.viewSinceNanos, state.timeoutNanos());
        if (state.isPrimary() && resigns()) return true;
        if (wasBehind) return cannotCatchUp();
        return speed.isTooSlow()
                || (hadOpenBatch && hasPassed(progressNanos, patienceNanos()))
                || (oldest != null && hasPassed(oldestSinceNanos, state.timeoutNanos()));
    }

    /// A replica that is catching up cannot judge the primary, unless nothing moves any more. A
    /// liar may have helped just one honest replica to commit a batch. Then f + 1 will vouch
    /// neither for that batch nor for a snapshot, until a view change has brought all to the same
    /// one.
    private boolean cannotCatchUp() {
        return hasPassed(Math.max(catchUpNanos, snapshots.chunkNanos()), 2 * patienceNanos());
    }

    /// The pause keeps the views from racing when all nodes stop.
    private boolean resigns() {
        boolean isUnfit = state.stopping || state.diskLevel == ResourcePressure.Level.STALLED;
        return state.restartedInView
                || (isUnfit && hasPassed(state.viewSinceNanos, state.timeoutNanos()));
    }

    private void watchProgress() {
        boolean hasCommitted = lastCommitted != state.committed();
        lastCommitted = state.committed();
        watchOldest();
        if (hasCommitted || !hadOpenBatch) progressNanos = state.nanos();
        hadOpenBatch = state.slots.head().sequence() > state.committed();

        long ahead = state.peers.witnessedCommit();
        if (hasCommitted || !wasBehind || ahead > witnessed) catchUpNanos = state.nanos();
        witnessed = Math.max(witnessed, ahead);
        wasBehind = ahead > state.committed();

        boolean hasIdled =
                !hadOpenBatch
                        && oldest == null
                        && hasPassed(state.viewSinceNanos, state.timeoutNanos());
        if (state.active && (hasCommitted || hasIdled)) state.failedViews = 0;
    }

    /// Giving a request back is no progress: a steady stream of them would excuse any primary.
    private void watchOldest() {
        RequestPool.Waiting next = pool.oldestOwed();
        if (next == oldest) return;
        if (oldest == null || !oldest.isReleased) oldestSinceNanos = state.nanos();
        oldest = next;
    }

    private long patienceNanos() {
        return Math.max(state.timeoutNanos(), ROUTER_REPEAT_NANOS) + 2 * state.heartbeatNanos;
    }

    private boolean hasPassed(long sinceNanos, long nanos) {
        return state.nanos() - Math.max(sinceNanos, state.viewSinceNanos) > nanos;
    }

    void forgetView() {
        announced = 0;
    }
}
