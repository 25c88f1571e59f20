package io.capstan.backup.log;

import io.capstan.core.id.TableId;
import io.capstan.core.time.HybridTime;
import java.util.Set;

/// The tables without isolation that were due to be saved at some time.
///
/// @param supplements how many the last backup had then
public record UnsavedTables(HybridTime time, Set<TableId> ids, int supplements) {
    public static final UnsavedTables NONE = new UnsavedTables(HybridTime.ZERO, Set.of(), 0);

    /// Whether what was saved at this time cannot have settled the matter.
    public boolean remainAfter(HybridTime saved) {
        return !ids.isEmpty() && time.isAfter(saved);
    }
}
