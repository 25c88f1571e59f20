package io.capstan.acceptance.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.Unchecked;
import io.capstan.client.net.Address;
import io.capstan.server.local.LocalPorts;
import io.capstan.verify.live.NodeProcess;
import io.capstan.verify.live.host.Host;
import io.capstan.verify.live.host.HostNetwork;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A node of a [ProcessCluster]. It keeps its name, ports and data folder over restarts.
public final class ClusterNode extends NodeProcess implements Commands {
    private static final int TIMEOUT_SECONDS = 60;

    private final ProcessCluster cluster;
    private final int number;
    private Address address;
    private OptionalInt adminPort = OptionalInt.empty();
    private Release release = Release.CURRENT;
    private List<String> jvmOptions = List.of();
    private Optional<SmallDisk> disk = Optional.empty();
    private volatile boolean isMember;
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

    public Address adminAddress() {
        return new Address(address.host(), adminPort.orElse(LocalPorts.adminOf(address.port())));
    }

    /// The address that the line `ready` gives for a port such as `sql` or `etcd`.
    public Address addressOf(String port) {
        Matcher field = Pattern.compile(" " + port + "=(\\S+)").matcher(readyLine());
        assertThat(field.find()).as("%s has the port %s", name(), port).isTrue();
        return Address.parse(field.group(1));
    }

    /// This and the next five methods take effect with the next start.
    public void useAddress(Address other) {
        address = other;
    }

    public void useOtherAdminPort() {
        adminPort = OptionalInt.of(cluster.sparePort(number));
    }

    public void useRelease(Release other) {
        release = other;
    }

    public void useJvmOptions(String... options) {
        jvmOptions = List.of(options);
    }

    public SmallDisk useDisk(int mebibytes) {
        disk = Optional.of(cluster.closeLater(new SmallDisk(data(), mebibytes)));
        return disk.get();
    }

    public ClusterNode keepOptions(String... options) {
        keptOptions = List.of(options);
        return this;
    }

    /// Runs `capstan start`, this time with these further options; does not wait.
    public ClusterNode start(String... options) {
        List<String> words =
                new ArrayList<>(List.of("start", "--name", name(), "--listen", address()));
        words.addAll(keptOptions);
        words.addAll(cluster.certificateOptions());
        words.addAll(List.of(options));
        if (adminPort.isPresent()) words.addAll(List.of("--admin", adminAddress().toString()));
        if (!words.contains("--data")) words.addAll(List.of("--data", data().toString()));
        if (cluster.host(number).isPresent() && !words.contains("--certs")) words.add("--insecure");
        ProcessBuilder builder = cluster.builder(number, release, jvmOptions, words);
        disk.ifPresent(its -> builder.command(its.enter(builder.command())));
        launch(builder);
        isMember = true;
        return this;
    }

    boolean isMember() {
        return isMember;
    }

    /// Kills the node and deletes its data folder.
    public void erase() {
        kill();
        isMember = false;
        Folders.delete(data());
    }

    /// The log of all its starts.
    public String wholeLog() {
        return Unchecked.get(() -> Files.readString(cluster.folder().resolve(name() + ".log")));
    }

    /// A command whose requests all go through this node.
    @Override
    public Invocation command(String line, Object... more) {
        return cluster.offline().command(line, more).with("--direct", "off").against(address());
    }

    /// Commands that only begin with this node.
    public Commands asContact() {
        return (line, more) -> cluster.offline().command(line, more).against(address());
    }

    /// The superuser's login to the database `capstan`.
    public SqlLogin sql() {
        return SqlLogin.to(cluster, new Address(address.host(), LocalPorts.sqlOf(address.port())));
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
        try (SqlSession session = new SqlSession(this::connect)) {
            return session.rows(text);
        }
    }

    /// The HTTP status of a page of the admin port.
    public int statusOf(String path) {
        String response = admin(path);
        assertThat(response).startsWith("HTTP/");
        return Integer.parseInt(response.split(" ", 3)[1]);
    }

    /// The sum of the metrics whose names and labels begin with this pattern; there must be one.
    public long metric(String pattern) {
        List<String> lines =
                admin("/metrics")
                        .lines()
                        .filter(Pattern.compile("^" + pattern).asPredicate())
                        .toList();
        assertThat(lines).as(pattern).isNotEmpty();
        return (long)
                lines.stream()
                        .mapToDouble(
                                line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                        .sum();
    }

    private Socket newSocket() throws IOException {
        if (cluster.certificates().isPresent())
            return cluster.credentials("root").tls().jdk().getSocketFactory().createSocket();
        return cluster.host(HostNetwork.CLIENTS).map(Host::newSocket).orElseGet(Socket::new);
    }

    /// The admin port's whole response for a path such as `/metrics`, from its status line on.
    public String admin(String path) {
        try (Socket socket = newSocket()) {
            socket.connect(new InetSocketAddress(address.host(), adminAddress().port()));
            socket.setSoTimeout(TIMEOUT_SECONDS * 1_000);
            String request = "GET " + path + " HTTP/1.0\r\nHost: " + address.host() + "\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new AssertionError(name() + " does not answer " + path, e);
        }
    }
}
