package io.capstan.replication.pbft;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.replication.pbft.message.Batch;
import io.capstan.replication.pbft.message.Checkpoint;
import io.capstan.replication.pbft.message.Payload.PrePrepare;
import io.capstan.replication.pbft.message.SlotVote;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The first two phases: the primary proposes batches, backups accept them (PREPARE), and a batch
/// that a quorum has accepted is prepared (COMMIT).
///
/// A backup accepts a batch if it can check all of it: it knows every request, and the stamp fits
/// its own clock. Otherwise it waits until f + 1 replicas have accepted the batch, since an honest
/// one has then checked it.
///
/// Castro and Liskov (2002), sections 4.3 (normal case), 5.4 (non-determinism), 6.1 (batching).
final class Ordering {
    /// The most batches that a primary has proposed and not committed.
    private static final int MAX_OPEN = 4;

    /// While a batch is open, requests gather for the next one: so many, or for so long. A batch
    /// costs four replicas 27 messages and 8 hard states, however small it is.
    private static final int GATHERED_REQUESTS = 64;

    private static final long GATHER_NANOS = 25_000_000;

    /// A stamp may be this many timeouts older than the clocks' error explains.
    private static final int MAX_STAMP_AGE = 4;

    private final PbftState state;
    private final RequestPool pool;
    private final Batches batches;
    private final MemberChanges changes;
    private final PrimarySpeed speed;
    private long proposedNanos;
    private boolean isTimeWanted;

    Ordering(
            PbftState state,
            RequestPool pool,
            Batches batches,
            MemberChanges changes,
            PrimarySpeed speed) {
        this.state = state;
        this.pool = pool;
        this.batches = batches;
        this.changes = changes;
        this.speed = speed;
    }

    /// A replica needs a later stamp in the log. That yields at most one batch per heartbeat.
    void advanceTime() {
        isTimeWanted = state.leads() && state.nanos() - proposedNanos >= state.heartbeatNanos;
    }

    void extendLog() {
        if (!state.active || !state.isVoter()) return;
        for (Checkpoint tip = openTip(); tip != null; tip = openTip())
            if (!(state.leads() ? propose(tip) : accept(tip))) return;
    }

    /// The batch that the next one must follow; null if none may follow now.
    private @Nullable Checkpoint openTip() {
        Slots.Head tip =
                state.slots.head().sequence() > state.committed()
                        ? state.slots.head()
                        : Slots.Head.of(state.log.committed());
        List<Batch> lacking = batches.chainTo(tip);
        if (lacking == null || !lacking.stream().allMatch(batches::fitsDisk)) return null;
        lacking.forEach(state::append);
        boolean isOpen =
                tip.sequence() < state.log.anchor().sequence() + Slots.WINDOW
                        && state.log.openBytes(tip.sequence()) < state.options.maxAppendBytes()
                        && state.log.membersAfter(tip.sequence(), state.epoch()).isEmpty();
        return isOpen ? state.log.endOf(tip.sequence()) : null;
    }

    // ------------------------------------------------------------------ primary

    private boolean propose(Checkpoint tip) {
        if (tip.sequence() - state.committed() >= MAX_OPEN) return false;
        Optional<ShardDescriptor> members = changes.dueDescriptor();
        List<RequestPool.Waiting> requests = members.isPresent() ? List.of() : nextRequests();
        if (requests.isEmpty() && members.isEmpty() && !isTimeWanted) return false;
        if (gathers(state, requests.size(), proposedNanos)) return false;
        Batch batch = batchOf(tip, requests, members);
        proposedNanos = state.nanos();
        isTimeWanted = false;
        prePrepare(batch);
        state.send(
                state.viewTicket,
                state.peers.others(),
                new PrePrepare(state.epoch(), state.view, batch));
        return true;
    }

    /// Whether so many requests should wait for more.
    static boolean gathers(PbftState state, int requests, long sinceNanos) {
        return state.slots.head().sequence() > state.committed()
                && requests < GATHERED_REQUESTS
                && state.nanos() - sinceNanos < GATHER_NANOS;
    }

    /// A request that the backups cannot check would hold up all batches after its own.
    private boolean isCheckable(RequestPool.Waiting waiting) {
        return pool.isConfirmed(waiting)
                || (waiting.request != null && trusts(state, waiting.request.origin()));
    }

    /// Whether the primary needs no backup's word for the requests of this router: that of its own
    /// node has asked everybody, and that of another voter's node has asked that voter.
    static boolean trusts(PbftState state, NodeId router) {
        if (state.isCautious()) return false;
        Peer voter = state.peers.voterOn(router);
        return voter != null && (voter == state.primaryPeer() || state.members().weakQuorum() <= 2);
    }

