package io.capstan.sql.session;

import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.table.RowLocations;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.write.RowChange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The primary key of the table row on which a cursor stands. It follows the row when the cursor's
/// transaction changes the key, so that WHERE CURRENT OF neither misses the row nor takes another
/// that has its former key.
final class CurrentRowKey {
    /// The key of a deleted row has only nulls. There is at most one version for each savepoint.
    private record Version(List<@Nullable Object> key, long savepoint) {}

    private final BaseTable table;
    private final List<Version> versions = new ArrayList<>();

    CurrentRowKey(BaseTable table, List<@Nullable Object> fetched) {
        this.table = table;
        versions.add(new Version(fetched, Long.MIN_VALUE));
    }

    List<@Nullable Object> key() {
        return versions.getLast().key();
    }

    /// Whether the change frees the key of another row of the table.
    boolean freesOtherKey(StoredTable changed, RowChange change) {
        if (!table.hasDescendants() && changed.oid() != table.oid()) return false;
        List<@Nullable Object> before = keyOf(changed, change.before());
        return !before.equals(key()) && !before.equals(keyOf(changed, change.after()));
    }

    void rowChanged(StoredTable changed, RowChange change, long savepoint) {
        if (!table.hasDescendants() && changed.oid() != table.oid()) return;
        if (!keyOf(changed, change.before()).equals(key())) return;
        List<@Nullable Object> next = keyOf(changed, change.after());
        if (next.equals(key())) return;
        rollbackTo(savepoint);
        versions.add(new Version(next, savepoint));
    }

    void rollbackTo(long savepoint) {
        while (versions.getLast().savepoint() >= savepoint) versions.removeLast();
    }

    private List<@Nullable Object> keyOf(StoredTable changed, @Nullable Object @Nullable [] row) {
        List<@Nullable Object> key = new ArrayList<>();
        if (row == null) key().forEach(_ -> key.add(null));
        else if (table.hasDescendants())
            Collections.addAll(key, (long) changed.oid(), new RowLocations(changed).of(row));
        else
            changed.primaryIndex()
                    .orElseThrow()
                    .parts()
                    .forEach(part -> key.add(row[part.column()]));
        return key;
    }
}
