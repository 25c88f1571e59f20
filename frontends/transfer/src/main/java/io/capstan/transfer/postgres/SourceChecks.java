package io.capstan.transfer.postgres;

import io.capstan.core.request.RequestLimits;
import io.capstan.transfer.postgres.Session.Row;
import io.capstan.transfer.postgres.SourceTable.Column;
import java.util.ArrayList;
import java.util.List;

/// Finds what in the source's settings, rights and rows stands in the way of a migration. Only
/// reads.
final class SourceChecks {

    /// The name of the locale for `--skip`.
    static final String LOCALE_NAME = "lc_collate";

    private static final String NOTES =
            """
            SELECT note FROM pg_database d, LATERAL (VALUES
              (datctype IN ('C', 'POSIX'),
               'in the source only ASCII letters have a case; in Capstan lower and upper follow Unicode'),
              (pg_encoding_to_char(encoding) = 'SQL_ASCII',
               'the encoding is SQL_ASCII; the migration stops at text that is not UTF-8'),
              (EXISTS (SELECT FROM pg_attribute WHERE atttypid = 'money'::regtype),
               'money keeps its number of smallest units, which Capstan shows as dollars and cents'),
              (EXISTS (SELECT FROM pg_matviews),
               'materialized views are not copied, but computed anew shortly before the switch'),
              (EXISTS (SELECT FROM pg_publication), 'publications do not move; create them in Capstan'),
              (EXISTS (SELECT subname FROM pg_subscription WHERE subdbid = d.oid),
               'subscriptions do not move; disable them before the switch'),
              (current_setting('max_slot_wal_keep_size') = '-1',
               'while this command is stopped or copying, the source keeps its WAL without a limit; '
               'max_slot_wal_keep_size sets one')
            ) checks (applies, note) WHERE datname = current_database() AND applies
            UNION ALL
            SELECT DISTINCT format('the setting %s of %s does not move', split_part(setting, '=', 1),
                          CASE setrole WHEN 0 THEN 'all roles' ELSE 'role ' || setrole::regrole END)
              FROM pg_db_role_setting, unnest(setconfig) setting
             WHERE setdatabase = 0
            """;

    /// The options of CREATE DATABASE that give text its present order.
    private static final String LOCALE =
            """
            SELECT CASE WHEN facts ->> 'datlocprovider' = 'i'
                        THEN 'LOCALE_PROVIDER icu ICU_LOCALE '
                             || quote_literal(coalesce(facts ->> 'daticulocale', facts ->> 'datlocale'))
                        WHEN facts ->> 'datlocprovider' = 'b' OR datcollate ~ '^(C|POSIX)($|[.])' THEN 'LOCALE ''C'''
                        ELSE 'LOCALE ' || quote_literal(split_part(datcollate, '.', 1) || '.UTF-8') END
              FROM pg_database d, to_jsonb(d) facts WHERE datname = current_database()
            """;

    private final Session source;
    private final Report report;
    private int tableProblems;

    SourceChecks(Session source, Report report) {
        this.source = source;
        this.report = report;
    }

    void checkServer(Sessions sessions, Skips skips) {
        Hosting hosting = Hosting.of(source);
        source.texts(serverProblems(hosting)).forEach(report::problem);
        if (source.holds(Publication.TAKES_ANY_STANDBY))
            report.problem(Publication.STANDBY_PROBLEM);
        try {
            sessions.replication().close();
        } catch (MigrationFailure e) {
            report.problem(
                    "cannot open a replication connection; if the user lacks the right, "
                            + hosting.howToAllowReplication(
                                    source.texts("SELECT quote_ident(session_user)").getFirst())
                            + ". The cause: "
                            + e.getMessage());
        }
        new SourceLargeObjects(source, skips).report(report);
        source.texts(NOTES).forEach(report::note);
    }

