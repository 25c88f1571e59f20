package io.capstan.verify.live.host;

import java.io.IOException;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// One host of a [HostNetwork]: a network stack with one address, and an ext4 file system at its
/// data folder. The file system's image has no name, and its loop device clears itself.
public final class Host {
    /// The image is sparse. A node that fills it sees a full disk.
    private static final String DISK_SIZE = "8G";

    private final int number;
    private final Path data;
    private final Namespaces namespaces;

    Host(int number, Path data) {
        this.number = number;
        this.data = data.toAbsolutePath();
        namespaces =
                new Namespaces(
                        "mkdir -p \"$1\"; image=$(mktemp \"$1.XXXXXX\"); exec 3<>\"$image\"; rm \"$image\"",
                        this.data.toString());
    }

    Namespaces namespaces() {
        return namespaces;
    }

    public String address() {
        return HostNetwork.addressOf(number);
    }

    /// The command, changed so that it runs on this host. Start it with [ChildProcesses#start].
    public List<String> enter(List<String> command) {
        return namespaces.enter(command);
    }

    /// Runs shell commands on this host; returns their output.
    public String shell(String script) {
        return namespaces.shell(script);
    }

    /// An unconnected socket of this host. A socket stays in the namespace in which it was created.
    public Socket newSocket() {
        Supplier<Socket> create =
                () -> {
                    SystemCalls.enterNetwork(namespaces.proc("ns/net"));
                    try {
                        return SocketChannel.open().socket();
                    } catch (IOException e) {
                        throw new HostFailure("create a socket", e);
                    }
                };
        return CompletableFuture.supplyAsync(create, Thread.ofPlatform()::start).join();
    }

    /// The local ports of this host's open connections to that port, first those that have sent
    /// most.
    public List<Integer> portsConnectedTo(Host other, int port) {
        return Pattern.compile(":(\\d+) .*bytes_sent:(\\d+)")
                .matcher(shell("ss -HtniO state established dst " + other.address() + ":" + port))
                .results()
                .sorted(Comparator.comparingLong(found -> -Long.parseLong(found.group(2))))
                .map(found -> Integer.parseInt(found.group(1)))
                .toList();
    }

    /// The data folder, as this process reaches it.
    public Path files() {
        try {
            return namespaces.proc("root" + data.toRealPath());
        } catch (IOException e) {
            throw new HostFailure("find " + data, e);
        }
    }

    void createFileSystem() {
        namespaces.shell(
                "truncate -s " + DISK_SIZE + " \"$1\"; mkfs.ext4 -qF -E lazy_journal_init=1 \"$1\"",
                image());
        mount();
    }

    private String image() {
        return namespaces.proc("fd/3").toString();
    }

    private void mount() {
        namespaces.shell(
                "mount --no-canonicalize -t ext4 -o loop,noinit_itable \"$1\" \"$2\"",
                image(),
                data.toString());
    }

    /// Every access to the disk fails from now on, and what was not synced is lost.
    public void failDisk() {
        // Without the mount, the call would stop the machine's own file system.
        try {
            if (Files.getAttribute(files(), "unix:dev")
                    .equals(Files.getAttribute(data, "unix:dev")))
                throw new IOException("it is not mounted");
        } catch (IOException e) {
            throw new HostFailure("stop the disk at " + data, e);
        }
        SystemCalls.shutDownFileSystem(files());
    }

    /// Mounts the disk again, as after a boot. No process may be using it.
    public void remount() {
        namespaces.shell("umount \"$1\"", data.toString());
        mount();
    }

    /// Copies the disk's files to the data folder of the machine, where they outlast the host.
    public void keepFiles() {
        namespaces.shell(
                "cp -a --sparse=always \"$1/.\" \"/proc/$PPID/root$(realpath \"$1\")\"",
                data.toString());
    }
}
