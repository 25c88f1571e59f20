package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.SmallDisk;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;

/// The nodes' folders lie on small file systems, and rows are written until there is no room.
final class FullDiskIT extends LiveFixture {
    private static final int MEBIBYTES = scaled(64, 160);

    private List<SmallDisk> disks;
    private ImportedTable table;

    @BeforeAll
    void startOnSmallDisks() {
        disks = Stream.of(n1, n2, n3).map(node -> node.useDisk(MEBIBYTES)).toList();
        found(3, "--set", "log.segment_size=4MiB");
        table = createTable("rows", "");
    }

    @Step(1)
    void anImportIsRefusedWithAClearError() {
        table.importOf(Rows.of(MEBIBYTES * 625, n -> "x".repeat(4000) + n), capstan, "--deadline 5")
                .start()
                .fails()
                .containsAnyOf("CAP-1105", "full");
    }

    @Step(2)
    void putsAreRefusedWhileReadsAndDeletionsGoOn() {
        // A node with a full disk deletes the log that it no longer needs.
        for (int i = 0; i < 3; i++) {
            disks.forEach(disk -> disk.fillUpTo(8));
            letPass(2000);
        }
        capstan.fails("kv put extra value --table rows --deadline 5");
        table.assertNothingIsLost();
        capstan.succeeds("kv delete extra --table rows");
    }

    @Step(3)
    void writesGoOnOnceThereIsRoom() {
        disks.forEach(disk -> disk.resize(640));
        within(60, () -> capstan.succeeds("kv put extra again --table rows --deadline 5"));
        assertThat(capstan.output("kv get extra --table rows")).isEqualTo("again");
    }

    @Step(4)
    void aCrashOfAllNodesLosesNothing() {
        crashAndRestart(n1, n2, n3);
        awaitLeaders();
        table.assertNothingIsLost();
        table.assertReplicasBecomeEqual();
    }
}
