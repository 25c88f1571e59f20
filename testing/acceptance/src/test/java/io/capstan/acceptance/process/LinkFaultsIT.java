package io.capstan.acceptance.process;

import static io.capstan.acceptance.Retries.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.server.local.LocalPorts;
import io.capstan.verify.live.host.HostNetwork;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Lasting faults of the link between n1, which leads a table's shard, and n2.
@ProcessTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LinkFaultsIT {
    private static final String LARGE_WRITE =
            "INSERT INTO t SELECT md5(random()::text) FROM generate_series(1, 2000)";

    private final ProcessCluster cluster;
    private final HostNetwork network;

    LinkFaultsIT(ProcessCluster cluster) {
        this.cluster = cluster;
        network = cluster.useHosts();
    }

    @BeforeAll
    void start() {
        cluster.start(3);
        eventually(() -> cluster.node(1).sql("CREATE TABLE IF NOT EXISTS t (v text)"));
    }

    @BeforeEach
    void healAndLetTheFirstNodeLead() {
        network.heal();
        eventually(() -> {
            for (ClusterNode node : cluster.nodes())
                assertThat(node.admin("/status")).contains("replicas").doesNotContain("link_fault");
            String shard =
                    cluster.node(1).sql("SHOW RANGES FROM TABLE t").getFirst().split("\\|", -1)[2];
            cluster.run("shard", "move", shard, "--leader", "--to", "n1").output();
            cluster.node(2).sql(LARGE_WRITE);
        });
    }

    private void everyNodeTakesAWrite() {
        for (ClusterNode node : cluster.nodes()) eventually(() -> node.sql(LARGE_WRITE));
    }

    private List<Integer> connections() {
        return network.host(2).portsConnectedTo(network.host(1), LocalPorts.NATIVE);
    }

    private void statusSaysThatTheLink(String fault) {
        eventually(() -> assertThat(cluster.node(2).admin("/status")).contains(fault));
        eventually(() ->
                assertThat(cluster.run("status").out())
                        .contains("the link from n2 to n1 " + fault));
    }

    @Test
    void aSilentConnectionIsReplaced() {
        int busiest = connections().getFirst();

        network.dropPort(2, busiest, 1);

        everyNodeTakesAWrite();
        eventually(() -> assertThat(connections()).doesNotContain(busiest));
    }

    @Test
    void requestsGetAroundACutLink() {
        network.dropLink(1, 2);

        everyNodeTakesAWrite();
        statusSaysThatTheLink("is cut, so n3 relays its messages");
    }

    @Test
    void statusNamesALinkThatDropsLargePackets() {
        network.dropLargePackets(1, 2);

        everyNodeTakesAWrite();
        statusSaysThatTheLink("drops large packets");
    }
}
