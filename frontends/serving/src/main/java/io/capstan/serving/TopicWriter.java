package io.capstan.serving;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.serving.cluster.GatewayLoop;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;

/// How one run of a sink writes to the cluster's own topics. It stages messages, saves the [#state]
/// in its checkpoint, and publishes them. Only for the event loop, one call at a time. After a
/// failure the run must end.
///
/// Invariant: consumers get a staged message exactly once if a checkpoint has a state from after
/// it, and otherwise never.
public interface TopicWriter {
    /// The Kafka gateway provides it, also on a node without that port.
    interface Factory {
        GatewayLoop loop();

        TopicWriter writerOf(Run run);
    }

    /// What a writer needs to know of its sink.
    ///
    /// @param number greater than that of every earlier run of the sink
    /// @param topics each with a number that rises when the topic gets all rows anew
    /// @param state from the last checkpoint; empty at first
    /// @param requireCreatable throws if the sink may not create this topic
    /// @param resyncCommand what sends the tables of these topics anew
    record Run(
            long sink,
            long number,
            SortedMap<String, Long> topics,
            Bytes state,
            Consumer<String> requireCreatable,
            Function<Collection<String>, String> resyncCommand) {}

    /// A tombstone has no value.
    record Message(String topic, Bytes key, Optional<Bytes> value, boolean isForAllPartitions) {}

    /// A problem that does not pass by itself.
    final class Blocked extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public Blocked(String message) {
            super(message);
        }
    }

    /// Creates missing topics, fences earlier runs, and publishes or deletes what those have
    /// staged.
    Promise<?> open();

    Promise<?> stage(List<Message> messages);

    Bytes state();

    /// Call it once the latest [#state] is saved.
    Promise<?> publish();

    /// Fails if the topic has lost its messages. It also notices added partitions and changed
    /// configs.
    Promise<?> verify(String topic);

    /// Tries to delete what will never be published. Nobody waits for that.
    void close();
}
