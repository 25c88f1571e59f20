package io.capstan.verify.live;

import io.capstan.client.net.Address;
import io.capstan.core.locality.Locality;
import io.capstan.verify.live.host.HostNetwork;
import io.capstan.verify.live.wire.Frontend;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The nodes under test, n1 to nN, each a process, connected through the [ProxyMesh] or a
/// [HostNetwork].
///
/// All data and logs are in the run's folder. Closing kills the remaining processes.
public final class LiveCluster implements AutoCloseable {
    private final NodeCommandLine launch;
    private final Path folder;
    private final boolean losesUnsyncedBytes;
    private final List<Integer> ports;
    private final List<Integer> adminPorts;
    private final List<Integer> sqlPorts;
    private final List<Integer> frontendPorts;
    private final Optional<Frontend> gateway;
    private final List<Locality> localities;
    private final ProxyMesh proxies;
    private final Optional<HostNetwork> hosts;
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final NodeStatusReader status = new NodeStatusReader();

    /// Does not start the nodes. `heldDisk`: a killed node loses its unsynced bytes.
    public LiveCluster(NodeCommandLine launch, Path folder, int count, boolean heldDisk) {
        this(launch, folder, count, heldDisk, Optional.empty(), List.of(), Optional.empty());
    }

    /// `frontend`: a protocol that the nodes must serve. `localities`: one for each node, or none.
    LiveCluster(
            NodeCommandLine launch,
            Path folder,
            int count,
            boolean heldDisk,
            Optional<Frontend> frontend,
            List<Locality> localities,
            Optional<HostNetwork> hosts) {
        this.hosts = hosts;
        this.gateway = frontend.filter(its -> its != Frontend.SQL);
        this.localities = localities;
        this.launch = launch;
        this.folder = folder;
        this.losesUnsyncedBytes = heldDisk;
        FreePorts free = new FreePorts();
        ports = free.some(count);
        adminPorts = free.some(count);
        sqlPorts = free.some(count);
        frontendPorts = gateway.isPresent() ? free.some(count) : sqlPorts;
        proxies = new ProxyMesh(hosts.isPresent() ? List.of() : ports, free);
        for (int n = 1; n <= count; n++) nodes.add(new NodeProcess("n" + n, folder));
    }

    public int size() {
        return nodes.size();
    }

    public ProxyMesh proxies() {
        return proxies;
    }

    Optional<HostNetwork> hosts() {
        return hosts;
    }

    private Address addressAmong(List<Integer> portOfEach, int number) {
        return new Address(
                hosts.map(network -> network.host(number).address()).orElse("127.0.0.1"),
                portOfEach.get(number - 1));
    }

    public Address sqlAddress(int number) {
        return addressAmong(sqlPorts, number);
    }

    NodeProcess node(int number) {
        return nodes.get(number - 1);
    }

    /// The address at which clients reach the node.
    public Address address(int number) {
        return addressAmong(ports, number);
    }

    /// Where the node serves the cluster's gateway, or else SQL.
    Address frontendAddress(int number) {
        return addressAmong(frontendPorts, number);
    }

    List<Integer> numbers() {
        return IntStream.rangeClosed(1, size()).boxed().toList();
    }

    List<Address> addresses() {
        return numbers().stream().map(this::address).toList();
    }

    /// Starts all nodes and waits until each is ready.
    public void startAll() throws InterruptedException {
        for (int n = 1; n <= size(); n++) start(n, NodeClocks.ACCURATE);
        for (NodeProcess node : nodes) node.awaitReady();
    }

    /// Starts one node, without waiting.
    void start(int number, NodeClocks clocks) {
        List<String> command = launch.with(clocks, options(number));
        node(number)
                .launch(
                        new ProcessBuilder(
                                hosts.map(network -> network.host(number).enter(command))
                                        .orElse(command)));
    }

    private List<String> options(int number) {
        List<String> options = new ArrayList<>();
        add(options, "--name", node(number).name());
        add(options, "--data", folder.resolve(node(number).name()).toString());
        add(options, "--listen", address(number).toString());
        add(options, "--admin", addressAmong(adminPorts, number).toString());
        add(options, "--sql", sqlAddress(number).toString());
        add(
                options,
                "--join",
                addresses().stream().map(Address::toString).collect(Collectors.joining(",")));
        for (int to = 1; to <= size(); to++)
            if (to != number && hosts.isEmpty())
                add(options, "--via", address(to) + "=127.0.0.1:" + proxies.port(number, to));
        if (hosts.isPresent()) options.add("--insecure");
        gateway.ifPresent(
                its -> add(options, "--" + its.word(), frontendAddress(number).toString()));
        if (!localities.isEmpty())
            add(options, "--locality", localities.get(number - 1).toString());
        if (losesUnsyncedBytes) add(options, "--disk", "held");
        return options;
    }

    private static void add(List<String> options, String name, String value) {
        options.add(name);
        options.add(value);
    }

    /// The leader of a table with one shard; if two nodes claim to lead, the one with the later
    /// term.
    public OptionalInt leaderOf(long table) throws InterruptedException {
        int best = 0;
        long term = -1;
        for (int n = 1; n <= size(); n++)
            for (NodeStatusReader.ReplicaStatus replica : replicas(n).orElse(List.of()))
                if (replica.table() == table && replica.leads() && replica.term() > term) {
                    best = n;
                    term = replica.term();
                }
        return best == 0 ? OptionalInt.empty() : OptionalInt.of(best);
    }

    /// The node that leads the most shards, according to the nodes themselves; empty if no node
    /// that answers leads any.
    OptionalInt leader() throws InterruptedException {
        int best = 0;
        long most = 0;
        for (int n = 1; n <= size(); n++) {
            long leads =
                    replicas(n).orElse(List.of()).stream()
                            .filter(NodeStatusReader.ReplicaStatus::leads)
                            .count();
            if (leads > most) {
                most = leads;
                best = n;
            }
        }
        return best == 0 ? OptionalInt.empty() : OptionalInt.of(best);
    }

    /// The node's status of its replicas; empty if the node is down, stopped or silent.
    Optional<List<NodeStatusReader.ReplicaStatus>> replicas(int number)
            throws InterruptedException {
        if (!node(number).isAlive() || node(number).isStopped()) return Optional.empty();
        return status.replicas(addressAmong(adminPorts, number));
    }

    boolean isRefilled(int number) throws InterruptedException {
        return status.isRefilled(addressAmong(adminPorts, number));
    }

    @Override
    public void close() {
        nodes.forEach(NodeProcess::close);
        proxies.close();
    }
}
