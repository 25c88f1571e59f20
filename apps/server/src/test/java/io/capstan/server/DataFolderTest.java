package io.capstan.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.server.local.LocalCluster;
import io.capstan.server.local.LocalRegions;
import io.capstan.server.postgres.SpareValuesFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
    void aDataFolderTakesNoLocalClusterEvenWithoutItsLock() throws IOException {
        new DataFolder(parent).close();
        Files.createFile(parent.resolve("log/identity.0"));
        Files.delete(parent.resolve("LOCK"));
        var plan = new LocalCluster.Plan(parent, 1, OptionalInt.of(0), false);
        assertThatThrownBy(() -> LocalCluster.start(plan).close())
                .hasMessageContaining("capstan start --data");
        assertThat(parent.resolve(DataFolder.CLUSTER_FILE)).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"store/incoming/orders.csv", "store/20240101.log", "log/app.log"})
    void aFolderWithTheUsersFilesIsRefused(String name) throws IOException {
        Path file = parent.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        Files.createFile(file);
        assertThatThrownBy(() -> new DataFolder(parent).close())
                .hasMessageContaining("is not Capstan's");
        assertThat(parent.resolve("LOCK")).doesNotExist();
    }

    @Test
    void aLocalClusterWithoutItsFileIsNotHidden() throws IOException {
        Files.createFile(Files.createDirectories(parent.resolve("n1/log")).resolve("identity.0"));
        assertThatThrownBy(() -> new DataFolder(parent).close())
                .hasMessageContaining(DataFolder.CLUSTER_FILE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"LOCK", "log/identity-service.log", "ORIGINAL/a.jpg", "store/CURRENT"})
    void aFamiliarNameDoesNotMakeAFolderANodes(String name) throws IOException {
        for (Path file : List.of(parent.resolve(name), parent.resolve("store/000007.sst"))) {
            Files.createDirectories(file.resolveSibling(""));
            Files.createFile(file);
        }
        assertThatThrownBy(() -> new DataFolder(parent).close())
                .hasMessageContaining("is not Capstan's");
    }

    @Test
    void emptyVolumesAndARefusedStartMakeNoNode() throws IOException {
        Files.createDirectories(parent.resolve("store/lost+found"));
        new DataFolder(parent).close();
        assertThat(DataFolder.isOfOneNode(parent)).isFalse();
    }

    @Tag("slow")
    @Test
    void theFolderOfALocalClusterRemembersItsRegions() {
        var plan = new LocalCluster.Plan(parent, 1, OptionalInt.of(0), false);
        LocalCluster.start(plan, Optional.empty(), new LocalRegions(1)).close();
        assertThat(LocalCluster.regionsIn(parent)).isEqualTo(1);
    }
}
