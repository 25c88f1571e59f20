package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;

/// Two of three nodes are lost, and the cluster is recovered from the third.
final class MajorityLostIT extends LiveFixture {
    private ImportedTable words;
    private ImportedTable carts;

    @BeforeAll
    void loseTwoNodes() {
        found(3);
        words = createTable("words", "--shards 3");
        carts = createTable("carts", "--shards 2 " + QUORUM);
        n1.sql("CREATE TABLE t (k int PRIMARY KEY); INSERT INTO t VALUES (4711)");
        for (ImportedTable table : List.of(carts, words)) {
            table.load(Rows.text(scaled(500, 2000)));
            table.assertReplicasBecomeEqual();
        }
        kill(n2, n3);
    }

    @Step(1)
    void recoveryNeedsAStoppedNodeItsFolderAndAConfirmation() {
        offline.fails("recover --yes --data", n1.data()).contains("in use");
        kill(n1);
        offline.fails("recover --yes --data", file("none")).contains("not the data folder");
        offline.command("recover --data", n1.data())
                .spawn()
                .endInput()
                .fails()
                .contains("not confirmed");
    }

    @Step(2)
    void aCollectedSurvivorWaitsForTheRecovery() {
        offline.succeeds("recover --data", n1.data(), "--collect", file("n1.survivor"));
        refusesToStart(n1).contains("waits for a recovery");
    }

    @Step(3)
    void theRecoveredNodeHasEveryRow() {
        offline.succeeds("recover --yes --data", n1.data(), "--survivor", file("n1.survivor"));
        start(n1);
        words.assertNothingIsLost();
        assertThat(n1.sql("INSERT INTO t VALUES (1); SELECT max(k) FROM t"))
                .containsExactly("4711");
    }

    @Step(4)
    void aLostNodeThatReturnsIsRefused() {
        refusesToStart(n2).contains("was removed");
    }

    @Step(5)
    void newNodesGetReplicasAndServeWithoutTheSurvivor() {
        start(n4);
        start(n5);
        n1.succeeds("table alter words --replicas 3");
        n1.succeeds("table alter sql.capstan --replicas 3");
        within(300, () -> n1.succeeds("shard verify carts"));
        n1.succeedsAsProcess("status");
        kill(n1);
        words.assertNothingIsLost();
        carts.assertNothingIsLost();
    }
}
