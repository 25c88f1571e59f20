package io.capstan.client.feed;

import io.capstan.client.ClientRequest;
import io.capstan.client.transaction.TransactionPort;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.feed.FeedBatch;
import io.capstan.core.feed.FeedFollower;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.trace.TraceContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Runs a [FeedFollower] over a client's port: sends its polls and sets its timers. Like the port's
/// callbacks, its methods run one at a time.
public final class FeedReader {
    private final TransactionPort port;
    private final TableId table;
    private final FeedFollower follower;
    private final Runnable onAnswer;
    private long timerNanos = Long.MAX_VALUE;
    private boolean isSending;
    private boolean isClosed;

    /// `onAnswer` runs after the outcome of each poll; there may then be something to [#take].
    public FeedReader(
            TransactionPort port, TableId table, FeedFollower follower, Runnable onAnswer) {
        this.port = port;
        this.table = table;
        this.follower = follower;
        this.onAnswer = onAnswer;
    }

    /// Sends the first polls.
    public void start() {
        sendDue();
    }

    /// See [FeedFollower#take].
    public Optional<FeedBatch> take() {
        Optional<FeedBatch> batch = follower.take();
        if (batch.isPresent()) sendDue();
        return batch;
    }

    /// Sends no more polls, and ignores the answers to those that are under way.
    public void close() {
        isClosed = true;
    }

    private void sendDue() {
        if (isClosed) return;
        long now = port.monotonicNanos();
        isSending = true;
        try {
            follower.duePolls(now).forEach(this::send);
        } finally {
            isSending = false;
        }
        long next = follower.nextTimerNanos();
        if (next >= timerNanos) return;
        timerNanos = next;
        port.schedule(
                Duration.ofNanos(next <= now ? 0 : next - now),
                () -> {
                    if (timerNanos == next) timerNanos = Long.MAX_VALUE;
                    sendDue();
                });
    }

    private void send(FeedFollower.NumberedPoll numbered) {
        FeedPoll poll = numbered.poll();
        port.submit(
                new ClientRequest(
                        table,
                        ShardId.NONE,
                        List.of(Consistency.LINEARIZABLE),
                        poll,
                        TraceContext.NONE,
                        port.requestDeadline().plusMillis(2L * poll.waitMillis())),
                outcome -> answered(numbered.number(), outcome));
    }

    /// A quick node can answer before `submit` returns. Its batch would then overtake the one that
    /// [#take] is just returning.
    private void answered(long number, NodeOutcome outcome) {
        if (isClosed) return;
        if (isSending) {
            port.schedule(Duration.ZERO, () -> answered(number, outcome));
            return;
        }
        follower.answered(number, outcome, port.monotonicNanos());
        onAnswer.run();
        sendDue();
    }
}
