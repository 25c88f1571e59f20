package io.capstan.acceptance.process;

import io.capstan.client.net.Address;
import io.capstan.server.local.LocalPorts;
import io.capstan.verify.live.NodeProcess;
import io.capstan.verify.live.host.Host;
import io.capstan.verify.live.host.HostNetwork;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/// A node of a [ProcessCluster]. It keeps its name, ports and data folder over restarts.
public final class ClusterNode extends NodeProcess {
    private static final int TIMEOUT_SECONDS = 60;

    private final ProcessCluster cluster;
    private final int number;
    private final Address address;
    private List<String> keptOptions = List.of();

    ClusterNode(ProcessCluster cluster, int number, Address address) {
        super("n" + number, cluster.folder());
        this.cluster = cluster;
        this.number = number;
        this.address = address;
    }

    /// The address of the native port.
    public String address() {
        return address.toString();
    }

    /// On a host, this process finds the files at `Host.files()` instead.
    public Path data() {
        return cluster.folder().resolve(name());
    }

    ClusterNode keepOptions(String... options) {
        keptOptions = List.of(options);
        return this;
    }

    /// Runs `capstan start`, this time with these further options; does not wait.
    public ClusterNode start(String... options) {
        List<String> words =
                new ArrayList<>(List.of("start", "--name", name(), "--listen", address()));
        words.addAll(keptOptions);
        words.addAll(List.of(options));
        if (!words.contains("--data")) words.addAll(List.of("--data", data().toString()));
        if (cluster.host(number).isPresent() && !words.contains("--certs")) words.add("--insecure");
        launch(cluster.builder(number, words));
        return this;
    }

    /// Stops the node in order if it runs, starts it, and waits until it is ready.
    public void restart(String... options) {
        terminate();
        start(options).awaitReady();
    }

    public String jdbcUrl() {
        return "jdbc:postgresql://%s:%d/capstan?user=capstan&socketTimeout=%d"
                .formatted(address.host(), LocalPorts.sqlOf(address.port()), TIMEOUT_SECONDS);
    }

    public Connection connect() throws SQLException {
        return connectFrom(HostNetwork.CLIENTS);
    }

    /// The number counts only in a cluster with hosts.
    public Connection connectFrom(int host) throws SQLException {
        Optional<Host> from = cluster.host(host);
        return from.isPresent()
                ? HostSockets.connect(from.get(), jdbcUrl())
                : DriverManager.getConnection(jdbcUrl());
    }

    /// Runs a statement on a new connection, and returns its rows with `|` between the columns. An
    /// error is an [AssertionError], so that `Retries.eventually` tries again.
    public List<String> sql(String text) {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            return statement.execute(text) ? lines(statement.getResultSet()) : List.of();
        } catch (SQLException e) {
            throw new AssertionError(name() + ": " + e.getSQLState() + " " + e.getMessage(), e);
        }
    }

    private static List<String> lines(ResultSet rows) throws SQLException {
        List<String> lines = new ArrayList<>();
        while (rows.next()) {
            StringJoiner line = new StringJoiner("|");
            for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++)
                line.add(rows.getString(i));
            lines.add(line.toString());
        }
        return lines;
    }

    /// The admin port's whole response for a path such as `/metrics`, from its status line on.
    public String admin(String path) {
        try (Socket socket =
                cluster.host(HostNetwork.CLIENTS).map(Host::newSocket).orElseGet(Socket::new)) {
            socket.connect(
                    new InetSocketAddress(address.host(), LocalPorts.adminOf(address.port())));
            socket.setSoTimeout(TIMEOUT_SECONDS * 1_000);
            String request = "GET " + path + " HTTP/1.0\r\nHost: " + address.host() + "\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new AssertionError(name() + " does not answer " + path, e);
        }
    }
}
