package io.capstan.sql.replication;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.api.SqlHistory;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.PublishedTable;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.schema.WriteCatalogs;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The tables that a stream publishes from one commit of the catalog until the next.
final class PublishedSchema {
    final SqlCatalog catalog;
    private final SortedMap<Integer, StreamedTable> byStorageId = new TreeMap<>();

    /// The commit that has made the catalog, and the tables as that commit has written them.
    private record OwnCommit(HybridTime time, PublishedSchema schema) {}

    private @Nullable OwnCommit ownCommit;

    PublishedSchema(
            SqlCatalog catalog,
            List<String> publications,
            SqlHistory history,
            StreamSession session) {
        this.catalog = catalog;
        for (String name : publications)
            Publication.named(catalog, name).ifPresent(PublishedSchema::requireRowActions);
        for (PublishedTable table : PublishedTable.in(catalog, publications)) {
            TableStorage storage = table.stored().storage();
            if (!storage.hasSnapshots())
                throw SqlErrors.of(
                        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "table \"%s\" is published, but has no transactions",
                        table.stored().name());
            byStorageId.put(storage.id(), new StreamedTable(table, catalog, history, session));
        }
    }

    private PublishedSchema(PublishedSchema other) {
        catalog = other.catalog;
        byStorageId.putAll(other.byStorageId);
    }

    /// Tells it that the commit at this time has made its catalog from `earlier`.
    void follow(SqlCatalog earlier, HybridTime time, List<String> publications) {
        Map<Integer, SqlCatalog> catalogs = WriteCatalogs.between(earlier, catalog);
        if (catalogs.isEmpty()) return;
        var written = new PublishedSchema(this);
        for (StreamedTable table : tables()) {
            int oid = table.stored().oid();
            SqlCatalog own = catalogs.get(oid);
            if (own == null) continue;
            int id = table.stored().storage().id();
            written.byStorageId.remove(id);
            List<String> including =
                    publications.stream()
                            .filter(name ->
                                    PublishedTable.find(own, List.of(name), oid).isPresent())
                            .toList();
            SqlCatalog sending = WriteCatalogs.describing(oid, earlier, own, catalog);
            PublishedTable.find(sending, including, oid)
                    .ifPresent(
                            then -> written.byStorageId.put(id, table.describedAs(then, sending)));
        }
        ownCommit = new OwnCommit(time, written);
    }

    /// For the rows of the commit at this time; see [WriteCatalogs].
    PublishedSchema forRowsOf(HybridTime time) {
        return ownCommit != null && ownCommit.time().equals(time) ? ownCommit.schema() : this;
    }

    private static void requireRowActions(Publication publication) {
        if (!publication.suitsSlots())
            throw SqlErrors.of(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "a replication slot cannot read publication \"%s\", which leaves out inserts, updates or deletions",
                            publication.name())
                    .withHint("Publish all three, and then create a new slot.");
    }

    Collection<StreamedTable> tables() {
        return byStorageId.values();
    }

    /// Null unless the key is that of a published row.
    @Nullable StreamedTable tableOf(Bytes key) {
        return key.length() < StorageKeys.PREFIX_BYTES ? null : byStorageId.get(key.intAt(0));
    }

    Optional<StreamedTable> storedAs(int oid) {
        return catalog.object(TableDefinition.class, oid)
                .map(table -> byStorageId.get(table.storage().id()));
    }

    List<TableStorage> storages() {
        return tables().stream().map(table -> table.stored().storage()).toList();
    }

    boolean hasSameStoragesAs(PublishedSchema other) {
        return byStorageId.size() == other.byStorageId.size()
                && tables().stream()
                        .noneMatch(table ->
                                other.lacksStorageOf(table.stored())
                                        || other.storedAs(table.stored().oid()).isEmpty());
    }

    /// Whether a later definition has its rows elsewhere than the table had here, or is of a new
    /// table.
    boolean lacksStorageOf(TableDefinition later) {
        return catalog.object(TableDefinition.class, later.oid())
                .map(TableDefinition::storage)
                .filter(own ->
                        own.id() == later.storage().id()
                                && own.keyspace().name().equals(later.storage().keyspace().name()))
                .isEmpty();
    }

    /// Whether the commit of the `later` table has truncated the table that its rows are shown as.
    boolean isTruncatedIn(StreamedTable later) {
        return Publication.isTruncated(catalog, later.catalog, later.shown().oid());
    }

    /// Whether it has done so with `RESTART IDENTITY`.
    boolean isRestartedIn(StreamedTable later) {
        int oid = later.shown().oid();
        return Publication.restarts(catalog, oid) != Publication.restarts(later.catalog, oid);
    }
}
