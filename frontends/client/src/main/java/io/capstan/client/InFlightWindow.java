package io.capstan.client;

import io.capstan.core.Bytes;
import io.capstan.core.compat.ReleasedServiceCalls;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.crdt.UpdateRetries;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A session's requests in the order of their numbers: those in flight, and behind them those that
/// wait for a number.
///
/// Invariants
/// 1. A number is used for one request only; numbers begin at 1 and have no gaps.
/// 2. Commands that may reach the same shard pass through the same [Lane].
///
/// A session that does not wait for absent nodes serves all SQL connections of a node. There, each
/// table's writes have a lane of their own, and so have its reads; `maxInFlight` counts in each
/// lane. Requests that wait for a majority, or for an `ALTER TABLE`, would otherwise stop those
/// that need not.
///
/// Requests of transactions leave no dedup records, and pass the window. Otherwise a request that
/// waits for a lock could hold back the commit that releases it. The polls of feeds pass it too.
/// They count against no limit and have numbers of their own, because a feed has one at each shard.
final class InFlightWindow {
    private static final Query TIME_QUERY = Requests.get(Bytes.utf8("time"));

    /// For the writes in the lanes of all tables: half of what a node's router holds, so that
    /// stalled tables cannot fill it.
    private static final long MAX_WRITE_BYTES = 64L << 20;

    /// Up to here a table's writes pass, however much the other tables have in flight.
    private static final long RESERVED_WRITE_BYTES = 1L << 20;

    private record TableLane(TableId table, boolean isForReads) {}

    private final NodeId endpoint;
    private final ClientId id;
    private final ClientOptions options;
    final TimestampSource stamps = new TimestampSource();
    private final Session session;
    private final Lane common = new Lane(false);
    private final Map<TableLane, Lane> tableLanes = new LinkedHashMap<>();
    private int waiting;
    private final TreeMap<Long, PendingRequest> inFlight = new TreeMap<>();
    private final Map<Long, PendingRequest> reads = new LinkedHashMap<>();
    private final ArrayDeque<PendingRequest> waitingOutside = new ArrayDeque<>();
    private final Map<Long, PendingRequest> inFlightOutside = new LinkedHashMap<>();
    private final Map<Long, PendingRequest> polls = new LinkedHashMap<>();
    private long lastNumber;
    private long lastPollNumber = 1L << 62;

    /// The last update of a CRDT that is over and may have reached two coordinators.
    private long lastRetriedUpdate;

    InFlightWindow(NodeId endpoint, ClientId id, ClientOptions options, Session session) {
        this.endpoint = endpoint;
        this.id = id;
        this.options = options;
        this.session = session;
    }

    /// Why no further request can wait; empty if one can. `blocked`: how many wait for an earlier
    /// command on their row, and not here.
    Optional<Refusal> overload(ClientRequest request, int blocked) {
        int queued = waiting + blocked + inFlightOutside.size();
        boolean room =
                hasRoom(laneOf(request)) && blocked + inFlightOutside.size() < ClientOptions.WINDOW;
        if (queued < options.maxQueued() || room) return Optional.empty();
        String message = queued + " requests wait in this session already; submit fewer at once";
        return Optional.of(new Refusal(ErrorCode.OVERLOADED, message));
    }

    /// How many wait for room in the same lane as this request.
    int waitingWith(ClientRequest request) {
        return laneOf(request).waiting.size();
    }

    /// Whether a further request would be sent at once.
    boolean isOpen() {
        return waiting == 0 && hasRoom(common);
    }

    /// The request waits behind all others.
    void enqueue(PendingRequest pending) {
        join(pending).addLast(pending);
    }

    /// The request waits ahead of all others, to be sent as a new request.
    void enqueueFirst(PendingRequest pending) {
        join(pending).addFirst(pending);
    }

    /// The request is finished, or is about to become a new request.
    void remove(PendingRequest pending) {
        Lane lane = pending.lane;
        pending.lane = null;
        if (pending.number != 0) sentLike(pending, lane).remove(pending.number);
        else if (lane == null) waitingOutside.remove(pending);
        else waiting--;
        if (lane != null) lane.remove(pending);
    }

    /// The request is over. Returns the outcome that its program gets.
    NodeOutcome ended(PendingRequest pending, NodeOutcome outcome) {
        if (!UpdateRetries.hasUpdate(pending.operation())) return outcome;
        boolean wasSentOnce =
                !pending.hasUncertainAttempt()
                        && (outcome instanceof Refusal
                                || (outcome instanceof Outcome.Done done
                                        && done.result() instanceof Result.Written));
        if (!wasSentOnce) lastRetriedUpdate = Math.max(lastRetriedUpdate, pending.number);
        return outcome instanceof Outcome.Done done
                        && done.result() instanceof Result.WrittenByRetry
                ? done.withResult(Result.WRITTEN)
                : outcome;
    }

    /// Returns the queue that the request is to wait in.
    private ArrayDeque<PendingRequest> join(PendingRequest pending) {
        if (pending.operation().isTransactional() || isPoll(pending)) return waitingOutside;
        waiting++;
        pending.lane = laneOf(pending.request);
        return pending.lane.waiting;
    }

