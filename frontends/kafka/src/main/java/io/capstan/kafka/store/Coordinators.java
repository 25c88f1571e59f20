package io.capstan.kafka.store;

import io.capstan.client.Promise;
import io.capstan.client.gateway.KafkaDescription;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.kafka.program.Slot;
import io.capstan.kafka.program.Step;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.store.OwnTable;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The table of groups and transactional ids.
public final class Coordinators {
    /// The name of a group or transactional id is part of keys, together with those of members and
    /// topics.
    private static final int MAX_NAME_BYTES = 1_024;

    private final GatewayNode node;
    private final StepRunner steps;
    private final OwnTable table;
    private @Nullable Promise<TableEntry> creation;

    Coordinators(GatewayNode node, StepRunner steps) {
        this.node = node;
        this.steps = steps;
        table = new OwnTable(node, KafkaDescription.COORDINATORS, 1);
    }

    public static boolean isValidName(String name) {
        return Bytes.utf8(name).length() <= MAX_NAME_BYTES;
    }

    /// Empty unless this node knows of the table.
    public Optional<TableEntry> known() {
        return node.view().table(table.name());
    }

    /// The first step creates the table.
    public Promise<StepRunner.Place> place(Bytes prefix, Consistency level) {
        Optional<TableEntry> known = known();
        if (known.isEmpty() && creation == null)
            creation = table.ensure().always(() -> creation = null);
        return known.map(Promise::of)
                .orElseGet(() -> Objects.requireNonNull(creation))
                .map(entry -> new StepRunner.Place(entry, prefix, Optional.empty(), level));
    }

    /// Runs the step for the group or transactional id with this name.
    public <R> Promise<R> run(String name, Step<R> step) {
        return runAt(Slot.coordinatorOf(name), Consistency.LINEARIZABLE, step);
    }

    public <R> Promise<R> runAt(Bytes prefix, Consistency level, Step<R> step) {
        return place(prefix, level).then(place -> steps.run(place, step));
    }

    /// Passes what all slots list to `visitor`, page by page. `page` lists what follows a name, and
    /// nothing after the last.
    public <T> Promise<?> list(
            Consistency level,
            Function<String, Step<List<T>>> page,
            Function<T, String> nameOf,
            Function<List<T>, Promise<?>> visitor) {
        return Promise.all(
                IntStream.range(0, Slot.COORDINATORS).mapToObj(Slot::prefixOf).toList(),
                prefix -> {
                    String[] after = {""};
                    return Promise.until(() ->
                            runAt(prefix, level, page.apply(after[0]))
                                    .then(found -> {
                                        if (found.isEmpty()) return Promise.of(true);
                                        after[0] = nameOf.apply(found.getLast());
                                        return visitor.apply(found).map(_ -> false);
                                    }));
                });
    }
}
