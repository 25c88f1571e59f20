package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.SavedSqlCatalog;
import io.capstan.backup.format.BackupWriter;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.row.RowCursor;
import io.capstan.backup.row.SavedRow;
import io.capstan.backup.store.BackupLocation;
import io.capstan.core.shard.Partitioning;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.LargeObject;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/// A saved SQL database with all definitions, but with the rows of only one table and its
/// partitions.
///
/// @param tables the keyspaces; their files are in the scratch location
public record TableExtract(SqlCatalog catalog, TableDefinition table, List<SavedTable> tables) {
    /// `keyspaces` are those of the database whose main one is `main`.
    public static TableExtract of(
            BackupLocation files,
            List<SavedTable> keyspaces,
            String main,
            Function<SqlCatalog, TableDefinition> choose,
            BackupLocation scratch) {
        SavedTable first =
                keyspaces.stream()
                        .filter(each -> each.name().equals(main))
                        .findFirst()
                        .orElseThrow();
        SqlCatalog catalog = SavedSqlCatalog.read(first.read(files), main).catalog();
        TableDefinition table = choose.apply(catalog);
        Set<Integer> storage = new TreeSet<>(List.of(0));
        Set<String> used = new TreeSet<>(List.of(main));
        for (TableDefinition each : catalog.withDescendants(table)) {
            storage.addAll(each.storageIds());
            storage.add(StorageKeys.chunksOf(each.storage().id()));
            used.add(each.storage().keyspace().name());
        }
        if (!columnsOfOids(table).isEmpty())
            storage.addAll(
                    List.of(LargeObject.STORAGE_ID, StorageKeys.chunksOf(LargeObject.STORAGE_ID)));
        if (!keyspaces.stream().map(SavedTable::name).toList().containsAll(used))
            throw new BackupException(
                    "the backup lacks rows of table %s; use another backup or time", table.name());
        var writer = new BackupWriter(scratch, "table", 0);
        return new TableExtract(
                catalog,
                table,
                keyspaces.stream()
                        .filter(each -> used.contains(each.name()))
                        .map(each -> copy(each, files, storage, writer))
                        .toList());
    }

    /// Those that can name large objects.
    public static List<TableColumn> columnsOfOids(TableDefinition table) {
        return table.columns().stream()
                .filter(column ->
                        (column.type().isArray() ? column.type().element() : column.type()).kind()
                                == SqlType.OID.kind())
                .toList();
    }

    private static SavedTable copy(
            SavedTable keyspace, BackupLocation files, Set<Integer> storage, BackupWriter writer) {
        Partitioning partitioning = keyspace.partitioning();
        RowCursor rows = keyspace.read(files);
        if (KeyspaceNames.isShared(keyspace.name()))
            rows = rows.filter(row -> storage.contains(row.routingKey().intAt(0)));
        long count = 0;
        for (SavedRow row = rows.next(); row != null; row = rows.next(), count++)
            writer.add(row, partitioning);
        return keyspace.withLayers(List.of()).withChanges(writer.endLayer(), count);
    }
}
