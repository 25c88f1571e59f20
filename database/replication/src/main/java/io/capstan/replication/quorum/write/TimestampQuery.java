package io.capstan.replication.quorum.write;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumMark;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/// The first phase of a write to a linearizable table: asks R replicas for the newest timestamp of
/// its rows.
///
/// The client gets that timestamp, and begins the actual write with a later one. So the timestamp
/// is chosen once, by the only party that knows all attempts of the write. [WriteCoordinator]
/// performs the second phase like any other write: each attempt writes the same version, no matter
/// how many coordinators it goes through. If the coordinator chose the timestamp, a retry could
/// take effect a second time, with another write in between.
///
/// Writes acknowledged before this one are held by W replicas, R of them are asked, and R + W > N.
/// At most `maxPendingReads` writes wait here, and as many lookups for other coordinators are in
/// progress.
///
/// Lynch and Shvartsman, "Robust Emulation of Shared Memory Using Dynamic Quorum-Acknowledged
/// Broadcasts" (1997), after Attiya, Bar-Noy, Dolev (1995).
public final class TimestampQuery {
    /// A write that waits for enough answers.
    private static final class PendingQuery {
        final Request request;
        final List<Bytes> keys;
        final long deadlineNanos;
        final SortedSet<ReplicaId> answered = new TreeSet<>();
        final List<Long> correlationIds = new ArrayList<>();
        HybridTime newest = HybridTime.ZERO;
        boolean finished;

        PendingQuery(Request request, List<Bytes> keys, long deadlineNanos) {
            this.request = request;
            this.keys = keys;
            this.deadlineNanos = deadlineNanos;
        }
    }

    /// Where to send the result of a lookup.
    private sealed interface Requester {
        record Local(PendingQuery query) implements Requester {}

        record Remote(ActorAddress from, long correlationId) implements Requester {}
    }

    /// `newest`: the newest timestamp of the keys that were already read.
    private record Lookup(Requester requester, List<Bytes> keys, HybridTime newest) {}

    private final QuorumState state;
    private final MutationLog log;
    private final LinkedHashSet<PendingQuery> pendingQueries = new LinkedHashSet<>();
    private final Map<Long, PendingQuery> byCorrelationId = new LinkedHashMap<>();
    private final Map<Long, Lookup> lookups = new LinkedHashMap<>();

    public TimestampQuery(QuorumState state, MutationLog log) {
        this.state = state;
        this.log = log;
    }

    public int pending() {
        return pendingQueries.size();
    }

    /// Starts the first phase for the rows of this write.
    void begin(Request request, Command.ConditionalWrite operation) {
        if (pendingQueries.size() >= state.options.maxPendingReads()) {
            state.refuse(
                    request.id(),
                    ErrorCode.OVERLOADED,
                    pendingQueries.size()
                            + " writes are waiting at "
                            + state.node
                            + "; retry later");
            return;
        }
        List<Bytes> keys = operation.keys().stream().distinct().toList();
        sendQueries(new PendingQuery(request, keys, state.nanos() + state.timeoutNanos()));
    }

    /// The members have changed: pending writes start the phase again.
    public void membersChanged() {
        for (PendingQuery each : List.copyOf(pendingQueries)) {
            end(each);
            sendQueries(new PendingQuery(each.request, each.keys, each.deadlineNanos));
        }
    }

    private void sendQueries(PendingQuery asking) {
        pendingQueries.add(asking);
        lookUp(new Lookup(new Requester.Local(asking), asking.keys, HybridTime.ZERO));
        for (Member member : state.otherMembers) {
            if (state.isDead(member)) continue;
            long ask = state.nextCorrelationId(log.writer().epoch());
            byCorrelationId.put(ask, asking);
            asking.correlationIds.add(ask);
            log.sendWhenEpochIsDurable(
                    state.address(member),
                    new QuorumMessage.NewestTimestampQuery(ask, state.epoch(), asking.keys));
        }
        state.scheduleTimeout(state.timeoutNanos());
    }

