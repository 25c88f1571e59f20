package io.capstan.sql.table.available;

import io.capstan.core.Bytes;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.cell.CellIndex;
import io.capstan.sql.cell.ReferenceNotes;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.cell.RowEdit;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvTransaction;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The available parents that a transaction has found for its children. Its commit puts them into
/// the [ReferenceNotes].
final class FoundParents {
    /// `key` is SQL's, and `insertion` the timestamp of its marker.
    private record Parent(Bytes key, long insertion) {}

    /// By the prefixes of their children's entries. Only rollbacks to savepoints can make them more
    /// than a transaction has rows; further ones count as unknown.
    private final Map<Bytes, Parent> byPrefix = new TreeMap<>();

    void add(Bytes prefix, RowEdit parent) {
        if (byPrefix.size() < KvTransaction.MAX_ROWS || byPrefix.containsKey(prefix))
            byPrefix.put(
                    prefix, new Parent(parent.key(), ReferenceNotes.insertionOf(parent.seen())));
    }

    /// `isAllowed` says whether the node knows that the cluster's version has notes.
    List<AvailableWrites.Change> withNotes(
            List<AvailableWrites.Change> changes, SqlCatalog catalog, boolean isAllowed) {
        Map<Bytes, Long> ownInsertions = new TreeMap<>();
        for (AvailableWrites.Change change : changes)
            if (RowCells.marker(change.write().cells()) != null)
                ownInsertions.put(
                        change.edit().key(), ReferenceNotes.insertionOf(change.write().cells()));
        return changes.stream()
                .map(change ->
                        isAllowed || ReferenceNotes.areIn(change.edit().seen())
                                ? withNotes(change, catalog, ownInsertions)
                                : change)
                .toList();
    }

    private AvailableWrites.Change withNotes(
            AvailableWrites.Change change, SqlCatalog catalog, Map<Bytes, Long> ownInsertions) {
        TableDefinition table = change.format().table();
        Cells notes = Cells.NONE;
        for (ForeignKey key : table.foreignKeys()) {
            if (!catalog.table(key.parentOid()).hasCells()) continue;
            Bytes prefix =
                    CellIndex.of(table, key)
                            .writtenPrefix(change.edit().key(), change.write())
                            .orElse(null);
            if (prefix == null) continue;
            Parent parent = byPrefix.get(prefix);
            long insertion =
                    parent == null
                            ? ReferenceNotes.UNKNOWN
                            : ownInsertions.getOrDefault(parent.key, parent.insertion);
            notes =
                    notes.merge(
                            new ReferenceNotes(change.format(), key)
                                    .goingWith(change.edit(), change.write().cells(), insertion));
        }
        return new AvailableWrites.Change(
                change.format(), change.edit(), change.write().with(notes));
    }
}
