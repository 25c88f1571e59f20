package io.capstan.acceptance.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.capstan.cli.common.TableResolver;
import io.capstan.client.net.CapstanClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// What each command makes of the names of a table.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class TableNameCases {
    private static final String PATH = "capstan/named/alone";
    private static final String SHARED = "capstan/named/Ranged,capstan/named/ranged";

    private final SqlCluster cluster;
    private String stored = "";

    TableNameCases(SqlCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeAll
    void createTables() throws SQLException {
        sql("create schema named");
        sql(
                "create table named.alone (v text primary key) with (partitioning = 'hash', shards = 1)");
        sql("create table named.ranged (v text primary key) with (version_age = '77m')");
        sql("create table named.\"Ranged\" (v text primary key) with (version_age = '77m')");
        sql("insert into named.alone values ('pear')");
        try (CapstanClient client = cluster.javaClient()) {
            stored = new TableResolver(client).storedName(PATH, TableResolver.Use.INSPECT);
        }
    }

    @AfterAll
    void dropTables() throws SQLException {
        sql("drop schema named cascade");
    }

    @Test
    void kvReadsASqlTableButDoesNotWriteIt() {
        assertThat(cluster.runCommand("kv scan --table " + PATH)).isNotEmpty();
        assertThat(cluster.runCommand("kv put a b --table " + PATH, 1)).contains("bypass");
    }

    @Test
    void aFeedHasSqlRowsUnlessItNamesOnlyTheStoredTable() {
        for (String name : List.of(PATH, "named.alone", stored + " --database capstan")) {
            cluster.runCommand("feed --until now " + name);
            assertThat(cluster.runCommand("feed --until now --prefix a " + name, 64))
                    .contains("a SQL table");
        }
        cluster.runCommand("feed --until now --prefix a " + stored);
    }

    @Test
    void aLimitNeverCoversLaterTables() {
        assertThat(cluster.runCommand("limit set 1000 --table " + PATH)).contains(stored);
        cluster.runCommand("limit remove --table " + PATH);
        assertThat(cluster.runCommand("limit set 1000 --table capstan/named/ranged", 1))
                .contains("other tables");
    }

    @Test
    void aLimitTakesAShortNameUnlessAnotherLimitHasIt() {
        cluster.runCommand("table create named.alone --shards 1");
        cluster.runCommand("limit set 1000 --table named.alone");
        cluster.runCommand("table drop named.alone");
        assertThat(cluster.runCommand("limit set 1000 --table named.alone")).contains(stored);

        assertThat(cluster.runCommand("limit remove --table named.alone")).doesNotContain(stored);
        assertThat(cluster.runCommand("limit remove --table named.alone")).contains(stored);
        assertThat(cluster.runCommand("limit set 1000 --table named.none", 1)).contains("no table");
    }

    @Test
    void aCheckTakesEveryName() {
        assertThat(cluster.runCommand("table list")).contains(stored, PATH, SHARED);
        String check = "sql check " + cluster.server() + " --table ";
        for (String name : List.of(PATH, "named.alone", stored))
            assertThat(cluster.runCommand(check + name)).contains("checked 1 table");
        assertThat(cluster.runCommand(check + "sql.capstan.table_99", 2))
                .contains("DATABASE/SCHEMA/TABLE");
        assertThat(cluster.runCommand(check + SHARED)).contains("checked 2 tables");
        assertThat(cluster.runCommand("sql check --table " + stored, 64)).contains("--server");
        assertThat(cluster.runCommand(check + PATH + " --table postgres/public/none", 2))
                .contains("capstan: checked 1 table", "postgres not checked");
    }

    @Test
    void aGrantKeepsEveryNameThatCanBeGranted() {
        try (CapstanClient client = cluster.javaClient()) {
            var resolver = new TableResolver(client);
            for (String name : List.of("alone", "named.alone", "named.*", PATH, "a/b/c", "a/*"))
                assertThat(resolver.grantedName(name)).isEqualTo(name);
            assertThat(resolver.grantedName(stored)).isEqualTo(PATH);
            assertThat(resolver.grantedName("named.\"Ranged\"")).isEqualTo("capstan/named/Ranged");
            assertThatThrownBy(() -> resolver.grantedName(SHARED)).hasMessageContaining("several");
            assertThatThrownBy(() -> resolver.grantedName("sql.capstan"))
                    .hasMessageContaining("capstan/*");
            assertThat(resolver.grantedName("sql.*")).isEqualTo("sql.*");
        }
    }

    @Test
    void aRestoreBringsOnlyTheNamedTable(@TempDir Path folder) throws SQLException {
        assertThat(cluster.runCommand("backup create " + folder + " --table " + PATH))
                .contains("all of sql.capstan");
        for (String name : List.of(PATH, stored))
            assertThat(cluster.runCommand("backup restore " + folder + " --table " + name, 64))
                    .contains("restore-table");
        cluster.runCommand(
                "backup restore-table %s --table %s --as named.again --url %s"
                        .formatted(folder, stored, cluster.url()));
        assertThat(sql("select v from named.again")).isEqualTo("pear");
    }

    @Test
    void aGatewaysNameFindsItsStoredTable() {
        String table = "cql.named.items.0123abcd";
        cluster.runCommand("table create " + table + " --shards 1");
        cluster.runCommand("kv put a plum --table " + table);
        assertThat(cluster.runCommand("kv get a --table cql.named.items")).contains("plum");
        cluster.runCommand("feed --until now cql.named.items");
        for (String name : List.of("cql.named", "cql.named.items")) {
            assertThat(cluster.runCommand("limit set 1000 --table " + name)).contains(name + "'");
            cluster.runCommand("limit remove --table " + name);
        }
        assertThat(cluster.runCommand("table drop cql.named.items", 1)).contains("bypass");
        cluster.runCommand("table drop " + table);
    }

    @Test
    void aSinkKeepsKeyValueAndSqlTablesApart() throws IOException, SQLException {
        HttpServer hook =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        hook.start();
        try {
            String create =
                    "sink create named --no-wait --to http://127.0.0.1:"
                            + hook.getAddress().getPort()
                            + " --table ";
            assertThat(cluster.runCommand(create + PATH + " --table carts", 64)).contains("either");
            cluster.runCommand(create + stored);
            assertThat(cluster.runCommand("sink show named")).contains("named.alone");
            cluster.runCommand("sink drop named");

            cluster.runCommand(create + "capstan/named/ranged");
            cluster.runCommand("sink alter named --table " + stored);
            cluster.runCommand("sink resync named --table " + PATH);
            cluster.runCommand("sink alter named --remove-table " + stored);
            assertThat(cluster.runCommand("sink resync named --table " + stored, 64))
                    .contains("no table named.alone");
            sql(
                    "create table named.merged (v text primary key) with (replication = multi_primary, shards = 1)");
            assertThat(cluster.runCommand("sink alter named --resolved 5s --table named.merged"))
                    .containsOnlyOnce("no resolved times");
            sql("drop table named.merged");
            cluster.runCommand("sink drop named");
        } finally {
            hook.stop(0);
        }
    }

    private String sql(String text) throws SQLException {
        try (Connection connection = cluster.connect(0)) {
            return SqlCluster.run(connection, text);
        }
    }
}
