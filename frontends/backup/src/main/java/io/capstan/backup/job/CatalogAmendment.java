package io.capstan.backup.job;

import io.capstan.backup.cluster.SavedSqlCatalog;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.format.BackupWriter;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.store.BackupLocation;
import io.capstan.core.catalog.TableEntry;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Makes the catalog of a saved database fit the rows of its tables without isolation, which the
/// backup has read later.
///
/// @param later the catalog after those rows were read, and the last ones of dropped tables
record CatalogAmendment(
        StoredCatalog saved, List<StoredCatalog> later, List<UnversionedRows> tables) {
    /// Empty if the table is no database that needs one.
    static Optional<CatalogAmendment> of(
            TableEntry main,
            Map<String, SavedTable> backup,
            BackupLocation target,
            Snapshot snapshot) {
        if (!SavedSqlCatalog.isIn(main.name())) return Optional.empty();
        StoredCatalog saved =
                SavedSqlCatalog.read(
                        Objects.requireNonNull(backup.get(main.name())).read(target), main.name());
        if (saved.stage() == StoredCatalog.Stage.OVERWRITING
                || withoutTransactions(saved).findAny().isEmpty()) return Optional.empty();
        StoredCatalog present = snapshot.presentCatalog(main);
        List<StoredCatalog> later = new ArrayList<>(List.of(present));
        List<UnversionedRows> tables = UnversionedRows.between(saved.catalog(), present.catalog());
        // Nobody can write between the time of an undo and the drops of its restore.
        if (snapshot.isTimeChosen() && saved.stage() == StoredCatalog.Stage.OPEN)
            for (TableDefinition old : withoutTransactions(saved).toList()) {
                if (present.catalog().entry(old.oid()).isPresent()
                        || !backup.containsKey(old.storage().keyspace().name())) continue;
                later.add(snapshot.lastCatalogWith(main, old.oid()));
                SqlCatalog last = later.getLast().catalog();
                tables.add(new UnversionedRows(saved.catalog(), old, last, last.table(old.oid())));
            }
        return Optional.of(new CatalogAmendment(saved, later, tables));
    }

    private static Stream<TableDefinition> withoutTransactions(StoredCatalog stored) {
        return stored.catalog().tables().stream()
                .filter(table -> !table.storage().keyspace().transactional());
    }

    /// Why the rows of these keyspaces need a newer catalog.
    Optional<String> inconsistency(Set<String> keyspaces) {
        List<String> matching =
                tables().stream()
                        .filter(UnversionedRows::matchExactly)
                        .map(UnversionedRows::keyspace)
                        .toList();
        return withoutTransactions(saved)
                .filter(table ->
                        keyspaces.contains(table.storage().keyspace().name())
                                && !matching.contains(table.storage().keyspace().name()))
                .findFirst()
                .map(table ->
                        "table "
                                + table.name()
                                + " of "
                                + saved.keyspace()
                                + " was altered or dropped");
    }

    /// Adds a layer to the main table in `backup`, and removes the tables whose rows do not fit.
    List<Gap> apply(Map<String, SavedTable> backup, BackupWriter writer) {
        List<Gap> gaps = new ArrayList<>();
        StoredCatalog amended = withLaterCounters();
        for (UnversionedRows rows : tables()) {
            if (rows.matchExactly()) continue;
            if (rows.fit() && backup.containsKey(rows.keyspace())) {
                amended = amended.with(amended.catalog().with(rows.definition()));
                continue;
            }
            backup.remove(rows.oldKeyspace());
            if (!rows.now().storage().keyspace().transactional()) backup.remove(rows.keyspace());
            gaps.add(
                    new Gap(
                            saved.keyspace(),
                            false,
                            "table "
                                    + rows.name()
                                    + " of "
                                    + saved.keyspace()
                                    + " is left out: it keeps no old versions, and its present rows may not fit the definition that it had"));
        }
        SavedTable main = Objects.requireNonNull(backup.get(saved.keyspace()));
        backup.put(main.name(), SavedSqlCatalog.amend(main, saved, amended, writer));
        return gaps;
    }

    /// Amends only the sequences and the next id.
    void applyCounters(Map<String, SavedTable> backup, BackupWriter writer) {
        backup.computeIfPresent(
                saved.keyspace(),
                (_, main) -> SavedSqlCatalog.amend(main, saved, withLaterCounters(), writer));
    }

    private StoredCatalog withLaterCounters() {
        return later.stream().reduce(saved, StoredCatalog::withFurtherCountersOf);
    }
}
