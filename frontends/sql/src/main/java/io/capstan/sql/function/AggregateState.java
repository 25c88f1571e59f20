package io.capstan.sql.function;

import org.jspecify.annotations.Nullable;

/// What an aggregate function remembers of the rows that it has seen.
public interface AggregateState {
    void add(Arguments row);

    /// Must not change the state: window functions ask after every row.
    @Nullable Object result();

    /// An estimate of the heap in use. States that grow override it.
    default long sizeBytes() {
        return 64;
    }
}
