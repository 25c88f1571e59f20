package io.capstan.acceptance.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.OtherPrograms;
import io.capstan.cli.Capstan;
import io.capstan.cli.common.TemporaryFolders;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.Address;
import io.capstan.server.local.LocalPorts;
import io.capstan.verify.live.NodeProcess;
import io.capstan.verify.live.host.ChildProcesses;
import io.capstan.verify.live.host.Host;
import io.capstan.verify.live.host.HostNetwork;
import io.capstan.verify.live.host.HostRequirements;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/// The processes of one [ProcessTest] and their temporary folder. Closing removes both.
///
/// ```java
/// cluster.start(3);
/// cluster.node(1).sql("CREATE TABLE t (id int PRIMARY KEY)");
/// cluster.node(1).kill();
/// cluster.node(1).start().awaitReady();
/// assertThat(cluster.run("status").output()).contains("n1");
/// ```
public final class ProcessCluster implements AutoCloseable {
    private static final int MAX_NODES = 9;

    private final int loops;
    private final Path folder;
    private final List<Integer> ports = LocalPorts.free(MAX_NODES);
    private final Map<Integer, ClusterNode> nodes = new TreeMap<>();
    private final List<NodeProcess> processes = new ArrayList<>();
    private final List<String> jvmOptions = new ArrayList<>();
    private Optional<HostNetwork> network = Optional.empty();

    ProcessCluster(int loops) {
        this.loops = loops;
        try {
            folder = TemporaryFolders.create("test");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The working folder of all processes. Tests may keep their own files in it.
    public Path folder() {
        return folder;
    }

    /// Skips the test on a machine that cannot create hosts.
    public static void requireHosts() {
        HostRequirements.missingRights()
                .ifPresent(missing -> Assumptions.abort("needs " + missing));
        HostRequirements.missingPrograms()
                .forEach(program -> OtherPrograms.require(program, false));
    }

    /// Gives each node the host of its number, with the default ports. Call it first. The nodes'
    /// addresses then mean nothing to this process: reach them only through this class and
    /// [ClusterNode].
    public HostNetwork useHosts() {
        requireHosts();
        assertThat(nodes).as("nodes without a host").isEmpty();
        network = Optional.of(new HostNetwork(folder));
        return network.get();
    }

    Optional<Host> host(int number) {
        return network.map(its -> its.host(number));
    }

    private Address addressOf(int number) {
        return host(number)
                .map(host -> new Address(host.address(), LocalPorts.NATIVE))
                .orElseGet(() -> new Address("127.0.0.1", ports.get(number - 1)));
    }

    /// For all processes that start later.
    public void addJvmOption(String option) {
        jvmOptions.add(option);
    }

    /// The node `nNUMBER`, counted from 1, whether it runs or not.
    public ClusterNode node(int number) {
        return nodes.computeIfAbsent(
                number, _ -> own(new ClusterNode(this, number, addressOf(number))));
    }

    public List<ClusterNode> nodes() {
        return List.copyOf(nodes.values());
    }

    private <P extends NodeProcess> P own(P process) {
        processes.add(process);
        return process;
    }

    /// Founds a cluster of the first `count` nodes, and waits until they are ready. They keep these
    /// options of `capstan start` for later starts.
    public void start(int count, String... options) {
        for (int n = 1; n <= count; n++)
            node(n).keepOptions(options).start("--join", addresses(count));
        for (int n = 1; n <= count; n++) node(n).awaitReady();
    }

    /// The addresses of the first `count` nodes, for `--join`.
    public String addresses(int count) {
        return addresses(IntStream.rangeClosed(1, count).mapToObj(this::node));
    }

    private static String addresses(Stream<ClusterNode> nodes) {
        return nodes.map(ClusterNode::address).collect(Collectors.joining(","));
    }

    /// Runs a command against the nodes that are running, with a deadline of a minute unless it has
    /// one.
    public CommandResult run(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--server", addresses(nodes().stream().filter(ClusterNode::isAlive))));
        if (!all.contains("--deadline")) all.addAll(List.of("--deadline", "60"));
        return capstan(all.toArray(String[]::new));
    }

    /// Runs exactly this command to its end.
    public CommandResult capstan(String... words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        Terminal terminal =
                new Terminal(new PrintWriter(out, true), new PrintWriter(err, true), false);
        int code =
                network.isEmpty()
                        ? Capstan.run(terminal, words)
                        : ChildProcesses.run(
                                builder(HostNetwork.CLIENTS, List.of(words)),
                                terminal.out(),
                                terminal.err());
        return new CommandResult(code, out.toString(), err.toString());
    }

    /// Starts any command, such as `demo`, as a process; does not wait.
    public NodeProcess spawn(String... words) {
        NodeProcess process = own(new NodeProcess(words[0] + processes.size(), folder));
        process.launch(builder(HostNetwork.CLIENTS, List.of(words)));
        return process;
    }

    ProcessBuilder builder(int host, List<String> words) {
        ProcessBuilder builder = command(words).directory(folder.toFile());
        builder.environment().put("CAPSTAN_LOOPS", Integer.toString(loops));
        builder.command().addAll(1, jvmOptions);
        host(host).ifPresent(its -> builder.command(its.enter(builder.command())));
        return builder;
    }

    /// Runs `capstan` from this class path.
    public static ProcessBuilder command(List<String> words) {
        ProcessBuilder builder =
                new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Xmx256m",
                        "-Dcapstan.shortLived=true",
                        "-Dcapstan.test.lendSmallPhases=true",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Capstan.class.getName());
        builder.command().addAll(words);
        return builder;
    }

    void printLogs() {
        processes.forEach(process -> System.err.println(process.withLog("had loops=" + loops)));
    }

    @Override
    public void close() {
        processes.forEach(NodeProcess::close);
        network.ifPresent(HostNetwork::close);
        PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        TemporaryFolders.remove(folder, "the test", new Terminal(err, err, false));
    }
}
