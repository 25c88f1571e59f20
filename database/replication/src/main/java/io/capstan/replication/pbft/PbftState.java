package io.capstan.replication.pbft;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.keys.Lie;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.trace.TraceEvent;
import io.capstan.replication.pbft.message.Authenticator;
import io.capstan.replication.pbft.message.Batch;
import io.capstan.replication.pbft.message.Checkpoint;
import io.capstan.replication.pbft.message.PartCodecs;
import io.capstan.replication.pbft.message.Payload;
import io.capstan.replication.pbft.message.PbftMessage;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What all parts of a replica share, and the `now` and `out` of the current step.
///
/// Invariant: no vote leaves before the hard state that records it is durable.
final class PbftState {
    final ReplicaId self;
    final NodeId node;
    final ShardId shard;
    final ReplicationOptions options;
    final long heartbeatNanos;

    /// Whatever the settings say, no batch has more requests than its receivers decode.
    final int maxBatchRequests;

    final Authenticator authenticator;
    final Peers peers;
    final Slots slots;
    final BatchLog log;
    final Set<NodeId> deadNodes = new TreeSet<>();

    long view;

    /// False from leaving a view until the next one begins.
    boolean active;

    long viewSinceNanos;

    /// The view's beginning is durable once this ticket is.
    long viewTicket;

    /// Views that were left since the last one that worked. Each doubles the timeouts.
    int failedViews;

    /// See [#isCautious].
    long cautiousUntilNanos = Long.MIN_VALUE;

    /// A primary proposes before its batch is durable. After a restart it may have forgotten
    /// proposals, so it makes no more in that view.
    boolean restartedInView;

    /// The low watermark: a quorum holds the batches up to here.
    long stable;

    Optional<Checkpoint> installing;

    /// Something has changed that the peers are waiting for.
    boolean votesAreDue;

    ResourcePressure.Level diskLevel = ResourcePressure.Level.NORMAL;
    boolean stopping;

    CurrentTime now;
    Outbox<PbftMessage> out;

    private long durableTicket;
    private long persistedAnchorIndex;
    private final EnumSet<PbftMark> marked = EnumSet.noneOf(PbftMark.class);
    private final Map<NodeId, EnumSet<Lie>> accused = new TreeMap<>();

    @SuppressWarnings("NullAway.Init") // now and out are set before every step
    PbftState(ReplicaContext context, HardState hard) {
        self = context.self();
        node = context.node();
        shard = context.descriptor().shard();
        options = context.options();
        heartbeatNanos = options.heartbeatInterval().toNanos();
        maxBatchRequests = Math.min(options.maxAppendEntries(), PartCodecs.MAX_ELEMENTS);
        authenticator = new Authenticator(context.keys(), shard);
        peers = new Peers(new ActorAddress(node, shard, self), hard.descriptor());
        slots = new Slots(hard);
        log = new BatchLog(hard);
        view = hard.view();
        active = hard.active();
        stable = hard.stable();
        installing = hard.installing();
    }

    Members members() {
        return peers.members();
    }

    long epoch() {
        return members().epoch();
    }

    /// Whether the replica has a state of the shard.
    boolean isInitialized() {
        return epoch() > 0;
    }

    boolean isVoter() {
        return peers.isVoter();
    }

    ReplicaId primary() {
        return members().primaryOf(view);
    }

    @Nullable Peer primaryPeer() {
        return peers.primaryOf(view);
    }

    boolean isPrimary() {
        return primaryPeer() == peers.self();
    }

    boolean leads() {
        return active && !restartedInView && isPrimary();
    }

    /// [ReplicaId#NONE] while no primary is at work.
    ReplicaId leader() {
        return active && !(restartedInView && isPrimary()) ? primary() : ReplicaId.NONE;
    }

    boolean isDead(ReplicaId replica) {
        return deadNodes.contains(members().nodeOf(replica));
    }

    boolean isDead(Peer peer) {
        return deadNodes.contains(peer.address.node());
    }

    long committed() {
        return log.committed().sequence();
    }

    boolean isBehind() {
        return !isInitialized() || peers.witnessedCommit() > committed();
    }

    long nanos() {
        return now.monotonicNanos();
    }

    /// Whether requests were held up in a recent view. That may be the work of a router that gives
    /// each replica other requests, so a request is now proposed only if a quorum has it.
    boolean isCautious() {
        return nanos() < cautiousUntilNanos;
    }

    long timeoutNanos() {
        return options.electionTimeout().toNanos() << Math.clamp(failedViews - 1, 0, 3);
    }

    // ------------------------------------------------------------------ disk

    /// Writes the hard state; the ticket covers everything written so far.
    long persist() {
        persistedAnchorIndex = log.anchor().index();
        HardState hard =
                new HardState(
                        members().descriptor(),
                        view,
                        active,
                        stable,
                        log.anchor(),
                        committed(),
                        slots.head(),
                        slots.preparedUpTo(),
                        slots.prePreparedVotes(),
                        slots.preparedVotes(),
                        log.displaced(),
                        installing);
        return out.persist(new LogRecord.HardState(hard.encode()));
    }

    /// A restart reads the log from the entry after this one.
    long persistedAnchorIndex() {
        return persistedAnchorIndex;
    }

    void persisted(long ticket) {
        durableTicket = Math.max(durableTicket, ticket);
    }

    boolean isDurable(long ticket) {
        return ticket <= durableTicket;
    }

    /// Puts the batch after its parent, which is in the log.
    void append(Batch batch) {
        if (log.holds(batch.sequence(), batch.digest())) return;
        truncateAfter(batch.sequence() - 1);
        List<Entry> entries = BatchEntries.of(batch, log.last().index());
        log.add(batch, entries, out.persist(new LogRecord.Append(entries)));
    }

    /// The hard state comes first: a crash between the two records must not lose a displaced batch.
    void truncateAfter(long sequence) {
        if (log.last().sequence() <= sequence) return;
        mark(PbftMark.BATCH_DISPLACED);
        log.truncateAfter(sequence, slots::hasPrePrepared);
        persist();
        out.persist(new LogRecord.TruncateSuffix(log.last().index() + 1));
    }

    // ------------------------------------------------------------------ network and events

    void send(Peer to, Payload payload) {
        send(0, List.of(to), payload);
    }

    /// Sends once the ticket is durable; 0 waits for nothing.
    void send(long ticket, List<Peer> receivers, Payload payload) {
        if (receivers.isEmpty()) return;
        Authenticator.Encoded encoded = Authenticator.Encoded.of(payload);
        for (Peer to : receivers) {
            PbftMessage message = authenticator.seal(self, to.address, encoded).orElse(null);
            if (message == null) continue;
            if (isDurable(ticket)) out.send(to.address, message);
            else out.sendWhenDurable(ticket, to.address, message);
        }
    }

    void refuse(RequestId id, ErrorCode code, String why) {
        out.reply(id, new Refusal(code, "shard " + shard + " " + why));
    }

    /// Only for what no honest replica sends, however slow or often restarted.
    void accuse(ReplicaId liar, Lie lie) {
        Peer peer = peers.of(liar);
        if (peer == null || liar.equals(self)) return;
        if (accused.computeIfAbsent(peer.address.node(), _ -> EnumSet.noneOf(Lie.class)).add(lie))
            out.publish(new ActorEvent.LieDetected(peer.address.node(), lie));
    }

    void trace(String kind, String detail) {
        out.publish(new ActorEvent.TraceRecorded(new TraceEvent(kind, detail)));
    }

    void mark(PbftMark mark) {
        if (marked.add(mark)) out.publish(new ActorEvent.MarkReached(mark));
    }
}
