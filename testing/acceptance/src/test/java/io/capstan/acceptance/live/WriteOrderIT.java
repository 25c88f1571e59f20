package io.capstan.acceptance.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.RunningCommand;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A file with every key twice is imported into each kind of table while one node after the other
/// is killed.
final class WriteOrderIT extends LiveFixture {
    private static final int KEYS = scaled(450, 6000);
    private static final Rows TWICE =
            new Rows(0, 2 * KEYS, n -> "k" + n / 2 + (n % 2 == 0 ? "\tearlier" : "\tlater"));

    @Test
    void everyKeyEndsWithItsLaterValue() {
        found(3);
        String quorum = "--shards 3 " + QUORUM;
        List<ImportedTable> tables =
                List.of(
                        createTable("raft", "--shards 3"),
                        createTable("lww", quorum),
                        createTable("linearizable", quorum + " --consistency linearizable"),
                        createTable(
                                "conditional",
                                quorum + " --consistency linearizable --conditional on"));
        List<RunningCommand> imports =
                tables.stream()
                        .map(table ->
                                table.importOf(TWICE, capstan, "--deadline 60 --rate " + KEYS / 15)
                                        .start())
                        .toList();
        for (ClusterNode node : cluster.members()) {
            letPass(5000);
            crashAndRestart(node);
        }
        imports.forEach(RunningCommand::succeeds);
        for (ImportedTable table : tables)
            assertThat(matches("later$", capstan.output("kv scan --table", table.name())))
                    .as(table.name())
                    .hasSize(KEYS);
    }
}
