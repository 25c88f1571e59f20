package io.capstan.replication.pbft;

import io.capstan.core.Bytes;
import io.capstan.core.actor.CommandResult;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.shard.Position;
import io.capstan.core.wire.CommandCodec;
import io.capstan.replication.pbft.message.Batch;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The requests that this replica has received from a router, by their digests. A backup prepares
/// only requests that it knows from here, so a primary can neither invent nor alter one.
///
/// A request may arrive after its batch, or be proposed after the replica has given up on it. So
/// the pool also remembers recent requests, and their outcomes.
final class RequestPool {
    /// Beyond this the oldest are forgotten; one that comes again is ordered again.
    private static final int MAX_RECENT = 4096;

    /// Larger outcomes are not remembered.
    private static final int MAX_OUTCOME_BYTES = 1024;

    /// A request that waits for its batch. A read has no `command`.
    static final class Waiting {
        final Bytes digest;
        final RequestId id;
        final Bytes command;
        final long sinceNanos;
        boolean isProposed;

        Waiting(Bytes digest, RequestId id, Bytes command, long sinceNanos) {
            this.digest = digest;
            this.id = id;
            this.command = command;
            this.sinceNanos = sinceNanos;
        }
    }

    private sealed interface Recent {
        /// It has to be ordered again if it comes again.
        record Known() implements Recent {}

        /// The host will answer it when it is applied.
        record Applying() implements Recent {}

        record Applied(Outcome outcome) implements Recent {}

        /// A read whose batch came first.
        record Unanswered(long index) implements Recent {}
    }

    private static final Recent KNOWN = new Recent.Known();
    private static final Recent APPLYING = new Recent.Applying();

    private final PbftState state;
    private final Map<Bytes, Waiting> waiting = new LinkedHashMap<>();
    private final LinkedHashMap<Bytes, Recent> recent = new LinkedHashMap<>();
    private final Map<RequestId, Bytes> applying = new LinkedHashMap<>();
    private long bytes;

    RequestPool(PbftState state) {
        this.state = state;
    }

    void addCommand(Command command) {
        RequestId id = command.tag().id();
        Bytes encoded = CommandCodec.INSTANCE.encode(command);
        Bytes digest = Batch.digestOfCommand(encoded);
        Recent known = recent.get(digest);
        if (known instanceof Recent.Applying) return;
        if (known instanceof Recent.Applied(Outcome outcome)) {
            state.mark(PbftMark.LATE_REQUEST_ANSWERED);
            state.out.reply(id, outcome);
        } else if (encoded.length() > Batch.MAX_BYTES - 2 * Batch.OVERHEAD_BYTES) {
            state.refuse(
                    id,
                    ErrorCode.VALUE_TOO_LARGE,
                    "cannot order a write of " + encoded.length() + " bytes; divide it");
        } else if (!state.diskLevel.takes(command)) {
            state.refuse(
                    id,
                    ErrorCode.DISK_FULL,
                    "has a replica on "
                            + state.node
                            + ", whose disk is full; free space there, then retry");
        } else {
            add(new Waiting(digest, id, encoded, state.nanos()));
        }
    }

    void addRead(RequestTag tag) {
        Bytes digest = Batch.digestOfRead(tag);
        if (recent.get(digest) instanceof Recent.Unanswered(long index)) {
            remember(digest, KNOWN);
            answer(tag.id(), index);
        } else {
            add(new Waiting(digest, tag.id(), Bytes.EMPTY, state.nanos()));
        }
    }

    private void add(Waiting request) {
        if (waiting.size() >= state.options.maxUncommittedEntries()
                || bytes >= state.options.maxUncommittedBytes())
            state.refuse(
                    request.id,
                    ErrorCode.OVERLOADED,
                    "has "
                            + waiting.size()
                            + " requests waiting at "
                            + state.node
                            + "; retry later");
        else if (waiting.putIfAbsent(request.digest, request) == null)
            bytes += request.command.length();
    }

    /// Oldest first.
    Collection<Waiting> waiting() {
        return waiting.values();
    }

    @Nullable Waiting oldest() {
        return waiting.isEmpty() ? null : waiting.values().iterator().next();
    }

    boolean knowsAll(Batch batch) {
        for (Bytes digest : batch.requests())
            if (!waiting.containsKey(digest) && !recent.containsKey(digest)) return false;
        return true;
    }

    /// When the oldest of the batch's requests arrived.
    long arrivalNanos(Batch batch) {
        long oldest = state.nanos();
        for (Bytes digest : batch.requests()) {
            Waiting request = waiting.get(digest);
            if (request != null) oldest = Math.min(oldest, request.sinceNanos);
        }
        return oldest;
    }

    void commandSubmitted(Bytes digest, RequestId id) {
        remove(digest);
        remember(digest, APPLYING);
        Bytes other = applying.put(id, digest);
        if (other != null && !other.equals(digest)) {
            // With two commands of one id the outcomes cannot be told apart.
            applying.remove(id);
            remember(other, KNOWN);
            remember(digest, KNOWN);
        }
    }

    void commandApplied(CommandResult result) {
        Bytes digest = applying.remove(result.command().tag().id());
        if (digest != null)
            remember(
                    digest,
                    isKept(result.outcome()) ? new Recent.Applied(result.outcome()) : KNOWN);
    }

    private static boolean isKept(Outcome outcome) {
        return !(outcome instanceof Outcome.Done done
                        && done.result() instanceof Result.ConditionFailed failed)
                || failed.actual().stream()
                        .allMatch(row ->
                                row.key().length() + row.value().length() <= MAX_OUTCOME_BYTES);
    }

    /// The read's place is after the entry `index`.
    void readSubmitted(Bytes digest, long index) {
        state.mark(PbftMark.READ_ORDERED);
        Waiting request = remove(digest);
        remember(digest, request == null ? new Recent.Unanswered(index) : KNOWN);
        if (request != null) answer(request.id, index);
    }

    void answer(RequestId id, long index) {
        state.out.answerQuery(
                id, new Position.LogIndex(index), ReplicaEvidence.of(state.node, Optional.empty()));
    }

    /// Gives the requests that arrived by then back to their routers, which send them to all
    /// replicas again. One that only this replica has would otherwise make it suspect every
    /// primary.
    void releaseUpTo(long nanos, String why) {
        for (Waiting request = oldest();
                request != null && request.sinceNanos <= nanos;
                request = oldest()) {
            remove(request.digest);
            remember(request.digest, KNOWN);
            state.out.reply(request.id, new Outcome.Unknown("shard " + state.shard + " " + why));
        }
    }

    /// Proposals of an earlier view or epoch may never commit.
    void forgetProposals() {
        for (Waiting request : waiting.values()) request.isProposed = false;
    }

    boolean hasRecent() {
        return !recent.isEmpty();
    }

    void forgetRecent() {
        recent.clear();
        applying.clear();
    }

    private @Nullable Waiting remove(Bytes digest) {
        Waiting request = waiting.remove(digest);
        if (request != null) bytes -= request.command.length();
        return request;
    }

    private void remember(Bytes digest, Recent what) {
        recent.putLast(digest, what);
        if (recent.size() > MAX_RECENT) recent.pollFirstEntry();
    }
}
