package io.capstan.cql.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.cell.Cell;
import org.jspecify.annotations.Nullable;

/// A secondary index; `name` is that of its table in the cluster.
public record StoredIndex(String name, Terms terms) {
    @FunctionalInterface
    public interface Terms {
        /// The term under which this value or row marker makes its row findable; null for none. An
        /// index of a key column has a term for every cell. Static cells have an empty
        /// `clustering`.
        @Nullable Bytes of(Bytes partitionKey, Bytes clustering, Cell cell);
    }
}
