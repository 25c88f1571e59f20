package io.capstan.cql.store;

import io.capstan.core.Bytes;
import org.jspecify.annotations.Nullable;

/// Receives the rows of a read, in their order. It must not throw.
@FunctionalInterface
public interface RowVisitor {
    enum Next {
        ROW,
        /// Skips the rest of this partition.
        PARTITION,
        STOP
    }

    /// `row` is null for a partition that has static values but no live row in the slices, unless
    /// the read began within that partition.
    Next visit(Bytes partitionKey, LiveRow statics, @Nullable LiveRow row);
}
