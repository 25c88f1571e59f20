package io.capstan.sqlstore.sink;

import io.capstan.client.net.job.JobNode;
import io.capstan.client.net.job.JobRun;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.memory.MemoryAccount;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.sqlstore.change.KeyedFeed;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// One run of a sink: takes the changes of its tables in rounds, sends them, and saves checkpoints.
///
/// Invariants
/// 1. A checkpoint is saved only after the target has all messages before it.
/// 2. A resolved time is sent only after its checkpoint is saved, so not even a repeated change
///    follows it.
/// 3. An older state of a merged row is sent only after a checkpoint that lacks the newer one.
/// 4. A checkpoint's positions are exactly after the messages that its [SinkTarget#state] covers.
final class SinkRun implements AutoCloseable {
    /// Every node stores each checkpoint.
    private static final long CHECKPOINT_MILLIS = 4_000;

    /// The least time between checkpoints for which consumers wait.
    private static final long PUBLISH_MILLIS = 750;

    /// A shard is polled only when its last page was taken. So long rounds make few, large polls
    /// and batches, which cost the writers little.
    private static final long ROUND_MILLIS = 250;

    /// Rounds follow each other at once while a table is further behind, or while they fill a
    /// batch.
    private static final long BEHIND_MILLIS = 3_000;

    private final JobNode node;
    private final NodeMemory memory;
    private final String process;
    private final JobRun run;
    private final BiConsumer<KeyedFeed, HybridTime> requireReadable;
    private final SinkDefinition sink;
    private final SinkProgress start;
    private final List<SinkTable> tables;
    private final SinkTarget target;
    private final FencedSender sender;
    private long takenLength;
    private long savedMessages;
    private long publishAtMillis = Long.MIN_VALUE;
    private long flushAtMillis = Long.MIN_VALUE;
    private long checkpointAtMillis = Long.MIN_VALUE;
    private long resolvedAtMillis = Long.MIN_VALUE;

    SinkRun(
            JobNode node,
            String process,
            JobRun run,
            SinkTarget target,
            BiConsumer<KeyedFeed, HybridTime> requireReadable,
            NodeMemory memory) {
        this.memory = memory;
        this.node = node;
        this.process = process;
        this.run = run;
        this.target = target;
        this.requireReadable = requireReadable;
        sink = SinkDefinition.CODEC.decode(run.job().definition());
        start = SinkProgress.of(run.job());
        tables =
                start.tables().stream()
                        .map(position -> new SinkTable(node.client(), sink, position))
                        .toList();
        sender = new FencedSender(run, target, node.client());
    }

    void deliver() {
        if (!start.sender().isEmpty() && !start.sender().equals(process))
            sender.outwaitFormerRunner();
        save(run.job().note());
        resumeTables();
        checkpointAtMillis = nowMillis() + 4 * ROUND_MILLIS;
        for (long pause = 1; ; run.sleep(Duration.ofMillis(pause))) {
            long taken = round();
            boolean hurries =
                    taken >= BatchLimit.MAX_LENGTH
                            || (taken > 0
                                    && tables.stream()
                                            .anyMatch(table ->
                                                    table.isBehind(BEHIND_MILLIS)
                                                            && table.feed()
                                                                    .flatMap(KeyedFeed::obstacle)
                                                                    .isEmpty()));
            pause = hurries ? 1 : Math.min(2 * pause, ROUND_MILLIS);
            if (nowMillis() >= flushAtMillis) flush();
            if (nowMillis() >= checkpointAtMillis) checkpoint();
            else if (target.publishesAtCheckpoints()
                    && sender.sent() > savedMessages
                    && nowMillis() >= publishAtMillis) {
                flush();
                save(problem().orElse(JobNote.NONE));
            }
        }
    }

    /// Returns the length of the new messages.
    private long round() {
        takenLength = 0;
        for (SinkTable table : tables)
            try (MemoryAccount large = memory.openAccount()) {
                if (!table.take(this::add, requireReadable, large::tryTake))
                    checkpointAtMillis = Long.MIN_VALUE;
                if (large.heldBytes() > 0) flush();
            }
        return takenLength;
    }

    private void add(SinkMessage message) {
        if (sender.waitingLength() + message.length() > BatchLimit.MAX_LENGTH) sender.flush();
        sender.add(message);
        takenLength += message.length();
    }

    private void flush() {
        sender.flush();
        flushAtMillis = nowMillis() + ROUND_MILLIS;
    }

    private void checkpoint() {
        flush();
        save(problem().or(() -> sender.verify(followedTopics())).orElse(JobNote.NONE));
        checkpointAtMillis = nowMillis() + CHECKPOINT_MILLIS;
        if (!sink.resolvedInterval().isZero()) announceResolved();
        resumeTables();
    }

    private Optional<JobNote> problem() {
        return tables.stream()
                .flatMap(table -> table.problem(run.job().name()).stream())
                .findFirst();
    }

    private List<String> followedTopics() {
        return tables.stream()
                .filter(table -> table.feed().isPresent())
                .map(table -> table.topic)
                .toList();
    }

    private void announceResolved() {
        if (nowMillis() >= resolvedAtMillis) {
            tables.forEach(table -> table.announceResolved().ifPresent(sender::add));
            resolvedAtMillis = nowMillis() + sink.resolvedInterval().toMillis();
        }
        checkpointAtMillis = Math.min(checkpointAtMillis, resolvedAtMillis);
    }

    private void resumeTables() {
        tables.forEach(table -> table.resume(sender::add));
    }

    private void save(JobNote problem) {
        var progress =
                new SinkProgress(
                        sink.database(),
                        process,
                        start.delivered() + sender.sent(),
                        tables.stream().map(SinkTable::position).toList(),
                        new TreeMap<>(),
                        target.state(),
                        TopicIds.none());
        sender.save(progress.checkpoint(sink), problem);
        target.publish();
        savedMessages = sender.sent();
        publishAtMillis = nowMillis() + PUBLISH_MILLIS;
    }

    private long nowMillis() {
        return node.client().runtime().monotonicNanos() / 1_000_000;
    }

    @Override
    public void close() {
        try (sender) {
            tables.forEach(SinkTable::close);
        }
    }
}
