package io.capstan.acceptance.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.Retries;
import io.capstan.cli.Capstan;
import io.capstan.cli.common.Terminal;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.SupportedVersions;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.shard.KeyRange;
import io.capstan.node.host.NodeStatus;
import io.capstan.node.recovery.PlanSummary;
import io.capstan.node.recovery.Recovery;
import io.capstan.server.LockedFolder;
import io.capstan.server.NodeRunner;
import io.capstan.server.RestartableNode;
import io.capstan.server.config.ConfigLoader;
import io.capstan.server.config.ConfigResult;
import io.capstan.server.config.Configuration;
import io.capstan.server.config.NodeSettingsFactory;
import io.capstan.server.health.Readiness;
import io.capstan.server.local.LocalPorts;
import io.capstan.server.port.PortFailure;
import io.capstan.server.port.network.Transport;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Nodes in this JVM whose folders are filled once. Each trial damages the first node in a copy of
/// them, does what the node advises, and compares its rows.
final class DamagedFolders implements AutoCloseable {
    private static final List<String> TABLES = List.of("ordered", "merged");

    /// Each ends with a restart, which begins a segment and a table file, and lets the logs drop
    /// entries.
    private static final List<Integer> ROWS_BY_ROUND = List.of(600, 100, 100);

    private final Path filled;
    private final Path folder;
    private final List<Integer> ports;
    private final Transport transport = new Transport();
    private final List<RestartableNode> running = new ArrayList<>();
    private final SortedMap<Bytes, Bytes> rows = new TreeMap<>();
    private final List<String> steps = new ArrayList<>();
    private final Map<String, List<KeyRange>> namedAsLost = new TreeMap<>();

    DamagedFolders(Path root, int nodes) throws IOException, InterruptedException {
        filled = root.resolve("filled");
        folder = Files.createDirectories(root.resolve("trial"));
        ports = LocalPorts.free(nodes);
        for (int count : ROWS_BY_ROUND) {
            try (var founders = Executors.newVirtualThreadPerTaskExecutor()) {
                IntStream.range(0, nodes)
                        .mapToObj(n ->
                                CompletableFuture.supplyAsync(() -> launch(n, false), founders))
                        .toList()
                        .forEach(node -> running.add(node.join()));
            }
            running.forEach(RestartableNode::awaitReady);
            write(count);
            Thread.sleep(2_000); // until the position of each log is saved
            stop();
        }
        Files.move(folder, filled);
    }

