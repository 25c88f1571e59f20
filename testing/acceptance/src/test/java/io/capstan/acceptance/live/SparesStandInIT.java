package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;

/// With `sloppy=on`, nodes that hold no replica of a shard keep writes for those that are down.
final class SparesStandInIT extends LiveFixture {
    private ClusterNode taker;
    private ClusterNode second;
    private ClusterNode third;

    @BeforeAll
    void killTwoOfThreeReplicas() {
        found(5);
        createTable("carts", QUORUM + " --sloppy on --read-quorum one --shards 1");
        List<ClusterNode> voters = nodesThatAre("voter");
        taker = voters.get(0);
        second = voters.get(1);
        third = voters.get(2);
        taker.succeeds("kv put apple one --table carts");
        kill(second, third);
    }

    private List<ClusterNode> nodesThatAre(String role) {
        return matches(
                        "\"node\":\"(n\\d)\",\"role\":\"" + role,
                        n1.output("shard list carts --json"))
                .stream()
                .map(this::named)
                .toList();
    }

    @Step(1)
    void writesGoOnAndTheReceiptNamesASpare() {
        for (int i = 1; i < 5; i++) taker.succeeds("kv put --table carts", "pear" + i, i);
        taker.succeeds("kv put pear5 5 --table carts --receipt")
                .contains("answered=" + taker.name() + " spares=n");
    }

    @Step(2)
    void aSpareIsNoPartOfAMajority() {
        // A node that still takes the others for alive would store the row before it fails.
        within(
                30,
                () ->
                        taker.fails("kv get plum --table carts --replies majority")
                                .contains("CAP-1102"));
        taker.fails("kv put plum one --table carts --replies majority");
    }

    @Step(3)
    void theSpareHandsTheWritesOverAfterTheirReplicaHasDied() {
        kill(taker);
        start(second, third);
        within(60, () -> assertThat(second.output("kv get pear5 --table carts")).isEqualTo("5"));
    }

    @Step(4)
    void inTheEndAllReplicasHoldTheSame() {
        start(taker);
        nodesThatAre("spare").getFirst().succeeds("shard verify carts --wait 60s");
        for (ClusterNode node : List.of(taker, second, third))
            assertThat(node.output("kv scan --table carts")).hasLineCount(6);
    }
}
