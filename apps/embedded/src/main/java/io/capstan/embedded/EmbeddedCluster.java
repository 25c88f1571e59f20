package io.capstan.embedded;

import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;

/// One node, or a cluster with faults, in this JVM. It listens on loopback and has no logins.
///
/// ```java
/// try (EmbeddedCluster cluster = EmbeddedCluster.builder().nodes(3).start();
///         Connection connection = cluster.node("n1").connect()) {
///     cluster.cut("n1");
/// }
/// ```
///
/// Its threads do not keep the JVM alive. If the JVM ends without [#close], a named folder has
/// every acknowledged commit, and a temporary one is deleted.
public final class EmbeddedCluster extends RunningCluster {
    /// The settings of a cluster: by default one node, in a temporary folder, on free ports.
    public static final class Builder {
        private @Nullable Path folder;
        private int nodes;
        private int regions;
        private int basePort;
        private boolean hasGateways;
        private boolean hasSampleTables;
        private String jobHosts = "";

        private Builder() {}

        /// Keeps the data there. The folder is created if it does not exist.
        public Builder folder(Path path) {
            folder = Objects.requireNonNull(path);
            return this;
        }

        /// 1 to 9. By default as many as the folder has, or as there are regions, or one.
        public Builder nodes(int count) {
            if (count < 1)
                throw new IllegalArgumentException("nodes must be at least 1, not " + count);
            nodes = count;
            return this;
        }

        /// The nodes go to `eu`, `us`, `asia`, `africa` and `oceania` in turn, 20 ms apart.
        public Builder regions(int count) {
            regions = count;
            return this;
        }

        /// The first node's port; the others follow it. A node's port for SQL is 32 higher, and
        /// that of its console 320 lower.
        public Builder basePort(int port) {
            basePort = port;
            return this;
        }

        /// Also serves the clients of DynamoDB, Cassandra, etcd, Redis, ZooKeeper and Kafka.
        public Builder gateways() {
            hasGateways = true;
            return this;
        }

        /// Creates the demo's key-value tables `demo` and `carts`.
        public Builder sampleTables() {
            hasSampleTables = true;
            return this;
        }

        /// The hosts that sagas and sinks may call, as `HOST[:PORT],..`; by default none.
        public Builder jobHosts(String hosts) {
            jobHosts = hosts;
            return this;
        }

        /// Returns when all nodes serve. Throws an [IllegalArgumentException] for a wrong setting,
        /// and an [IllegalStateException] if the JVM, the folder or a port prevents the start.
        public EmbeddedCluster start() {
            return OpenClusters.start(settings());
        }

        ClusterSettings settings() {
            return new ClusterSettings(
                    folder, nodes, regions, basePort, hasGateways, hasSampleTables, jobHosts);
        }
    }

    private static final String DUPLICATE_DATABASE = "42P04";

    private final IsolatedNodes running;
    private final List<RunningNode> nodes;
    private final Set<String> askedDatabases = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    EmbeddedCluster(ClusterSettings settings) {
        running = IsolatedNodes.start(settings);
        nodes = running.describe().stream().map(RunningNode::new).toList();
        askedDatabases.add("capstan");
    }

    public static Builder builder() {
        return new Builder();
    }

    /// The cluster that connections with this URL of [Temporary] or [Durable] reach. It is started
    /// unless it runs. Close all pools before you close it: the next connection starts it anew.
    public static EmbeddedCluster forUrl(String jdbcUrl) {
        return OpenClusters.shared(UrlSettings.parse(jdbcUrl));
    }

    @Override
    public List<RunningNode> nodes() {
        return nodes;
    }

    @Override
    public URI console() {
        if (isClosed) throw new IllegalStateException("the cluster is closed");
        return running.console();
    }

    @Override
    public Optional<Throwable> failure() {
        return running.failure();
    }

    /// Does nothing the second time for one name, so that it costs later connections nothing.
    void createDatabaseOnce(RunningNode node, String name) throws SQLException {
        if (askedDatabases.contains(name)) return;
        try (Connection connection =
                        Objects.requireNonNull(new Driver().connect(node.jdbcUrl(), null));
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE \"" + name.replace("\"", "\"\"") + '"');
        } catch (SQLException e) {
            if (!DUPLICATE_DATABASE.equals(e.getSQLState())) throw e;
        }
        askedDatabases.add(name);
    }

    /// Stops the nodes, and returns when their threads have ended. A temporary folder is deleted.
    @Override
    public void close() {
        isClosed = true;
        try {
            running.close();
        } finally {
            OpenClusters.forget(this);
        }
    }
}
