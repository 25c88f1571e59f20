package io.capstan.acceptance.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.OtherPrograms;
import io.capstan.acceptance.RepositoryRoot;
import io.capstan.checker.io.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.DriverManager;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// A real PostgreSQL subscribes, by the commands of the page "Back to PostgreSQL".
/// `scripts/live/replication-postgres.sh` adds load and crashes.
@ProcessTest
class ReplicationIT {
    private static final List<String> TABLES = List.of("boats", "crew", "visits", "log");

    private static final String SCHEMA =
            """
            CREATE TYPE rig AS ENUM ('sloop', 'ketch');
            CREATE TABLE boats (id serial PRIMARY KEY, name text UNIQUE, rig rig, tags text[], plan text, seen timestamptz,
                length numeric(5, 1), twice numeric GENERATED ALWAYS AS (2 * length) STORED);
            CREATE TABLE crew (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, boat int REFERENCES boats, facts jsonb);
            CREATE TABLE visits (day date, boat int, PRIMARY KEY (day, boat)) PARTITION BY RANGE (day);
            CREATE TABLE visits_2026 PARTITION OF visits FOR VALUES FROM ('2026-01-01') TO ('2027-01-01');
            CREATE TABLE visits_2027 PARTITION OF visits FOR VALUES FROM ('2027-01-01') TO ('2028-01-01');
            CREATE TABLE log (line text);
            ALTER TABLE log REPLICA IDENTITY FULL;
            INSERT INTO boats (name, rig, length) VALUES ('Alk', 'sloop', 9.5), ('Möwe', 'ketch', 12), ('Tern', NULL, NULL);
            INSERT INTO crew (boat) VALUES (1), (2);
            INSERT INTO log VALUES ('same'), ('same'), ('other')
            """;

    private static final List<String> CHANGES =
            List.of(
                    "UPDATE boats SET tags = '{a,NULL}', seen = now(), plan = repeat(md5(name), 100000) WHERE id = 1",
                    "UPDATE boats SET length = 10 WHERE id = 1",
                    "ALTER SEQUENCE boats_id_seq RESTART WITH 70",
                    "UPDATE boats SET name = NULL WHERE id = 1; UPDATE boats SET name = 'Alk' WHERE id = 2; UPDATE boats SET name = 'Möwe' WHERE id = 1",
                    "DELETE FROM boats WHERE id = 3; INSERT INTO boats (id, name) VALUES (0, 'Tern')",
                    "INSERT INTO visits VALUES ('2026-05-01', 1), ('2026-06-01', 2); UPDATE visits SET day = day + 365 WHERE boat = 1",
                    "UPDATE log SET line = 'changed' WHERE line = 'same'; DELETE FROM log WHERE line = 'other'",
                    "TRUNCATE crew; INSERT INTO crew (boat, facts) SELECT 2, jsonb_build_object('n', n) FROM generate_series(1, 5000) n",
                    "DELETE FROM crew WHERE id % 7 = 0; ALTER TABLE crew ALTER boat TYPE bigint; UPDATE crew SET boat = 1 WHERE id % 5 = 0");

    @Test
    void aDatabaseMovesBackToPostgresWhileItChanges(ProcessCluster cluster) throws Exception {
        OtherPrograms.require("PostgreSQL", PostgresServer.isInstalled());
        cluster.start(1);
        ClusterNode node = cluster.node(1);
        int port = cluster.sparePort(0);
        var _ =
                cluster.closeLater(
                        new PostgresServer(
                                "--port=" + port,
                                "--listen_addresses=127.0.0.1",
                                "--statement_timeout=0",
                                "--wal_retrieve_retry_interval=100ms"));
        String target = "postgresql://127.0.0.1:" + port + "/postgres?user=capstan";
        List<String> steps = steps();
        node.sql(SCHEMA);

        for (String step : steps.subList(0, 3)) run(step, node, target);
        CHANGES.forEach(node::sql);
        for (String step : steps.subList(3, steps.size())) run(step, node, target);

        try (var postgres = new SqlSession(() -> DriverManager.getConnection("jdbc:" + target))) {
            for (String table : TABLES) {
                String digest =
                        "SELECT count(*), md5(string_agg(t::text, ',' ORDER BY t::text COLLATE \"C\")) FROM "
                                + table
                                + " t";
                assertThat(postgres.rows(digest)).as(table).isEqualTo(node.sql(digest));
            }
            assertThat(postgres.run("INSERT INTO crew (boat) VALUES (1) RETURNING id > 5002"))
                    .isEqualTo("t");
            assertThat(postgres.run("SELECT nextval('boats_id_seq')")).isEqualTo("70");
        }
        assertThat(node.sql("SELECT slot_name FROM pg_replication_slots")).isEmpty();
    }

    private static List<String> steps() throws IOException {
        String page =
                Files.readString(RepositoryRoot.path().resolve("docs/use/back-to-postgres.md"));
        return Pattern.compile("(?ms)^ *```sh\\n(.*?)^ *```$")
                .matcher(page)
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    private static void run(String step, ClusterNode node, String target)
            throws IOException, InterruptedException {
        var shell =
                new ProcessBuilder("timeout", "90", "bash", "-e", "-o", "pipefail", "-c", step)
                        .redirectErrorStream(true);
        shell.environment().put("CAPSTAN", node.jdbcUrl().replaceAll("^jdbc:|&.*", ""));
        shell.environment().put("POSTGRES", target);
        Process process = shell.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as("%s%s", step, output).isZero();
    }
}
