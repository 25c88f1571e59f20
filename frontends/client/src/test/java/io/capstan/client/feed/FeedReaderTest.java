package io.capstan.client.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.ClientRequest;
import io.capstan.client.transaction.TransactionPort;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.feed.FeedFollower;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.FeedPage;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Is the reader's port, and answers three polls before `submit` returns.
class FeedReaderTest implements TransactionPort {
    private final ArrayDeque<Runnable> timers = new ArrayDeque<>();
    private final List<Long> times = new ArrayList<>();
    private final TableEntry table = new TableEntry(new TableId(2), "t", TablePolicy.DEFAULT);
    private final FeedReader reader =
            new FeedReader(
                    this,
                    table.id(),
                    new FeedFollower(
                            ClusterId.UNKNOWN,
                            table,
                            FeedOptions.DEFAULT.withStartTime(new HybridTime(1))),
                    this::take);

    @Test
    void anAnswerThatComesAtOnceDoesNotOvertakeTheBatchBeforeIt() {
        reader.start();
        while (!timers.isEmpty()) timers.removeFirst().run();
        assertThat(times).containsExactly(2L, 3L, 4L);
    }

    private void take() {
        reader.take().ifPresent(batch -> times.add(batch.changes().getFirst().time().value()));
    }

    @Override
    public void submit(ClientRequest request, Consumer<NodeOutcome> then) {
        FeedSpan span = ((FeedPoll) request.ask()).spans().getFirst();
        HybridTime time = span.time().next();
        var page =
                new FeedPage(
                        List.of(FeedChange.written(Bytes.utf8("k"), time, Optional.empty())),
                        List.of(span.withTime(time)),
                        Bytes.EMPTY,
                        List.of(),
                        true);
        if (time.value() <= 4)
            then.accept(new Outcome.Done(page, ShardId.NONE, ReadPosition.atIndex(1, time), time));
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        timers.add(task);
    }

    @Override
    public long monotonicNanos() {
        return 0;
    }

    @Override
    public Duration requestDeadline() {
        return Duration.ofSeconds(1);
    }
}
