package io.capstan.node.replica;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.Request;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The requests that a replica has received and not yet answered. A request that came by several
/// paths is listed once, and the origin of every path gets the one outcome.
public final class WaitingRequests {
    /// The most requests that wait at one replica; a further one is refused with `CAP-1103`.
    public static final int MAX_WAITING = 65_536;

    /// The most origins of one request; a further one is not refused, but gets no answer and asks
    /// again.
    static final int MAX_ORIGINS = 8;

    /// The longest time that a request waits here, whatever its expiry says; after that its client
    /// no longer listens.
    private static final long MAX_WAIT_NANOS = 60_000_000_000L;

    /// One request and its origins.
    public static final class WaitingRequest {
        public final Request request;
        public final List<NodeId> origins = new ArrayList<>(1);
        public final long startNanos;
        private final long deadlineNanos;

        /// Whether this read has waited for the log to reach the expiry of a row.
        boolean waitedForExpiry;

        WaitingRequest(Request request, long startNanos, long deadlineNanos) {
            this.request = request;
            this.startNanos = startNanos;
            this.deadlineNanos = deadlineNanos;
            origins.add(request.origin());
        }
    }

    private final Map<RequestId, WaitingRequest> byId = new LinkedHashMap<>();

    public boolean isFull() {
        return byId.size() >= MAX_WAITING;
    }

    public int size() {
        return byId.size();
    }

    public boolean isEmpty() {
        return byId.isEmpty();
    }

    /// Adds the request. Returns false if it waits already: then only its origin is added, and the
    /// replica does not get it again.
    public boolean add(Request request, long nowNanos, long remainingNanos) {
        WaitingRequest known = byId.get(request.id());
        if (known == null) {
            long wait = Math.clamp(remainingNanos, 0, MAX_WAIT_NANOS);
            byId.put(request.id(), new WaitingRequest(request, nowNanos, nowNanos + wait));
            return true;
        }
        if (!known.origins.contains(request.origin()) && known.origins.size() < MAX_ORIGINS)
            known.origins.add(request.origin());
        return false;
    }

    long count(Predicate<Request> matches) {
        return byId.values().stream().filter(entry -> matches.test(entry.request)).count();
    }

    List<Request> matching(Predicate<Request> matches) {
        return byId.values().stream().map(entry -> entry.request).filter(matches).toList();
    }

    /// False if it was answered, even if a repetition with its id waits by now.
    @SuppressWarnings("ReferenceEquality")
    public boolean containsSame(Request request) {
        WaitingRequest entry = byId.get(request.id());
        return entry != null && entry.request == request;
    }

    public boolean contains(RequestId id) {
        return byId.containsKey(id);
    }

    @Nullable WaitingRequest get(RequestId id) {
        return byId.get(id);
    }

    @Nullable public WaitingRequest remove(RequestId id) {
        return byId.remove(id);
    }

    /// Removes expired requests: their clients have given up.
    public void forgetExpired(long nowNanos) {
        byId.values().removeIf(entry -> entry.deadlineNanos <= nowNanos);
    }

    /// Removes and returns all requests.
    List<WaitingRequest> removeAll() {
        List<WaitingRequest> all = List.copyOf(byId.values());
        byId.clear();
        return all;
    }
}
