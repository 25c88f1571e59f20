package io.capstan.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.server.local.LocalCluster;
import io.capstan.server.postgres.SpareValuesFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataFolderTest {
    @TempDir private Path parent;

    private boolean isCopy(String name) {
        try (DataFolder folder = new DataFolder(parent.resolve(name))) {
            boolean isCopy = folder.isCopy();
            folder.markAsOriginal();
            return isCopy;
        }
    }

    @Test
    void aCopyIsRecognizedUntilItIsAccepted() throws IOException {
        assertThat(isCopy("original")).isFalse();
        Path copy = Files.createDirectory(parent.resolve("copy"));
        for (String file : List.of("LOCK", "ORIGINAL"))
            Files.copy(
                    parent.resolve("original").resolve(file),
                    copy.resolve(file),
                    StandardCopyOption.COPY_ATTRIBUTES);
        Path spares = Files.createFile(copy.resolve(SpareValuesFile.NAME));
        assertThat(isCopy("copy")).isTrue();
        assertThat(spares).doesNotExist();
        assertThat(isCopy("copy")).isFalse();
    }

    @Test
    void aRenamedFolderIsNoCopy() throws IOException {
        assertThat(isCopy("original")).isFalse();
        Files.move(parent.resolve("original"), parent.resolve("renamed"));
        assertThat(isCopy("renamed")).isFalse();
    }

    @Test
    void theFolderOfALocalClusterIsNoDataFolder() throws IOException {
        Files.createFile(parent.resolve(DataFolder.CLUSTER_FILE));
        assertThatThrownBy(() -> new DataFolder(parent).close())
                .hasMessageContaining("capstan demo --keep");
        assertThat(parent.resolve("store")).doesNotExist();
    }

    @Test
    void aDataFolderTakesNoLocalCluster() {
        new DataFolder(parent).close();
        var plan = new LocalCluster.Plan(parent, 1, OptionalInt.of(0), false);
        assertThatThrownBy(() -> LocalCluster.start(plan).close())
                .hasMessageContaining("capstan start --data");
        assertThat(parent.resolve(DataFolder.CLUSTER_FILE)).doesNotExist();
    }
}
