package io.capstan.replication.pbft;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.keys.Lie;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.replication.pbft.message.Payload.SnapshotMissed;
import io.capstan.replication.pbft.message.Payload.SnapshotReply;
import io.capstan.replication.pbft.message.Payload.SnapshotRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Fetches the state of the shard, when the replica is new or the others' logs no longer reach back
/// to it.
///
/// It names a batch that the witnesses have just executed or soon will, and asks all of them for
/// the digest of each chunk of the state after it, and one for the chunk itself.
///
/// Invariant: a chunk is installed only if f + 1 witnesses have sent its digest. So nothing that a
/// liar made up reaches the store, and the liar is known.
///
/// Castro and Liskov (2002), section 6.2.2.
final class SnapshotReceiver {
    /// The most batches by which the named one may lie ahead.
    private static final long MAX_LEAD = 4096;

    private static final class Transfer {
        final long sequence;
        final long witnessedAtStart;
        final Map<ReplicaId, SnapshotReply> replies = new TreeMap<>();
        final Set<ReplicaId> missed = new TreeSet<>();
        int number;
        long progressNanos;
        long askedNanos;
        boolean hasAskedAgain;

        /// The last chunk that was certified is on the disk once this is durable; 0 if it is.
        long ticket;

        /// It waits for the hard state that announces it.
        @Nullable SnapshotChunk lastChunk;

        Transfer(long sequence, long witnessedAtStart) {
            this.sequence = sequence;
            this.witnessedAtStart = witnessedAtStart;
        }
    }

    private final PbftState state;
    private @Nullable Transfer transfer;
    private @Nullable ShardDescriptor installedMembers;
    private ReplicaId source = ReplicaId.NONE;
    private long lead;
    private long chunkNanos = Long.MIN_VALUE;

    SnapshotReceiver(PbftState state) {
        this.state = state;
    }

    /// Meanwhile the replica leaves its log alone.
    boolean isRunning() {
        return transfer != null;
    }

    /// When the last chunk was certified.
    long chunkNanos() {
        return chunkNanos;
    }

    void start() {
        long witnessed = state.peers.witnessedCommit();
        if (witnessed <= state.committed()) return;
        Transfer started = new Transfer(witnessed + lead, witnessed);
        started.progressNanos = state.nanos();
        transfer = started;
        nextSource(_ -> true);
        ask(started);
    }

    void on(Peer from, SnapshotReply reply) {
        Transfer running = transfer;
        if (running == null
                || reply.checkpoint().sequence() != running.sequence
                || reply.number() != running.number) return;
        if (reply.chunk()
                .filter(chunk -> !SnapshotReply.of(reply.checkpoint(), chunk, true).equals(reply))
                .isPresent()) state.accuse(from.replica(), Lie.CORRUPT_SNAPSHOT);
        else
            running.replies.merge(
                    from.replica(),
                    reply,
                    (earlier, later) ->
                            earlier.chunk().isPresent() && earlier.digest().equals(later.digest())
                                    ? earlier
                                    : later);
    }

    void on(Peer from, SnapshotMissed missed) {
        if (transfer != null && transfer.sequence == missed.sequence())
            transfer.missed.add(from.replica());
    }

    void advance() {
        Transfer running = transfer;
        if (running == null || !state.isDurable(running.ticket)) return;
        if (state.installing.isPresent()) {
            if (running.lastChunk != null) state.out.installChunk(running.lastChunk);
            running.lastChunk = null;
        } else if (running.ticket != 0) {
            running.ticket = 0;
            running.progressNanos = state.nanos();
            ask(running);
        } else {
            awaitChunk(running);
        }
    }

    private void awaitChunk(Transfer running) {
        List<SnapshotReply> certified =
                running.replies.values().stream()
                        .filter(reply ->
                                state.peers.isWitnessed(peer -> agrees(running, peer, reply)))
                        .toList();
        Optional<SnapshotReply> complete =
                certified.stream().filter(reply -> reply.chunk().isPresent()).findFirst();
        long progress = state.peers.witnessedCommit() - running.witnessedAtStart;
        if (!certified.isEmpty()) accuseOthers(running, certified.getFirst());
        if (complete.isPresent()) {
            install(running, complete.get());
        } else if (certified.isEmpty()
                && state.peers.isWitnessed(peer -> running.missed.contains(peer.replica()))) {
            giveUp(2 * lead + progress + 1);
        } else if (state.nanos() - running.progressNanos
                > state.options.electionTimeout().toNanos()
                        * (running.replies.isEmpty() && running.number == 0 ? 1 : 3)) {

            giveUp(Math.ceilDiv(progress, 4));
        } else if (state.nanos() - running.askedNanos > 3 * state.heartbeatNanos
                || (!certified.isEmpty() && !running.hasAskedAgain && hasSourceFailed(running))) {
            running.hasAskedAgain = true;
            nextSource(peer -> certified.isEmpty() || agrees(running, peer, certified.getFirst()));
            ask(running);
        }
    }

    private boolean hasSourceFailed(Transfer running) {
        return running.replies.containsKey(source) || running.missed.contains(source);
    }

    private static boolean agrees(Transfer running, Peer peer, SnapshotReply with) {
        SnapshotReply reply = running.replies.get(peer.replica());
        return reply != null && reply.digest().equals(with.digest());
    }

    private void accuseOthers(Transfer running, SnapshotReply certified) {
        running.replies.forEach((sender, reply) -> {
            if (!reply.digest().equals(certified.digest()))
                state.accuse(sender, Lie.CORRUPT_SNAPSHOT);
        });
    }

    private void nextSource(Predicate<Peer> fits) {
        List<ReplicaId> fitting =
                state.peers.otherWitnesses().stream()
                        .filter(peer -> fits.test(peer) && !state.isDead(peer))
                        .map(Peer::replica)
                        .toList();
        source =
                fitting.stream()
                        .filter(each -> each.compareTo(source) > 0)
                        .findFirst()
                        .or(() -> fitting.stream().findFirst())
                        .orElse(ReplicaId.NONE);
    }

    private void ask(Transfer running) {
        running.askedNanos = state.nanos();
        for (Peer peer : state.peers.otherWitnesses())
            if (!running.replies.containsKey(peer.replica()) || peer.replica().equals(source))
                state.send(
                        peer,
                        new SnapshotRequest(
                                running.sequence, running.number, peer.replica().equals(source)));
    }

    /// The next attempt names a batch that is this far ahead.
    private void giveUp(long nextLead) {
        transfer = null;
        lead = Math.clamp(nextLead, 0, MAX_LEAD);
    }

    private void install(Transfer running, SnapshotReply reply) {
        SnapshotChunk chunk = reply.chunk().orElseThrow();
        chunkNanos = state.nanos();
        running.replies.clear();
        running.hasAskedAgain = false;
        running.number++;
        if (!chunk.last()) {
            running.ticket = state.out.installChunk(chunk);
            return;
        }
        // The host is about to empty the log. After a crash only the hard state can say which
        // batch the new state belongs to.
        state.truncateAfter(state.committed());
        state.installing = Optional.of(reply.checkpoint());
        installedMembers = chunk.descriptor();
        running.lastChunk = chunk;
        running.ticket = state.persist();
    }

    /// The snapshot's members, if the host has reached this index by switching to it.
    @Nullable ShardDescriptor finishAt(long index) {
        if (transfer == null
                || state.installing.filter(snapshot -> index >= snapshot.index()).isEmpty())
            return null;
        giveUp(0);
        return installedMembers;
    }
}
