package io.capstan.server.postgres;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A data folder has a store, but no log.
class MissingLogTest {
    @Test
    void theNodeFoundsNoClusterOverItsStore(@TempDir Path folder) throws IOException {
        Files.createFile(Files.createDirectory(folder.resolve("store")).resolve("CURRENT"));
        assertThatThrownBy(() -> new SingleNode(folder).close())
                .hasMessageContaining("put it back");
    }
}
