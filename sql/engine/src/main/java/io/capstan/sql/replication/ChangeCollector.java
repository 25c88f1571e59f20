package io.capstan.sql.replication;

import io.capstan.core.time.HybridTime;
import io.capstan.sql.api.LogPosition;
import io.capstan.sql.api.SqlHistory;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.layout.TransientRow;
import io.capstan.sql.replication.PendingChange.Row;
import io.capstan.sql.schema.Publication;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Follows the catalog and the published storage, and puts each change among the pending ones.
///
/// It reads in **passes**, each with feeds of its own. A pass ends before a commit that changes
/// which storage is published, or where changes were postponed, and the next one begins there.
///
/// Invariants
/// 1. All changes up to [#complete] were added, each once, by the catalog of its time.
/// 2. Storage that a commit brings counts as it is after that commit; see [ReplacedStorage].
final class ChangeCollector implements AutoCloseable {
    /// Each has a whole catalog. With so many, the pass ends.
    private static final int MAX_SCHEMAS = 16;

    private final SqlHistory history;
    private final StreamSession session;
    private final List<String> publications;
    private final ChangeSorter pending;
    private final MemoryBudget memory;
    private final SqlHistory.Catalogs catalogs;

    /// By the time from which each holds.
    private final NavigableMap<HybridTime, PublishedSchema> schemas = new TreeMap<>();

    private SqlHistory.@Nullable Changes pass;
    private HybridTime complete;

    /// The commit of the last of the schemas, if the pass must end before it.
    private HybridTime boundary = HybridTime.MAX;

    /// When the database was restored, if it was.
    private HybridTime restored = HybridTime.MAX;

    ChangeCollector(
            SqlHistory history,
            StreamSession session,
            List<String> publications,
            HybridTime start,
            ChangeSorter pending,
            MemoryBudget memory) {
        this.history = history;
        this.session = session;
        this.publications = publications;
        this.pending = pending;
        this.memory = memory;
        complete = start;
        catalogs = history.catalogs(start);
    }

    HybridTime complete() {
        return complete;
    }

    PublishedSchema schemaAt(HybridTime time) {
        return Objects.requireNonNull(schemas.floorEntry(time)).getValue();
    }

    /// Waits for about `timeout`. The caller must first take the pending changes of all complete
    /// milliseconds.
    void read(Duration timeout) {
        if (schemas.isEmpty()) addSchema(complete);
        forgetSchemasBefore(HybridTime.min(complete, pending.earliest().previous()));
        if (pass == null || !end().isAfter(complete.next())) beginPass();
        SqlHistory.Changes feed = Objects.requireNonNull(pass);
        List<SqlHistory.Change> changes = feed.next(timeout);
        HybridTime latest = feed.resolved();
        for (SqlHistory.Change change : changes) latest = HybridTime.max(latest, change.time());
        followCatalogUntil(latest);
        for (SqlHistory.Change change : changes) if (end().isAfter(change.time())) add(change);
        complete = HybridTime.max(complete, HybridTime.min(feed.resolved(), end().previous()));
    }

    /// The first time that is not of this pass.
    private HybridTime end() {
        return HybridTime.min(boundary, pending.postponedFrom());
    }

    private void forgetSchemasBefore(HybridTime time) {
        schemas.headMap(Objects.requireNonNullElse(schemas.floorKey(time), HybridTime.ZERO))
                .clear();
    }

    private void beginPass() {
        if (pass != null) pass.close();
        pass = null;
        pending.resume();
        HybridTime first = complete.next();
        if (!restored.isAfter(first))
            throw new SqlHistory.Gap("its database was restored from a backup");
        if (boundary.equals(first)) {
            boundary = HybridTime.MAX;
            new ReplacedStorage(history, session, pending, memory, first)
                    .compare(schemaAt(complete), schemaAt(first).forRowsOf(first));
        }
        pass = history.changes(schemaAt(first).storages(), complete);
    }

    private void followCatalogUntil(HybridTime time) {
        while (boundary.equals(HybridTime.MAX)) {
            Optional<HybridTime> commit = catalogs.advance(time);
            if (commit.isEmpty()) return;
            PublishedSchema before = schemas.lastEntry().getValue();
            if (!addSchema(commit.get()).hasSameStoragesAs(before) || schemas.size() >= MAX_SCHEMAS)
                boundary = commit.get();
        }
    }

    private PublishedSchema addSchema(HybridTime time) {
        if (catalogs.isBeingRestored()) {
            restored = time;
            boundary = time;
        }
        var schema = new PublishedSchema(catalogs.catalog(), publications, history, session);
        for (String name : publications)
            if (Publication.named(schema.catalog, name).isEmpty())
                session.lacksPublication(name, LogPosition.reachedAt(time));
        if (!schemas.isEmpty() && !catalogs.isBeingRestored())
            schema.follow(schemas.lastEntry().getValue().catalog, time, publications);
        schemas.put(time, schema);
        return schema;
    }

    private void add(SqlHistory.Change change) {
        HybridTime time = change.time();
        if (TransientRow.isPiece(change.key())) {
            pending.transientPiece(time, change.key());
            return;
        }
        Map.Entry<HybridTime, PublishedSchema> schema =
                Objects.requireNonNull(schemas.floorEntry(time));
        StreamedTable table = schema.getValue().forRowsOf(time).tableOf(change.key());
        if (table == null) return;
        if (schema.getKey().equals(time)
                && schemaAt(time.previous()).lacksStorageOf(table.stored())) return;
        int oid = table.stored().oid();
        if (change.before() == null)
            pending.insert(
                    time, oid, new Row(change.key(), Objects.requireNonNull(change.after())));
        else if (change.after() == null)
            pending.delete(time, oid, new Row(change.key(), change.before()), false);
        else {
            var before = new Row(change.key(), change.before());
            var after = new Row(change.key(), change.after());
            pending.update(
                    time,
                    oid,
                    before,
                    after,
                    false,
                    table.unique().areChanged(before, after, time));
        }
    }

    @Override
    public void close() {
        if (pass != null) pass.close();
        catalogs.close();
    }
}
