package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;

/// A bit in the middle of one node's log is flipped while the node is down.
final class FlippedByteIT extends LiveFixture {
    private List<ImportedTable> tables;

    @BeforeAll
    void loadRows() {
        found(3);
        tables = List.of(createTable("words", ""), createTable("carts", QUORUM));
        tables.forEach(table -> table.load(Rows.text(scaled(2_000, 20_000))));
    }

    @Step(1)
    void theNodeReportsTheDamageAndTheClusterGoesOn() throws IOException {
        kill(n3);
        Path log =
                Folders.walk(n3.data()).stream()
                        .filter(file -> file.getFileName().toString().startsWith("log-"))
                        .findFirst()
                        .orElseThrow();
        byte[] bytes = Files.readAllBytes(log);
        bytes[bytes.length / 2] ^= 1;
        Files.write(log, bytes);
        start(n3);
        within(20, () -> assertThat(n3.log()).containsAnyOf("lost", "damaged"));
        tables.forEach(ImportedTable::assertNothingIsLost);
    }

    @Step(2)
    void itsReplicasAreReplacedSoThatAnotherNodeMayFail() {
        within(100, () -> capstan.succeeds("status"));
        kill(n1);
        tables.forEach(ImportedTable::assertNothingIsLost);
        start(n1);
        tables.forEach(ImportedTable::assertReplicasBecomeEqual);
        capstan.succeedsAsProcess("status");
    }
}