    private static String serverProblems(Hosting hosting) {
        return """
        SELECT problem FROM (VALUES (%s, %s)) advice (to_decode, to_set), LATERAL (VALUES
          (pg_is_in_recovery(), 'the source is a standby; name its primary'),
          (current_setting('wal_level') <> 'logical',
           'wal_level is not logical; ' || to_decode),
          (current_setting('max_replication_slots')::int < 2 + (SELECT count(*) FROM pg_replication_slots),
           'fewer than two replication slots are free; raise max_replication_slots ' || to_set),
          (current_setting('max_wal_senders')::int < 2 + (SELECT count(*) FROM pg_stat_replication),
           'fewer than two WAL senders are free; raise max_wal_senders ' || to_set),
          (NOT has_database_privilege(current_database(), 'CREATE'),
           format('the user cannot create a publication; run GRANT CREATE ON DATABASE %%I TO %%I',
                  current_database(), current_user))
        ) checks (fails, problem) WHERE fails
        """
                .formatted(
                        SqlText.literal(hosting.howToEnableDecoding()),
                        SqlText.literal(hosting.whereSettingsChange()));
    }

    /// A locale cannot change later, and it decides the results of queries.
    void compareLocale(Session target, Skips skips) {
        String wanted = source.texts(LOCALE).getFirst();
        boolean differs = !target.texts(LOCALE).contains(wanted);
        if (differs && skips.contains(LOCALE_NAME)) report.staysBehind("the order of text");
        else if (differs)
            report.skippableProblem(
                    "the source has another order of text; create the target database with "
                            + wanted,
                    LOCALE_NAME);
        else if (wanted.endsWith(".UTF-8'"))
            report.note(
                    "text will sort by ICU's rules for its language, which treat punctuation otherwise than the C library");
    }

    /// Returns whether the table has rows, and nothing stands in their way so far.
    boolean checkTable(SourceTable table) {
        int before = tableProblems;
        reportOn(table);
        return table.hasRows() && tableProblems == before;
    }

    private void reportOn(SourceTable table) {
        Row row =
                source.query(
                                "SELECT oid::regclass, pg_has_role(relowner, 'USAGE'), row_security_active(oid),"
                                        + " relpersistence = 'u', relreplident IN ('d', 'i'), relreplident = 'f',"
                                        + " reltoastrelid <> 0 AND pg_relation_size(reltoastrelid) > 0"
                                        + " FROM pg_class WHERE oid = "
                                        + table.oid())
                        .getFirst();
        String alter = "; run ALTER TABLE " + row.text(0);
        if (!row.isTrue(1)) problem(table, "belongs to another role; connect as its owner");
        else if (row.isTrue(2))
            problem(
                    table,
                    "has policies that hide rows from this user; connect as one with BYPASSRLS");
        else if (row.isTrue(6)) checkRowSizes(table);
        if (!table.hasRows()) return;
        if (row.isTrue(3))
            problem(
                    table,
                    "is unlogged, so its changes cannot be followed" + alter + " SET LOGGED");
        if (!row.isTrue(5) && (table.key().isEmpty() || !row.isTrue(4)))
            problem(
                    table,
                    "has no usable replica identity, so its updates and deletes would fail once it is published"
                            + alter
                            + " REPLICA IDENTITY FULL");
        else if (table.key().isEmpty())
            report.note(
                    "table "
                            + table.name()
                            + " has no usable key; each batch of its updates and deletes scans it in Capstan");
    }

    private void checkRowSizes(SourceTable table) {
        List<String> sizes = new ArrayList<>(List.of("0::bigint"));
        for (Column column : table.allColumns())
            if (column.canBeLarge())
                sizes.add(
                        "coalesce(octet_length("
                                + column.sqlName()
                                + (column.type().equals("bytea") ? "" : "::text")
                                + "), 0)");
        long rows =
                source.number(
                        "SELECT count(*) FROM ONLY "
                                + table.sqlName()
                                + " WHERE greatest("
                                + String.join(", ", sizes)
                                + ") > "
                                + RequestLimits.MAX_SQL_VALUE_BYTES
                                + " OR "
                                + String.join(" + ", sizes)
                                + " > "
                                + RequestLimits.MAX_SQL_ROW_BYTES);
        if (rows > 0)
            problem(
                    table,
                    "has "
                            + SqlText.count(rows, "row")
                            + " above Capstan's limits of "
                            + (RequestLimits.MAX_SQL_VALUE_BYTES >> 20)
                            + " MiB for a value and "
                            + (RequestLimits.MAX_SQL_ROW_BYTES >> 20)
                            + " MiB for a row; shorten the values");
    }

    private void problem(SourceTable table, String text) {
        tableProblems++;
        report.skippableProblem("table " + table.name() + " " + text, table.name());
    }
}
