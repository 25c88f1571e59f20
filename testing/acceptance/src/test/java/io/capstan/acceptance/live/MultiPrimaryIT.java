package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;

/// Multi-primary tables on three nodes, of which one falls behind, serves alone, and is replaced.
final class MultiPrimaryIT extends LiveFixture {
    private static final String POLICY = "--replication multi_primary --conflict lww";

    /// At full size, more writes than the logs keep.
    private static final Rows MISSED = Rows.of(scaled(5_000, 20_000), Integer::toString);

    private String readInSession(ClusterNode node, String key) {
        return node.output("kv get --table carts", key, "--session", file(key));
    }

    private static void awaitExactlyTheMissedRows(ClusterNode node) {
        within(
                50,
                () ->
                        assertThat(
                                        node.output("kv scan --table many --consistency eventual")
                                                .lines()
                                                .sorted()
                                                .toList())
                                .isEqualTo(MISSED.lines().toList()));
    }

    @Step(1)
    void aSessionAndSqlReadTheirOwnWrites() {
        found(3);
        createTable("carts", POLICY + " --shards 2 --consistency causal");
        n1.succeeds("kv put ann milk --table carts --session", file("ann"));
        assertThat(readInSession(n2, "ann")).isEqualTo("milk");
        n1.asContact()
                .succeeds(
                        "sql -c",
                        """
                        create table notes (id int primary key, body text)
                            with (replication = 'multi_primary', conflict = 'lww', shards = 2);
                        create table orders (id int primary key);
                        insert into notes values (1, 'apples'); select body from notes where id = 1
                        """)
                .contains("apples");
    }

    @Step(2)
    void aTableIsRestoredAndAltered() {
        n2.succeeds("backup create", file("backups"));
        n2.succeeds("backup restore --table carts --rename carts=copy", file("backups"));
        n3.succeeds("kv get ann --table copy --replies all").contains("milk");
        n1.succeeds("table alter copy --replicas 1");
        n3.succeeds("kv get ann --table copy").contains("milk");
        n1.succeeds("table drop copy");
    }

    @Step(3)
    void sqlGoesOnWhileANodeIsDown() {
        createTable("many", POLICY + " --shards 1");
        n3.succeeds("kv put deleted soon --table many --replies all");
        kill(n3);
        n1.sql("insert into orders values (1)");
        assertThat(n1.sql().run("insert into notes values (2, 'pears')", "select body from notes"))
                .contains("pears");
    }

    @Step(4)
    void thatNodeCatchesUp() {
        n1.succeeds("kv delete deleted --table many");
        new ImportedTable(cluster, "many").importOf(MISSED, n1, "").start().succeeds();
        start(n3);
        awaitExactlyTheMissedRows(n3);
    }

    @Step(5)
    void aNodeThatRestartsAloneAcceptsWrites() {
        kill(n1, n2, n3);
        start(n3);
        n3.succeeds("kv put bob bread --table carts --session", file("bob"));
        assertThat(readInSession(n3, "bob")).isEqualTo("bread");
        assertThat(n3.sql().run("set capstan.consistency = 'eventual'", "select body from notes"))
                .contains("pears");
        assertThat(n3.sql().run("insert into notes values (3, 'plums')", "select body from notes"))
                .contains("plums");
    }

    @Step(6)
    void theOthersGetThemWhenTheyAreBack() {
        start(n1, n2);
        awaitLeaders();
        assertThat(readInSession(n1, "bob")).isEqualTo("bread");
        within(30, () -> assertThat(n1.sql("select body from notes")).contains("plums"));
    }

    @Step(7)
    void aLostNodeIsReplaced() {
        kill(n3);
        start(n4);
        n1.succeeds("node replace n3 --with n4");
        awaitExactlyTheMissedRows(n4);
        assertThat(readInSession(n4, "bob")).isEqualTo("bread");
        assertThat(n4.sql("select body from notes")).contains("plums");
    }
}
