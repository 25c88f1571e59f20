package io.capstan.kafka.store;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.kafka.program.Slot;
import io.capstan.serving.session.User;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// An active topic with its table.
public record Topic(TopicDefinition definition, TableEntry table) {
    public long incarnation() {
        return definition.incarnation();
    }

    public boolean has(int partition) {
        return partition >= 0 && partition < definition.partitions();
    }

    public StepRunner.Place place(int partition, Optional<User> user) {
        return place(partition, user, Consistency.LINEARIZABLE);
    }

    public StepRunner.Place place(int partition, Optional<User> user, Consistency level) {
        return new StepRunner.Place(table, Slot.prefixOf(partition), user, level);
    }

    List<Integer> partitions() {
        return IntStream.range(0, definition.partitions()).boxed().toList();
    }
}
