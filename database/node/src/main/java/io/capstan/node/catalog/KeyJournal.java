package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// The keys of the latest changes, each with a number that never falls, such as a log index.
///
/// Invariant: it has every change whose number is greater than `completeAfter`.
final class KeyJournal {
    /// Older changes are forgotten, and whoever has missed them reads everything.
    static final int MAX_CHANGES = 16_384;

    private record Change(long number, Bytes key) {}

    private final ArrayDeque<Change> changes = new ArrayDeque<>();
    private long completeAfter;

    void add(long number, Bytes key) {
        if (changes.size() == MAX_CHANGES) completeAfter = changes.removeFirst().number;
        changes.addLast(new Change(number, key.compact()));
    }

    /// The changes up to this number are not known one by one.
    void skipTo(long number) {
        changes.clear();
        completeAfter = number;
    }

    /// Empty if some of them are not known. Its cost is that of the changes that it returns.
    Optional<SortedSet<Bytes>> keysAfter(long number) {
        if (number < completeAfter) return Optional.empty();
        SortedSet<Bytes> keys = new TreeSet<>();
        for (Change change : changes.reversed()) {
            if (change.number <= number) break;
            keys.add(change.key);
        }
        return Optional.of(keys);
    }
}
