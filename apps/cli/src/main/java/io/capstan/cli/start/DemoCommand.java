package io.capstan.cli.start;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.security.DemoSecurity;
import io.capstan.cli.sql.ShellSocketFactory;
import io.capstan.client.ReadOptions;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClientBuilder;
import io.capstan.console.Console;
import io.capstan.console.lab.SampleTables;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.locality.Locality;
import io.capstan.saga.http.AllowedHosts;
import io.capstan.server.Addresses;
import io.capstan.server.ProgramClasses;
import io.capstan.server.RestartableNode;
import io.capstan.server.config.ConsoleSettings;
import io.capstan.server.local.LocalCluster;
import io.capstan.server.local.LocalPorts;
import io.capstan.server.local.LocalRegions;
import io.capstan.server.local.TemporaryFolders;
import io.capstan.server.port.PortFailure;
import io.capstan.server.telemetry.AsyncLogHandler;
import io.capstan.server.telemetry.LogFormat;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `capstan demo`: a cluster in this process, with sample tables.
///
/// It runs until a signal ends it, and then deletes its folder unless `--keep` is given.
@Command(
        name = "demo",
        description = "Starts a three-node cluster in this process, with sample tables.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Node i listens on base port + i; its HTTP admin port is 320 below (7080, ..),",
            "and its port for PostgreSQL clients 32 above (7432, ..).",
            "DynamoDB, CQL, etcd, Redis, ZooKeeper and Kafka begin at 8000, 9042, 2379, 6379, 2181 and 9092;",
            "with --port they take free ports.",
            "Exit codes: 0 stopped by a signal, 1 failed, 64 wrong usage."
        })
public final class DemoCommand implements Callable<Integer> {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Terminal terminal;

    @Spec private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Number of nodes, 1 to 9 (default: ${DEFAULT-VALUE}).")
    private int nodes = 3;

    @Option(
            names = "--regions",
            paramLabel = "N",
            description =
                    "Divide the nodes among so many regions, up to 5, with a delay of 20 ms between them.")
    private int regions;

    @Option(
            names = "--keep",
            paramLabel = "DIR",
            description =
                    "Keep the data in this folder; a later demo with the same folder continues with"
                            + " it.")
    private @Nullable Path keep;

    @Option(
            names = "--port",
            paramLabel = "BASE",
            description = "The first node's port (default: 7400); 0 chooses free ports.")
    private @Nullable Integer port;

    @Option(
            names = "--disk",
            hidden = true,
            description = "held: unsynced bytes stay in process memory, to reveal missing syncs.")
    private DiskKind disk = DiskKind.FILE;

    @Option(
            names = "--secure",
            description = "Require TLS and logins; creates certificates and an administrator.")
    private boolean secure;

    @Option(
            names = "--sample",
            description =
                    "Create the SQL database 'sample', a small library, unless it has tables already.")
    private boolean sample;

    @Option(
            names = {"--saga-hosts", "--job-hosts"},
            paramLabel = "HOST[:PORT][,..]",
            description = "The hosts that sagas and sinks may call (default: none).")
    private @Nullable String sagaHosts;

    @Option(
            names = "--until-eof",
            description =
                    "Stop when standard input ends, as it does when the test suite that started the demo is killed.")
    private boolean untilEof;

    private Optional<DemoSecurity> security = Optional.empty();
    private boolean ended;

