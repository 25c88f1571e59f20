package io.capstan.sql.table.transaction;

import io.capstan.sql.schema.CatalogChanges;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.syntax.TableLockMode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives the table locks of a schema change from what it changes, so that no statement can forget
/// one.
///
/// | change | mode |
/// | --- | --- |
/// | a new object that refers to it | ACCESS SHARE |
/// | a comment, another set of children, a step of a concurrent index build or drop | SHARE UPDATE EXCLUSIVE |
/// | a new index, a new foreign key from or to the table, a validation, a table's trigger, a COPY's storage | EXCLUSIVE |
/// | any other | ACCESS EXCLUSIVE |
final class SchemaLocks {
    private SchemaLocks() {}

    /// The mode for each table and view that existed before and needs a lock, by oid.
    static Map<Integer, TableLockMode> modesFor(CatalogChanges changes) {
        SqlCatalog base = changes.before();
        SqlCatalog edited = changes.after();
        Map<Integer, TableLockMode> modes = new TreeMap<>();
        for (RelationDefinition relation :
                changes.withAffected().earlier(RelationDefinition.class)) {
            TableLockMode mode = modeFor(relation, edited);
            if (mode != null) modes.put(relation.oid(), mode);
            else if (!base.childrenConcerningWriters(relation.oid())
                    .equals(edited.childrenConcerningWriters(relation.oid())))
                modes.put(
                        relation.oid(),
                        relation instanceof ViewDefinition
                                ? TableLockMode.ACCESS_EXCLUSIVE
                                : TableLockMode.EXCLUSIVE);
        }
        for (TableDefinition table : changes.later(TableDefinition.class)) {
            for (ForeignKey key : table.foreignKeys()) {
                if (!(base.entry(table.oid()).orElse(null) instanceof TableDefinition old
                        && old.foreignKeys().contains(key)))
                    modes.putIfAbsent(key.parentOid(), TableLockMode.EXCLUSIVE);
            }
        }
        for (TableDefinition table : detached(changes))
            modes.put(table.oid(), TableLockMode.ACCESS_EXCLUSIVE);
        var edits = new CatalogEdits(changes);
        for (int oid : edits.regroupedOids())
            modes.putIfAbsent(oid, TableLockMode.SHARE_UPDATE_EXCLUSIVE);
        for (ObjectComment comment : changes.earlierAndLater(ObjectComment.class))
            if (!ObjectProperty.isStoredIn(comment))
                modes.putIfAbsent(comment.objectOid(), TableLockMode.SHARE_UPDATE_EXCLUSIVE);
        for (int oid : edits.referencedOids()) modes.putIfAbsent(oid, TableLockMode.ACCESS_SHARE);
        modes.keySet().removeIf(oid -> !canBeLocked(base.entry(oid).orElse(null)));
        return modes;
    }

    /// The tables that have left a parent, with all below them.
    static List<TableDefinition> detached(CatalogChanges changes) {
        return changes.earlier(TableDefinition.class).stream()
                .filter(old ->
                        changes.after().entry(old.oid()).orElse(null) instanceof TableDefinition now
                                && !now.traits()
                                        .parentOids()
                                        .containsAll(old.traits().parentOids()))
                .flatMap(old -> changes.before().withDescendants(old).stream())
                .toList();
    }

    /// The mode that it takes to turn the relation into what it is in `after`; null if it is the
    /// same.
    static @Nullable TableLockMode modeFor(RelationDefinition before, SqlCatalog after) {
        CatalogEntry now = after.entry(before.oid()).orElse(null);
        if (before.equals(now)) return null;
        if (before instanceof TableDefinition old
                && now instanceof TableDefinition table
                && onlyChangesInvalidIndexes(old, table))
            return TableLockMode.SHARE_UPDATE_EXCLUSIVE;
        return before instanceof TableDefinition old
                        && now instanceof TableDefinition table
                        && onlyAddsKeys(old, table, after.hasFilled(old.oid(), old.storage().id()))
                ? TableLockMode.EXCLUSIVE
                : TableLockMode.ACCESS_EXCLUSIVE;
    }

    /// An index counts as invalid if it is so before or after, or has handed its storage to one.
    private static boolean onlyChangesInvalidIndexes(TableDefinition old, TableDefinition table) {
        List<IndexDefinition> all =
                Stream.concat(old.indexes().stream(), table.indexes().stream()).toList();
        List<Integer> storageIds =
                all.stream()
                        .filter(index -> !index.isValid())
                        .map(IndexDefinition::storageId)
                        .toList();
        TableDefinition restBefore = old.withVersion(0);
        TableDefinition restAfter = table.withVersion(0);
        for (IndexDefinition index : all) {
            if (!storageIds.contains(index.storageId())) continue;
            restBefore = restBefore.without(index.oid());
            restAfter = restAfter.without(index.oid());
        }
        return !old.allIndexes().equals(table.allIndexes()) && restBefore.equals(restAfter);
    }

    private static boolean onlyAddsKeys(
            TableDefinition old, TableDefinition table, boolean isFilled) {
        Map<String, Integer> constraints = table.constraintOids();
        table.foreignKeys().stream()
                .filter(key -> !old.constraintOids().containsKey(key.name()))
                .forEach(key -> constraints.remove(key.name()));
        return table.name().equals(old.name())
                && table.schemaOid() == old.schemaOid()
                && table.columns().equals(old.columns())
                && (isFilled
                        ? indexOids(table).containsAll(indexOids(old))
                        : keepsStorage(old, table))
                && constraints.equals(old.constraintOids());
    }

    private static boolean keepsStorage(TableDefinition old, TableDefinition table) {
        return table.storage().equals(old.storage())
                && table.storageIds().containsAll(old.storageIds());
    }

    private static List<Integer> indexOids(TableDefinition table) {
        return table.allIndexes().stream().map(IndexDefinition::oid).toList();
    }

    private static boolean canBeLocked(@Nullable CatalogEntry entry) {
        return entry instanceof RelationDefinition && !(entry instanceof SequenceDefinition);
    }
}
