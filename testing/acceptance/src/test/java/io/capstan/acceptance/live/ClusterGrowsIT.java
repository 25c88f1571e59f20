package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A cluster that has grown no longer needs its founders. The admin ports are not the default ones,
/// so commands must use the addresses that the nodes publish.
final class ClusterGrowsIT extends LiveFixture {
    @AfterEach
    void erase() {
        eraseCluster();
    }

    @ParameterizedTest(name = "{0} grow to {1}, and lose {2}")
    @CsvSource({"1, 3, 1", "3, 5, 2"})
    void aGrownClusterDoesWithoutItsFounders(int founders, int nodes, int lost) {
        grow(founders, nodes);
        for (int n = 1; n <= lost; n++) kill(cluster.node(n));
        ClusterNode last = cluster.node(nodes);
        assertServes(last);
        assertChangesAndSaves(last);

        last.kill();
        join(last, n1.address());
        assertServes(last);
        ClusterNode successor = cluster.node(nodes + 1);
        join(successor, last.address());
        assertServes(successor);

        soon(() -> last.succeeds("node replace n1 --with", successor.name()));
        if (lost == 2) {
            join(cluster.node(nodes + 2), last.address());
            soon(() -> last.succeeds("node remove n2"));
        }
        soon(() -> last.prints("table list").containsPattern("(?m)^system .*replicas=" + nodes));
        soon(() -> last.prints("status").containsPattern("any .*may fail next"));
    }

    private void grow(int founders, int nodes) {
        for (int n = 1; n <= nodes + 2; n++) cluster.node(n).useOtherAdminPort();
        found(founders);
        soon(() ->
                n1.sql()
                        .run(
                                "create table if not exists t (id int primary key);"
                                        + " insert into t values (1) on conflict do nothing"));
        for (int n = founders + 1; n <= nodes; n++) start(cluster.node(n));
        String grows = "system group grows from %d to %d voters".formatted(founders, nodes);
        soon(() -> cluster.node(nodes).prints("status").containsAnyOf(grows, "any node may fail"));
        soon(() -> n1.succeeds("table alter sql.capstan --replicas", nodes));
    }

    private static void join(ClusterNode node, String through) {
        start(node.keepOptions("--join", through));
    }

    private static void assertServes(ClusterNode node) {
        soon(() -> assertThat(node.sql().number("select count(*) from t")).isOne());
    }

    private void assertChangesAndSaves(ClusterNode node) {
        Path backups = file("backups-of-" + node.name());
        soon(() -> node.sql().run("create table if not exists later (id int primary key)"));
        soon(() -> node.succeeds("table create words --replicas 1"));
        soon(() -> node.succeeds("table drop words"));
        soon(() -> node.succeeds("backup create", backups));
        soon(() -> offline.succeeds("backup verify", backups));
    }

    private static void soon(Runnable assertion) {
        within(60, assertion);
    }
}
