package io.capstan.acceptance.sql;

import static io.capstan.acceptance.sql.SqlCluster.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.capstan.cli.common.TableResolver;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.Row;
import io.capstan.sql.layout.StoredTableNames;
import io.capstan.sqlstore.SqlTableNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What PostgreSQL does not have: table policies, consistency levels and key-value tables.
abstract class PolicyCases {
    private final SqlCluster cluster;
    private Connection connection;

    PolicyCases(SqlCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void connect() throws SQLException {
        connection = cluster.connect(0);
    }

    @AfterEach
    void disconnect() throws SQLException {
        connection.close();
    }

    @Test
    void aHashTableStatesItsGuaranteesAndCommitsAcrossShards() throws SQLException {
        try (Statement create = connection.createStatement()) {
            create.execute(
                    "create table spread (id int primary key, n int unique) with (shards = 3)");
            assertThat(create.getWarnings().getMessage()).contains("spread", "raft");
        }
        run(connection, "insert into spread select g, g from generate_series(1, 50) g");
        assertThatThrownBy(() -> run(connection, "insert into spread values (51, 51), (52, 7)"))
                .hasMessageContaining("spread_n_key");
        assertThat(run(connection, "select count(*) from spread")).isEqualTo("50");
    }

    @Test
    void aDatabaseCanBeRenamedAgainThroughTheSameNode() throws SQLException {
        run(connection, "create database named_first");
        run(connection, "alter database named_first rename to named_second");
        run(connection, "alter database named_second rename to named_third");

        assertThat(run(connection, "select datname from pg_database where datname like 'named%'"))
                .isEqualTo("named_third");
        run(connection, "drop database named_third");
    }

    @ParameterizedTest
    @ValueSource(strings = {"conflict = 'lww', ttl = '1h'", "conflict = 'lww', conditional = 'on'"})
    void aTableOfWholeRowsTakesOneInATransaction(String options) throws SQLException {
        run(connection, "drop table if exists cart");
        run(
                connection,
                "create table cart (id int primary key, n int) with (replication = 'quorum', shards"
                        + " = 1, "
                        + options
                        + ")");
        run(connection, "insert into cart values (1, 1)");
        run(connection, "insert into cart values (2, 1)");
        run(connection, "update cart set n = 2 where id = 1");
        run(connection, "delete from cart where id = 2");
        assertThat(run(connection, "select n from cart")).isEqualTo("2");
        assertThat(
                        catchThrowableOfType(
                                        SQLException.class,
                                        () ->
                                                run(
                                                        connection,
                                                        "begin; delete from cart where id = 1; insert into cart values (3, 1)"))
                                .getSQLState())
                .isEqualTo("0A000");
    }

    @Test
    void aReadIsAsRecentAsItsLevelAsks() throws Exception {
        run(connection, "create table reading as select 1 as n");
        try (Connection stale = cluster.connect(1)) {
            run(stale, "set capstan.consistency = 'bounded(5s)'");
            Conditions.await("a stale snapshot has the row", () -> hasRow(stale, "reading"));
        }
        run(connection, "update reading set n = 2");
        try (Connection other = cluster.connect(1)) {
            run(other, "set capstan.consistency = 'bounded(5s)'");
            assertThat(run(other, "select n from reading")).isIn("1", "2");
            assertThat(run(other, "update reading set n = n + 1 returning n")).isEqualTo("3");
        }
        run(connection, "set capstan.consistency = 'linearizable'");
        assertThat(run(connection, "select n from reading")).isEqualTo("3");
    }

    private static boolean hasRow(Connection connection, String table) {
        try {
            return run(connection, "select count(*) from " + table).equals("1");
        } catch (SQLException e) {
            assertThat(e.getSQLState()).isEqualTo("42P01");
            return false;
        }
    }

    @Test
    void anOpenTableOfAnotherClientFollowsAlterTable() throws SQLException {
        try (CapstanClient client = cluster.javaClient()) {
            client.createTable("altered", PolicyOptions.parse(Map.of("shards", "1")).orElseThrow());
            Table table = client.table("altered").withDeadline(Duration.ofSeconds(30));
            String session = client.exportSession();
            run(connection, "alter table altered set (consistency = 'causal', commit_wait = on)");
            Conditions.await("the client follows", () -> table.policy().commitWait());
            assertThat(table.defaultLevel()).isEqualTo(Consistency.CAUSAL);
            assertThat(client.exportSession()).isEqualTo(session);
            client.dropTable("altered");
        }
    }

    @Test
    void aKeyValueTableIsFoundAgainAfterItWasReplaced() throws SQLException {
        try (CapstanClient client = cluster.javaClient()) {
            for (String value : List.of("first", "second")) {
                client.createTable(
                        "pairs",
                        PolicyOptions.parse(new TreeMap<>(Map.of("shards", "1"))).orElseThrow());
                run(connection, "insert into pairs values ('k', '" + value + "')");
                assertThat(client.table("pairs").get(Bytes.utf8("k")).map(Row::value))
                        .contains(Bytes.utf8(value));
                client.dropTable("pairs");
            }
        }
    }

    @Test
    void scriptsForWholeRowsStillAlterANewQuorumTable() throws SQLException {
        run(
                connection,
                "create table visits (id int primary key, n int) with (replication = 'quorum', shards = 1)");
        run(connection, "insert into visits values (1, 1); alter table visits set (shards = 2)");
        for (String option : List.of("replication multi_primary", "ttl 1h")) {
            try (CapstanClient client = cluster.javaClient()) {
                String database = run(connection, "select current_database()");
                var newest = SqlTableNames.catalog(client, database, ReadOptions.DEFAULT);
                String stored =
                        StoredTableNames.of(database, newest).entrySet().stream()
                                .filter(each -> each.getValue().endsWith("/visits"))
                                .findFirst()
                                .orElseThrow()
                                .getKey();
                assertThat(cluster.runCommand("table alter " + stored + " --" + option))
                        .contains("altered");
            }
            run(connection, "update visits set n = n + 1 where id = 1");
            assertThat(run(connection, "select reloptions from pg_class where relname = 'visits'"))
                    .contains(option.replace(' ', '='));
        }
        assertThat(run(connection, "select n from visits")).isEqualTo("3");
        run(connection, "drop table visits");
    }

    @Test
    void commandsTakeATableByTheNamesThatTheyPrint() throws SQLException {
        run(
                connection,
                "create table apart (id int primary key) with (partitioning = 'hash', shards = 1); create table beside (id int primary key)");
        String database = run(connection, "select current_database()");
        String path = database + "/public/apart";
        try (CapstanClient client = cluster.javaClient()) {
            var names = new TableResolver(client);
            String stored = names.storedName(path, TableResolver.Use.AS_A_WHOLE);
            assertThat(names.sqlPath(stored)).isEqualTo(path).isNotEqualTo(stored);
            for (String command :
                    List.of(
                            "table show " + path,
                            "shard list public.apart",
                            "table alter " + path + " --version-age 1h --dry-run"))
                assertThat(cluster.runCommand(command)).contains(stored);
            assertThat(names.storedName("apart", TableResolver.Use.INSPECT)).isEqualTo("apart");
            assertThatThrownBy(() -> names.storedName(path, TableResolver.Use.OVERWRITE))
                    .hasMessageContaining("bypass");
            assertThatThrownBy(
                            () -> names.storedName("public.beside", TableResolver.Use.AS_A_WHOLE))
                    .hasMessageContaining("other tables");
            run(connection, "create schema second; create table second.apart (id int primary key)");
            assertThatThrownBy(
                            () -> names.storedName(database + ".apart", TableResolver.Use.INSPECT))
                    .hasMessageContaining("several");
        }
        run(connection, "drop table apart, beside; drop schema second cascade");
    }
}
