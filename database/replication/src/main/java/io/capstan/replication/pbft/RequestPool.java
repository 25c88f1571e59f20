package io.capstan.replication.pbft;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Position;
import io.capstan.core.wire.CommandCodec;
import io.capstan.core.wire.RequestTagCodec;
import io.capstan.replication.pbft.message.Batch;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The requests that wait for their batches, by their digests.
///
/// Invariant: a request is known here only if a router has sent it to an honest replica. A backup
/// prepares no others, so a primary can neither invent nor alter one.
final class RequestPool {
    /// `body` is the encoded command, or the tag of a read.
    static final class Waiting {
        final Bytes digest;
        final Bytes body;
        final boolean isRead;
        final long sinceNanos;

        /// Null as long as it has only been forwarded.
        @Nullable Request request;

        /// The voters that are known to have it.
        int holders;

        boolean isProposed;
        boolean isReleased;

        Waiting(Bytes digest, Bytes body, boolean isRead, long sinceNanos) {
            this.digest = digest;
            this.body = body;
            this.isRead = isRead;
            this.sinceNanos = sinceNanos;
        }
    }

    /// For how long a replica [is cautious][PbftState#isCautious], which costs each request a round
    /// of messages. A lying router can stall the shard once in this time.
    private static final long CAUTION_NANOS = 300_000_000_000L;

    final RecentRequests recent = new RecentRequests();

    /// Told of each request that needs a batch, and of its router.
    BiConsumer<Bytes, NodeId> arrivals = (_, _) -> {};

    private final PbftState state;
    private final Map<Bytes, Waiting> waiting = new LinkedHashMap<>();
    private final Map<RequestId, Waiting> readsById = new LinkedHashMap<>();
    private long bytes;

    RequestPool(PbftState state) {
        this.state = state;
    }

    void addCommand(Request request, Command command) {
        Bytes encoded = CommandCodec.INSTANCE.encode(command);
        Bytes digest = Batch.digestOfCommand(encoded);
        RecentRequests.State known = recent.of(digest);
        if (known instanceof RecentRequests.State.Applying) return;
        if (known instanceof RecentRequests.State.Applied(NodeOutcome outcome)) {
            state.mark(PbftMark.LATE_REQUEST_ANSWERED);
            state.out.reply(request.id(), outcome);
        } else if (encoded.length() > Batch.MAX_BYTES - 2 * Batch.OVERHEAD_BYTES) {
            state.refuse(
                    request.id(),
                    ErrorCode.VALUE_TOO_LARGE,
                    "cannot order a write of " + encoded.length() + " bytes; divide it");
        } else if (!state.diskLevel.takes(command)) {
            state.refuse(
                    request.id(),
                    ErrorCode.DISK_FULL,
                    "has a replica on "
                            + state.node
                            + ", whose disk is full; free space there, then retry");
        } else {
            add(request, new Waiting(digest, encoded, false, state.nanos()));
        }
    }

    /// The host answers by id, and gives a replica an id again only after it has forgotten the
    /// earlier request. That one's place in the log may be too old for the new one.
    void forgetRead(RequestId id) {
        Waiting earlier = readsById.remove(id);
        if (earlier != null) earlier.request = null;
    }

    void addRead(Request request) {
        Bytes tag = RequestTagCodec.INSTANCE.encode(request.tag());
        Bytes digest = Batch.digestOfRead(tag);
        if (recent.of(digest) instanceof RecentRequests.State.Unanswered(long index)) {
            recent.put(digest, RecentRequests.KNOWN);
            answer(request.id(), index);
        } else {
            add(request, new Waiting(digest, tag, true, state.nanos()));
        }
    }

    /// A full replica still vouches for the request. Otherwise each could be full of requests that
    /// the others have refused.
    private void add(Request request, Waiting fresh) {
        if (isFull(1) && !waiting.containsKey(fresh.digest)) {
            recent.put(fresh.digest, RecentRequests.KNOWN);
            state.refuse(
                    request.id(),
                    ErrorCode.OVERLOADED,
                    "has "
                            + waiting.size()
                            + " requests waiting at "
                            + state.node
                            + "; retry later");
        } else {
            Waiting kept = keep(fresh);
            kept.request = request;
            if (kept.isRead) readsById.put(request.id(), kept);
        }
        arrivals.accept(fresh.digest, request.origin());
    }

    /// Backups suspect a primary that does not take it, so it may double the usual limits.
    void addForwarded(Bytes body, boolean isRead) {
        Bytes digest = isRead ? Batch.digestOfRead(body) : Batch.digestOfCommand(body);
        if (isFull(2) || !isHeld(digest, _ -> false)) return;
        if (!isRead && !state.diskLevel.takes(CommandCodec.INSTANCE.decode(body))) return;
        state.mark(PbftMark.REQUEST_FORWARDED);
        keep(new Waiting(digest, body, isRead, state.nanos()));
    }

