package io.capstan.sqlstore.sink;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.catalog.StandingJob;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The system to which one run of a sink sends. Only one thread uses it, and it connects in
/// [#open].
public interface SinkTarget extends AutoCloseable {
    /// Its message has no credential and no row.
    sealed class Failure extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final Duration retryAfter;
        private final boolean isBlocked;

        public Failure(String message) {
            this(JobNote.of(message));
        }

        public Failure(JobNote note) {
            this(note, Duration.ZERO);
        }

        public Failure(JobNote note, Duration retryAfter) {
            super(note.text());
            isBlocked = note.isBlocked();
            this.retryAfter = retryAfter;
        }

        public JobNote note() {
            return new JobNote(String.valueOf(getMessage()), isBlocked);
        }
    }

    /// The target has taken nothing of the batch, but may take smaller ones.
    final class TooLarge extends Failure {
        private static final long serialVersionUID = 1L;

        public TooLarge(String message) {
            super(JobNote.blocked(message));
        }
    }

    /// The target was too slow or too busy for the batch. It may have taken some of it, and gets
    /// the messages again in smaller batches.
    final class TooMuch extends Failure {
        private static final long serialVersionUID = 1L;

        /// Whether it has said so at once. It may then limit requests, whatever their size.
        final boolean isBusy;

        public TooMuch(String message, Duration retryAfter) {
            this(message, retryAfter, false);
        }

        public TooMuch(String message, Duration retryAfter, boolean isBusy) {
            super(JobNote.of(message), retryAfter);
            this.isBusy = isBusy;
        }
    }

    @FunctionalInterface
    interface Factory {
        /// Refuses what is malformed or not allowed with a
        /// [io.capstan.client.net.CapstanException].
        SinkTarget of(StandingJob job, Bytes secret);
    }

    /// Connects, also after [#close]. If the target can, it accepts nothing from earlier
    /// connections of this sink afterwards.
    void open();

    /// By topic, over how many partitions it spreads the keys. It has those of the job's
    /// checkpoint, and after [#open] all. So added partitions move no key away from its earlier
    /// messages.
    default SortedMap<String, Integer> partitions() {
        return new TreeMap<>();
    }

    /// Those of the job's checkpoint, and after [#open] all that the target has.
    default TopicIds topicIds() {
        return TopicIds.none();
    }

    /// If it cannot: for how long after [#send] was called the target may still process the
    /// messages.
    Optional<Duration> unfencedTime();

    /// Returns once the target has all messages. After a [Failure] it may have some, and they are
    /// sent again, with the same number unless the batch is divided.
    void send(long batchNumber, List<SinkMessage> messages);

    /// A target that needs several requests for a batch runs `proof` before each, and its
    /// [#unfencedTime] counts from there. The proof throws if another runner has taken over.
    default void proveWith(Runnable proof) {}

    /// Whether consumers get a message only once a checkpoint after it is saved. Then none is
    /// repeated.
    default boolean publishesAtCheckpoints() {
        return false;
    }

    /// What a checkpoint after all sent messages stores for it.
    default Bytes state() {
        return Bytes.EMPTY;
    }

    /// That checkpoint is saved.
    default void publish() {}

    /// Throws a [Failure] if it finds that the target has lost what was sent to the topic.
    default void verify(String topic) {}

    @Override
    void close();
}
