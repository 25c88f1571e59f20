package io.capstan.verify.live;

import io.capstan.core.random.Randomness;
import io.capstan.verify.live.host.HostNetwork;
import io.capstan.verify.plan.FaultKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Begins and ends the faults of a cluster whose nodes have hosts of their own.
final class HostFaults {
    /// A fault in effect. `nodes`: those that it hits. `away`: those of them that cannot reach the
    /// rest.
    record ActiveFault(String description, List<Integer> nodes, List<Integer> away) {}

    private final LiveCluster cluster;
    private final HostNetwork network;
    private final Randomness random;

    /// Always the same one: damage can stay unread for long, and must not reach every copy of a
    /// row.
    private final int damagedNode;

    private final List<Integer> stopped = new ArrayList<>();

    HostFaults(LiveCluster cluster, long seed) {
        this.cluster = cluster;
        network = cluster.hosts().orElseThrow();
        random = new Randomness(seed).stream("hosts");
        damagedNode = random.pick(cluster.numbers());
    }

    /// `isVariant`: the second form of the kinds that have two.
    ActiveFault begin(FaultKind kind, boolean isVariant) {
        int node = random.pick(cluster.numbers());
        int peer = cluster.size() == 1 ? node : random.pick(others(node));
        return switch (kind) {
            case DROP_NODE -> {
                isolate(node);
                yield new ActiveFault("n" + node, List.of(node), List.of(node));
            }
            case DROP_LINK -> {
                network.dropLink(node, peer);
                yield onLink(node, " and ", peer);
            }
            case DROP_DIRECTION -> {
                if (isVariant) network.dropPort(peer, cluster.address(peer).port(), node);
                else network.dropDirection(node, peer);
                yield onLink(node, isVariant ? "'s connections to " : " to ", peer);
            }
            case DROP_CONNECTION -> dropConnection(node, peer, isVariant);
            case DROP_LARGE -> {
                network.dropLargePackets(node, peer);
                yield onLink(node, " and ", peer);
            }
            case POWER_CUT ->
                    isVariant
                            ? cutPower("n" + node, List.of(node))
                            : cutPower("all", cluster.numbers());
            case DAMAGE -> isVariant ? damage("log", "log-*") : damage("store", "*.sst");
            case KILL, PAUSE, RESTART, PARTITION, SLOW, DISK, CLOCK ->
                    throw new IllegalArgumentException(kind + " is no fault of hosts");
        };
    }

    /// Returns the number of dropped packets.
    long end() {
        long dropped = network.heal();
        stopped.forEach(node -> cluster.start(node, NodeClocks.ACCURATE));
        stopped.clear();
        return dropped;
    }

    private List<Integer> others(int node) {
        return cluster.numbers().stream().filter(other -> other != node).toList();
    }

    private void isolate(int node) {
        others(node).forEach(other -> network.dropLink(node, other));
    }

    private ActiveFault onLink(int node, String relation, int peer) {
        boolean hasDetour = cluster.size() > 2;
        return new ActiveFault(
                "n" + node + relation + "n" + peer,
                List.of(node, peer),
                hasDetour ? List.of() : List.of(node));
    }

    /// The one that has carried the most, or as the variant the next one.
    private ActiveFault dropConnection(int node, int peer, boolean isVariant) {
        List<Integer> ports =
                network.host(node)
                        .portsConnectedTo(network.host(peer), cluster.address(peer).port());
        if (ports.isEmpty())
            throw new LiveRunException("n" + node + " has no connection to n" + peer);
        int port = ports.get(isVariant ? 1 % ports.size() : 0);
        network.dropPort(node, port, peer);
        return new ActiveFault(
                "n" + node + ":" + port + " to n" + peer, List.of(node, peer), List.of());
    }

    /// The links go first, or the peers would see the connections close. The disks go last, or the
    /// nodes would see them fail.
    private ActiveFault cutPower(String description, List<Integer> nodes) {
        if (nodes.size() < cluster.size()) nodes.forEach(this::isolate);
        try (ExecutorService together = Executors.newVirtualThreadPerTaskExecutor()) {
            nodes.forEach(node -> together.execute(cluster.node(node)::kill));
        }
        nodes.forEach(node -> network.host(node).failDisk());
        nodes.forEach(node -> network.host(node).remount());
        stopped.addAll(nodes);
        return new ActiveFault(description, nodes, nodes);
    }

    /// The node stops for it, so that its rows are in files and in no cache.
    private ActiveFault damage(String folder, String pattern) {
        cluster.node(damagedNode).terminate();
        int flipped = 0;
        try (var files =
                Files.newDirectoryStream(
                        network.host(damagedNode).files().resolve(folder), pattern)) {
            for (Path file : files) if (flipBit(file)) flipped++;
        } catch (IOException e) {
            throw new LiveRunException("cannot damage a file: " + e.getMessage(), e);
        }
        if (flipped == 0) throw new LiveRunException("n" + damagedNode + " has no file to damage");
        cluster.start(damagedNode, NodeClocks.ACCURATE);
        return new ActiveFault(
                "n" + damagedNode + "'s " + folder + ", bits: " + flipped,
                List.of(damagedNode),
                List.of(damagedNode));
    }

    /// Spares the zeros that a log writes ahead; false if there is nothing else.
    private boolean flipBit(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int used = bytes.length;
        while (used > 0 && bytes[used - 1] == 0) used--;
        if (used == 0) return false;
        bytes[random.below(used)] ^= (byte) (1 << random.below(Byte.SIZE));
        Files.write(file, bytes, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        return true;
    }
}
