package io.capstan.client;

import io.capstan.core.random.Randomness;
import io.capstan.core.request.FeedPoll;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;

/// Schedules when each request is checked again: how long an attempt waits for its answer, how long
/// a pause lasts, and which request is due next.
///
/// Invariant: a request has at most one due time, never after its deadline or the end of its
/// level's share of the time.
final class RetrySchedule {
    private record DueRequest(long nanos, long ticket) implements Comparable<DueRequest> {
        @Override
        public int compareTo(DueRequest other) {
            int byTime = Long.compare(nanos, other.nanos);
            return byTime != 0 ? byTime : Long.compare(ticket, other.ticket);
        }
    }

    private final ClientOptions options;
    private final Randomness random;
    private final TreeSet<DueRequest> timers = new TreeSet<>();

    RetrySchedule(ClientOptions options, Randomness random) {
        this.options = options;
        this.random = random;
    }

    /// When the next request is due; `Long.MAX_VALUE` if there is none.
    long nextNanos() {
        return timers.isEmpty() ? Long.MAX_VALUE : timers.first().nanos;
    }

    /// The ticket of the request that is due next.
    long nextTicket() {
        return timers.first().ticket;
    }

    /// The tickets of all requests that are due by then.
    List<Long> due(long nanos) {
        return timers.headSet(new DueRequest(nanos, Long.MAX_VALUE), true).stream()
                .map(DueRequest::ticket)
                .toList();
    }

    /// The request waits to be sent, until its deadline at most.
    void scheduleDeadline(PendingRequest pending) {
        schedule(pending, pending.deadlineNanos);
    }

    /// The request is sent at its level for the first time: if a weaker level is left, this one
    /// gets half of the remaining time.
    void splitDeadline(PendingRequest pending, long now) {
        if (pending.hasFallback())
            pending.levelDeadlineNanos = now + (pending.deadlineNanos - now) / 2;
    }

    /// An attempt was sent. Each further one may take longer. At a fallback level an attempt gets
    /// at most half of the remaining time, so that another contact can still be asked if this one
    /// is silent. Likewise a direct attempt leaves half of its level's time to the contact.
    void scheduleTimeout(PendingRequest pending, boolean isDirect, long now) {
        long timeoutNanos =
                backOff(
                        options.attemptTimeout(),
                        pending.levelAttempts,
                        options.attemptTimeoutLimit());
        if (pending.fellBack())
            timeoutNanos =
                    Math.min(
                            timeoutNanos,
                            Math.max(
                                    options.backOff().toNanos(),
                                    (pending.deadlineNanos - now) / 2));
        long most = isDirect ? (pending.levelDeadlineNanos - now) / 2 : Long.MAX_VALUE;
        long waitNanos = FeedPoll.waitNanos(pending.operation());
        schedule(pending, now + Math.min(most, waitNanos + jittered(timeoutNanos)));
    }

    /// The attempt failed; the request is sent again after a pause.
    void schedulePause(PendingRequest pending, long now) {
        long pause = backOff(options.backOff(), pending.pauses, options.backOffLimit());
        schedule(pending, now + jittered(pause));
    }

    /// The node has asked for `wait`. A random pause on top of it keeps the requests that it has
    /// refused together from returning together. Not even a weaker level is asked earlier.
    void scheduleRetryAfter(PendingRequest pending, Duration wait, long now) {
        long earliest = now + wait.toNanos();
        long spread =
                Math.max(
                        wait.toNanos() / 2,
                        backOff(options.backOff(), pending.pauses, options.backOffLimit()));
        long room = Math.max(0, (pending.deadlineNanos - earliest) / 2);
        pending.levelDeadlineNanos = Math.max(pending.levelDeadlineNanos, earliest);
        schedule(pending, earliest + random.between(0, Math.min(spread, room)));
    }

    void cancel(PendingRequest pending) {
        timers.remove(new DueRequest(pending.nextTimerNanos, pending.ticket));
    }

    /// `first`, doubled `times` times, but at most `limit`; in nanoseconds.
    private static long backOff(Duration first, int times, Duration limit) {
        return Math.min(limit.toNanos(), first.toNanos() << Math.min(times, 16));
    }

    /// A random time between half of it and all of it, so that clients that failed together do not
    /// return together.
    private long jittered(long nanos) {
        return random.between(nanos / 2, nanos);
    }

    void schedule(PendingRequest pending, long nanos) {
        timers.remove(new DueRequest(pending.nextTimerNanos, pending.ticket));
        pending.nextTimerNanos =
                Math.min(nanos, Math.min(pending.levelDeadlineNanos, pending.deadlineNanos));
        timers.add(new DueRequest(pending.nextTimerNanos, pending.ticket));
    }
}
