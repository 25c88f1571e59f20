package io.capstan.acceptance.live;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.Commands;
import io.capstan.acceptance.process.Invocation;
import io.capstan.acceptance.process.Release;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;

/// Three nodes of the first release get today's program, the old one again, and today's again,
/// while the first release's command writes.
final class MixedVersionsIT extends LiveFixture {
    private static final int CHUNK_ROWS = scaled(400, 1000);

    private final List<ImportedTable> tables = new ArrayList<>();
    private final List<Load> writers = new ArrayList<>();
    private Commands old;

    @BeforeAll
    void startWritersOnTheFirstRelease() {
        useRelease(Release.V0_1);
        found(3);
        old = capstan.of(Release.V0_1);
        startWriter("words", "");
        startWriter("carts", QUORUM);
    }

    private void startWriter(String name, String options) {
        old.succeeds("table create " + name + " " + options);
        ImportedTable table = new ImportedTable(cluster, name);
        tables.add(table);
        writers.add(
                repeat(
                        0,
                        n -> importChunk(table, Rows.text(n * CHUNK_ROWS, (n + 1) * CHUNK_ROWS))));
    }

    /// A chunk that fails must succeed when it is sent again.
    private void importChunk(ImportedTable table, Rows chunk) {
        Invocation command = table.importOf(chunk, old, "--rate " + scaled(20, 500));
        if (command.start().result().exitCode() != 0) command.start().succeeds();
    }

    private void replace(Release release, ClusterNode... nodes) {
        for (ClusterNode node : nodes) {
            restartWith(release, node);
            awaitLeaders();
        }
    }

    @Step(1)
    void todaysCommandSavesTheOldCluster() {
        capstan.succeeds("backup create", file("backups"));
    }

    @Step(2)
    void anUpgradeCanBeTakenBack() {
        replace(Release.CURRENT, n1, n2, n3);
        capstan.succeeds("upgrade status");
        replace(Release.V0_1, n3, n1, n2);
    }

    @Step(3)
    void theVersionIsRaisedOnlyAfterTheLastNode() {
        replace(Release.CURRENT, n1, n2);
        capstan.fails("upgrade finish").contains("n3");
        replace(Release.CURRENT, n3);
        capstan.succeeds("upgrade finish");
    }

    @Step(4)
    void thenTheOldProgramIsRefusedOnAnOldAndOnAnEmptyFolder() {
        n3.terminate();
        n3.useRelease(Release.V0_1);
        refusesToStart(n3).contains("cluster version 16");
        refusesToStart(n4).contains("cluster version 16");
        replace(Release.CURRENT, n3);
    }

    @Step(5)
    void theOldCommandReadsEveryAcknowledgedRow() {
        writers.forEach(Load::close);
        writers.forEach(Load::stop);
        tables.forEach(table -> table.assertNothingIsLost(old));
        tables.forEach(ImportedTable::assertReplicasBecomeEqual);
    }
}
