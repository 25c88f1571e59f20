package io.capstan.node.identity;

import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.node.harness.MemoryDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Nodes without a cluster, with a network and disks that the test (or a seed) drives one step at a
/// time: messages are lost, repeated and reordered, nodes crash at any point, folders can be lost.
final class BootstrapTestCluster {
    /// One node: its start options, its folder, and its bootstrap while it is up.
    final class BootstrapTestNode implements ClusterBootstrap.Messenger {
        final String name;
        final String address;
        List<String> listed;
        MemoryDisk disk = new MemoryDisk();
        @Nullable ClusterBootstrap bootstrap;
        private NodeId endpoint = NodeId.NONE;

        private BootstrapTestNode(String name, String address, List<String> listed) {
            this.name = name;
            this.address = address;
            this.listed = listed;
        }

        BootstrapTestNode start() {
            endpoint = NodeId.client(++endpoints);
            byEndpoint.put(endpoint, this);
            BootstrapProposal proposal =
                    ClusterBootstrap.newProposal(random::nextLong, name, address, listed);
            bootstrap = new ClusterBootstrap(disk, random::nextLong, proposal, this);
            return this;
        }

        ClusterBootstrap bootstrap() {
            return Objects.requireNonNull(bootstrap);
        }

        void crash() {
            bootstrap = null;
            byEndpoint.remove(endpoint);
            disk.crash();
        }

        ClusterBootstrap.Stage stage() {
            return bootstrap == null
                    ? new ClusterBootstrap.Stage.Waiting("its start")
                    : bootstrap.stage();
        }

        Optional<InitialCluster> cluster() {
            return stage() instanceof ClusterBootstrap.Stage.Done(InitialCluster initialCluster)
                    ? Optional.of(initialCluster)
                    : Optional.empty();
        }

        String refusal() {
            return stage() instanceof ClusterBootstrap.Stage.Refused(String why) ? why : "";
        }

        void sync() {
            for (MemoryDisk.PendingSync sync : disk.takeSyncs()) {
                disk.complete(sync);
                if (bootstrap != null) bootstrap.synced(sync.ticket());
            }
        }

        @Override
        public void ask(String to, BootstrapMessage.Question question) {
            NodeId from = endpoint;
            PendingMessage letter =
                    () -> {
                        BootstrapTestNode asked = nodes.get(to);
                        if (asked != null && asked.bootstrap != null)
                            asked.bootstrap.questionReceived(from, reread(question));
                    };
            enqueue(letter);
        }

        @Override
        public void answer(NodeId asker, BootstrapMessage answer) {
            enqueue(() -> {
                BootstrapTestNode asking = byEndpoint.get(asker);
                if (asking != null && asking.bootstrap != null)
                    asking.bootstrap.answerReceived(address, reread(answer));
            });
        }
    }

    /// A message that is not delivered yet.
    private interface PendingMessage {
        void deliver();
    }

    final Map<String, BootstrapTestNode> nodes = new TreeMap<>();
    private final Map<NodeId, BootstrapTestNode> byEndpoint = new TreeMap<>();
    private final List<PendingMessage> pendingMessages = new ArrayList<>();
    private final Randomness random;
    private long endpoints;

    BootstrapTestCluster(long seed) {
        random = new Randomness(seed);
    }

    /// Adds a node that is not started yet.
    BootstrapTestNode addNode(String name, String address, String... listed) {
        BootstrapTestNode node = new BootstrapTestNode(name, address, List.of(listed));
        nodes.put(address, node);
        return node;
    }

    private void enqueue(PendingMessage letter) {
        pendingMessages.add(letter);
    }

    @SuppressWarnings("unchecked")
    private static <T extends BootstrapMessage> T reread(T message) {
        return (T) BootstrapCodec.INSTANCE.decode(BootstrapCodec.INSTANCE.encode(message));
    }

    /// Runs without faults for a while: every node asks, every message arrives, every sync
    /// completes.
    void runUntilStable() {
        for (int round = 0; round < 12; round++) round();
    }

    void round() {
        for (BootstrapTestNode node : nodes.values()) {
            node.sync();
            if (node.bootstrap != null) node.bootstrap.elapsed();
        }
        List<PendingMessage> now = List.copyOf(pendingMessages);
        pendingMessages.clear();
        now.forEach(PendingMessage::deliver);
    }

    /// Runs one random event.
    void step(boolean foldersMayGo) {
        BootstrapTestNode node = random.pick(List.copyOf(nodes.values()));
        switch (random.below(10)) {
            case 0, 1 -> {
                if (node.bootstrap != null) node.bootstrap.elapsed();
            }
            case 2, 3 -> node.sync();
            case 4 -> {
                node.crash();
                if (foldersMayGo && random.chance(0.3)) node.disk = new MemoryDisk();
            }
            case 5 -> {
                if (node.bootstrap == null) node.start();
            }
            default -> deliverOne();
        }
    }

    private void deliverOne() {
        if (pendingMessages.isEmpty()) return;
        PendingMessage letter = pendingMessages.remove(random.below(pendingMessages.size()));
        if (random.chance(0.2)) return;
        if (random.chance(0.2)) pendingMessages.add(letter);
        letter.deliver();
    }

    void startAll() {
        for (BootstrapTestNode node : nodes.values()) if (node.bootstrap == null) node.start();
    }
}
