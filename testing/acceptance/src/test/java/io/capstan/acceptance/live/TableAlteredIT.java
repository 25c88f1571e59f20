package io.capstan.acceptance.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.RunningCommand;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;

/// A Raft table and a quorum table go from one replica to three and then to two while rows are
/// imported. No write fails or is lost.
final class TableAlteredIT extends LiveFixture {
    private static final int CHUNK_ROWS = scaled(300, 10_000);

    private final AtomicInteger written = new AtomicInteger();
    private ImportedTable orders;
    private ImportedTable carts;

    @BeforeAll
    void createTables() {
        found(3);
        orders = createTable("orders", "--replicas 1 --shards 2");
        carts = createTable("carts", "--replicas 1 --shards 2 " + QUORUM);
    }

    private List<String> voters(ImportedTable table) {
        return matches("\"role\":\"(voter|leader)\"", n1.output("shard list --json", table.name()));
    }

    private void alterUnderLoad(ImportedTable table, String options) {
        Load load =
                repeat(
                        scaled(300, 0),
                        _ ->
                                table.importOf(
                                                Rows.text(
                                                        written.get(),
                                                        written.addAndGet(CHUNK_ROWS)),
                                                n1,
                                                "--deadline 60")
                                        .start()
                                        .succeeds());
        n1.succeeds("table alter " + options, table.name());
        load.stop();
        table.assertNothingIsLost();
    }

    @Step(1)
    void aDryRunShowsTheChangeAndMakesNone() {
        n1.succeeds("table alter orders --replicas 3 --dry-run")
                .containsPattern("(?m)^new orders: raft N=3");
        assertThat(voters(orders)).hasSize(2);
        n1.succeeds("table alter orders --shards 4 --dry-run").contains("shards 2 -> 4");
    }

    @Step(2)
    void replicasAreAddedAndRemovedUnderLoad() {
        for (ImportedTable table : List.of(orders, carts)) {
            alterUnderLoad(table, "--replicas 3");
            assertThat(voters(table)).hasSize(6);
        }
        alterUnderLoad(orders, "--replicas 2 --version-age 1h");
    }

    @Step(3)
    void aChangeSurvivesACrash() {
        RunningCommand change =
                n1.command("table alter carts --replicas 2 --read-quorum one").start();
        change.await(".");
        crashAndRestart(n3);
        change.succeeds();
        assertThat(voters(carts)).hasSize(4);
    }

    @Step(4)
    void quorumsChangeUnderLoad() {
        alterUnderLoad(carts, "--read-quorum all --write-quorum one");
    }

    @Step(5)
    void sqlAltersATableToo() {
        n1.sql()
                .run(
                        "create table t as select generate_series(1, 5000) n",
                        "alter table t set (replicas = 2)");
        assertThat(n2.sql().number("select count(*) from t")).isEqualTo(5000);
    }
}
