package io.capstan.sql.function;

import io.capstan.core.Invariant;
import org.jspecify.annotations.Nullable;

/// What an aggregate function remembers of the rows that it has seen.
public interface AggregateState {
    /// Called once, before any row.
    default void begin(ResolvedCall call, FunctionContext context) {}

    void add(Arguments row);

    /// Must not change the state: window functions ask after every row.
    @Nullable Object result();

    /// Whether the rows can be added to several states, in any order, and these be merged, with
    /// exactly the same result.
    default boolean isMergeable() {
        return false;
    }

    /// Values that stand for the rows so far. They travel between nodes: never change their
    /// meaning.
    default @Nullable Object[] partial() {
        throw Invariant.violation("%s has no partial state", this);
    }

    /// Adds the rows that the [#partial] of another state stands for.
    default void merge(Arguments partial) {
        throw Invariant.violation("%s has no partial state", this);
    }

    /// An estimate of the heap in use. States that grow override it.
    default long sizeBytes() {
        return 64;
    }
}
