package io.capstan.sql.ddl;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.table.available.AvailableWrites;
import io.capstan.sql.table.transaction.PublishedWrites;
import io.capstan.sql.table.write.TruncateTriggers;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// TRUNCATE gives tables new, empty storage. The old rows are removed later, so it takes the same
/// time for any number of rows.
record Truncation(SchemaEdit edit) {
    void run(Ddl.Truncate truncate) {
        List<TableDefinition> tables = withChildren(truncate);
        tables.forEach(table -> edit.requireNoDeferredChecks(table, "TRUNCATE"));
        var triggers = new TruncateTriggers(tables, edit.context());
        if (!triggers.isEmpty()) {
            // This checks the rights, and ends an attempt without the catalog's lock, before a
            // trigger fires.
            tables.forEach(edit::put);
            triggers.fireBefore();
        }
        for (TableDefinition named : tables) {
            TableDefinition table = edit.table(named.oid());
            edit.put(table.hasCells() ? emptied(table) : edit.withNewStorage(table));
            edit.context()
                    .transaction()
                    .publishedWrites()
                    .add(table, PublishedWrites.Kind.TRUNCATION);
            countIfPublished(table, truncate.restartIdentity());
            if (!truncate.restartIdentity()) continue;
            for (SequenceDefinition sequence : edit.catalog().sequencesOf(table.oid()))
                edit.put(sequence.restarted(edit.newId(), sequence.options().start()));
        }
        edit.markStorageCurrent();
        if (triggers.isEmpty()) return;
        new StorageUpdate(edit).run();
        triggers.fireAfter();
        edit.markStorageCurrent();
    }

    /// Other statements give a table new storage too, so that cannot tell a subscriber.
    private void countIfPublished(TableDefinition table, boolean restarts) {
        if (Publication.including(edit.catalog(), table).isEmpty()) return;
        long all = Publication.truncations(edit.catalog(), table.oid()) + 1;
        long restarting = Publication.restarts(edit.catalog(), table.oid()) + (restarts ? 1 : 0);
        new PublicationUpkeep(edit)
                .note(
                        ObjectProperty.TRUNCATIONS,
                        table,
                        List.of(Long.toString(all), Long.toString(restarting)));
    }

    /// A node that has not heard of the new storage would go on writing the old one.
    private TableDefinition emptied(TableDefinition available) {
        // This checks the rights before any writer stops.
        edit.put(available);
        return AvailableWrites.of(edit.context().transaction())
                        .stopped()
                        .waitsForWritersOf(available)
                ? new AvailableTables(edit).withNewKeyspace(available)
                : edit.withNewStorage(available);
    }

    private List<TableDefinition> withChildren(Ddl.Truncate truncate) {
        List<TableDefinition> tables =
                new ArrayList<>(
                        truncate.tables().stream().flatMap(this::named).distinct().toList());
        for (int i = 0; i < tables.size(); i++) {
            for (SqlCatalog.Reference reference :
                    edit.catalog().referencesToRowsOf(tables.get(i))) {
                TableDefinition child = reference.child();
                if (tables.contains(child)) continue;
                if (!truncate.cascade()) throw referenced(tables.get(i), child);
                edit.notice(Notice.of("truncate cascades to table \"" + child.name() + "\""));
                tables.add(child);
            }
        }
        return tables;
    }

    private Stream<TableDefinition> named(QualifiedName name) {
        TableDefinition table = edit.requireTable(name);
        if (!name.only()) return edit.catalog().withDescendants(table).stream();
        if (!table.isPartitioned()) return Stream.of(table);
        throw new SqlException(
                        SqlState.WRONG_OBJECT_TYPE, "cannot truncate only a partitioned table")
                .withHint(
                        "Do not specify the ONLY keyword, or use TRUNCATE ONLY on the partitions directly.");
    }

    private static SqlException referenced(TableDefinition parent, TableDefinition child) {
        return new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "cannot truncate a table referenced in a foreign key constraint")
                .withDetail(
                        SqlErrors.format(
                                "Table \"%s\" references \"%s\".", child.name(), parent.name()))
                .withHint("Name both tables, or use TRUNCATE ... CASCADE.");
    }
}
