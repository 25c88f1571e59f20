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

/// A session's requests in the order of their numbers: those in flight, and behind them those that
/// wait for a number.
///
/// Invariants
/// 1. A number is used for one request only; numbers begin at 1 and have no gaps.
/// 2. The newest number in flight is less than [ClientOptions#WINDOW] above the lowest awaited.
///
/// In a session that does not wait for absent nodes, reads count only against `maxInFlight`. One
/// that waits for a majority would otherwise stop the requests that need none.
///
/// Requests of transactions leave no dedup records, and pass the window. Otherwise a request that
/// waits for a lock could hold back the commit that releases it. The polls of feeds pass it too.
/// They count against no limit and have numbers of their own, because a feed has one at each shard.
final class InFlightWindow {
    private static final Query TIME_QUERY = Requests.get(Bytes.utf8("time"));

    private final NodeId endpoint;
    private final ClientId id;
    private final ClientOptions options;
    final TimestampSource stamps = new TimestampSource();
    private final ArrayDeque<PendingRequest> waiting = new ArrayDeque<>();
    private final TreeMap<Long, PendingRequest> inFlight = new TreeMap<>();
    private final Map<Long, PendingRequest> reads = new LinkedHashMap<>();
    private final ArrayDeque<PendingRequest> waitingOutside = new ArrayDeque<>();
    private final Map<Long, PendingRequest> inFlightOutside = new LinkedHashMap<>();
    private final Map<Long, PendingRequest> polls = new LinkedHashMap<>();
    private long lastNumber;
    private long lastPollNumber = 1L << 62;

    /// The last update of a CRDT that is over and may have reached two coordinators.
    private long lastRetriedUpdate;

    InFlightWindow(NodeId endpoint, ClientId id, ClientOptions options) {
        this.endpoint = endpoint;
        this.id = id;
        this.options = options;
    }

    /// Why no further request can wait; empty if one can. `blocked`: how many wait for an earlier
    /// command on their row, and not here.
    Optional<Refusal> overload(int blocked) {
        int queued = waiting.size() + blocked + inFlightOutside.size();
        boolean room = hasRoom() && blocked + inFlightOutside.size() < ClientOptions.WINDOW;
        if (queued < options.maxQueued() || room) return Optional.empty();
        String message = queued + " requests wait in this session already; submit fewer at once";
        return Optional.of(new Refusal(ErrorCode.OVERLOADED, message));
    }

    /// How many wait for room in the window.
    int waiting() {
        return waiting.size();
    }

    /// The request waits behind all others.
    void enqueue(PendingRequest pending) {
        queueOf(pending).addLast(pending);
    }

    /// The request waits ahead of all others, to be sent as a new request.
    void enqueueFirst(PendingRequest pending) {
        queueOf(pending).addFirst(pending);
    }

    /// The request is finished, or is about to become a new request.
    void remove(PendingRequest pending) {
        if (pending.number == 0) queueOf(pending).remove(pending);
        else if (sentLike(pending).remove(pending.number) == null) reads.remove(pending.number);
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

    private ArrayDeque<PendingRequest> queueOf(PendingRequest pending) {
        return pending.operation().isTransactional() || isPoll(pending) ? waitingOutside : waiting;
    }

    private static boolean isPoll(PendingRequest pending) {
        return pending.operation().isLongPoll();
    }

    private Map<Long, PendingRequest> sentLike(PendingRequest pending) {
        if (isPoll(pending)) return polls;
        return pending.operation().isTransactional() ? inFlightOutside : inFlight;
    }

    /// The next request that can be sent, with its number and the form that its attempts repeat;
    /// empty if none waits or the window is full.
    Optional<PendingRequest> next(Session session) {
        PendingRequest pending =
                !waiting.isEmpty() && hasRoom() ? waiting.poll() : waitingOutside.poll();
        if (pending == null) return Optional.empty();
        pending.number = isPoll(pending) ? ++lastPollNumber : ++lastNumber;
        boolean isFreeRead =
                !session.waitsForAbsentNodes
                        && pending.operation() instanceof Query
                        && !pending.operation().isTransactional()
                        && !isPoll(pending);
        (isFreeRead ? reads : sentLike(pending)).put(pending.number, pending);
        pending.number(
                pending.asksTime()
                        ? timeQuery(pending)
                        : request(pending, session.tokenOf(pending)));
        return Optional.of(pending);
    }

    /// No number below this one is awaited by what is sent from now on.
    long lowestAwaited() {
        return inFlight.isEmpty() ? lastNumber + 1 : inFlight.firstKey();
    }

    boolean hasRoom() {
        return inFlight.size() + reads.size() < options.maxInFlight()
                && (inFlight.isEmpty()
                        || lastNumber + 1 - inFlight.firstKey() < ClientOptions.WINDOW);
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
                        ReleasedServiceCalls.toOwn(Requests.withTag(pending.operation(), tag)));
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