    public DemoCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException {
        if (nodes < 1 || nodes > LocalCluster.Plan.MAX_NODES)
            throw usage("--nodes takes 1 to " + LocalCluster.Plan.MAX_NODES + ", not " + nodes);
        if (regions < 0 || regions > LocalRegions.MAX)
            throw usage("--regions takes 1 to " + LocalRegions.MAX + ", not " + regions);
        if (regions > nodes)
            throw usage(regions + " regions need as many nodes; add --nodes " + regions);
        if (port != null
                && port != 0
                && (port < LocalPorts.FIRST_BASE || port > LocalPorts.LAST_BASE))
            throw usage(
                    "--port takes 0 or "
                            + LocalPorts.FIRST_BASE
                            + " to "
                            + LocalPorts.LAST_BASE
                            + ", not "
                            + port);
        AllowedHosts hosts = allowedHosts();
        Path folder = keep != null ? keep : TemporaryFolders.create("demo");
        OptionalInt base = port == null ? OptionalInt.empty() : OptionalInt.of(port);
        LocalCluster.Plan plan =
                new LocalCluster.Plan(folder, nodes, base, disk == DiskKind.HELD)
                        .withLoopsOfMachine()
                        .withSagaHosts(hosts)
                        .withGateways();
        Shutdown shutdown = new Shutdown();
        try {
            AsyncLogHandler.installQuiet(LogFormat.AUTO, "demo");
            if (secure) security = Optional.of(DemoSecurity.in(folder.resolve("certs")));
            if (regions == 0) regions = LocalCluster.regionsIn(folder);
            LocalCluster cluster =
                    LocalCluster.start(
                            plan, security.map(DemoSecurity::folder), new LocalRegions(regions));
            Runtime.getRuntime().addShutdownHook(new Thread(() -> end(cluster, folder)));
            shutdown.setAction(() -> {
                end(cluster, folder);
                // The main thread may still be waiting for the cluster to become ready.
                Runtime.getRuntime().halt(ExitCode.OK);
            });
            TerminationSignals.onSignal(shutdown::signalReceived);
            if (untilEof) shutdown.beginAtEndOf(System.in);
            return run(cluster, folder, shutdown);
        } catch (PortFailure failure) {
            removeFolder(folder);
            String hint =
                    failure.getCause() instanceof FileSystemException
                            ? "; choose another folder with --keep"
                            : "; choose other ports with --port, or --port 0 for free ones";
            return failed(failure.getMessage() + hint);
        } catch (CapstanException failure) {
            return failed("the cluster did not become ready: " + failure.getMessage());
        } catch (SQLException failure) {
            return failed(
                    "cannot create the sample database: "
                            + failure.getMessage()
                            + "; start the demo without --sample");
        }
    }

    private AllowedHosts allowedHosts() {
        if (sagaHosts == null) return AllowedHosts.NONE;
        return switch (AllowedHosts.parse(sagaHosts)) {
            case ParseResult.Value<AllowedHosts>(AllowedHosts hosts) -> hosts;
            case ParseResult.Invalid<AllowedHosts>(String why) ->
                    throw usage("--saga-hosts: " + why);
        };
    }

    private int run(LocalCluster cluster, Path folder, Shutdown shutdown) throws SQLException {
        for (RestartableNode node : cluster.nodes()) Console.mount(node, ConsoleSettings.DEMO);
        printNodes(cluster, folder);
        printHints(cluster);
        awaitReady(cluster);
        String admin = Addresses.print(cluster.nodes().getFirst().runner().settings().admin());
        terminal.out().println("Console with fault lab: " + scheme() + admin + "/console");
        terminal.out()
                .println(
                        "ready: "
                                + cluster.entries().stream()
                                        .map(NodeEntry::address)
                                        .collect(Collectors.joining(",")));
        terminal.out().flush();
        ProgramClasses.loadInBackground();
        HeapWatchdog heap = HeapWatchdog.install("demo");
        try {
            cluster.ended().join();
            shutdown.await();
            return ExitCode.OK;
        } catch (CompletionException e) {
            heap.exitIfOutOfMemory(e);
            Throwable cause = e.getCause() == null ? e : e.getCause();
            return failed("a node has failed: " + cause.getMessage());
        }
    }

    private void printNodes(LocalCluster cluster, Path folder) {
        for (NodeEntry node : cluster.entries()) {
            int admin = LocalPorts.adminOf(Address.parse(node.address()).port());
            Locality locality =
                    new LocalRegions(regions).localityOf(cluster.entries().indexOf(node));
            terminal.out()
                    .println(
                            node.name()
                                    + "  "
                                    + node.address()
                                    + "  "
                                    + scheme()
                                    + "127.0.0.1:"
                                    + admin
                                    + "/status  "
                                    + folder.resolve(node.name())
                                    + (locality.isNone() ? "" : "  " + locality));
        }

        terminal.out()
                .println("sql: " + sqlUrl(String.join(",", cluster.sqlAddresses()), "capstan"));
        for (GatewayKind kind : GatewayKind.values()) {
            String prefix = kind.isOverHttp() ? scheme() : "";
            terminal.out()
                    .println(
                            kind.word()
                                    + ": "
                                    + prefix
                                    + String.join("," + prefix, cluster.gatewayAddresses(kind)));
        }
    }

