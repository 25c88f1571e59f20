package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.schema.CatalogCodec;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvTransaction;
import java.util.ArrayList;
import java.util.List;

/// Writes the rows that turn one stored catalog into another.
final class CatalogDifference {
    private final SqlCatalog before;
    private final SqlCatalog after;
    private final String keyspace;
    private final KvTransaction transaction;

    private CatalogDifference(
            SqlCatalog before, SqlCatalog after, String keyspace, KvTransaction transaction) {
        this.before = before;
        this.after = after;
        this.keyspace = keyspace;
        this.transaction = transaction;
    }

    /// Returns `edited` with the new versions, as it is stored once the transaction commits.
    static SqlCatalog write(
            Database database, KvTransaction transaction, SqlCatalog before, SqlCatalog edited) {
        SqlCatalog after = withVersions(before, edited, database.versionAfter(before));
        var difference = new CatalogDifference(before, after, database.keyspace(), transaction);
        before.entries().forEach(difference::removeUnused);
        after.entries().forEach(difference::writeIfChanged);
        transaction.put(
                database.keyspace(), StorageKeys.CATALOG_VERSION, Bytes.ofLong(after.version()));
        return after;
    }

    private static SqlCatalog withVersions(SqlCatalog before, SqlCatalog edited, long version) {
        List<CatalogEntry> entries = new ArrayList<>(edited.entries());
        for (TableDefinition table : edited.tables()) {
            CatalogEntry old = before.entry(table.oid()).orElse(null);
            ObjectProperty disabled = ObjectProperty.DISABLED_FOREIGN_KEYS;
            if (table.equals(old)
                    && disabled.of(before, table.oid()).equals(disabled.of(edited, table.oid())))
                continue;
            entries.add(table.withVersion(version));
            for (ForeignKey key : table.foreignKeys()) {
                // Writers of the parent must learn of a new foreign key before they delete a row.
                boolean known =
                        old instanceof TableDefinition child && child.foreignKeys().contains(key);
                if (!known) entries.add(edited.table(key.parentOid()).withVersion(version));
            }
        }
        return new SqlCatalog(version, entries);
    }

    private void writeIfChanged(CatalogEntry entry) {
        boolean stored =
                before.version() != 0 && entry.equals(before.entry(entry.oid()).orElse(null));
        if (stored) return;
        transaction.put(
                keyspace, StorageKeys.catalogEntry(entry.oid()), CatalogCodec.encode(entry));
        if (entry instanceof TableDefinition table && TableVersionRow.existsFor(table))
            TableVersionRow.of(table).write(transaction);
    }

    private void removeUnused(CatalogEntry old) {
        CatalogEntry now = after.entry(old.oid()).orElse(null);
        if (now == null) transaction.delete(keyspace, StorageKeys.catalogEntry(old.oid()));
        if (old instanceof TableDefinition table
                && TableVersionRow.existsFor(table)
                && !(now instanceof TableDefinition stayed
                        && stayed.storage().keyspace().equals(table.storage().keyspace())))
            TableVersionRow.of(table).delete(transaction);
        if (old instanceof SequenceDefinition sequence
                && !(now instanceof SequenceDefinition kept
                        && kept.counterId() == sequence.counterId())) {
            transaction.delete(keyspace, StorageKeys.sequenceCounter(sequence.counterId()));
        }
    }
}
