package io.capstan.sql.table.transaction;

import io.capstan.sql.layout.TransientRow;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.WriteCatalogs;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Remembers which tables a transaction has written under which catalog, so that its own changes of
/// the schema cannot falsify what replication slots send.
///
/// A slot reads a commit's rows by the catalog after that commit, unless the commit leaves
/// [WriteCatalogs]. If neither gives the right result, a [WrittenTable] refuses the commit, as for
/// `DELETE FROM january; ALTER TABLE orders DETACH PARTITION january`.
///
/// It also works without publications, since the transaction may yet create the first one.
public final class PublishedWrites {
    public enum Kind {
        /// Also an update of the primary key, which is sent as a deletion and an insert.
        INSERT,
        UPDATE_OR_DELETION,
        /// An update has changed a column.
        NEW_VALUE,
        TRUNCATION
    }

    /// @param edited null for the committed catalog
    /// @param column the number of the column that has a new value, or 0
    record Write(@Nullable SqlCatalog edited, int tableOid, Kind kind, int column) {}

    private final UndoLog undo;
    private final TransactionCatalog schema;
    private final Set<Write> writes = new LinkedHashSet<>();

    /// The storage ids into which it has inserted, also where that was undone.
    private final Set<Integer> insertedInto = new TreeSet<>();

    /// From the storage ids that have [TransientRow]s to the oids of their tables.
    private final Map<Integer, Integer> transientStorage = new TreeMap<>();

    private long transientRows;

    PublishedWrites(UndoLog undo, TransactionCatalog schema) {
        this.undo = undo;
        this.schema = schema;
    }

    public void add(TableDefinition table, Kind kind) {
        add(table, kind, 0);
    }

    /// Updates have changed the columns at these positions.
    public void addNewValues(TableDefinition table, BitSet positions) {
        positions.stream()
                .forEach(i -> add(table, Kind.NEW_VALUE, table.columns().get(i).number()));
    }

    /// A slot sends the values that a rewrite changes, so outside a publication that is a write
    /// too.
    public void addRewrite(TableDefinition table) {
        if (!hasPublications()) return;
        SqlCatalog before = schema.committed();
        List<String> present = namesIncluding(schema.permanentCatalog(), table);
        if (before.object(TableDefinition.class, table.oid())
                .filter(old -> !present.containsAll(namesIncluding(before, old)))
                .isPresent()) add(table, Kind.NEW_VALUE);
    }

    private static List<String> namesIncluding(SqlCatalog catalog, TableDefinition table) {
        return Publication.including(catalog, table).stream().map(Publication::name).toList();
    }

    private void add(TableDefinition table, Kind kind, int column) {
        // Without publications all catalogs publish the same, so a long script need not keep them.
        var write =
                new Write(hasPublications() ? schema.edited() : null, table.oid(), kind, column);
        if (writes.add(write)) undo.addChange(() -> writes.remove(write));
    }

    public boolean hasPublications() {
        return schema.committed().hasPublications() || schema.permanentCatalog().hasPublications();
    }

    public void addInsert(TableDefinition table) {
        add(table, Kind.INSERT);
        if (hasPublications()) insertedInto.add(table.storage().id());
    }

    public boolean hasInserted(TableDefinition table) {
        return insertedInto.contains(table.storage().id());
    }

    /// Returns its number.
    public long addTransientRow(TableDefinition table) {
        int id = table.storage().id();
        if (transientStorage.put(id, table.oid()) == null)
            undo.addChange(() -> transientStorage.remove(id));
        return transientRows++;
    }

    /// Before a commit that changes the schema. Throws if slots could not send its writes.
    public void prepareCommit(Database database) {
        if (!hasPublications() || writeCatalogs().isEmpty()) return;
        // They are stored as differences from the catalog just before this commit.
        schema.lockVersion();
        schema.editCatalog(writeCatalogs().storedIn(schema.catalog(), database.newId()));
    }

    private WriteCatalogs writeCatalogs() {
        var catalogs = new WriteCatalogs(schema.committed());
        for (WrittenTable table : writtenTables())
            table.requireSendableBy(
                    table.writeCatalog()
                            .filter(catalog -> catalogs.tryAdd(table.oid(), catalog))
                            .orElse(table.after()));
        return catalogs;
    }

    private List<WrittenTable> writtenTables() {
        Map<Integer, List<Write>> byTable = new TreeMap<>();
        for (Write write : writes)
            byTable.computeIfAbsent(write.tableOid(), _ -> new ArrayList<>()).add(write);
        return byTable.entrySet().stream()
                .map(each ->
                        new WrittenTable(
                                schema.committed(),
                                schema.permanentCatalog(),
                                each.getKey(),
                                each.getValue(),
                                transientStorageOf(each.getKey())))
                .toList();
    }

    private List<Integer> transientStorageOf(int tableOid) {
        return transientStorage.entrySet().stream()
                .filter(each -> each.getValue() == tableOid)
                .map(Map.Entry::getKey)
                .toList();
    }
}
