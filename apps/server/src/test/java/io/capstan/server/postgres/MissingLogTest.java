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
        Path store = Files.createDirectory(folder.resolve("store"));
        Files.createFile(store.resolve("CURRENT"));
        Files.createFile(store.resolve("MANIFEST-000005"));
        assertThatThrownBy(() -> new SingleNode(folder).close())
                .hasMessageContaining("put it back");
    }
}
