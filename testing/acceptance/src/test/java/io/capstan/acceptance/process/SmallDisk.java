package io.capstan.acceptance.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.OtherPrograms;
import io.capstan.acceptance.Unchecked;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A file system in memory for one node's data folder. It is mounted in a user namespace, so it
/// needs no root and vanishes with its processes. Without such namespaces the test is skipped.
public final class SmallDisk implements AutoCloseable {
    private static final int MEBIBYTE = 1 << 20;

    private final Path folder;

    /// Keeps the namespace alive until its input ends.
    private final Process holder;

    SmallDisk(Path folder, int mebibytes) {
        this.folder = folder;
        OtherPrograms.require(
                "unshare with user namespaces", succeeds(List.of("sh", "-c", "unshare -rm true")));
        String script =
                "mkdir -p \"$0\" && mount -t tmpfs -o size=$1 tmpfs \"$0\" && echo mounted && read -r end";
        holder =
                Unchecked.get(
                        new ProcessBuilder(
                                                "unshare",
                                                "-rm",
                                                "sh",
                                                "-c",
                                                script,
                                                folder.toString(),
                                                mebibytes + "m")
                                        .redirectErrorStream(true)
                                ::start);
        assertThat(Unchecked.<String>get(holder.inputReader()::readLine)).isEqualTo("mounted");
    }

    private static boolean succeeds(List<String> command) {
        return Unchecked.get(() -> new ProcessBuilder(command).start().waitFor()) == 0;
    }

    /// The command, changed so that it sees this disk.
    List<String> enter(List<String> command) {
        return Stream.concat(
                        Stream.of(
                                "nsenter",
                                "--target=" + holder.pid(),
                                "--user",
                                "--mount",
                                "--preserve-credentials"),
                        command.stream())
                .toList();
    }

    public void resize(int mebibytes) {
        assertThat(
                        succeeds(
                                enter(
                                        List.of(
                                                "mount",
                                                "--options-mode=ignore",
                                                "-o",
                                                "remount,size=" + mebibytes + "m",
                                                folder.toString()))))
                .isTrue();
    }

    private File files() {
        return new File("/proc/" + holder.pid() + "/root" + folder);
    }

    public long freeMebibytes() {
        return files().getUsableSpace() / MEBIBYTE;
    }

    /// Another file grows until only so much is free.
    public void fillUpTo(long freeMebibytes) {
        try (OutputStream filler = new FileOutputStream(new File(files(), "filler"), true)) {
            byte[] page = new byte[4096];
            while (files().getUsableSpace() > freeMebibytes * MEBIBYTE) filler.write(page);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void deleteFiller() {
        assertThat(new File(files(), "filler").delete()).isTrue();
    }

    @Override
    public void close() {
        holder.destroyForcibly();
    }
}
