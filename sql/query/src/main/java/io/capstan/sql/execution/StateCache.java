package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Keeps what an operator has built, for as long as the outer values that it depends on stay the
/// same. Without such values, that is the whole execution.
public record StateCache(SlotList dependencies, int stateSlot, int memorySlot) {
    private static final class Entry {
        final @Nullable Object[] dependencies;
        final Object state;

        Entry(@Nullable Object[] dependencies, Object state) {
            this.dependencies = dependencies;
            this.state = state;
        }
    }

    /// Null if it would have to be built.
    @Nullable Object peek(Execution execution) {
        return execution.get(stateSlot) instanceof Entry entry
                        && dependencies.unchangedSince(execution, entry.dependencies)
                ? entry.state
                : null;
    }

    <T> T get(Execution execution, Class<T> type, Function<MemoryBudget, T> build) {
        Object kept = peek(execution);
        if (kept != null) return type.cast(kept);
        execution.set(stateSlot, null);
        T state = build.apply(execution.renewMemory(memorySlot));
        execution.set(stateSlot, new Entry(dependencies.save(execution), state));
        return state;
    }
}
