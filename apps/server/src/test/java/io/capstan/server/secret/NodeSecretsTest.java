package io.capstan.server.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.secret.StoredSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeSecretsTest {
    @TempDir Path folder;
    private int version = Feature.SEALED_SECRETS.since();

    private Path file() {
        return folder.resolve("secrets.key");
    }

    private NodeSecrets node() {
        var node = new NodeSecrets(folder.resolve("data"), () -> version);
        node.useKeyFile(file());
        return node;
    }

    @Test
    void aNewKeySealsOnceAllHaveItAndIsSettledOnceAllSealWithIt() {
        String first = KeyFile.create(file());
        NodeSecrets one = node();
        NodeSecrets other = node();
        String second = KeyFile.rotate(file());

        one.reload();
        one.compareWith(List.of(other.report()), true);
        assertThat(one.get().sealingId()).isEqualTo(first);

        other.reload();
        one.compareWith(List.of(other.report()), true);
        assertThat(one.get().sealingId()).isEqualTo(second);
        assertThat(one.isSettled()).isFalse();

        other.compareWith(List.of(one.report()), true);
        assertThat(other.isSettled()).isTrue();
    }

    @Test
    void aNodeThatStartsDuringARotationSealsWithTheKeyThatAllHave() {
        String first = KeyFile.create(file());
        KeyReport other = node().report();
        KeyFile.rotate(file());
        NodeSecrets started = node();
        started.compareWith(List.of(other), true);

        assertThat(started.get().sealingId()).isEqualTo(first);
    }

    @Test
    void onlyTheNodeWithAWrongFileRefusesToSeal() {
        KeyFile.create(file());
        NodeSecrets node = node();
        KeyReport same = node.report();
        var stranger = new KeyReport(List.of("abc"), "abc", "");

        node.compareWith(List.of(stranger, stranger), true);
        assertThatThrownBy(() -> node.get().seal("a", Bytes.EMPTY))
                .hasMessageContaining("shares no key");

        node.compareWith(List.of(same, stranger), true);
        assertThat(node.get().seal("a", Bytes.EMPTY).isSealed()).isTrue();
    }

    @Test
    void secretsOutliveAFileThatIsOverwrittenWithANewKey() throws IOException {
        String first = KeyFile.create(file());
        NodeSecrets node = node();
        StoredSecret stored = node.get().seal("a", Bytes.EMPTY);
        String oldFile = Files.readString(file());
        Files.delete(file());
        String second = KeyFile.create(file());
        node.reload();
        node.compareWith(List.of(), true);
        node.reload();
        assertThat(node.get().resealed("a", stored).map(StoredSecret::keyId)).contains(second);
        assertThat(node.report().problem()).contains("no longer has key " + first);

        Files.writeString(file(), oldFile + Files.readString(file()));
        node.reload();
        assertThat(node.report().problem()).isEmpty();
    }

    @Test
    void nothingIsSealedWhileOlderNodesMayRun() {
        KeyFile.create(file());
        version--;

        assertThat(node().get().seal("a", Bytes.utf8("token")).isSealed()).isFalse();
    }

    @Test
    void aDamagedFileLeavesTheKeysAndIsNotQuoted() throws IOException {
        String key = KeyFile.create(file());
        NodeSecrets node = node();
        Files.writeString(file(), "hunter2");
        node.reload();

        assertThat(node.get().sealingId()).isEqualTo(key);
        assertThat(node.report().problem()).contains("no key in line 1").doesNotContain("hunter2");
    }

    @Test
    void anUnusableFileIsRefusedWithTheReason() throws IOException {
        assertThatThrownBy(this::node).hasMessageContaining("does not exist");
        KeyFile.create(file());
        assertThatThrownBy(() -> KeyFile.create(file())).hasMessageContaining("exists already");
        assertThatThrownBy(() -> KeyFile.readOutside(file(), folder))
                .hasMessageContaining("inside the data folder");
        Files.writeString(file(), "# nothing");
        assertThatThrownBy(this::node).hasMessageContaining("has no key");
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-r--r--"));
        assertThatThrownBy(this::node).hasMessageContaining("chmod 600");
    }

    @Test
    void aFileFromAnotherToolCanBeRotated() throws IOException {
        KeyFile.create(file());
        Files.writeString(file(), "\uFEFF# from a vault\r\n" + "A".repeat(43) + "=");
        String added = KeyFile.rotate(file());

        assertThat(KeyFile.read(file()).ids()).hasSize(2).endsWith(added);
    }

    @Test
    void aNodeWithoutAFileStoresNoClearTextWhileOthersEncrypt() {
        var node = new NodeSecrets(folder, () -> version);
        node.compareWith(List.of(new KeyReport(List.of("abc"), "abc", "")), true);
        node.compareWith(List.of(), false);
        assertThatThrownBy(() -> node.get().seal("a", Bytes.EMPTY))
                .hasMessageContaining("no key file");
        node.compareWith(List.of(node.report()), true);
        assertThat(node.get().seal("a", Bytes.EMPTY).isSealed()).isFalse();
    }
}
