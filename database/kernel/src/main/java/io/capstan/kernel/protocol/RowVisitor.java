package io.capstan.kernel.protocol;

import io.capstan.core.Bytes;
import io.capstan.core.request.Row;

/// Receives the rows of a scan one by one; each method returns whether the scan goes on.
@FunctionalInterface
public interface RowVisitor {
    boolean row(Row row);

    /// The scan passes over a deleted row. It jumps over many of them at once where it knows where
    /// they end, and reports only the others.
    default boolean deletedRow(Bytes routingKey) {
        return true;
    }
}
