package io.capstan.core.access;

import io.capstan.core.time.HybridTime;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// What nodes keep about the past of [Roles].
///
/// @param times by role, and then by right: see [RoleTimes]
/// @param undecided by name
public record RoleHistory(
        SortedMap<String, SortedMap<String, HybridTime>> times,
        SortedMap<String, UndecidedChange> undecided) {
    public static final RoleHistory NONE = new RoleHistory(new TreeMap<>(), new TreeMap<>());

    public RoleHistory {
        times = Collections.unmodifiableSortedMap(new TreeMap<>(times));
        undecided = Collections.unmodifiableSortedMap(new TreeMap<>(undecided));
    }

    public SortedMap<String, HybridTime> timesOf(String role) {
        return times.getOrDefault(role, Collections.emptySortedMap());
    }
}
