package io.capstan.sqlstore.sink;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClientRuntime;
import io.capstan.client.net.job.JobRun;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.format.Feature;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Sends the messages of one run in order, a batch at a time, and repeats a batch until the target
/// has it.
///
/// Invariants
/// 1. Between connecting and sending, the run proves that it is the newest. Otherwise a former
///    runner that connects late would fence its successor, and then send old rows after new ones.
/// 2. It begins to send only within [#LEASE] after such a proof. A successor waits that out if the
///    target cannot fence.
final class FencedSender implements AutoCloseable {
    private static final Duration LEASE = Duration.ofSeconds(6);

    private static final long MIN_PAUSE_MILLIS = 200;
    private static final long MAX_PAUSE_MILLIS = 10_000;

    /// A busy target gets the same batch so often before it gets a smaller one.
    private static final int MAX_BUSY_REFUSALS = 4;

    private final JobRun run;
    private final SinkTarget target;
    private final CapstanClient client;
    private final ClientRuntime runtime;
    private final ArrayDeque<SinkMessage> waiting = new ArrayDeque<>();
    private long waitingLength;
    private final BatchLimit limit = new BatchLimit();
    private long batchNumber;
    private long sent;
    private long leaseEndNanos = Long.MIN_VALUE;
    private boolean isOpen;

    FencedSender(JobRun run, SinkTarget target, CapstanClient client) {
        this.client = client;
        this.run = run;
        this.target = target;
        runtime = client.runtime();
        target.proveWith(this::renewLease);
    }

    void outwaitFormerRunner() {
        target.unfencedTime().ifPresent(time -> run.sleep(LEASE.plus(time)));
    }

    void add(SinkMessage message) {
        waiting.add(message);
        waitingLength += message.length();
    }

    long waitingLength() {
        return waitingLength;
    }

    long sent() {
        return sent;
    }

    /// It connects also without messages, so that a wrong address or password shows at once.
    void flush() {
        while (!isOpen || !waiting.isEmpty()) deliver(nextBatch());
    }

    private List<SinkMessage> nextBatch() {
        List<SinkMessage> batch = new ArrayList<>();
        long length = 0;
        while (!waiting.isEmpty()
                && (batch.isEmpty() || length + waiting.getFirst().length() <= limit.length())) {
            length += waiting.getFirst().length();
            batch.add(waiting.removeFirst());
        }
        waitingLength -= length;
        if (!batch.isEmpty()) batchNumber++;
        return batch;
    }

    private void deliver(List<SinkMessage> batch) {
        int refusals = 0;
        for (long pause = MIN_PAUSE_MILLIS; ; pause = Math.min(2 * pause, MAX_PAUSE_MILLIS)) {
            try {
                attempt(batch);
                sent += batch.size();
                return;
            } catch (SinkTarget.Failure failure) {
                if (failure instanceof SinkTarget.TooLarge && batch.size() > 1) {
                    limit.wasTooLarge(takeBack(batch));
                    return;
                }
                close();
                // This ends a runner that was fenced, before it fences its successor in turn.
                save(run.job().checkpoint(), failure.note());
                run.sleep(Duration.ofMillis(Math.max(pause, failure.retryAfter.toMillis())));
                if (!(failure instanceof SinkTarget.TooMuch tooMuch)
                        || (tooMuch.isBusy && ++refusals < MAX_BUSY_REFUSALS)) continue;
                if (batch.size() > 1) {
                    limit.wasTooMuch(takeBack(batch));
                    return;
                }
                limit.sizeWasNotTheCause();
            }
        }
    }

    /// Returns its length.
    private long takeBack(List<SinkMessage> batch) {
        long length = batch.stream().mapToLong(SinkMessage::length).sum();
        batch.reversed().forEach(waiting::addFirst);
        waitingLength += length;
        return length;
    }

    private void attempt(List<SinkMessage> batch) {
        run.check();
        if (!isOpen) {
            target.open();
            isOpen = true;
            leaseEndNanos = Long.MIN_VALUE;
        }
        if (batch.isEmpty()) return;
        renewLease();
        long begunNanos = runtime.monotonicNanos();
        target.send(batchNumber, batch);
        limit.wasDelivered(!waiting.isEmpty(), runtime.monotonicNanos() - begunNanos);
    }

    private void renewLease() {
        while (runtime.monotonicNanos() >= leaseEndNanos)
            save(run.job().checkpoint(), run.job().note());
    }

    /// After [#flush]. So a loss shows even while no table changes.
    Optional<JobNote> verify(List<String> topics) {
        try {
            topics.forEach(target::verify);
            return Optional.empty();
        } catch (SinkTarget.Failure failure) {
            return Optional.of(failure.note());
        }
    }

    void save(StandingJob.Checkpoint checkpoint, JobNote problem) {
        long begunNanos = runtime.monotonicNanos();
        run.save(withTopics(checkpoint), problem);
        leaseEndNanos = begunNanos + LEASE.toNanos();
    }

    private StandingJob.Checkpoint withTopics(StandingJob.Checkpoint checkpoint) {
        if (target.partitions().isEmpty()
                || (SinkProgress.of(run.job()).partitions().isEmpty()
                        && !client.seemsActive(Feature.SINK_PARTITIONS))) return checkpoint;
        SinkProgress old = SinkProgress.CODEC.decode(checkpoint.state());
        boolean keepsIds =
                !SinkProgress.of(run.job()).topicIds().isEmpty()
                        || client.seemsActive(Feature.SINK_TOPIC_IDS);
        return new SinkProgress(
                        old.database(),
                        old.sender(),
                        old.delivered(),
                        old.tables(),
                        target.partitions(),
                        old.targetState(),
                        keepsIds ? target.topicIds() : TopicIds.none())
                .checkpoint(SinkDefinition.CODEC.decode(run.job().definition()));
    }

    @Override
    public void close() {
        isOpen = false;
        target.close();
    }
}
