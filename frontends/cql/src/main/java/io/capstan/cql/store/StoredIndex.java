package io.capstan.cql.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.cell.Cell;
import org.jspecify.annotations.Nullable;

/// A secondary index; `name` is that of its table in the cluster.
///
/// @param joinsElements whether all elements of a collection share a cell of an entry, because ever
///   new ones can have the same term
public record StoredIndex(String name, boolean joinsElements, Terms terms) {
    public StoredIndex(String name, Terms terms) {
        this(name, false, terms);
    }

    @FunctionalInterface
    public interface Terms {
        /// The term under which this value or row marker makes its row findable; null for none. An
        /// index of a key column has a term for every cell. Static cells have an empty
        /// `clustering`.
        @Nullable Bytes of(Bytes partitionKey, Bytes clustering, Cell cell);
    }
}
