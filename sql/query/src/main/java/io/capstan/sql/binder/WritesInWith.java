package io.capstan.sql.binder;

import io.capstan.sql.execution.HeldRows;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.relation.Relation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Orders the writes of a WITH clause. Those whose rows are read run before the main statement. As
/// in PostgreSQL the others follow it, the last one first.
///
/// One that may free a key for an INSERT of the statement runs early all the same: PostgreSQL would
/// report a duplicate, but programs for Capstan rely on it.
public final class WritesInWith {
    private final SequencedMap<Integer, WriteInWith> bySlot = new LinkedHashMap<>();
    private final List<Integer> readSlots = new ArrayList<>();
    private final List<Integer> lateSlots = new ArrayList<>();
    private final List<Relation> searchedTargets = new ArrayList<>();
    private final List<Integer> awaitedOids = new ArrayList<>(0);

    void add(int slot, WriteInWith write) {
        bySlot.put(slot, write);
    }

    void noteRead(int slot) {
        readSlots.add(slot);
    }

    public List<WriteInWith> all() {
        return List.copyOf(bySlot.values());
    }

    boolean isEmpty() {
        return bySlot.isEmpty();
    }

    /// The caller promises to end each run with [#runLate]. `main` is null for a query.
    public void postponeUnread(@Nullable WriteInWith main) {
        if (isEmpty()) return;
        List<WriteInWith> all = new ArrayList<>(bySlot.values());
        if (main != null) all.add(main);
        all.forEach(write -> write.searchedTarget().ifPresent(searchedTargets::add));
        bySlot.reversed()
                .forEach((slot, write) -> {
                    int freed = write.searchedTarget().map(Relation::oid).orElse(0);
                    if (!readSlots.contains(slot)
                            && (freed == 0
                                    || all.stream()
                                            .noneMatch(other -> other.needsKeysIn() == freed)))
                        lateSlots.add(slot);
                });
    }

    /// A part must not find the rows that the routines of an earlier one have written there.
    public List<Relation> searchedTargets() {
        return searchedTargets;
    }

    void runEarly(Execution execution) {
        if (isEmpty()) return;
        bySlot.forEach((slot, write) -> {
            if (!lateSlots.contains(slot)) execution.set(slot, new HeldRows(write.run(execution)));
        });
    }

    public void runLate(Execution execution) {
        if (isEmpty()) return;
        for (int slot : lateSlots) {
            var _ = Objects.requireNonNull(bySlot.get(slot)).run(execution);
        }
    }

    void noteWaitingLock(Relation table) {
        awaitedOids.add(table.oid());
    }

    /// Whether a query may wait for rows of a table in which a write searches. `main` is null for a
    /// query.
    public boolean searchAwaitedRows(@Nullable WriteInWith main) {
        return !awaitedOids.isEmpty()
                && Stream.concat(bySlot.values().stream(), Stream.ofNullable(main))
                        .flatMap(write -> write.searchedTarget().stream())
                        .anyMatch(target -> awaitedOids.contains(target.oid()));
    }
}
