package io.capstan.junit;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A `capstan demo` on free ports, in a process of its own, and its faults. It needs no JUnit; for
/// that, see [CapstanExtension].
///
/// A target is the name of a node (`n1`) or of a region (`eu`). Each method returns when its change
/// has taken effect. Faults add up, and last until [#heal], but at most an hour after the last
/// change.
public final class TestCluster implements AutoCloseable {
    /// The settings of a cluster: by default three nodes without regions.
    public static final class Builder {
        private List<String> command =
                List.of(
                        System.getProperty(
                                "capstan.command",
                                System.getenv().getOrDefault("CAPSTAN_COMMAND", "capstan")));
        private final List<String> options = new ArrayList<>();
        private int nodes = 3;
        private int regions;
        private Duration startTimeout = Duration.ofMinutes(5);

        private Builder() {}

        /// 1 to 9.
        public Builder nodes(int count) {
            nodes = count;
            return this;
        }

        /// The nodes go to `eu`, `us`, `asia`, `africa` and `oceania` in turn, 20 ms apart.
        public Builder regions(int count) {
            regions = count;
            return this;
        }

        /// Further options of `capstan demo`, such as `--saga-hosts`.
        public Builder options(String... words) {
            if (List.of(words).contains("--secure"))
                throw new IllegalArgumentException(
                        "a TestCluster has no logins; test a secure demo with capstan fault --certs");
            options.addAll(List.of(words));
            return this;
        }

        /// What runs `capstan`. The default is the system property `capstan.command`, else the
        /// variable `CAPSTAN_COMMAND`, else `capstan` on the `PATH`.
        public Builder command(String... words) {
            command = List.of(words);
            return this;
        }

        /// Five minutes by default, since a checkout builds itself on first use.
        public Builder startTimeout(Duration timeout) {
            startTimeout = timeout;
            return this;
        }

        /// Returns when all nodes serve.
        public TestCluster start() {
            List<String> words = new ArrayList<>(command);
            words.addAll(
                    List.of(
                            "demo",
                            "--until-eof",
                            "--port=0",
                            "--nodes=" + nodes,
                            "--regions=" + regions));
            words.addAll(options);
            return new TestCluster(DemoProcess.start(words, startTimeout));
        }
    }

    private final DemoProcess demo;
    private final FaultEndpoint endpoint;
    private final List<TestNode> nodes;

    private TestCluster(DemoProcess demo) {
        this.demo = demo;
        endpoint = new FaultEndpoint(demo);
        try {
            nodes = endpoint.nodes();
        } catch (RuntimeException failure) {
            close();
            throw failure;
        }
    }

    public static Builder builder() {
        return new Builder();
    }

    /// Ordered by name.
    public List<TestNode> nodes() {
        return nodes;
    }

    /// The node with this name, or the first node of this region.
    public TestNode node(String target) {
        return named(target).getFirst();
    }

    /// A URL with all nodes, of which the driver takes the first that accepts its connection.
    public String jdbcUrl() {
        return nodes.stream()
                .map(TestNode::sqlAddress)
                .collect(Collectors.joining(",", "jdbc:postgresql://", "/capstan?user=capstan"));
    }

    /// The web console.
    public URI console() {
        return demo.console();
    }

    /// Cuts the cluster in two: the targets, and all other nodes. Clients still reach both sides.
    public void cut(String... targets) {
        change("cut", Duration.ZERO, targets);
    }

    /// Cuts only the links between two targets.
    public void cutBetween(String one, String other) {
        endpoint.change("cut", named(one), named(other), Duration.ZERO);
    }

    /// Delays messages between the targets and all other nodes, by up to 2 s in each direction.
    public void delay(Duration delay, String... targets) {
        change("delay", delay, targets);
    }

    public void delayBetween(Duration delay, String one, String other) {
        endpoint.change("delay", named(one), named(other), delay);
    }

    /// The nodes close their connections and files without handing over their work.
    public void stop(String... targets) {
        change("stop", Duration.ZERO, targets);
    }

    /// The nodes stand still, and their connections stay open.
    public void pause(String... targets) {
        change("pause", Duration.ZERO, targets);
    }

    /// Lets stopped or paused nodes run again. The faults of their links stay.
    public void start(String... targets) {
        change("start", Duration.ZERO, targets);
    }

    /// Ends all faults, and waits until all nodes hear each other and no shard lacks a leader. The
    /// replicas of quorum and multi-primary tables may converge a little later.
    public void heal() {
        change("heal", Duration.ZERO);
    }

    private void change(String action, Duration delay, String... targets) {
        endpoint.change(
                action,
                Stream.of(targets).flatMap(target -> named(target).stream()).toList(),
                nodes,
                delay);
    }

    private List<TestNode> named(String target) {
        List<TestNode> found =
                nodes.stream()
                        .filter(node -> node.name().equals(target) || node.region().equals(target))
                        .toList();
        if (found.isEmpty() || target.isEmpty())
            throw new IllegalArgumentException(
                    "there is no node or region '"
                            + target
                            + "'; the nodes are "
                            + nodes.stream()
                                    .map(node ->
                                            node.region().isEmpty()
                                                    ? node.name()
                                                    : node + " in " + node.region())
                                    .toList());
        return found;
    }

    /// Stops the nodes and deletes their data.
    @Override
    public void close() {
        endpoint.close();
        demo.close();
    }
}