    private List<RequestPool.Waiting> nextRequests() {
        List<RequestPool.Waiting> requests = new ArrayList<>();
        long bytes = 0;
        for (RequestPool.Waiting request : pool.waiting()) {
            if (request.isProposed || !isCheckable(request)) continue;
            bytes += request.body.length() + Batch.OVERHEAD_BYTES;
            if (!requests.isEmpty()
                    && (bytes > state.options.maxAppendBytes()
                            || requests.size() >= state.maxBatchRequests)) break;
            requests.add(request);
        }
        return requests;
    }

    private Batch batchOf(
            Checkpoint tip, List<RequestPool.Waiting> requests, Optional<ShardDescriptor> members) {
        List<Bytes> commands = new ArrayList<>();
        List<Bytes> digests = new ArrayList<>();
        List<Bytes> reads = new ArrayList<>();
        for (RequestPool.Waiting request : requests) {
            request.isProposed = true;
            if (request.isRead) reads.add(request.digest);
            else {
                commands.add(request.body);
                digests.add(request.digest);
            }
        }
        HybridTime stamp = HybridTime.max(state.now.hybrid(), tip.stamp().next());
        return new Batch(
                tip.sequence() + 1,
                tip.digest(),
                stamp,
                firstView(tip, members),
                commands,
                digests,
                reads,
                members);
    }

    /// New members begin in a view that keeps the primary.
    private long firstView(Checkpoint tip, Optional<ShardDescriptor> members) {
        return members.map(next -> Members.of(next).nextViewOf(state.primary(), state.view))
                .orElse(tip.firstView());
    }

    // ------------------------------------------------------------------ backups

    private boolean accept(Checkpoint tip) {
        Batch batch = batches.proposedAt(tip.sequence() + 1);
        if (batch == null || !batch.parent().equals(tip.digest())) return false;
        if (!isChecked(batch, tip)) {
            if (!isVouchedFor(batch)) return false;
            state.mark(PbftMark.BATCH_ACCEPTED_ON_TRUST);
        }
        if (!batches.fitsDisk(batch)) return false;
        speed.accepted(batch, pool.proposed(batch));
        prePrepare(batch);
        return true;
    }

    private boolean isChecked(Batch batch, Checkpoint tip) {
        return pool.knowsAll(batch)
                && isTimely(batch.stamp(), tip)
                && batch.firstView() == firstView(tip, batch.descriptor())
                && batch.descriptor().map(changes::wasRequested).orElse(true);
    }

    /// The hybrid clock has passed the time of the primary's message, which the host refuses if it
    /// is too far ahead. So an honest stamp is never in the future here. An old stamp would keep
    /// expired requests and rows alive.
    private boolean isTimely(HybridTime stamp, Checkpoint tip) {
        long slackMillis =
                2 * state.options.maxClockErrorMillis()
                        + MAX_STAMP_AGE * state.timeoutNanos() / 1_000_000;
        return stamp.isAfter(tip.stamp())
                && !stamp.isAfter(HybridTime.max(state.now.hybrid(), tip.stamp().next()))
                && stamp.millis() >= state.now.wall().earliestMillis() - slackMillis;
    }

    private boolean isVouchedFor(Batch batch) {
        Predicate<Peer> vouches =
                peer ->
                        peer == state.primaryPeer()
                                || peer.prepares(
                                        state.epoch(),
                                        state.view,
                                        batch.sequence(),
                                        batch.digest());
        return state.peers.countVoters(vouches) >= state.members().weakQuorum();
    }

    // ------------------------------------------------------------------ both

    private void prePrepare(Batch batch) {
        state.append(batch);
        state.slots.prePrepare(
                new SlotVote(batch.sequence(), state.view, batch.parent(), batch.digest()));
        state.votesAreDue = true;
    }

    /// The replica's own PREPARE counts at once: it is durable no later than its COMMIT.
    void prepare() {
        if (!state.active || !state.isVoter()) return;
        long done = Math.max(state.committed(), state.slots.preparedUpTo());
        for (long sequence = state.slots.head().sequence(); sequence > done; sequence--) {
            SlotVote vote = state.slots.acceptedAt(state.view, sequence);
            if (vote == null) return;
            if (!state.peers.hasQuorum(
                    peer ->
                            peer.isSelf
                                    || peer.prepares(
                                            state.epoch(),
                                            state.view,
                                            vote.sequence(),
                                            vote.digest()))) continue;
            state.slots.prepare(state.view, Math.max(done, sequence - Slots.MAX_SLOTS), sequence);
            state.votesAreDue = true;
            return;
        }
    }
}
