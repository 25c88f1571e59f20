package io.capstan.core.statistics;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Lists in the order of a key of their elements, which take less memory than maps.
final class SortedLists {
    private SortedLists() {}

    /// An unmodifiable list; the same one if it is that and sorted already.
    static <T, K extends Comparable<K>> List<T> sorted(List<T> any, Function<T, K> key) {
        for (int i = 1; i < any.size(); i++)
            if (key.apply(any.get(i - 1)).compareTo(key.apply(any.get(i))) > 0)
                return List.copyOf(any.stream().sorted(Comparator.comparing(key)).toList());
        return List.copyOf(any);
    }

    static <T, K extends Comparable<K>> Optional<T> find(
            List<T> sorted, Function<T, K> key, K wanted) {
        int low = 0;
        int high = sorted.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = key.apply(sorted.get(middle)).compareTo(wanted);
            if (order == 0) return Optional.of(sorted.get(middle));
            if (order < 0) low = middle + 1;
            else high = middle - 1;
        }
        return Optional.empty();
    }
}