    private void write(int count) {
        try (CapstanClient client = client()) {
            Retries.eventually(() ->
                    assertThat(running)
                            .allMatch(node ->
                                    node.runner().clusterVersion().active()
                                            == SupportedVersions.OF_THIS_PROGRAM.newest()));
            String replicas = Integer.toString(ports.size());
            if (rows.isEmpty()) {
                client.createTable("ordered", Map.of("shards", "1", "replicas", replicas));
                client.createTable(
                        "merged",
                        Map.of(
                                "shards",
                                "1",
                                "replicas",
                                replicas,
                                "replication",
                                "quorum",
                                "conflict",
                                "lww"));
            }
            List<Bytes> keys = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                byte[] value = new byte[200];
                new Random(rows.size()).nextBytes(value);
                Bytes key = Bytes.utf8("k" + rows.size());
                rows.put(key, Bytes.wrap(value));
                keys.add(key);
            }
            // A flipped bit, a third into the segment, must hit the worse case: a table without a
            // leader, whose only copy cannot go on from its store.
            put(client.table("ordered"), keys.subList(0, count / 4));
            put(client.table("merged"), keys);
            put(client.table("ordered"), keys.subList(count / 4, count));
        }
    }

    private void put(Table table, List<Bytes> keys) {
        for (Bytes key : keys) table.put(key, Objects.requireNonNull(rows.get(key)));
    }

    private CapstanClient client() {
        return CapstanClient.builder()
                .contacts(List.of(new Address("127.0.0.1", ports.getFirst())))
                .deadline(Duration.ofSeconds(60))
                .build();
    }

    private RestartableNode launch(int node, boolean trustData) {
        Map<String, String> environment =
                Map.of(
                        "CAPSTAN_NAME",
                        "n" + node,
                        "CAPSTAN_DATA",
                        folder.resolve("n" + node).toString(),
                        "CAPSTAN_LISTEN",
                        "127.0.0.1:" + ports.get(node),
                        "CAPSTAN_JOIN",
                        ports.stream()
                                .map(port -> "127.0.0.1:" + port)
                                .collect(Collectors.joining(",")),
                        "CAPSTAN_RAFT_RETAINED_ENTRIES",
                        "16",
                        "CAPSTAN_LOG_RESERVE",
                        "1MiB");
        ConfigResult loaded = ConfigLoader.load(Optional.empty(), environment, List.of());
        if (!(loaded instanceof ConfigResult.Accepted(Configuration given)))
            throw new AssertionError(loaded);
        return new RestartableNode(() ->
                NodeRunner.launch(
                        NodeSettingsFactory.create(given, false, Map.of()), transport, trustData));
    }

    /// Returns what had to be done, and whether rows were lost.
    String trial(FileKind kind, FileDamage damage) throws IOException {
        steps.clear();
        namedAsLost.clear();
        copyReadable(filled, folder);
        try {
            for (Path file : kind.victimsIn(data())) damage.applyTo(file);
            for (int n = 1; n < ports.size(); n++) running.add(launch(n, false));
            start(false);
            if (ports.size() == 1 && !victim().status().join().lost().isEmpty()) recover();
            Retries.eventually(this::checkRefilled);
            int missing = missingRows();
            return (steps.isEmpty() ? "heals" : String.join(", ", steps))
                    + (missing == 0 ? "" : "; **rows are lost**");
        } finally {
            stop();
            try (Stream<Path> all = Files.walk(folder)) {
                for (Path each : all.toList().reversed()) Files.delete(each);
            }
        }
    }

    private Path data() {
        return folder.resolve("n0");
    }

    private NodeRunner victim() {
        return running.getLast().runner();
    }

    /// Returns once the scrub has found the whole store sound.
    private void start(boolean trustData) throws IOException {
        try {
            running.add(launch(0, trustData));
        } catch (PortFailure | Invariant.Violation refusal) {
            follow(refusal);
            return;
        }
        running.getLast().awaitReady();
        Retries.eventually(() -> {
            assertThat(running.getLast().ended()).isNotDone();
            assertThat(victim().scrub().passes()).isPositive();
        });
    }

    private void follow(RuntimeException refusal) throws IOException {
        String advice = String.valueOf(refusal.getMessage());
        boolean trusts = advice.contains("start once with --trust-data");
        String step = trusts ? "`--trust-data`" : "copy";
        if (steps.contains(step) || !(trusts || advice.contains("Copy what can be read")))
            throw refusal;
        steps.add(step);
        if (!trusts) copyReadable(Files.move(data(), folder.resolve("failing")), data());
        start(trusts);
    }

    private static void copyReadable(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path each : all.toList()) {
                Path copy = to.resolve(from.relativize(each));
                if (Files.isDirectory(each)) Files.createDirectories(copy);
                else if (!FileDamage.failsWithIoErrors(each))
                    Files.copy(each, copy, StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private void recover() throws IOException {
        assertThat(
                        capstan(
                                "status",
                                "--server",
                                "127.0.0.1:" + ports.getFirst(),
                                "--deadline",
                                "3"))
                .contains("capstan recover");
        stop();
        try (var locked = new LockedFolder(data())) {
            for (PlanSummary.Table table :
                    new Recovery(List.of(locked), new TreeMap<>()).summary().tables())
                namedAsLost.put(
                        table.name(),
                        Stream.concat(table.damaged().stream(), table.empty().stream()).toList());
        }
        assertThat(capstan("recover", "--data", data().toString(), "--yes")).contains("Recovered.");
        steps.add("`recover`");
        start(false);
    }

    private static String capstan(String... words) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        int _ = Capstan.run(new Terminal(out, out, false), words);
        System.err.println(text);
        return text.toString();
    }

    private void checkRefilled() {
        NodeStatus status = victim().status().join();
        assertThat(status.lost()).isEmpty();
        assertThat(Readiness.missing(status)).isEmpty();
        assertThat(status.replicas())
                .hasSizeGreaterThan(TABLES.size())
                .allMatch(replica ->
                        replica.descriptor().configuration().isVoter(replica.address().replica()));
        assertThat(data().resolve("store/damaged")).doesNotExist();
    }

    /// Writes once more, and then reads the damaged node alone. Only rows that `recover` has named
    /// may be missing.
    private int missingRows() {
        int missing = 0;
        try (CapstanClient client = client()) {
            List<Table> tables = TABLES.stream().map(client::table).toList();
            for (Table table : tables) table.put(Bytes.utf8("afterwards"), Bytes.EMPTY);
            while (running.size() > 1) running.removeFirst().close();
            for (Table table : tables) {
                SortedMap<Bytes, Bytes> unseen = new TreeMap<>(rows);
                Table local =
                        table.policy().has(Trait.LEADER)
                                ? table
                                : table.withReplicas(ReplicaCount.ONE);
                local.scan(
                        Bytes.utf8("k"),
                        Bytes.EMPTY,
                        ReadOptions.at(Consistency.EVENTUAL),
                        row -> assertThat(row.value()).isEqualTo(unseen.remove(row.key())));
                List<KeyRange> named = namedAsLost.getOrDefault(table.name(), List.of());
                assertThat(unseen.keySet())
                        .as("missing in " + table.name())
                        .allMatch(key ->
                                named.stream()
                                        .anyMatch(range ->
                                                range.contains(
                                                        table.policy()
                                                                .partitioning()
                                                                .routingKey(key))));
                missing += unseen.size();
            }
        }
        return missing;
    }

    private void stop() {
        running.forEach(RestartableNode::close);
        running.clear();
    }

    @Override
    public void close() {
        stop();
        transport.close();
    }
}
