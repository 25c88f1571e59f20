package io.capstan.acceptance.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.Folders;
import java.time.Instant;
import org.junit.jupiter.api.BeforeAll;

/// Few keys are written over and over in a table that keeps old versions for ten seconds. One node
/// misses the second half.
final class OverwritesIT extends LiveFixture {
    private static final int HALF = scaled(10_000, 1_000_000);
    private static final int KEYS = scaled(1_000, 10_000);

    private ImportedTable hot;
    private Instant lastWrite;

    @BeforeAll
    void overwrite() {
        found(3);
        hot = createTable("hot", "--version-age 10s");
        hot.load(new Rows(0, HALF, OverwritesIT::row));
        kill(n3);
        hot.load(new Rows(HALF, 2 * HALF, OverwritesIT::row));
        lastWrite = Instant.now();
    }

    private static String row(int number) {
        return "key-%06d\tvalue-%010d-%s"
                .formatted(number % KEYS, number, "abcdefghijklmnopqrstuvwxyz".repeat(2));
    }

    @Step(1)
    void theNodeCatchesUpAlthoughItIsKilledTwice() {
        start(n3);
        letPass(300);
        crashAndRestart(n3);
        letPass(600);
        crashAndRestart(n3);
        awaitLeaders();
        hot.assertReplicasBecomeEqual();
    }

    @Step(2)
    void aMinuteLaterEveryFolderIsSmall() {
        letPass(Instant.now().until(lastWrite.plusSeconds(scaled(10, 60))).toMillis());
        for (ClusterNode node : cluster.members())
            assertThat(Folders.mebibytes(node.data())).isLessThanOrEqualTo(512);
    }

    @Step(3)
    void aRestartIsQuick() {
        kill(n1);
        assertThat(millisOf(() -> start(n1)))
                .as("milliseconds, on an idle machine")
                .isLessThanOrEqualTo(5_000);
        awaitLeaders();
        hot.assertReplicasBecomeEqual();
    }
}
