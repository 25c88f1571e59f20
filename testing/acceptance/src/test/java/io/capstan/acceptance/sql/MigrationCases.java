package io.capstan.acceptance.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.acceptance.OtherPrograms;
import io.capstan.checker.io.PostgresServer;
import io.capstan.cli.Capstan;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.server.local.LocalPorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `capstan migrate postgres` with a real PostgreSQL. `scripts/live/postgres-migrate.sh` adds load
/// and crashes.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class MigrationCases {
    private static final String LEFTOVERS =
            "SELECT slot_name FROM pg_replication_slots WHERE database = current_database() AND NOT temporary"
                    + " UNION ALL SELECT pubname FROM pg_publication";

    private final SqlCluster cluster;
    private @Nullable PostgresServer postgres;
    private int port;
    private int databases;
    private String database = "postgres";
    private String sourceUser = "capstan";

    MigrationCases(SqlCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeAll
    void startPostgres() throws IOException, InterruptedException {
        OtherPrograms.require("PostgreSQL", PostgresServer.isInstalled());
        port = LocalPorts.free(1).getFirst();
        postgres =
                new PostgresServer(
                        "--port=" + port,
                        "--listen_addresses=127.0.0.1",
                        "--wal_level=logical",
                        "--statement_timeout=0",
                        "--datestyle=SQL,DMY",
                        "--intervalstyle=sql_standard",
                        "--bytea_output=escape",
                        "--extra_float_digits=-3");
    }

    @AfterAll
    void stopPostgres() throws IOException {
        if (postgres != null) postgres.close();
    }

    @BeforeEach
    void createDatabases() throws SQLException {
        String name = "moved_" + ++databases;
        source("CREATE DATABASE " + name + " TEMPLATE template0 ENCODING LATIN1 LOCALE 'C'");
        try (Connection connection = cluster.connect(0)) {
            SqlCluster.run(connection, "CREATE DATABASE " + name);
        }
        database = name;
    }

    @Test
    void everyKindOfChangeArrivesOnceAndTheSourceThenRefusesWrites() throws Exception {
        try (InputStream schema =
                MigrationCases.class.getResourceAsStream("/migration/schema.sql")) {
            source(new String(schema.readAllBytes(), UTF_8) + "CALL change(0)");
        }
        migrate(ExitCode.OK, "--once", "--no-compare");
        source("CALL change(1); CALL change(2); UPDATE documents SET reads = reads + 1");
        // So many large values are written in parts, which leaves a deferred check pending.
        source("UPDATE drafts SET place = place + 1; TRUNCATE drafts");
        source("DELETE FROM nothing; CALL change(3)");
        // As if a crash had come before this table's copy: it gets a later snapshot than the
        // others.
        target(
                "DELETE FROM capstan_migration.copies WHERE source_oid = "
                        + source("SELECT 'audit'::regclass::oid"));

        assertThat(migrate(ExitCode.OK, "--switch", "--max-pause=1m"))
                .contains("copied public.audit", "equal:", "switched:");
        assertThat(source(LEFTOVERS)).isEmpty();
        for (String query :
                List.of(
                        "SELECT md5(body) FROM documents ORDER BY id",
                        "SELECT id || ' ' || amount FROM heap ORDER BY 1",
                        "SELECT nextval('documents_id_seq')",
                        "SELECT nextval('countdown')",
                        "SELECT tgenabled FROM pg_trigger WHERE tgname = 'always'",
                        "SELECT conname FROM pg_constraint WHERE NOT convalidated"))
            assertThat(target(query)).as(query).isEqualTo(source(query));
        assertThat(target("TABLE totals")).isEqualTo(source("SELECT sum(reads) FROM documents"));
        assertThatThrownBy(() -> source("BEGIN READ WRITE; DELETE FROM events"))
                .hasMessageContaining("has moved to Capstan");
        assertThat(migrate(ExitCode.OK, "--switch")).contains("has moved already");
        migrate(ExitCode.OK, "--abort");
        source("CALL change(4)");
    }

    @Test
    void allProblemsAreReportedBeforeAnythingChanges() throws SQLException {
        source(
                """
                CREATE TABLE fine (id int PRIMARY KEY);
                CREATE TABLE bad_keyless (n int);
                CREATE TABLE bad_deferred (id int PRIMARY KEY DEFERRABLE);
                CREATE TABLE bad_nothing (id int PRIMARY KEY);
                ALTER TABLE bad_nothing REPLICA IDENTITY NOTHING;
                CREATE UNLOGGED TABLE bad_unlogged (id int PRIMARY KEY);
                CREATE TABLE bad_type (id int PRIMARY KEY, page xid8);
                CREATE TABLE bad_row (id int PRIMARY KEY, body text);
                INSERT INTO bad_row VALUES (1, repeat('x', 68000000))
                """);
        assertThat(migrate(ExitCode.FAILED))
                .contains(
                        "found 6 problems",
                        "ALTER TABLE public.bad_keyless REPLICA IDENTITY FULL",
                        "--skip public.bad_type");
        assertThat(source(LEFTOVERS)).isEmpty();
        assertThat(target("SELECT to_regclass('fine')")).isEqualTo("null");

        migrate(ExitCode.OK, "--once", "--skip", "public.bad_*");
        source("UPDATE bad_keyless SET n = 1; CREATE TABLE later (n int); UPDATE later SET n = 1");
        assertThat(migrate(ExitCode.FAILED, "--switch")).contains("table public.later is new");
        source("DROP TABLE later; REINDEX TABLE fine; INSERT INTO fine VALUES (1)");
        target("INSERT INTO fine VALUES (7)");
        assertThat(migrate(ExitCode.FAILED, "--switch")).contains("one that differs has id = 7");
        source("ALTER TABLE fine ALTER id TYPE int USING id + 1");
        assertThat(migrate(ExitCode.FAILED, "--switch"))
                .contains("column public.fine.id was altered");
        source("ALTER TABLE fine DROP CONSTRAINT fine_pkey");
        assertThat(migrate(ExitCode.FAILED, "--once")).contains("the slot were removed");
        source("UPDATE fine SET id = 3");
        migrate(ExitCode.OK, "--abort");
    }

    @Test
    void keysThatPostgresCompressesArrive() throws SQLException {
        source(
                """
                CREATE FUNCTION folded(text) RETURNS text IMMUTABLE RETURN lower($1);
                CREATE TABLE fine (id int PRIMARY KEY, body text);
                CREATE INDEX ON fine (md5(body)); CREATE INDEX ON fine (body) WHERE id < 7;
                INSERT INTO fine VALUES (1, repeat('it''s', 900)), (7, repeat('x', 4800));
                CREATE TABLE long_plain (id int PRIMARY KEY, body text UNIQUE);
                CREATE TABLE long_folded (id int PRIMARY KEY, body text); CREATE INDEX ON long_folded (folded(body));
                CREATE TABLE long_primary (id int, body text PRIMARY KEY);
                INSERT INTO long_plain TABLE fine; INSERT INTO long_folded TABLE fine; INSERT INTO long_primary TABLE fine
                """);
        assertThat(migrate(ExitCode.OK, "--once")).contains("equal:");
        migrate(ExitCode.OK, "--abort");
    }

    @Test
    void allPrivilegesButOneMoveFromEveryVersion() throws SQLException {
        source(
                """
                CREATE ROLE clerk; CREATE TABLE ledger (id int PRIMARY KEY);
                GRANT ALL ON ledger TO clerk; REVOKE DELETE ON ledger FROM clerk;
                ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO clerk;
                ALTER DEFAULT PRIVILEGES REVOKE TRUNCATE ON TABLES FROM clerk;
                CREATE TABLE archive (id int PRIMARY KEY);
                REVOKE SELECT, INSERT, UPDATE, DELETE, REFERENCES, TRIGGER ON archive FROM clerk
                """);
        migrate(ExitCode.OK, "--once");
        String rights =
                "SELECT has_table_privilege('clerk', t, p)::text FROM unnest('{ledger,archive}'::text[]) t, unnest('{insert,delete}'::text[]) p ORDER BY t, p";
        assertThat(target(rights)).isEqualTo(source(rights)).contains("true");
        migrate(ExitCode.OK, "--abort");
    }

    @Test
    void aMembershipGivesTheSameRights() throws SQLException {
        source(
                """
                CREATE ROLE helpdesk CREATEROLE; SET ROLE helpdesk; CREATE ROLE payroll; RESET ROLE;
                CREATE ROLE chief; GRANT payroll TO chief WITH ADMIN OPTION;
                CREATE TABLE salaries (id int PRIMARY KEY); GRANT SELECT ON salaries TO payroll;
                GRANT INSERT ON salaries TO helpdesk
                """);
        migrate(ExitCode.OK, "--once");
        String rights =
                "SELECT (has_table_privilege('helpdesk', 'salaries', 'select'), pg_has_role('chief', 'payroll', 'member with admin option'))::text";
        assertThat(target(rights)).isEqualTo(source(rights)).isEqualTo("(f,t)");
        migrate(ExitCode.OK, "--abort");
    }

    @Test
    void nobodyGainsAccessDuringTheMoveOrAfterIt() throws SQLException {
        source(
                """
                CREATE ROLE temps; CREATE USER ivy IN ROLE temps; CREATE ROLE guests; CREATE USER gil IN ROLE guests;
                CREATE TABLE docs (id int PRIMARY KEY, word text UNIQUE, parent int REFERENCES docs);
                INSERT INTO docs VALUES (1, 'É', 2), (2, 'é', 1); CREATE UNIQUE INDEX folded ON docs (lower(word));
                ALTER TABLE docs ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; GRANT SELECT ON docs TO ivy;
                CREATE POLICY every ON docs USING (true); COMMENT ON POLICY every ON docs IS 'all';
                CREATE POLICY few ON docs AS RESTRICTIVE TO temps, guests USING (id = 1)
                """);
        target("CREATE USER ivy; ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO ivy");
        String remedy = "CREATE ROLE \"temps\"; GRANT \"temps\" TO \"ivy\"";
        assertThat(migrate(ExitCode.FAILED, "--once"))
                .contains("found 2 problems", "would give ivy rights", remedy);
        target(remedy + "; ALTER DEFAULT PRIVILEGES REVOKE SELECT ON TABLES FROM ivy");

        assertThat(migrate(ExitCode.FAILED, "--once")).contains("add --skip public.folded");
        assertThat(target("SELECT relrowsecurity::text FROM pg_class WHERE relname = 'docs'"))
                .isEqualTo("true");
        assertThat(
                        target(
                                "SELECT string_agg(name, ',' ORDER BY number) FROM capstan_migration.steps WHERE kind = 'policy'"))
                .isEqualTo("public.docs few,public.docs every");
        assertThat(migrate(ExitCode.OK, "--once", "--skip=public.folded"))
                .contains("equal: 2 rows");
        assertThat(target("SELECT count(*) FROM pg_policies")).isEqualTo("2");
        migrate(ExitCode.OK, "--abort");
    }

    @Test
    void rightsThatTheSourceTakesBackDuringTheMoveAreGoneAfterTheSwitch() throws SQLException {
        source(
                """
                CREATE ROLE wages; CREATE USER eve IN ROLE wages; CREATE USER "bo-b"; CREATE USER dan;
                GRANT wages TO dan, "bo-b" WITH ADMIN OPTION;
                CREATE TABLE salary (id int PRIMARY KEY); GRANT SELECT ON salary TO wages;
                GRANT CREATE ON DATABASE %s TO dan; GRANT CREATE ON SCHEMA public TO "bo-b" WITH GRANT OPTION;
                ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO dan;
                ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT USAGE ON SEQUENCES TO dan
                """
                        .formatted(database));
        migrate(ExitCode.OK, "--once");
        String defaults = "ALTER DEFAULT PRIVILEGES FOR ROLE " + sourceUser;
        List<String> revocations =
                List.of(
                        "REVOKE wages FROM eve",
                        "REVOKE ADMIN OPTION FOR wages FROM dan",
                        "ALTER ROLE dan NOLOGIN",
                        "ALTER ROLE \"bo-b\" NOINHERIT",
                        "REVOKE CREATE ON DATABASE " + database + " FROM dan",
                        "REVOKE TEMPORARY ON DATABASE " + database + " FROM PUBLIC",
                        "REVOKE GRANT OPTION FOR CREATE ON SCHEMA public FROM \"bo-b\"",
                        defaults + " REVOKE SELECT ON TABLES FROM dan",
                        defaults + " REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC",
                        defaults + " IN SCHEMA public REVOKE USAGE ON SEQUENCES FROM dan");
        source(String.join("; ", revocations) + "; GRANT CREATE ON SCHEMA public TO eve");

        String refusal = migrate(ExitCode.FAILED, "--switch", "--max-pause=60");
        assertThat(refusal).contains(revocations);
        target(refusal.replaceFirst("(?s).*repeat the command: ([^\\n]*).*", "$1"));
        assertThat(migrate(ExitCode.OK, "--switch", "--max-pause=60"))
                .contains("does not move: GRANT CREATE ON SCHEMA public TO eve");
        assertThat(target("SELECT has_table_privilege('eve', 'salary', 'SELECT')::text"))
                .isEqualTo("false");
    }

    @Test
    void aMembershipThatOnlyTheTargetHasStopsTheMove() throws SQLException {
        source(
                "CREATE ROLE bursary; CREATE USER uma; CREATE TABLE pay (id int PRIMARY KEY); GRANT SELECT ON pay TO bursary");
        target("CREATE ROLE bursary; CREATE USER uma IN ROLE bursary");

        assertThat(migrate(ExitCode.FAILED, "--once")).contains("REVOKE \"bursary\" FROM \"uma\"");
        target("REVOKE bursary FROM uma");
        migrate(ExitCode.OK, "--switch", "--max-pause=60");
    }

    @Test
    void theDatabaseKeepsItsRightsAndItsViewsTheirRows() throws SQLException {
        source(
                """
                CREATE USER keeper; CREATE USER visitor BYPASSRLS;
                ALTER DATABASE %1$s OWNER TO keeper;
                REVOKE CONNECT ON DATABASE %1$s FROM PUBLIC;
                GRANT CONNECT ON DATABASE %1$s TO visitor;
                ALTER DATABASE %1$s SET TimeZone = 'Asia/Tokyo';
                ALTER ROLE visitor IN DATABASE %1$s SET search_path = "$user", other;
                SET ROLE keeper;
                CREATE TABLE visits (at timestamptz PRIMARY KEY);
                INSERT INTO visits VALUES ('2026-01-01 20:00+00'), ('infinity');
                ALTER TABLE visits ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
                CREATE POLICY dated ON visits USING (isfinite(at));
                CREATE MATERIALIZED VIEW days AS SELECT at::date FROM visits;
                GRANT SELECT ON visits TO visitor; RESET ROLE;
                CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM visits;
                ALTER MATERIALIZED VIEW total OWNER TO visitor
                """
                        .formatted(database));
        target("CREATE TABLE other (id int)");
        assertThat(migrate(ExitCode.OK, "--check")).contains("left to you: REVOKE CONNECT");
        target("DROP TABLE other");
        assertThat(migrate(ExitCode.FAILED, "--once", "--no-compare"))
                .contains("ALTER ROLE visitor BYPASSRLS", "affected by row-level security");
        target("ALTER ROLE visitor BYPASSRLS");
        assertThat(migrate(ExitCode.OK, "--switch", "--max-pause=60"))
                .contains("refreshing materialized views");
        String settings =
                "SELECT string_agg(setconfig::text, '' ORDER BY setrole) FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase WHERE datname = current_database()";
        assertThat(target(settings)).isEqualTo(source(settings));
        assertThat(target("TABLE total")).isEqualTo("2");
        String rights =
                "SELECT (datdba::regrole, datacl)::text FROM pg_database WHERE datname = current_database()";
        assertThat(target(rights)).isEqualTo(source(rights));
        assertThat(target("TABLE days")).isEqualTo("2026-01-02");
    }

    @Test
    void aSkippedObjectKeepsItsPartsAndAFailedIndexCanStillBeSkipped() throws SQLException {
        source(
                """
                CREATE TABLE logs (day int) PARTITION BY LIST (day);
                CREATE TABLE old PARTITION OF logs DEFAULT;
                CREATE VIEW recent AS TABLE logs;
                GRANT SELECT ON recent TO PUBLIC;
                CREATE TYPE pair AS (a int, b int);
                CREATE TABLE words (id pair PRIMARY KEY, word text);
                CREATE UNIQUE INDEX folded ON words (lower(word));
                INSERT INTO words VALUES ('(1,1)', 'É'), ('(1,2)', 'é')
                """);
        assertThat(migrate(ExitCode.FAILED, "--check", "--skip=logs"))
                .contains("--skip logs names nothing");
        assertThat(migrate(ExitCode.FAILED, "--once", "--skip=public.logs", "--skip=public.rec*"))
                .contains(
                        "table public.old stays",
                        "view public.recent stays",
                        "add --skip public.folded");
        assertThat(migrate(ExitCode.FAILED, "--once", "--skip=public.words"))
                .contains("not created yet");
        source("UPDATE words SET word = 'e' WHERE word = 'é'");
        assertThat(migrate(ExitCode.OK, "--switch", "--max-pause=60", "--skip=public.folded"))
                .contains("equal: 2 rows in 1 table");
    }

    @Test
    void largeObjectsStopTheMoveUntilTheUserTakesThemOver() throws Exception {
        source("CREATE TABLE scans (page oid PRIMARY KEY); SELECT lo_create(1)");
        assertThat(migrate(ExitCode.FAILED, "--once"))
                .contains("add --skip pg_largeobject", "nothing was changed");
        source("SELECT lo_unlink(1)");
        migrate(ExitCode.OK, "--once", "--no-compare");
        source(
                """
                INSERT INTO scans VALUES (lo_from_bytea(7, repeat('scan', 20000)::bytea));
                GRANT SELECT ON LARGE OBJECT 7 TO PUBLIC; COMMENT ON LARGE OBJECT 7 IS 'first'
                """);
        assertThat(migrate(ExitCode.FAILED, "--switch", "--max-pause=60", "--no-compare"))
                .contains("add --skip pg_largeobject");
        source("INSERT INTO scans VALUES (lo_create(0))");
        runAdvisedDump(migrate(ExitCode.OK, "--switch", "--max-pause=60", "--skip=pg_largeobject"));
        String objects =
                "SELECT (page, md5(lo_get(page)), lomacl)::text FROM scans JOIN pg_largeobject_metadata ON oid = page ORDER BY page";
        assertThat(target(objects)).isEqualTo(source(objects));
    }

    private void runAdvisedDump(String printed) throws IOException, InterruptedException {
        String command =
                printed.substring(printed.indexOf("pg_dump "))
                        .lines()
                        .findFirst()
                        .orElseThrow()
                        .replace("FROM_URL", "'" + sourceUrl() + "'")
                        .replace("TO_URL", "'" + targetUrl() + "'");
        Process shell =
                new ProcessBuilder("sh", "-c", "PATH=" + PostgresServer.PROGRAMS + "; " + command)
                        .redirectErrorStream(true)
                        .start();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.waitFor()).as(output).isZero();
    }

    @Test
    void theLocaleLargeValuesAndTypesOfExtensionsArrive() throws SQLException {
        String locale = "LOCALE_PROVIDER icu ICU_LOCALE 'sv'";
        source("CREATE DATABASE swedish TEMPLATE template0 ENCODING UTF8 " + locale);
        target("CREATE DATABASE swedish");
        database = "swedish";
        assertThat(migrate(ExitCode.FAILED, "--once")).contains(locale, "nothing was changed");
        assertThat(migrate(ExitCode.OK, "--check", "--skip=lc_collate"))
                .contains("order of text stays behind");
        run(cluster.url(), "DROP DATABASE swedish");
        run(cluster.url(), "CREATE DATABASE swedish " + locale);
        source(
                """
                CREATE EXTENSION hstore; CREATE EXTENSION ltree;
                CREATE TABLE pages (path ltree PRIMARY KEY, title text UNIQUE, tags hstore, head xml, body text);
                CREATE INDEX ON pages USING gin (tags); CREATE INDEX ON pages USING gist (path);
                INSERT INTO pages VALUES ('a', 'ä', 'k=>NULL', '<?xml version="1.0" encoding="UTF-8"?><a>ö</a>', repeat('å', 600000)),
                  ('a.b', 'Z', '"x y"=>1', 'text <b/>', ''), ('a.c', 'b', '', '', NULL);
                CREATE TABLE keyless AS TABLE pages; ALTER TABLE keyless REPLICA IDENTITY FULL
                """);
        migrate(ExitCode.OK, "--once", "--no-compare");
        for (String table : List.of("pages", "keyless"))
            source(
                    """
                    UPDATE # SET tags = tags || 'n=>2', path = 'top' || path; DELETE FROM # WHERE title = 'b';
                    INSERT INTO # VALUES ('d', 'd', NULL, ('<a>' || repeat('x', 1100000) || '</a>')::xml)
                    """
                            .replace("#", table));
        assertThat(migrate(ExitCode.OK, "--switch", "--max-pause=60")).contains("equal: 6 rows");
        String rows = "SELECT title || md5(pages::text) FROM pages ORDER BY title";
        assertThat(target(rows)).startsWith("d").isEqualTo(source(rows));
    }

    @Test
    void aSourceThatWouldTakeTheCommandForItsStandbyIsRefused() throws Exception {
        setStandbyNames("*");
        try {
            assertThat(migrate(ExitCode.FAILED, "--check")).contains("list the standbys by name");
            setStandbyNames("");
            migrate(ExitCode.OK, "--once");
            setStandbyNames("ANY 1 (*)");
            assertThat(migrate(ExitCode.FAILED, "--once")).contains("list the standbys by name");
        } finally {
            setStandbyNames("");
        }
    }

    @Test
    void theTimeoutsOfTheSourceStayOn() throws SQLException {
        source(
                """
                CREATE FUNCTION tell() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN
                  RAISE '%%', (SELECT string_agg(current_setting(name), ' ' ORDER BY name) FROM pg_settings
                               WHERE name ~ '^(idle.*|lock|statement|wal_sender)_timeout');
                END $$;
                CREATE EVENT TRIGGER tell ON ddl_command_start EXECUTE FUNCTION tell();
                ALTER DATABASE %1$s SET idle_in_transaction_session_timeout = '4s';
                ALTER DATABASE %1$s SET idle_session_timeout = '2min';
                ALTER DATABASE %1$s SET lock_timeout = '1s';
                ALTER DATABASE %1$s SET statement_timeout = '1min'
                """
                        .formatted(database));
        assertThat(migrate(ExitCode.FAILED, "--once", "--skip=*tell*"))
                .contains("PostgreSQL: 5s 2min 10min 1d 1min");
    }

    @Test
    void whileCapstanHangsTheSourceGetsAnswersUntilItShutsDown() throws Exception {
        source("CREATE TABLE slow (id int PRIMARY KEY, n int); INSERT INTO slow VALUES (1, 0)");
        migrate(ExitCode.OK, "--once", "--no-compare");
        String before = source("UPDATE slow SET n = 1 RETURNING pg_current_wal_insert_lsn()");
        String slot =
                " FROM pg_replication_slots LEFT JOIN pg_stat_replication ON pid = active_pid WHERE database = current_database()";
        CompletableFuture<String> run;
        try (Connection blocker = DriverManager.getConnection("jdbc:" + targetUrl())) {
            SqlCluster.run(blocker, "BEGIN; UPDATE slow SET n = 2");
            run = CompletableFuture.supplyAsync(() -> migrate(ExitCode.OK, "--once"));
            Set<String> replies = new HashSet<>();
            while (replies.size() < 5 && !run.isDone())
                replies.add(sourceAfterPause("SELECT reply_time" + slot));
            assertThat(source("SELECT confirmed_flush_lsn <= '" + before + "'" + slot))
                    .isEqualTo("t");

            // A fast shutdown ends the ordinary sessions, and waits for the others.
            source(
                    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'capstan migrate' AND backend_type = 'client backend'");
            while (sourceAfterPause("SELECT active" + slot).equals("t"))
                assertThat(run).isNotDone();
        }
        assertThat(run.get()).contains("trying again", "equal: 1 row");
        assertThat(target("SELECT n FROM slow")).isEqualTo("1");
        migrate(ExitCode.OK, "--abort");
    }

    private String sourceAfterPause(String query) throws SQLException {
        source("SELECT pg_sleep(0.1)");
        return source(query);
    }

    @Test
    void grantsOnBuiltInObjectsStayBehindWithOneNote() throws SQLException {
        source(
                """
                CREATE ROLE host_admin; ALTER SCHEMA public OWNER TO host_admin;
                GRANT SELECT ON pg_statistic, pg_config, information_schema._pg_user_mappings TO host_admin;
                GRANT SELECT (rolname) ON pg_authid TO host_admin; GRANT USAGE ON SCHEMA pg_catalog TO host_admin;
                GRANT EXECUTE ON FUNCTION pg_stat_reset(), pg_switch_wal() TO host_admin
                """);
        assertThat(migrate(ExitCode.OK, "--check"))
                .containsOnlyOnce("stays behind")
                .contains("built-in objects");
        migrate(ExitCode.OK, "--check", "--skip=pg_catalog.*");
    }

    @ParameterizedTest
    @CsvSource({
        "rds_superuser, GRANT rds_replication TO tenant",
        "cloudsqlsuperuser, ALTER ROLE tenant REPLICATION as a member of cloudsqlsuperuser",
        "azure_pg_admin, ALTER ROLE tenant REPLICATION as the server's administrator"
    })
    void theAdviceFitsTheHostedService(String role, String advice) throws SQLException {
        source("CREATE USER tenant; CREATE ROLE " + role);
        sourceUser = "tenant";
        try {
            assertThat(migrate(ExitCode.FAILED, "--check")).contains(advice);
        } finally {
            sourceUser = "capstan";
            source("DROP ROLE tenant, " + role);
        }
    }

    private void setStandbyNames(String names) throws SQLException {
        source("ALTER SYSTEM SET synchronous_standby_names = '" + names + "'");
        do source("SELECT pg_reload_conf()");
        while (!source("SHOW synchronous_standby_names").equals(names));
    }

    private String migrate(int expectedCode, String... options) {
        var printed = new StringWriter();
        var out = new PrintWriter(printed, true);
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "migrate",
                                "postgres",
                                "--from",
                                sourceUrl(),
                                "--to",
                                targetUrl(),
                                "--jobs=2",
                                "--pg-dump=" + PostgresServer.PROGRAMS.resolve("pg_dump")));
        words.addAll(List.of(options));
        int code = Capstan.run(new Terminal(out, out, false), words.toArray(String[]::new));
        assertThat(code).as("%s", printed).isEqualTo(expectedCode);
        return printed.toString();
    }

    private String sourceUrl() {
        return "postgresql://127.0.0.1:" + port + "/" + database + "?user=" + sourceUser;
    }

    private String targetUrl() {
        return cluster.url().replace("/capstan?", "/" + database + "?");
    }

    private String source(String sql) throws SQLException {
        return run(sourceUrl(), sql);
    }

    private String target(String sql) throws SQLException {
        return run(targetUrl(), sql);
    }

    private static String run(String url, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:" + url)) {
            return SqlCluster.run(connection, sql);
        }
    }
}