    private static String sqlUrl(String hosts, String database) {
        return "postgresql://capstan@" + hosts + "/" + database;
    }

    private List<String> thingsToTry(LocalCluster cluster) {
        String server =
                usesDefaultPort(cluster)
                        ? ""
                        : " --server " + cluster.entries().getFirst().address();
        String sqlPort = cluster.sqlAddresses().getFirst();
        String url =
                sample || !sqlPort.endsWith(":" + LocalPorts.SQL)
                        ? " " + sqlUrl(sqlPort, sample ? SampleDatabase.NAME : "capstan")
                        : "";
        return List.of(
                "sql" + url + (sample ? " -c 'SELECT * FROM books'" : ""),
                "kv put hello world" + server,
                "table show carts" + server);
    }

    private void printHints(LocalCluster cluster) {
        terminal.out().println();
        terminal.out().println("Try:");
        security.map(DemoSecurity::shellLines)
                .orElse(List.of())
                .forEach(line -> terminal.out().println("  " + line));
        String launcher = Files.isRegularFile(Path.of("capstan")) ? "./capstan" : "capstan";
        thingsToTry(cluster)
                .forEach(words -> terminal.out().println("  " + launcher + " " + words));
        terminal.out().println();
        if (regions > 1)
            terminal.out()
                    .println(
                            "Between regions a message takes "
                                    + LocalRegions.DELAY.toMillis()
                                    + " ms. Writes wait for a second region; reads at eventual do not.");

        if (keep == null)
            terminal.out().println("The data is deleted when the demo ends; --keep DIR keeps it.");
        terminal.out().flush();
    }

    private String scheme() {
        return secure ? "https://" : "http://";
    }

    private static boolean usesDefaultPort(LocalCluster cluster) {
        return cluster.entries().getFirst().address().endsWith(":" + LocalPorts.NATIVE);
    }

    /// Creates the sample tables if they do not exist, and waits until every shard answers.
    private void awaitReady(LocalCluster cluster) throws SQLException {
        List<Address> contacts =
                cluster.entries().stream().map(n -> Address.parse(n.address())).toList();
        int replicas = Math.min(nodes, TablePolicy.DEFAULT.replicas());
        if (replicas < TablePolicy.DEFAULT.replicas())
            terminal.err()
                    .println(
                            "note: with fewer than 3 nodes, tables have fewer replicas than usual: "
                                    + replicas);
        ClientBuilder builder = CapstanClient.builder().contacts(contacts).deadline(PATIENCE);
        security.map(DemoSecurity::root).ifPresent(builder::credentials);
        try (CapstanClient client = builder.build()) {
            security.ifPresent(demo -> demo.createUser(client));
            new LocalRegions(regions).awaitLocalities(client, cluster.nodes().size());
            var _ = new SampleTables(client, replicas).createAndAwait();
            if (sample) createSample(cluster, client);
        }
    }

    private void createSample(LocalCluster cluster, CapstanClient client) throws SQLException {
        Properties login = new Properties();
        login.setProperty("user", "capstan");
        login.setProperty("sslmode", "disable");
        security.ifPresent(
                demo -> login.putAll(ShellSocketFactory.properties(demo.folder(), demo.root())));
        List<TableEntry> tables = client.catalog(ReadOptions.DEFAULT).tables();
        new SampleDatabase(String.join(",", cluster.sqlAddresses()), login)
                .createIfMissing(tables.stream().map(TableEntry::name).toList());
    }

    /// Stops the cluster once; later callers wait for the first. All nodes stop together, so none
    /// hands over its leaderships.
    private synchronized void end(LocalCluster cluster, Path folder) {
        if (ended) return;
        ended = true;
        cluster.close();
        removeFolder(folder);
    }

    private void removeFolder(Path folder) {
        if (keep == null) TemporaryFolders.remove(folder, terminal.complaintsOf("capstan demo"));
    }

    private int failed(String why) {
        terminal.err().println("capstan demo: " + why);
        return ExitCode.FAILED;
    }

    private ParameterException usage(String problem) {
        return new ParameterException(spec.commandLine(), problem);
    }
}
