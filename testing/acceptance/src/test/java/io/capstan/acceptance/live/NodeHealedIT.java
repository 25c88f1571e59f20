package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;

/// A cluster that began on one node grows, and heals when that node dies.
final class NodeHealedIT extends LiveFixture {
    private static void awaitLine(ClusterNode node, String command, String pattern) {
        within(120, () -> node.prints(command).containsPattern("(?m)" + pattern));
    }

    @Step(1)
    void aDatabaseGetsThreeReplicasWithTheSystemGroup() {
        found(1);
        n1.sql("create table t as select 1");
        start(n2);
        start(n3);
        awaitLine(n1, "table create carts --write-quorum one --shards 1 " + QUORUM, "^carts");
        awaitLine(n1, "table list", "^sql.capstan .*replicas=3");
        within(60, () -> assertThat(n1.admin("/safe-to-stop")).containsPattern("^HTTP/... 200"));
    }

    @Step(2)
    void theClusterHealsWhatItCanAndAsksAboutATableWrittenAtOne() {
        n1.succeeds("cluster set balancing=off node.replace_after=5s");
        start(n4);
        kill(n1);
        awaitLine(n2, "status", "needs a decision.*carts.*capstan node remove n1");
        n2.succeeds("job list");
        n2.succeeds("shard list sql.capstan").doesNotContainPattern("\\bn1\\b");
    }

    @Step(3)
    void itTakesTheNodeBack() {
        start(n1.keepOptions("--join", n2.address()));
        awaitLine(n1, "job list", "the node has returned");
    }

    @Step(4)
    void aDrainedNodeStillServesSql() {
        n2.succeeds("node drain n1");
        awaitLine(n2, "node list", "^n1 .* 0 .*drained");
        within(120, () -> assertThat(n1.sql("select count(*) from t")).containsExactly("1"));
    }
}
