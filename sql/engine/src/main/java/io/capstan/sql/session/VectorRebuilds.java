package io.capstan.sql.session;

import io.capstan.core.consistency.Consistency;
import io.capstan.sql.ddl.OnlineSteps;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.statistics.AutoAnalyzer;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.OutgrownIndexes;
import io.capstan.sql.table.write.BuildHeartbeat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Gives one of the [OutgrownIndexes] new centres, with `REINDEX INDEX CONCURRENTLY`.
///
/// An advisory lock on the table keeps other nodes from doing the same. So its holder knows that a
/// spare index is left from a rebuild that has failed, and drops it. Only economy depends on that
/// lock: each of the statements is safe beside any other.
record VectorRebuilds(Database database, Supplier<EngineSession> sessions) {
    /// The first key of the advisory lock; the second is the table's oid.
    private static final int LOCK_CLASS = 0x63617073;

    /// With a transaction that stays open for longer, it does not begin, so that the node can look
    /// after other indexes.
    private static final long MAX_FIRST_WAIT_MILLIS = 2_000;

    /// It waits longer before it gives up work that it has done.
    static final long MAX_STEP_WAIT_MILLIS = 60_000;

    void run(OutgrownIndexes.Report report) {
        Optional<TableDefinition> table = tableWith(report.storageId());
        if (table.isEmpty()) return;
        try (var statements = new NodeStatements(sessions.get())) {
            statements.session().setOrigin(OnlineSteps.Origin.OUTGROWN_INDEX);
            String keys = LOCK_CLASS + ", " + table.get().oid();
            String lock = "SELECT pg_catalog.pg_try_advisory_lock(" + keys + ")";
            if (Boolean.TRUE.equals(statements.run(lock)))
                tableWith(report.storageId()).ifPresent(now -> rebuild(now, report, statements));
        }
    }

    /// Empty if the index was dropped or rebuilt meanwhile, or the table wants no background work.
    private Optional<TableDefinition> tableWith(int storageId) {
        database.refreshCatalog(Consistency.LINEARIZABLE);
        SqlCatalog catalog = database.cachedCatalog();
        return catalog.tables().stream()
                .filter(table -> table.storageIds().contains(storageId))
                .filter(table -> AutoAnalyzer.isEnabledFor(table, catalog))
                .findFirst();
    }

    private void rebuild(
            TableDefinition table, OutgrownIndexes.Report report, NodeStatements statements) {
        SqlCatalog catalog = database.cachedCatalog();
        List<Integer> resumable = BuildHeartbeat.running(database);
        if (table.storageIds().stream().anyMatch(resumable::contains)) {
            database.noteBuild();
            return;
        }
        SessionContext context = statements.session().context();
        context.givingWay = new GivingWay(context, table.oid());
        context.givingWay.awaitTransactions(MAX_FIRST_WAIT_MILLIS);
        statements.run("SET lock_timeout = " + MAX_STEP_WAIT_MILLIS);
        for (IndexDefinition index : table.indexes())
            if (OutgrownIndexes.isSpare(index))
                statements.run(
                        "DROP INDEX CONCURRENTLY " + NodeStatements.nameOf(index, table, catalog));
        for (IndexDefinition index : table.indexes())
            if (report.needsCentres() && index.storageId() == report.storageId() && index.isValid())
                statements.run(
                        "REINDEX INDEX CONCURRENTLY "
                                + NodeStatements.nameOf(index, table, catalog));
    }
}
