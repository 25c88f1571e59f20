package io.capstan.sql.table.transaction;

import io.capstan.sql.store.KvException;
import java.util.Optional;

/// Where a query reads the tables for which it accepts less than `linearizable`. It takes the first
/// route that suits it, and starts again with a later one if that fails.
enum ReadRoute {
    /// A few reads of one unchanged shard at the nearest replica that can prove the first level.
    NEAREST,
    /// The snapshot of a second ago, which followers can answer.
    FOLLOWERS,
    /// The ordinary snapshot, unless a leader is silent for a second.
    PROMPT_LEADERS,
    /// Any replicas that can prove one of the levels. Each shard is consistent only by itself.
    ANY_REPLICAS,
    /// The ordinary snapshot, as for any other statement.
    LEADERS;

    boolean hasSnapshot() {
        return this != NEAREST && this != ANY_REPLICAS;
    }

    /// Empty if the route is not the cause of this failure.
    Optional<ReadRoute> after(KvException failure) {
        boolean isSilence = failure.kind() == KvException.Kind.UNAVAILABLE;
        return Optional.ofNullable(
                switch (this) {
                    case NEAREST -> FOLLOWERS;
                    case FOLLOWERS -> isSilence ? ANY_REPLICAS : PROMPT_LEADERS;
                    case PROMPT_LEADERS -> isSilence ? ANY_REPLICAS : null;
                    case ANY_REPLICAS ->
                            failure.kind() == KvException.Kind.EXPECTATION_FAILED ? null : LEADERS;
                    case LEADERS -> null;
                });
    }
}
