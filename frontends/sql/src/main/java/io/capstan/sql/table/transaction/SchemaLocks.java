package io.capstan.sql.table.transaction;

import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.TableLockMode;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Derives the table locks of a schema change from what it changes, so that no statement can forget
/// one.
///
/// | change | mode |
/// | --- | --- |
/// | a comment | SHARE UPDATE EXCLUSIVE |
/// | a new index, a new foreign key from or to the table, a validation | EXCLUSIVE |
/// | any other | ACCESS EXCLUSIVE |
final class SchemaLocks {
    private SchemaLocks() {}

    /// The mode for each table and view of `base` that needs a lock, by oid.
    static Map<Integer, TableLockMode> modesFor(SqlCatalog base, SqlCatalog edited) {
        Map<Integer, TableLockMode> modes = new TreeMap<>();
        for (RelationDefinition relation : base.relations()) {
            TableLockMode mode = modeFor(relation, edited);
            if (mode != null) modes.put(relation.oid(), mode);
        }
        for (TableDefinition table : edited.tables()) {
            for (ForeignKey key : table.foreignKeys()) {
                if (!(base.entry(table.oid()).orElse(null) instanceof TableDefinition old
                        && old.foreignKeys().contains(key)))
                    modes.putIfAbsent(key.parentOid(), TableLockMode.EXCLUSIVE);
            }
        }
        addComments(base, edited, modes);
        addComments(edited, base, modes);
        modes.keySet().removeIf(oid -> !canBeLocked(base.entry(oid).orElse(null)));
        return modes;
    }

    /// The mode that it takes to turn the relation into what it is in `after`; null if it is the
    /// same.
    static @Nullable TableLockMode modeFor(RelationDefinition before, SqlCatalog after) {
        CatalogEntry now = after.entry(before.oid()).orElse(null);
        if (before.equals(now)) return null;
        return before instanceof TableDefinition old
                        && now instanceof TableDefinition table
                        && onlyAddsKeys(old, table)
                ? TableLockMode.EXCLUSIVE
                : TableLockMode.ACCESS_EXCLUSIVE;
    }

    private static boolean onlyAddsKeys(TableDefinition old, TableDefinition table) {
        Map<String, Integer> constraints = table.constraintOids();
        table.foreignKeys().stream()
                .filter(key -> !old.constraintOids().containsKey(key.name()))
                .forEach(key -> constraints.remove(key.name()));
        return table.name().equals(old.name())
                && table.schemaOid() == old.schemaOid()
                && table.storage().equals(old.storage())
                && table.columns().equals(old.columns())
                && table.allIndexes().containsAll(old.allIndexes())
                && constraints.equals(old.constraintOids());
    }

    private static void addComments(
            SqlCatalog one, SqlCatalog other, Map<Integer, TableLockMode> modes) {
        for (ObjectComment comment : one.comments()) {
            if (!comment.equals(other.entry(comment.oid()).orElse(null)))
                modes.putIfAbsent(comment.objectOid(), TableLockMode.SHARE_UPDATE_EXCLUSIVE);
        }
    }

    private static boolean canBeLocked(@Nullable CatalogEntry entry) {
        return entry instanceof RelationDefinition && !(entry instanceof SequenceDefinition);
    }
}