    private boolean isFull(long factor) {
        return waiting.size() >= factor * state.options.maxUncommittedEntries()
                || bytes >= factor * state.options.maxUncommittedBytes();
    }

    private Waiting keep(Waiting fresh) {
        Waiting earlier = waiting.putIfAbsent(fresh.digest, fresh);
        if (earlier != null) return earlier;
        bytes += fresh.body.length();
        countHolders(fresh);
        return fresh;
    }

    void receivedBy(Peer peer, List<Bytes> digests) {
        for (Bytes digest : digests) {
            peer.received(digest);
            Waiting request = waiting.get(digest);
            if (request != null) countHolders(request);
        }
    }

    private void countHolders(Waiting request) {
        request.holders =
                Math.max(
                        request.holders,
                        state.peers.countVoters(
                                peer -> peer.isSelf || peer.hasReceived(request.digest)));
    }

    /// Whether so many voters have it that it can be agreed on, and must be.
    boolean isConfirmed(Waiting request) {
        return request.holders
                >= (state.isCautious() ? state.members().quorum() : state.members().weakQuorum());
    }

    /// Whether f + 1 voters have said that they have the request, or are known to.
    private boolean isHeld(Bytes digest, Predicate<Peer> isKnownTo) {
        return state.peers.countVoters(peer -> isKnownTo.test(peer) || peer.hasReceived(digest))
                >= state.members().weakQuorum();
    }

    /// Oldest first.
    Collection<Waiting> waiting() {
        return waiting.values();
    }

    boolean isOverdue(Waiting request) {
        return state.nanos() - request.sinceNanos >= 2 * state.heartbeatNanos;
    }

    /// The oldest of the overdue requests that the primary must order.
    @Nullable Waiting oldestOwed() {
        for (Waiting request : waiting.values()) {
            if (!isOverdue(request)) break;
            if (isConfirmed(request)) return request;
        }
        return null;
    }

    /// With its proposal the primary says that it has them.
    boolean knowsAll(Batch batch) {
        for (Bytes digest : batch.requests())
            if (!waiting.containsKey(digest)
                    && recent.of(digest) == null
                    && !isHeld(digest, peer -> peer == state.primaryPeer())) return false;
        return true;
    }

    /// Marks the batch's requests, and returns when the oldest of them arrived.
    long proposed(Batch batch) {
        long oldestNanos = state.nanos();
        for (Bytes digest : batch.requests()) {
            Waiting request = waiting.get(digest);
            if (request == null) continue;
            request.isProposed = true;
            oldestNanos = Math.min(oldestNanos, request.sinceNanos);
        }
        return oldestNanos;
    }

    /// Proposals of an earlier view or epoch may never commit.
    void forgetProposals() {
        if (waiting.values().stream().anyMatch(this::isOverdue))
            state.cautiousUntilNanos = state.nanos() + CAUTION_NANOS;
        for (Waiting request : waiting.values()) request.isProposed = false;
    }

    void commandSubmitted(Bytes digest, RequestId id) {
        remove(waiting.get(digest));
        recent.commandSubmitted(digest, id);
    }

    /// The read's place is after the entry `index`. A lying primary may list the digest of a
    /// command here, to make backups forget it.
    void readSubmitted(Bytes digest, long index) {
        state.mark(PbftMark.READ_ORDERED);
        Waiting read = waiting.get(digest);
        if (read != null && !read.isRead) {
            read.isProposed = false;
            return;
        }
        remove(read);
        Request request = read == null ? null : read.request;
        recent.put(
                digest,
                request == null
                        ? new RecentRequests.State.Unanswered(index)
                        : RecentRequests.KNOWN);
        if (request != null) answer(request.id(), index);
    }

    void answer(RequestId id, long index) {
        state.out.answerQuery(
                id, new Position.LogIndex(index), ReplicaEvidence.of(state.node, Optional.empty()));
    }

    /// Gives the requests that arrived by then back to their routers, which send them to all
    /// replicas again.
    void releaseUpTo(long nanos, String why) {
        while (!waiting.isEmpty()) {
            Waiting oldest = waiting.values().iterator().next();
            if (oldest.sinceNanos > nanos) return;
            remove(oldest);
            oldest.isReleased = true;
            recent.put(oldest.digest, RecentRequests.KNOWN);
            if (oldest.request != null)
                state.out.reply(
                        oldest.request.id(),
                        new Outcome.Unknown("shard " + state.shard + " " + why));
        }
    }

    private void remove(@Nullable Waiting request) {
        if (request == null) return;
        waiting.remove(request.digest);
        if (request.isRead && request.request != null) readsById.remove(request.request.id());
        bytes -= request.body.length();
    }
}
