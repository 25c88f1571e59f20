package io.capstan.verify.live.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Hosts on one switch, which drops packets without telling anybody.
///
/// Invariant: the switch and its rules are in a namespace of their own, which has no link to the
/// machine's network.
public final class HostNetwork implements AutoCloseable {
    /// The number of the host from which clients connect.
    public static final int CLIENTS = 100;

    /// Heartbeats and acknowledgements are smaller.
    private static final int LARGE_PACKET_BYTES = 1_200;

    private final Path folder;
    private final Map<Integer, Host> hosts = new TreeMap<>();
    private final Namespaces bridge =
            new Namespaces(
                    """
                    ip link add br0 up type bridge
                    nft 'add table bridge faults; add chain bridge faults wire { type filter hook forward priority 0; }'
                    """);

    /// The data folder of host N is `nN` in `folder`.
    public HostNetwork(Path folder) {
        this.folder = folder;
    }

    static String addressOf(int number) {
        return "10.77.0." + number;
    }

    /// Creates the host at the first call.
    public synchronized Host host(int number) {
        Host known = hosts.get(number);
        if (known != null) return known;
        Host host = new Host(number, folder.resolve("n" + number));
        hosts.put(number, host);
        plugIn(number, host.namespaces().pid());
        host.createFileSystem();
        return host;
    }

    /// Makes this process the host of the clients. It must run under `unshare --net`.
    public void connectThisProcess() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/net/fib_trie"))) {
            if (lines.anyMatch(line -> line.contains("LOCAL")))
                throw new IOException("its network namespace is in use");
        } catch (IOException e) {
            throw new HostFailure("connect this process to the hosts", e);
        }
        plugIn(CLIENTS, ProcessHandle.current().pid());
    }

    private void plugIn(int number, long pid) {
        bridge.shell(
                """
                ip link add "port$1" up master br0 type veth peer name eth0 netns "$2"
                nsenter --target="$2" --net sh -ec "ip address add $3/24 dev eth0; ip link set eth0 up; ip link set lo up"
                """,
                Integer.toString(number),
                Long.toString(pid),
                addressOf(number));
    }

    public void dropDirection(int from, int to) {
        drop(from, to, "");
    }

    public void dropLink(int one, int other) {
        dropDirection(one, other);
        dropDirection(other, one);
    }

    /// Drops the packets of one port of the first host, in both directions. An outgoing
    /// connection's port selects that connection; a listening port selects all that the other host
    /// opens.
    public void dropPort(int host, int port, int other) {
        drop(host, other, "tcp sport " + port);
        drop(other, host, "tcp dport " + port);
    }

    /// As on a path whose MTU is too small, and whose routers do not report it.
    public void dropLargePackets(int one, int other) {
        drop(one, other, "meta length > " + LARGE_PACKET_BYTES);
        drop(other, one, "meta length > " + LARGE_PACKET_BYTES);
    }

    private void drop(int from, int to, String condition) {
        bridge.shell(
                "nft 'add rule bridge faults wire ip saddr %s ip daddr %s %s counter drop'"
                        .formatted(addressOf(from), addressOf(to), condition));
    }

    /// Lets all packets pass again; returns how many were dropped.
    public long heal() {
        return Pattern.compile("packets (\\d+)")
                .matcher(
                        bridge.shell(
                                "nft list chain bridge faults wire; nft flush chain bridge faults wire"))
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .sum();
    }

    @Override
    public synchronized void close() {
        hosts.values().forEach(host -> host.namespaces().close());
        bridge.close();
    }
}
