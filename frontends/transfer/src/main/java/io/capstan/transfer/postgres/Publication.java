package io.capstan.transfer.postgres;

import static io.capstan.transfer.postgres.SqlText.commas;
import static io.capstan.transfer.postgres.SqlText.literal;

import java.util.List;

/// The publication and the replication slot of a migration in the source.
///
/// PostgreSQL refuses updates of a published table without a replica identity. So the publication
/// lists its tables, instead of taking in future ones, and commits only if each has an identity.
final class Publication {
    static final String NAME = "capstan_migration";

    /// As a synchronous standby the command would wait for itself, and all writers with it.
    static final String TAKES_ANY_STANDBY =
            "current_setting('synchronous_standby_names') LIKE '%*%'";

    static final String STANDBY_PROBLEM =
            "synchronous_standby_names has *, so the source could take this command for a standby"
                    + " and make its commits wait for it; list the standbys by name there";

    private static final int TERMINATION_WAIT_MILLIS = 10_000;

    private final Session source;
    private final String slot;

    Publication(Session source) {
        this.source = source;
        // The names of slots are shared by all databases of a server.
        slot =
                NAME
                        + "_"
                        + source.number(
                                "SELECT oid FROM pg_database WHERE datname = current_database()");
    }

    String slot() {
        return slot;
    }

    /// Within a transaction, whose locks keep the identities as they are.
    void create(List<SourceTable> tables) {
        boolean needsGenerated = source.number("SHOW server_version_num") >= 180_000;
        source.execute(
                "CREATE PUBLICATION "
                        + NAME
                        + (tables.isEmpty()
                                ? ""
                                : " FOR TABLE "
                                        + commas(tables, table -> "ONLY " + table.sqlName()))
                        // From PostgreSQL 18 on, updates also fail if a part of the identity is not
                        // published.
                        + (needsGenerated ? " WITH (publish_generated_columns = stored)" : ""));
        List<String> unfit = tablesWithoutIdentity();
        if (!unfit.isEmpty())
            throw new MigrationFailure(
                    "table "
                            + unfit.getFirst()
                            + " has lost its replica identity; nothing was published");
    }

    List<String> tablesWithoutIdentity() {
        return source.texts(
                """
                SELECT c.oid::regclass FROM pg_publication p JOIN pg_publication_rel ON prpubid = p.oid
                  JOIN pg_class c ON c.oid = prrelid
                 WHERE pubname = 'capstan_migration' AND relreplident <> 'f' AND NOT EXISTS (
                   SELECT FROM pg_index WHERE indrelid = c.oid AND indimmediate AND indisvalid
                      AND CASE relreplident WHEN 'i' THEN indisreplident WHEN 'd' THEN indisprimary END)
                """);
    }

    /// Whether it is as the transaction that created it left it.
    boolean isUnchanged(List<SourceTable> tables) {
        return tables.size()
                == source.number(
                        "SELECT count(*) FROM pg_publication p JOIN pg_publication_rel r ON prpubid = p.oid"
                                + " WHERE r.xmin = p.xmin AND pubname = "
                                + literal(NAME));
    }

    /// Returns the position from which it has all changes. Waits for the open writers.
    long createSlot() {
        dropSlot();
        return source.number(
                "SELECT lsn - '0/0' FROM pg_create_logical_replication_slot("
                        + literal(slot)
                        + ", 'pgoutput')");
    }

    /// PostgreSQL would silently begin later if it no longer had these changes.
    void requireChangesFrom(long position) {
        if (!source.holds(
                "EXISTS (SELECT"
                        + fromSlot()
                        + " AND wal_status <> 'lost' AND confirmed_flush_lsn - '0/0' <= "
                        + position
                        + ")"))
            throw new MigrationFailure(
                    "the source no longer has the changes that Capstan lacks: its slot "
                            + slot
                            + " is gone, was read by another client, or has exceeded max_slot_wal_keep_size. "
                            + Migration.START_AGAIN);
    }

    /// Ends the connection of an earlier run, whose loss the source may not have noticed.
    void releaseSlot() {
        source.execute(
                "SELECT pg_terminate_backend(active_pid, "
                        + TERMINATION_WAIT_MILLIS
                        + ")"
                        + fromSlot());
    }

    /// Returns a position after all commits so far, and makes sure that a transaction follows it.
    long mark() {
        if (source.holds(TAKES_ANY_STANDBY)) throw new MigrationFailure(STANDBY_PROBLEM);
        return source.number(
                "SELECT pg_logical_emit_message(true, " + literal(NAME) + ", '') - '0/0'");
    }

    void remove() {
        source.execute("DROP PUBLICATION IF EXISTS " + NAME);
        dropSlot();
    }

    private void dropSlot() {
        releaseSlot();
        source.execute("SELECT pg_drop_replication_slot(slot_name)" + fromSlot());
    }

    private String fromSlot() {
        return " FROM pg_replication_slots WHERE slot_name = " + literal(slot);
    }
}
