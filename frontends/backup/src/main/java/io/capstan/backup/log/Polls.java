package io.capstan.backup.log;

import io.capstan.client.FinishedRequest;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClientRuntime;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.feed.FeedFollower;
import io.capstan.core.id.TableId;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Sends the polls of many feeds from one thread. Unlike a reader that wants each change at once,
/// it asks in rounds and lets no poll wait at a node, which costs writers least.
final class Polls {
    private static final long MIN_ROUND_NANOS = 500_000_000;
    private static final long ROUND_NANOS_PER_POLL = 2_000_000;
    private static final long MAX_ROUND_NANOS = 4_000_000_000L;

    /// Further polls wait. An answer has about a mebibyte at most.
    private static final int MAX_IN_FLIGHT = 16;

    /// An older poll leaves its place to another, so that shards without a leader stop no others.
    private static final long SLOW_NANOS = 1_000_000_000;

    private record Poll(TableId table, FeedFollower feed, FeedFollower.NumberedPoll numbered) {}

    private record Sent(Poll poll, long atNanos, CompletableFuture<FinishedRequest> answer) {}

    private final CapstanClient client;
    private final ClientRuntime runtime;
    private final Deque<Poll> waiting = new ArrayDeque<>();
    private final List<Sent> inFlight = new ArrayList<>();
    private long nextRoundNanos;
    private volatile CompletableFuture<Boolean> woken;

    Polls(CapstanClient client) {
        this.client = client;
        runtime = client.runtime();
        woken = runtime.newFuture();
        nextRoundNanos = runtime.monotonicNanos();
    }

    /// Sends what is due, waits for an answer or the next round, and tells the feeds their answers.
    void exchange(Collection<TableFollower> followers) {
        long now = runtime.monotonicNanos();
        boolean isRound = now >= nextRoundNanos;
        for (TableFollower each : followers)
            if (isRound || each.feed().nextTimerNanos() == Long.MIN_VALUE)
                each.feed()
                        .duePolls(now)
                        .forEach(poll -> waiting.add(new Poll(each.id(), each.feed(), poll)));
        if (isRound)
            nextRoundNanos =
                    now
                            + Math.clamp(
                                    waiting.size() * ROUND_NANOS_PER_POLL,
                                    MIN_ROUND_NANOS,
                                    MAX_ROUND_NANOS);
        long free =
                MAX_IN_FLIGHT
                        - inFlight.stream().filter(sent -> now - sent.atNanos < SLOW_NANOS).count();
        for (; free > 0 && !waiting.isEmpty(); free--) send(waiting.remove(), now);
        await(Duration.ofNanos(Math.min(nextRoundNanos - now, MIN_ROUND_NANOS)));
        inFlight.removeIf(this::report);
    }

    private void send(Poll poll, long now) {
        FeedPoll asked = poll.numbered.poll();
        CompletableFuture<FinishedRequest> answer =
                client.send(
                                poll.table,
                                Consistency.LINEARIZABLE,
                                new FeedPoll(
                                        asked.keys(), asked.spans(), false, Query.MAX_BYTES, 0))
                        .toCompletableFuture();
        inFlight.add(new Sent(poll, now, answer));
        var _ = answer.whenComplete((_, _) -> woken.complete(true));
    }

    private void await(Duration longest) {
        CompletableFuture<Boolean> next = runtime.newFuture();
        woken = next;
        if (inFlight.stream().anyMatch(sent -> sent.answer.isDone())) return;
        runtime.scheduleOutsideLoop(longest, () -> next.complete(true));
        next.join();
    }

    private boolean report(Sent sent) {
        if (!sent.answer.isDone()) return false;
        NodeOutcome outcome =
                sent.answer.isCompletedExceptionally()
                        ? new Outcome.Unknown("no answer")
                        : sent.answer.resultNow().outcome();
        sent.poll.feed.answered(sent.poll.numbered.number(), outcome, runtime.monotonicNanos());
        return true;
    }
}
