package io.capstan.sql.table.statistics;

import java.util.LinkedHashMap;
import java.util.Map;

/// What an open transaction has changed in its tables, and found out about its own rows, by their
/// oids. Once a savepoint shares it, a change makes a copy.
public final class PendingStatistics {
    /// The changes since the table's entry in `analyses`, if it has one.
    final Map<Integer, Changes> changes;

    final Map<Integer, Analysis> analyses;
    private boolean isShared;

    PendingStatistics() {
        changes = new LinkedHashMap<>();
        analyses = new LinkedHashMap<>();
    }

    private PendingStatistics(PendingStatistics origin) {
        changes = new LinkedHashMap<>(origin.changes);
        analyses = new LinkedHashMap<>(origin.analyses);
    }

    PendingStatistics share() {
        isShared = true;
        return this;
    }

    PendingStatistics with(int oid, Changes more) {
        PendingStatistics own = unshared();
        own.changes.merge(oid, more, Changes::plus);
        return own;
    }

    PendingStatistics with(Analysis analysis) {
        PendingStatistics own = unshared();
        own.changes.remove(analysis.table().oid());
        own.analyses.put(analysis.table().oid(), analysis);
        return own;
    }

    private PendingStatistics unshared() {
        return isShared ? new PendingStatistics(this) : this;
    }

    boolean concerns(int oid) {
        return changes.containsKey(oid) || analyses.containsKey(oid);
    }

    boolean isEmpty() {
        return changes.isEmpty() && analyses.isEmpty();
    }
}
