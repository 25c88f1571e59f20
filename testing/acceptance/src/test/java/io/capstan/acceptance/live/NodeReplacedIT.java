package io.capstan.acceptance.live;

import io.capstan.acceptance.process.RunningCommand;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;

/// One of three nodes is lost, and a new one takes its place in a table with a log and in a
/// leaderless one.
final class NodeReplacedIT extends LiveFixture {
    private static final int HALF = scaled(1_000, 10_000);

    private List<ImportedTable> tables;

    @BeforeAll
    void loadTheFirstHalf() {
        found(3);
        tables = List.of(createTable("words", ""), createTable("carts", QUORUM));
        tables.forEach(table -> table.load(Rows.text(HALF)));
    }

    @Step(1)
    void rowsAreWrittenDuringTheReplacement() {
        kill(n3);
        start(n4);
        RunningCommand replacement = capstan.command("node replace n3 --with n4").start();
        tables.forEach(table -> table.load(Rows.text(HALF, 2 * HALF)));
        replacement.succeeds();
    }

    @Step(2)
    void theNewNodeCountsWhenAnotherDies() {
        kill(n1);
        tables.forEach(ImportedTable::assertNothingIsLost);
        start(n1);
        tables.forEach(ImportedTable::assertReplicasBecomeEqual);
    }
}
