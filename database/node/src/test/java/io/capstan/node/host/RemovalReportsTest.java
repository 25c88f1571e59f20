package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.RemovalReports;
import org.junit.jupiter.api.Test;

class RemovalReportsTest {
    @Test
    void oneLiarCannotRetireAReplicaOfATableThatToleratesIt() {
        JobCluster cluster = new JobCluster(4, JobCluster.RAFT);
        cluster.client.createTable(
                cluster.node("n1"), "ledger", JobCluster.policy("replication=pbft"));
        Catalog catalog = cluster.catalog();
        NodeEntry honest = catalog.node(cluster.id("n1")).orElseThrow();
        var reports = new RemovalReports(honest.id(), catalog);

        reports.received(cluster.id("n2"), honest);
        reports.received(cluster.id("n2"), honest);
        assertThat(catalog.isRemoved(honest.id())).isFalse();

        reports.received(cluster.id("n3"), honest);
        assertThat(catalog.isRemoved(honest.id())).isTrue();
    }
}