    private Lane laneOf(ClientRequest request) {
        if (session.waitsForAbsentNodes || request.ask().isTransactional()) return common;
        boolean isRead = request.ask() instanceof Query;
        return isRead
                        || (request.ask() instanceof Command
                                && !request.table().equals(TableId.SYSTEM))
                ? tableLanes.computeIfAbsent(
                        new TableLane(request.table(), isRead), key -> new Lane(key.isForReads()))
                : common;
    }

    private static boolean isPoll(PendingRequest pending) {
        return pending.operation().isLongPoll();
    }

    private Map<Long, PendingRequest> sentLike(PendingRequest pending, @Nullable Lane lane) {
        if (lane == null) return isPoll(pending) ? polls : inFlightOutside;
        return lane.isForReads ? reads : inFlight;
    }

    /// The next request that can be sent, with its number and the form that its attempts repeat;
    /// empty if none waits or the window is full.
    Optional<PendingRequest> next() {
        Lane lane = nextLane();
        PendingRequest pending = lane == null ? waitingOutside.poll() : lane.waiting.poll();
        if (pending == null) return Optional.empty();
        pending.number = isPoll(pending) ? ++lastPollNumber : ++lastNumber;
        sentLike(pending, lane).put(pending.number, pending);
        if (lane != null) {
            waiting--;
            if (!lane.equals(common)) pending.bytesInLane = Requests.sizeBytes(pending.operation());
            lane.send(pending);
        }
        pending.number(
                pending.asksTime()
                        ? timeQuery(pending)
                        : request(pending, session.tokenOf(pending)));
        return Optional.of(pending);
    }

    /// Of the lanes that have room, the one whose first request was submitted first.
    private @Nullable Lane nextLane() {
        if (!tableLanes.isEmpty()) tableLanes.values().removeIf(Lane::isUnused);
        if (waiting == 0) return null;
        Lane next = earlier(null, common);
        for (Lane lane : tableLanes.values()) next = earlier(next, lane);
        return next;
    }

    private @Nullable Lane earlier(@Nullable Lane best, Lane lane) {
        if (lane.waiting.isEmpty() || !hasRoom(lane)) return best;
        return best == null || lane.waiting.getFirst().ticket < best.waiting.getFirst().ticket
                ? lane
                : best;
    }

    /// No number below this one is awaited by what is sent from now on.
    long lowestAwaited() {
        return inFlight.isEmpty() ? lastNumber + 1 : inFlight.firstKey();
    }

    private boolean hasRoom(Lane lane) {
        return lane.hasRoom(options.maxInFlight())
                && (lane.bytesInFlight() < RESERVED_WRITE_BYTES
                        || tableLanes.values().stream().mapToLong(Lane::bytesInFlight).sum()
                                < MAX_WRITE_BYTES);
    }

    /// A read that has already expired: every node refuses it at once, and its frame tells the
    /// time.
    private Request timeQuery(PendingRequest pending) {
        RequestTag tag =
                new RequestTag(new RequestId(id, pending.number), lowestAwaited(), HybridTime.ZERO);
        return new Request(
                tag,
                endpoint,
                TableId.SYSTEM,
                ShardId.NONE,
                0,
                Consistency.EVENTUAL,
                SessionToken.NONE,
                TraceContext.NONE,
                TIME_QUERY);
    }

    private Request request(PendingRequest pending, SessionToken seen) {
        // A read may be sent with the time of a wrong clock, which later writes must not inherit.
        HybridTime startTime =
                pending.operation() instanceof Query
                        ? pending.startTime()
                        : stamps.next(pending.startTime(), seen);
        RequestTag tag =
                new RequestTag(
                        new RequestId(id, pending.number),
                        lowestAwaited(),
                        startTime,
                        pending.isStartTimeConfirmed(),
                        pending.expiry());
        Request request =
                new Request(
                        tag,
                        endpoint,
                        pending.request.table(),
                        pending.request.shard(),
                        0,
                        pending.level(),
                        pending.request.replicaCount(),
                        seen,
                        pending.request.trace(),
                        ReleasedServiceCalls.toOwn(Requests.withTag(pending.operation(), tag)),
                        pending.requester.fields());
        return UpdateRetries.withLastRetried(request, lastRetriedUpdate);
    }

    /// The request in flight under this id; empty if it is another session's, or finished.
    Optional<PendingRequest> of(RequestId request) {
        return request.client().equals(id)
                ? Optional.ofNullable(inFlight.get(request.number()))
                        .or(() -> Optional.ofNullable(inFlightOutside.get(request.number())))
                        .or(() -> Optional.ofNullable(reads.get(request.number())))
                        .or(() -> Optional.ofNullable(polls.get(request.number())))
                : Optional.empty();
    }

    /// The requests that wait for an answer from this contact.
    List<PendingRequest> awaiting(NodeId contact) {
        return Stream.of(inFlight, reads, inFlightOutside, polls)
                .flatMap(sent -> sent.values().stream())
                .filter(pending -> pending.awaiting && pending.contact.equals(contact))
                .toList();
    }
}
