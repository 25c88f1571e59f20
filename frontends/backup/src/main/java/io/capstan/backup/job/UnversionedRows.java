package io.capstan.backup.job;

import io.capstan.backup.cluster.PartialCatalog;
import io.capstan.sql.cell.CellConstraints;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.schema.CatalogCodec;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.schema.TypeDefinition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// A SQL table without isolation, whose rows were written under a later catalog than the saved one.
/// Such a table has no old versions, so backups and restores must join the two.
///
/// @param old its definition in `saved`
/// @param now its definition in `later`
record UnversionedRows(
        SqlCatalog saved, TableDefinition old, SqlCatalog later, TableDefinition now) {
    /// Without the tables that were dropped.
    static List<UnversionedRows> between(SqlCatalog saved, SqlCatalog later) {
        List<UnversionedRows> all = new ArrayList<>();
        for (TableDefinition old : saved.tables())
            if (!old.storage().keyspace().transactional()
                    && later.entry(old.oid()).orElse(null) instanceof TableDefinition now)
                all.add(new UnversionedRows(saved, old, later, now));
        return all;
    }

    String name() {
        return PartialCatalog.name(saved, old);
    }

    String oldKeyspace() {
        return old.storage().keyspace().name();
    }

    String keyspace() {
        return now.storage().keyspace().name();
    }

    boolean haveMoved() {
        return !now.storage().keyspace().equals(old.storage().keyspace())
                || now.storage().id() != old.storage().id();
    }

    /// Whether the rows have moved although no column or constraint demanded it.
    boolean wereTruncatedOrConverted() {
        return !haveSameFormat()
                || (haveMoved()
                        && now.columns().equals(old.columns())
                        && now.constraintOids().equals(old.constraintOids()));
    }

    /// Whether the saved definition shows all that the rows have, and nothing else.
    boolean matchExactly() {
        return !haveMoved()
                && now.lastColumnNumber() == old.lastColumnNumber()
                && now.columns().size() == old.columns().size()
                && fit();
    }

    /// Whether every row that the later definition allows is valid under [#definition].
    boolean fit() {
        return haveSameFormat()
                && (!haveMoved() || canFollowMove())
                && old.columns().stream().allMatch(this::fit)
                && rulesOf(now).containsAll(rulesOf(old))
                && !dependOnChangedType();
    }

    private boolean fit(TableColumn column) {
        if (now.position(column.number()) < 0)
            return !column.notNull() && !isGenerated(column) && column.type().domain() == null;
        TableColumn its = now.column(column.number());
        return its.type().oid() == column.type().oid()
                && its.type().typmod() == column.type().typmod()
                && Objects.equals(its.type().collation(), column.type().collation())
                && (its.notNull() || !column.notNull())
                && (isGenerated(its) || !isGenerated(column));
    }

    private static boolean isGenerated(TableColumn column) {
        return column.defaultValue() instanceof ColumnDefault.Generated;
    }

    private boolean haveSameFormat() {
        return now.storage().keyspace().renamed(oldKeyspace()).equals(old.storage().keyspace());
    }

    /// In an unrelated database, the same ids can belong to other tables.
    private boolean canFollowMove() {
        return now.storage().options().equals(old.storage().options())
                && Collections.disjoint(
                        now.storageIds(),
                        StoredCatalog.storageOf(saved.without(old.oid())).keySet());
    }

    private static List<Integer> rulesOf(TableDefinition table) {
        List<Integer> oids = new ArrayList<>();
        table.checks().forEach(check -> oids.add(check.oid()));
        table.foreignKeys().forEach(key -> oids.add(key.oid()));
        table.primaryKey().ifPresent(key -> oids.add(key.oid()));
        CellConstraints.of(table).uniqueKeys().forEach(key -> oids.add(key.oid()));
        return oids;
    }

    /// A later label of an enum would lose its meaning, and get that of the next one that is added.
    private boolean dependOnChangedType() {
        Deque<CatalogEntry> open = new ArrayDeque<>();
        for (TypeDefinition type : saved.objects(TypeDefinition.class))
            if (!later.entry(type.oid())
                    .map(CatalogCodec::encode)
                    .equals(Optional.of(CatalogCodec.encode(type)))) open.add(type);
        Set<Integer> reached = new TreeSet<>();
        while (!open.isEmpty()) {
            CatalogEntry next = open.remove();
            if (!reached.add(next.oid())) continue;
            open.addAll(saved.usersOfRowType(next.oid()));
            if (next instanceof TypeDefinition type)
                open.addAll(saved.usersOfRowType(type.arrayOid()));
        }
        return reached.contains(old.oid());
    }

    /// The saved definition over the later storage. The rows may have values of later columns,
    /// whose numbers must not be given out again.
    TableDefinition definition() {
        return new TableDefinition(
                old.oid(),
                old.schemaOid(),
                old.name(),
                old.version(),
                new TableStorage(
                        now.storage().keyspace(), now.storage().id(), old.storage().options()),
                old.columns().stream().map(this::asStored).toList(),
                Math.max(old.lastColumnNumber(), now.lastColumnNumber()),
                old.allIndexes().stream().map(this::asStored).toList(),
                old.checks(),
                old.foreignKeys(),
                old.traits());
    }

    private TableColumn asStored(TableColumn column) {
        return haveMoved() && now.position(column.number()) >= 0
                ? column.withMissingValue(now.column(column.number()).missingValue())
                : column;
    }

    private IndexDefinition asStored(IndexDefinition index) {
        for (IndexDefinition its : now.allIndexes())
            if (haveMoved() && its.oid() == index.oid())
                return index.withStorageId(its.storageId());
        return index;
    }
}
