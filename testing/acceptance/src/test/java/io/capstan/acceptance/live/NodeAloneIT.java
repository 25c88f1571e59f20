package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;

/// One of three nodes is cut off, dies, and starts again with nobody to ask.
final class NodeAloneIT extends LiveFixture {
    @BeforeAll
    void restartANodeInIsolation() {
        cluster.addJvmOption("-Dcapstan.links=" + file("links"));
        found(3);
        createTable("carts", QUORUM + " --read-quorum one --write-quorum one --shards 2");
        createTable("votes", QUORUM + " --shards 1");
        n1.succeeds("kv put apple one --table carts");
        n3.succeedsAsProcess("kv get apple --table carts --replies all");
        write("links", n3.address() + " cut\n");
        crashAndRestart(n3);
    }

    private static String read(ClusterNode node, String key) {
        return node.output("kv get --table carts", key);
    }

    @Step(1)
    void aTableThatNeedsOneReplicaWorksOnBothSides() {
        within(30, () -> n3.succeeds("kv put pear three --table carts"));
        assertThat(read(n3, "pear")).isEqualTo("three");
        assertThat(read(n3, "apple")).isEqualTo("one");
        n1.succeeds("kv put plum two --table carts");
        n2.succeeds("kv put pear other --table carts");
    }

    @Step(2)
    void aTableThatNeedsAMajorityRefusesOnlyOnTheSmallerSide() {
        n3.fails("kv get pear --table votes").contains("CAP-1102");
        n2.succeeds("kv put pear yes --table votes");
    }

    @Step(3)
    void theLoneNodeCannotTellWhetherANewerTableExists() {
        createTable("later", QUORUM + " --shards 1");
        for (String command : List.of("kv get pear --table later", "table show later"))
            n3.fails(command).contains("CAP-1101", "cannot tell whether table 'later' exists");
    }

    @Step(4)
    void afterThePartitionAllReplicasHaveTheWritesOfBothSides() {
        write("links", "");
        n1.succeeds("shard verify carts --wait 60s");
        for (ClusterNode node : cluster.members()) {
            assertThat(read(node, "apple")).isEqualTo("one");
            assertThat(read(node, "plum")).isEqualTo("two");
        }
    }
}
