package io.capstan.operatorsim.application;

import java.util.Optional;
import java.util.SortedMap;

/// A program that mirrors a table from its changes. Between two calls it keeps only its position.
public interface ChangeReader {
    /// Applies the changes that are there now; the first call begins with all rows. Returns the
    /// product's reason if that refuses to continue from the position.
    Optional<String> advance(SortedMap<Integer, Long> mirror);

    /// Whether its position is a time, and nothing that the product has issued.
    default boolean keepsOnlyTime() {
        return false;
    }
}
