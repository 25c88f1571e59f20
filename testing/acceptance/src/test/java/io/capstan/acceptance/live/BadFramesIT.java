package io.capstan.acceptance.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.RunningCommand;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;

/// `capstan fuzz` sends malformed and excessive input to both ports of three nodes, while rows are
/// written. The property `capstan.seed` repeats the input of an earlier run.
final class BadFramesIT extends LiveFixture {
    private static final int SECONDS = scaled(10, 600);
    private static final int ROWS_PER_SECOND = 200;

    /// 768 of heap, 256 of direct buffers, and the store, code and threads beside them.
    private static final int MAX_RESIDENT_MEBIBYTES = 1536;

    private ImportedTable words;
    private RunningCommand writer;

    @BeforeAll
    void startTheWriter() {
        cluster.addJvmOption("-Xmx768m");
        cluster.addJvmOption("-XX:MaxDirectMemorySize=256m");
        found(3);
        words = createTable("words", "--replication raft --replicas 3");
        Rows rows = Rows.text(SECONDS * ROWS_PER_SECOND);
        writer = words.importOf(rows, capstan, "--deadline 60 --rate " + ROWS_PER_SECOND).start();
    }

    @Step(1)
    void everyNodeAnswersInTimeAndRefusesWhatIsOverItsLimits() {
        long seed = Long.getLong("capstan.seed", ThreadLocalRandom.current().nextInt(1 << 15));
        String admins =
                cluster.members().stream()
                        .map(node -> node.adminAddress().toString())
                        .collect(Collectors.joining(","));
        offline.with("--native", cluster.addresses(3), "--admin", admins)
                .command("fuzz --duration " + SECONDS + "s --seed " + seed)
                .spawn()
                .succeeds();
    }

    @Step(2)
    void allRowsAreAcknowledged() {
        writer.succeeds();
    }

    @Step(3)
    void everyNodeIsReadyAndHasKeptWithinItsMemory() {
        for (ClusterNode node : cluster.members()) {
            assertThat(node.isAlive()).as(node.name()).isTrue();
            assertThat(millisOf(() -> assertThat(node.statusOf("/readyz")).isEqualTo(200)))
                    .isLessThan(5000);
            assertThat(millisOf(() -> node.metric("capstan_network_"))).isLessThan(5000);
            assertThat(ProcessUsage.of(node).peakResidentMebibytes())
                    .as(node.name())
                    .isLessThanOrEqualTo(MAX_RESIDENT_MEBIBYTES);
        }
    }

    @Step(4)
    void noRowIsLostAndAllReplicasAreEqual() {
        words.assertNothingIsLost();
        capstan.succeeds("shard verify words");
    }
}
