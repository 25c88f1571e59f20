package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.RunningCommand;
import io.capstan.acceptance.process.SmallDisk;
import org.junit.jupiter.api.BeforeAll;

/// The only replica of a shard is to move to a node whose disk has no room. The job fails and names
/// the disk, and no row is lost.
final class FullTargetIT extends LiveFixture {
    private SmallDisk disk;
    private ImportedTable table;
    private long freeWhenEmpty;

    @BeforeAll
    void loadAShardOf48Mebibytes() {
        disk = n2.useDisk(160);
        found(1, "--set", "log.segment_size=4MiB");
        n1.succeeds("cluster set balancing=off");
        table = createTable("rows", "--shards 1 --replicas 1");
        table.load(Rows.of(3072, n -> Rows.noise(n, 16384)));
        start(n2);
        freeWhenEmpty = disk.freeMebibytes();
    }

    private RunningCommand move() {
        return n1.command("shard move s2 --from n1 --to n2").start();
    }

    private void assertFails(RunningCommand move, String pattern) {
        move.endsWith(1).containsPattern(pattern);
        n1.succeeds("shard list rows").doesNotContainPattern("\\bn2\\b");
    }

    private void awaitDisk(boolean isFull) {
        within(
                60,
                () ->
                        assertThat(
                                        matches("\"disk\":\"(full|exhausted)", n2.admin("/status"))
                                                .isEmpty())
                                .isNotEqualTo(isFull));
    }

    @Step(1)
    void aFullDiskIsRefused() {
        disk.fillUpTo(8);
        awaitDisk(true);
        assertFails(move(), "the disk of node n2 is full");
        disk.deleteFiller();
    }

    @Step(2)
    void aDiskThatIsTooSmallIsRefused() {
        disk.fillUpTo(30);
        awaitDisk(false);
        letPass(2000); // until the nodes know the free space
        assertFails(move(), "the disk of node n2 has .* free, and the shard has about");
        disk.deleteFiller();
        letPass(2000);
    }

    @Step(3)
    void aDiskThatFillsDuringTheMoveFailsOnlyTheMove() {
        RunningCommand move = move();
        within(60, () -> assertThat(n2.admin("/status")).contains("\"shard\":2,"));
        letPass(200);
        n2.pause();
        disk.fillUpTo(0);
        n2.resume();
        assertFails(move, "the disk of node n2 is full");
        n1.succeeds("kv put extra value --table rows");
        table.assertNothingIsLost(n1);
    }

    @Step(4)
    void theTargetGetsItsSpaceBack() {
        disk.deleteFiller();
        within(
                60,
                () -> assertThat(disk.freeMebibytes()).isGreaterThanOrEqualTo(freeWhenEmpty - 8));
    }

    @Step(5)
    void withRoomTheMoveWorks() {
        // Until its next flush, the store may count the abandoned copy as yet to be written.
        disk.resize(320);
        awaitDisk(false);
        letPass(2000);
        move().succeeds();
        crashAndRestart(n2);
        table.assertNothingIsLost();
        assertThat(n2.output("kv get extra --table rows")).isEqualTo("value");
    }
}
