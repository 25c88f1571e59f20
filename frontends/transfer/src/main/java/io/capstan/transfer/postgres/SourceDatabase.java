package io.capstan.transfer.postgres;

import java.util.List;
import java.util.Optional;

/// The source of a migration that is under way. Its schema must stay as it was at the beginning.
final class SourceDatabase {
    /// Checks of a large catalog take at most one part in so many of the time.
    private static final int CHECK_TIME_DIVISOR = 20;

    private final Session session;
    private final Skips skips;
    private final SchemaDigest schema;
    private final Publication publication;
    private final List<SourceTable> tables;
    private long nextCheckNanos = System.nanoTime();

    SourceDatabase(Session session, Checkpoint checkpoint) {
        this.session = session;
        skips = checkpoint.skips();
        schema = checkpoint.schema();
        publication = new Publication(session);
        tables =
                SourceTable.readAll(session).stream()
                        .filter(table -> !skips.contains(table.name()))
                        .toList();
    }

    Publication publication() {
        return publication;
    }

    List<SourceTable> tablesWithRows() {
        return SourceTable.withRows(tables);
    }

    void publish(String migrationId) {
        session.execute("BEGIN");
        new WriteFence(session).create(migrationId);
        publication.create(tablesWithRows());
        session.execute("COMMIT");
    }

    void guardTables() {
        new WriteFence(session).guard(tables);
    }

    void checkSchemaIfDue() {
        if (System.nanoTime() - nextCheckNanos >= 0) checkSchema();
    }

    void checkSchema() {
        long began = System.nanoTime();
        Optional<String> changes = SchemaDigest.read(session, skips).changesSince(schema);
        nextCheckNanos = began + (System.nanoTime() - began) * CHECK_TIME_DIVISOR;
        if (changes.isEmpty()) return;
        String reason = "the source's schema has changed: " + changes.get() + ". ";
        List<String> unfit = publication.tablesWithoutIdentity();
        if (unfit.isEmpty())
            throw new MigrationFailure(
                    reason
                            + "If objects were only added, drop them and repeat the command. "
                            + Migration.START_AGAIN);
        publication.remove();
        throw new MigrationFailure(
                reason
                        + "Updates of "
                        + unfit.getFirst()
                        + " would fail without a replica identity, so the publication and the slot were removed. "
                        + Migration.START_AGAIN);
    }

    /// Fails if the source may have data that the slot has not delivered, or may still get some.
    void checkBeforeSwitch() {
        checkSchema();
        if (!publication.isUnchanged(tablesWithRows()))
            throw new MigrationFailure(
                    "the publication "
                            + Publication.NAME
                            + " was altered. "
                            + Migration.START_AGAIN);
        if (!new WriteFence(session).unguarded(tables).isEmpty())
            throw new MigrationFailure(
                    "a trigger capstan_migration in the source was disabled; repeat the command");
        new SourceLargeObjects(session, skips).requireSkipped();
        if (session.holds(
                "EXISTS (SELECT subname FROM pg_subscription JOIN pg_database d ON d.oid = subdbid"
                        + " WHERE subenabled AND datname = current_database())"))
            throw new MigrationFailure(
                    "a subscription writes to the source, and the switch cannot stop it; disable it first");
    }
}
