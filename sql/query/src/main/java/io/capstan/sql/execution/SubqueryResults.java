package io.capstan.sql.execution;

import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.type.Values;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The latest results of a correlated subquery, by the outer values that it reads.
final class SubqueryResults {
    /// With more than this, all are forgotten.
    private static final long MAX_BYTES = 128 << 10;

    private final Map<List<@Nullable Object>, Optional<Object>> results = new LinkedHashMap<>();
    private final MemoryBudget memory;
    private Object settings = "";

    SubqueryResults(MemoryBudget memory) {
        this.memory = memory;
    }

    /// Forgets the results that were computed under other settings.
    void follow(Object presentSettings) {
        if (!settings.equals(presentSettings)) forget();
        settings = presentSettings;
    }

    private void forget() {
        results.clear();
        memory.releaseAll();
    }

    @Nullable Object get(@Nullable Object[] outerValues, Supplier<@Nullable Object> run) {
        for (Object value : outerValues) {
            if (!isExact(value)) return run.get();
        }
        List<@Nullable Object> key = Arrays.asList(outerValues);
        Optional<Object> known = results.get(key);
        if (known != null) return known.orElse(null);
        Object result = run.get();
        if (Values.isLarge(result)) return result;
        if (memory.reservedBytes() > Math.min(MAX_BYTES, memory.freeBytes() / 8)) forget();
        memory.reserveHashEntry(outerValues);
        memory.adjust(Values.sizeBytes(result));
        results.put(key, Optional.ofNullable(result));
        return result;
    }

    /// Whether the value is small, and `equals` tells it from all that look different.
    private static boolean isExact(@Nullable Object value) {
        return value == null
                || value instanceof Boolean
                || value instanceof UUID
                || ((value instanceof Number || value instanceof String) && !Values.isLarge(value));
    }
}
