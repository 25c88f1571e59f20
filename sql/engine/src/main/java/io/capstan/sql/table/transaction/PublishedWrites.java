package io.capstan.sql.table.transaction;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.TransientRow;
import io.capstan.sql.schema.CatalogChanges;
import io.capstan.sql.schema.IdentityFault;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.PublishedTable;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Refuses a commit whose own changes of the schema would hide its writes from replication slots.
///
/// A slot reads a commit's rows by the catalog after that commit. So of `DELETE FROM january; ALTER
/// TABLE orders DETACH PARTITION january` in one transaction, it would send nothing.
public final class PublishedWrites {
    private final UndoLog undo;
    private final Set<Integer> tableOids = new TreeSet<>();

    /// Those of them in which it has updated or deleted rows.
    private final Set<Integer> needingIdentity = new TreeSet<>();

    /// The storage ids into which it has inserted, also where that was undone.
    private final Set<Integer> insertedInto = new TreeSet<>();

    /// From the storage ids that have [TransientRow]s to the oids of their tables.
    private final Map<Integer, Integer> transientStorage = new TreeMap<>();

    private long transientRows;

    PublishedWrites(UndoLog undo) {
        this.undo = undo;
    }

    public void add(SqlCatalog catalog, TableDefinition table) {
        if (!catalog.hasPublications()) return;
        int oid = table.oid();
        if (tableOids.add(oid)) undo.addChange(() -> tableOids.remove(oid));
    }

    public void addUpdateOrDeletion(SqlCatalog catalog, TableDefinition table) {
        if (!catalog.hasPublications()) return;
        int oid = table.oid();
        if (needingIdentity.add(oid)) undo.addChange(() -> needingIdentity.remove(oid));
    }

    public void addInsert(SqlCatalog catalog, TableDefinition table) {
        if (catalog.hasPublications()) insertedInto.add(table.storage().id());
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

    public void requireSendable(CatalogChanges changes) {
        if (tableOids.isEmpty()) return;
        for (int oid : needingIdentity)
            changes.after()
                    .object(TableDefinition.class, oid)
                    .ifPresent(table -> requireIdentity(table, changes));
        for (Publication publication : changes.before().objects(Publication.class)) {
            String name = publication.name();
            if (Publication.named(changes.after(), name).isEmpty()) continue;
            Map<Integer, PublishedTable> later = written(changes.after(), name);
            for (PublishedTable table : written(changes.before(), name).values()) {
                String cause = obstacle(changes, table, later.get(table.stored().oid()));
                if (cause != null)
                    throw SqlErrors.of(
                                    SqlState.FEATURE_NOT_SUPPORTED,
                                    "publication \"%s\" cannot send the writes to table \"%s\", because their transaction also %s",
                                    name,
                                    table.stored().name(),
                                    cause)
                            .withHint("Write the rows and change the schema in two transactions.");
            }
        }
    }

    private Map<Integer, PublishedTable> written(SqlCatalog catalog, String publication) {
        Map<Integer, PublishedTable> byOid = new TreeMap<>();
        for (PublishedTable table : PublishedTable.in(catalog, List.of(publication)))
            if (tableOids.contains(table.stored().oid())) byOid.put(table.stored().oid(), table);
        return byOid;
    }

    private @Nullable String obstacle(
            CatalogChanges changes, PublishedTable table, @Nullable PublishedTable later) {
        if (later == null) return "takes the table out of it";
        if (table.shown().oid() != later.shown().oid() || !table.filters().equals(later.filters()))
            return "changes how the table is published";
        SqlCatalog before = changes.before();
        SqlCatalog after = changes.after();
        if (losesTransientRows(table, later, changes))
            return "deletes rows that it has written, and rewrites the table";
        if (table.stored().storage().id() == later.stored().storage().id()
                || Publication.isTruncated(before, after, table.shown().oid())
                || table.keepsKey(before, later, after)
                || (table.isEmptiedOrFilled(before, after)
                        && table.columns().equals(later.columns()))) return null;
        return "rewrites the table, which has no lasting key as its replica identity";
    }

    /// The identity at the commit counts, whichever the statements have found. Of a new or
    /// truncated table, a slot sends only inserts.
    private static void requireIdentity(TableDefinition table, CatalogChanges changes) {
        SqlCatalog after = changes.after();
        if (changes.before().entry(table.oid()).isEmpty()
                || Publication.isTruncated(changes.before(), after, table.oid())
                || IdentityFault.of(after, table, Publication.Action.UPDATE).isEmpty()
                || IdentityFault.of(after, table, Publication.Action.DELETE).isEmpty()) return;
        throw SqlErrors.of(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "cannot publish the updates and deletions of table \"%s\", because their transaction leaves it without a suitable replica identity",
                        table.name())
                .withHint("Write the rows and change the schema in two transactions.");
    }

    /// A slot reads them only from the last storage. It cannot tell them from updated rows if that
    /// has copies.
    private boolean losesTransientRows(
            PublishedTable table, PublishedTable later, CatalogChanges changes) {
        int oid = table.stored().oid();
        int id = later.stored().storage().id();
        if (id == table.stored().storage().id()
                || Publication.isTruncated(changes.before(), changes.after(), table.shown().oid()))
            return false;
        // A partition that is truncated alone is sent as the difference of its rows.
        if (Publication.isTruncated(changes.before(), changes.after(), oid))
            return transientStorage.containsValue(oid);
        boolean isFilled = table.isEmptiedOrFilled(changes.before(), changes.after());
        return transientStorage.entrySet().stream()
                .anyMatch(each -> each.getValue() == oid && (each.getKey() != id || !isFilled));
    }
}
