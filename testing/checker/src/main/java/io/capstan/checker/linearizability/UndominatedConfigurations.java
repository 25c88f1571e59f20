package io.capstan.checker.linearizability;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A set of configurations, in insertion order, without those that another one dominates, as far as
/// that is cheap to detect. It never contains the same configuration twice.
final class UndominatedConfigurations {
    /// A new configuration is compared with at most this many of the same state. Beyond that,
    /// dominated ones may remain: more work, same verdict.
    private static final int MAX_COMPARISONS = 64;

    private final long[] reads;
    private final Map<Integer, List<SearchConfiguration>> byState = new LinkedHashMap<>();
    private final Set<SearchConfiguration> met = new LinkedHashSet<>();
    private int size;

    /// @param reads the slots of reads, for [SearchConfiguration#dominates]
    UndominatedConfigurations(long[] reads) {
        this.reads = reads;
    }

    /// Adds the configuration, unless it was added before or another one dominates it; removes
    /// those that it dominates.
    boolean add(SearchConfiguration c) {
        if (!met.add(c)) {
            return false;
        }
        List<SearchConfiguration> rivals =
                byState.computeIfAbsent(c.state, state -> new ArrayList<>());
        int compared = Math.min(rivals.size(), MAX_COMPARISONS);
        for (int i = 0; i < compared; i++) {
            if (rivals.get(i).dominates(c, reads)) {
                return false;
            }
        }
        int before = rivals.size();
        List<SearchConfiguration> first = rivals.subList(0, compared);
        first.removeIf(rival -> c.dominates(rival, reads));
        rivals.add(c);
        size += rivals.size() - before;
        return true;
    }

    int size() {
        return size;
    }

    List<SearchConfiguration> toList() {
        List<SearchConfiguration> all = new ArrayList<>(size);
        byState.values().forEach(all::addAll);
        return all;
    }
}