    // ---- lookups ----------------------------------------------------------------------------

    /// Another coordinator asks. There is no answer while too many lookups are in progress.
    public void queryReceived(ActorAddress from, QuorumMessage.NewestTimestampQuery newest) {
        if (lookups.size() >= state.options.maxPendingReads()) return;
        lookUp(
                new Lookup(
                        new Requester.Remote(from, newest.correlationId()),
                        newest.keys(),
                        HybridTime.ZERO));
    }

    private void lookUp(Lookup lookup) {
        Query.Get query = new Query.Get(lookup.keys);
        lookups.put(state.out.fetch(new FetchRequest.Rows(query, log.durable())), lookup);
    }

    /// Whether the ticket was ours. A lookup may end before the last key; then the remaining keys
    /// are read next. No key occurs twice.
    public boolean fetched(long ticket, FetchResult answer) {
        Lookup lookup = lookups.remove(ticket);
        if (lookup == null) return false;
        if (!(answer instanceof FetchResult.Rows found)) return true;
        HybridTime newest = newest(lookup.newest, found.rows());
        if (!found.continuation().isEmpty()) {
            List<Bytes> keys = lookup.keys;
            List<Bytes> rest = keys.subList(keys.indexOf(found.continuation()), keys.size());
            lookUp(new Lookup(lookup.requester, rest, newest));
            return true;
        }
        switch (lookup.requester) {
            case Requester.Local(PendingQuery asking) -> addAnswer(asking, state.self, newest);
            case Requester.Remote(ActorAddress from, long ask) ->
                    state.out.send(from, new QuorumMessage.NewestTimestamp(ask, newest));
        }
        return true;
    }

    private static HybridTime newest(HybridTime known, List<VersionedRow> rows) {
        HybridTime newest = known;
        for (VersionedRow row : rows)
            for (RowVersion version : row.versions())
                newest = HybridTime.max(newest, version.stamp());
        return newest;
    }

    // ---- answers ----------------------------------------------------------------------------

    public void answerReceived(ReplicaId member, QuorumMessage.NewestTimestamp precedes) {
        PendingQuery asking = byCorrelationId.remove(precedes.correlationId());
        if (asking != null) addAnswer(asking, member, precedes.newest());
    }

    private void addAnswer(PendingQuery asking, ReplicaId member, HybridTime newest) {
        if (asking.finished || !asking.answered.add(member)) return;
        asking.newest = HybridTime.max(asking.newest, newest);
        if (!state.quorums().isQuorum(asking.answered, state.sizes.timestampQuorum())) return;
        state.mark(QuorumMark.WRITE_PRECEDED);
        end(asking);
        state.out.reply(
                asking.request.id(),
                new Outcome.Done(
                        Result.NEWEST_TIMESTAMP,
                        state.shard(),
                        new ReadPosition(
                                new Position.SeenEvents(VectorClock.EMPTY), HybridTime.ZERO),
                        asking.newest));
    }

    private void end(PendingQuery asking) {
        asking.finished = true;
        pendingQueries.remove(asking);
        asking.correlationIds.forEach(byCorrelationId::remove);
    }

    /// Refuses writes whose deadline has passed: nothing was written.
    public void timeoutFired() {
        for (PendingQuery each : List.copyOf(pendingQueries)) {
            if (each.deadlineNanos > state.nanos()) break;
            end(each);
            state.refuse(
                    each.request.id(),
                    ErrorCode.NO_QUORUM,
                    "shard "
                            + state.shard()
                            + " needs "
                            + state.sizes.timestampQuorum()
                            + " of "
                            + state.replicas()
                            + " replicas to report the newest timestamp before a write, and "
                            + each.answered.size()
                            + " did: "
                            + state.describeLiveness()
                            + ". Retry");
        }
        if (!pendingQueries.isEmpty())
            state.scheduleTimeout(pendingQueries.getFirst().deadlineNanos - state.nanos());
    }
}
