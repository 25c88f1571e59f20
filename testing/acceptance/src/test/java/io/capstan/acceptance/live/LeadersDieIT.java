package io.capstan.acceptance.live;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.RunningCommand;
import org.junit.jupiter.api.BeforeAll;

/// Text is imported at a steady rate while nodes are killed. With `-Dcapstan.disk=held` the nodes
/// keep unsynced bytes in their memory.
final class LeadersDieIT extends LiveFixture {
    private static final int ROWS_PER_SECOND = scaled(200, 5000);

    private ImportedTable words;

    @BeforeAll
    void createTheTable() {
        found(3, "--disk", System.getProperty("capstan.disk", "file"));
        words = createTable("words", "--replication raft --replicas 3");
    }

    @Step(1)
    void anImportSurvivesOneLeaderAfterAnother() {
        RunningCommand writer =
                words.importOf(
                                Rows.text(20 * ROWS_PER_SECOND),
                                capstan,
                                "--rate " + ROWS_PER_SECOND)
                        .start();
        for (int i = 0; i < scaled(2, 5); i++) {
            letPass(2000);
            ClusterNode leader = leaderOf("words");
            kill(leader);
            letPass(1500);
            start(leader);
        }
        writer.succeeds();
        assertIsWhole();
        capstan.succeeds("status");
    }

    @Step(2)
    void aCrashOfAllNodesLosesNothing() {
        crashAndRestart(n1, n2, n3);
        assertIsWhole();
    }

    private void assertIsWhole() {
        awaitLeaders();
        words.assertNothingIsLost();
        words.assertReplicasBecomeEqual();
    }
}
