package io.capstan.sql.session;

import io.capstan.core.consistency.Consistency;
import io.capstan.sql.ddl.OnlineSteps;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.write.BuildHeartbeat;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Continues the concurrent index builds of one database whose sessions have died, one at a time.
record AbandonedBuilds(Database database, Supplier<EngineSession> sessions) {
    /// Returns whether a build may still be running.
    boolean continueAfter(Duration silence) {
        List<Integer> running = BuildHeartbeat.running(database);
        for (int storageId : running) {
            var heartbeat = new BuildHeartbeat(database, storageId);
            int indexOid = heartbeat.claimAfter(silence);
            if (indexOid == 0) continue;
            database.refreshCatalog(Consistency.LINEARIZABLE);
            nameOf(indexOid, storageId).ifPresentOrElse(this::reindex, heartbeat::stop);
        }
        return !running.isEmpty();
    }

    /// Empty if that index or the built one was dropped.
    private Optional<String> nameOf(int indexOid, int storageId) {
        SqlCatalog catalog = database.cachedCatalog();
        for (TableDefinition table : catalog.tables())
            for (IndexDefinition index : table.indexes())
                if (index.oid() == indexOid && isBuilding(table, storageId))
                    return Optional.of(NodeStatements.nameOf(index, table, catalog));
        return Optional.empty();
    }

    private static boolean isBuilding(TableDefinition table, int storageId) {
        return table.indexes().stream()
                .anyMatch(index -> index.storageId() == storageId && !index.isValid());
    }

    private void reindex(String index) {
        try (var statements = new NodeStatements(sessions.get())) {
            statements.session().setOrigin(OnlineSteps.Origin.ABANDONED_BUILD);
            statements.run("REINDEX INDEX CONCURRENTLY " + index);
        }
    }
}
