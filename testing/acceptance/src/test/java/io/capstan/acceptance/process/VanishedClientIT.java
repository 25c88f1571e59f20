package io.capstan.acceptance.process;

import static io.capstan.acceptance.Retries.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.server.local.LocalPorts;
import io.capstan.verify.live.host.HostNetwork;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyOut;

/// Clients whose host stops answering without closing their connections.
@ProcessTest
class VanishedClientIT {
    private static final int LOST_HOST = 50;
    private static final int LARGE_ROWS = 20_000;

    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void disconnect() throws Exception {
        for (AutoCloseable connection : open) connection.close();
    }

    private Connection session(ClusterNode node, int host, String sql) throws SQLException {
        Connection connection = node.connectFrom(host);
        open.add(() -> connection.abort(Runnable::run));
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
        return connection;
    }

    /// More than the sockets' buffers hold.
    private static CopyOut beginLargeResult(Connection connection) throws SQLException {
        return connection
                .unwrap(PGConnection.class)
                .getCopyAPI()
                .copyOut(
                        "COPY (SELECT repeat('x', 1000) FROM generate_series(1, "
                                + LARGE_ROWS
                                + ")) TO STDOUT");
    }

    private static List<String> heldLocks(ClusterNode node) {
        return node.sql(
                "SELECT n FROM generate_series(1, 9) n WHERE NOT pg_try_advisory_xact_lock(n)");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyVanishedClientsLoseTheirLocks(boolean withoutEpoll, ProcessCluster cluster)
            throws SQLException {
        HostNetwork network = cluster.useHosts();
        cluster.addJvmOption("-Dio.netty.transport.noNative=" + withoutEpoll);
        cluster.start(1, "--set", "keepalive_timeout=4s", "--set", "sql.write_timeout=1h");
        ClusterNode node = cluster.node(1);
        session(node, HostNetwork.CLIENTS, "SELECT pg_advisory_lock(1)");
        CopyOut paused =
                beginLargeResult(
                        session(
                                node,
                                HostNetwork.CLIENTS,
                                "SET tcp_user_timeout = 1000; SELECT pg_advisory_lock(2)"));
        session(node, LOST_HOST, "SET tcp_keepalives_idle = '1h'; SELECT pg_advisory_lock(3)");
        session(
                node,
                LOST_HOST,
                "SET tcp_keepalives_count = 99; RESET ALL; SELECT pg_advisory_lock(4)");
        session(node, LOST_HOST, "LISTEN news; SELECT pg_advisory_lock(5)");
        session(
                node,
                LOST_HOST,
                "SET tcp_keepalives_idle = '1h'; SET tcp_user_timeout = '2s'; LISTEN news; SELECT pg_advisory_lock(6)");
        beginLargeResult(session(node, LOST_HOST, "SELECT pg_advisory_lock(7)"));
        assertThat(heldLocks(node)).hasSize(7);

        network.dropLink(1, LOST_HOST);
        node.sql("NOTIFY news"); // stays unacknowledged, which stops the keepalive probes

        eventually(() -> assertThat(heldLocks(node)).containsExactly("1", "2", "3"));
        int rows = 0;
        while (paused.readFromCopy() != null) rows++;
        assertThat(rows).isEqualTo(LARGE_ROWS);
    }

    @Test
    void everyPortProbesItsClientsWithinHalfAMinute(ProcessCluster cluster) throws IOException {
        HostNetwork network = cluster.useHosts();
        String at = network.host(1).address();
        cluster.start(
                1,
                "--cql=" + at + ":9042",
                "--dynamodb=" + at + ":8000",
                "--etcd=" + at + ":2379",
                "--redis=" + at + ":6379");
        for (int port :
                List.of(
                        LocalPorts.NATIVE,
                        LocalPorts.ADMIN,
                        LocalPorts.SQL,
                        9042,
                        8000,
                        2379,
                        6379)) {
            try (Socket socket = network.host(LOST_HOST).newSocket()) {
                socket.connect(new InetSocketAddress(at, port));
                eventually(() ->
                        assertThat(network.host(1).shell("ss -Htno dport " + socket.getLocalPort()))
                                .containsPattern("keepalive,(2\\d|30)sec"));
            }
        }
    }
}
