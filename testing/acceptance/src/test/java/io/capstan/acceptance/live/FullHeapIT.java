package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.RunningCommand;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A node has far too small a heap for an import, once of small rows and once of large ones.
final class FullHeapIT extends LiveFixture {
    @ParameterizedTest
    @CsvSource({"32m, 400000, 128", "48m, 2000, 131072"})
    void itExitsSaysWhyAndKeepsEveryAcknowledgedRow(String heap, int rows, int valueBytes) {
        eraseCluster();
        n1.useJvmOptions("-Xmx" + heap);
        found(1);
        ImportedTable table = createTable("rows", "--replicas 1");
        RunningCommand writer =
                table.importOf(
                                Rows.of(rows, _ -> "x".repeat(valueBytes)),
                                capstan,
                                "--in-flight 256")
                        .start();
        within(120, () -> assertThat(n1.isAlive()).as("n1 runs").isFalse());
        assertThat(n1.log()).contains("out of memory with a heap of");
        writer.result();
        n1.useJvmOptions();
        start(n1);
        awaitLeaders();
        table.assertNothingIsLost();
    }
}
