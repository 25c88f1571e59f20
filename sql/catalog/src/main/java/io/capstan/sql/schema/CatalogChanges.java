package io.capstan.sql.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// How two catalogs differ. If one was derived from the other, or both from a third, finding that
/// costs as much as has changed. Lists are in the order of oids.
///
/// @param oids those of the entries that were added, changed or removed
public record CatalogChanges(SqlCatalog before, SqlCatalog after, List<Integer> oids) {
    /// The changed and removed entries, as they were.
    public <T> List<T> earlier(Class<T> type) {
        return before.among(type, oids);
    }

    /// The changed and added entries, as they are.
    public <T> List<T> later(Class<T> type) {
        return after.among(type, oids);
    }

    public <T> List<T> earlierAndLater(Class<T> type) {
        List<T> all = new ArrayList<>(earlier(type));
        all.addAll(later(type));
        return all;
    }

    /// Those that are also changes of an earlier catalog, as changes of that.
    public CatalogChanges from(SqlCatalog base) {
        return new CatalogChanges(
                base,
                after,
                oids.stream().filter(oid -> !base.entry(oid).equals(after.entry(oid))).toList());
    }

    /// Also counts the entries whose surroundings have changed: their triggers, privileges and
    /// other attached facts, the privileges on their sequences, or their schema.
    public CatalogChanges withAffected() {
        Set<Integer> all = new TreeSet<>(oids);
        for (SchemaObject object : earlierAndLater(SchemaObject.class)) all.add(object.parentOid());
        if (!before.among(SchemaDefinition.class, all).isEmpty())
            for (CatalogEntry entry : before.entries()) all.add(entry.oid());
        for (SequenceDefinition sequence : before.among(SequenceDefinition.class, all))
            for (TableDefinition user : before.usersOf(TableDefinition.class, sequence.oid()))
                all.add(user.oid());
        for (ObjectComment comment : earlierAndLater(ObjectComment.class))
            all.add(comment.objectOid());
        return new CatalogChanges(before, after, List.copyOf(all));
    }

    /// The same changes of another catalog.
    public SqlCatalog applyTo(SqlCatalog other) {
        return other.replacing(oids, later(CatalogEntry.class));
    }
}
