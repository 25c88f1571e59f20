package io.capstan.sql.cell;

import io.capstan.sql.store.Slots;
import org.jspecify.annotations.Nullable;

/// The commit or load that turns rows into cells.
///
/// @param random decides between writes with equal timestamps, in the same way for all their
///   columns
/// @param slots null if it writes only base cells, as loads do and all before cluster version 15
public record CellWriter(long unixNanos, int random, @Nullable Slots slots) {
    long unixSeconds() {
        return unixNanos / 1_000_000_000;
    }
}
