package io.capstan.acceptance.start;

import static io.capstan.acceptance.start.PortRequests.output;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.format.SupportedVersions;
import io.capstan.node.host.HostOptions;
import io.capstan.saga.http.AllowedHosts;
import io.capstan.server.Addresses;
import io.capstan.server.BootstrapSource;
import io.capstan.server.NodeRunner;
import io.capstan.server.NodeSettings;
import io.capstan.server.gateway.GatewaySettings;
import io.capstan.server.job.AllowedDestinations;
import io.capstan.server.local.LocalPorts;
import io.capstan.server.port.network.Transport;
import io.capstan.server.postgres.PostgresSettings;
import io.capstan.server.telemetry.LogFormat;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Data folders that released programs stored open in this one with all their rows, before and
/// after the cluster's version is raised.
///
/// Each folder `stored/FORMAT/HOW` holds a node's data and what the `kv export` of its own program
/// printed of every table. Those with SQL tables also hold queries, their answers, and the cluster
/// version. `scripts/stored-folder.sh` made them; nobody changes them.
@Tag("slow")
class StoredFolderIT {
    private static final Path STORED =
            Path.of("../../testing/acceptance/src/test/resources/stored");

    @TempDir Path folder;

    static List<Path> folders() throws IOException {
        try (Stream<Path> files = Files.walk(STORED)) {
            return files.filter(file -> file.endsWith("n1.zip")).map(Path::getParent).toList();
        }
    }

    @ParameterizedTest
    @MethodSource("folders")
    void everyRowIsThere(Path stored) throws IOException {
        unpack(stored.resolve("n1.zip"));
        int port = LocalPorts.free(1).getFirst();
        try (Transport transport = new Transport();
                NodeRunner node = NodeRunner.start(settings(port), transport)) {
            compareAll(stored, port);
            compareAnswers(stored, node);
            awaitVersion(node, storedVersion(stored));
            raise(port);
            awaitVersion(node, SupportedVersions.OF_THIS_PROGRAM.newest());
        }
        try (Transport transport = new Transport();
                NodeRunner node = NodeRunner.start(settings(port), transport)) {
            awaitVersion(node, SupportedVersions.OF_THIS_PROGRAM.newest());
            compareAll(stored, port);
            compareAnswers(stored, node);
        }
    }

    private static int storedVersion(Path stored) throws IOException {
        Path file = stored.resolve("cluster-version");
        return Files.exists(file) ? Integer.parseInt(Files.readString(file).strip()) : 1;
    }

    private static void compareAnswers(Path stored, NodeRunner node) throws IOException {
        Path queries = stored.resolve("queries.sql");
        if (!Files.exists(queries)) return;
        StoredGatewayAnswers.compare(stored, node.gatewayAddresses());
        String url = "postgresql://capstan@" + Addresses.print(node.sqlAddress()) + "/capstan";
        assertThat(output("sql", url, "--csv", "-f", queries.toString()))
                .isEqualTo(Files.readString(stored.resolve("answers.csv")));
    }

    private static void raise(int port) {
        try (CapstanClient client =
                CapstanClient.builder()
                        .contact(new Address("127.0.0.1", port).toString())
                        .build()) {
            client.raiseVersion(SupportedVersions.OF_THIS_PROGRAM.newest());
        }
    }

    /// A node learns the version with the system table's rows, a moment after its start.
    private static void awaitVersion(NodeRunner node, int version) {
        for (int i = 0; i < 500 && node.clusterVersion().active() < version; i++)
            LockSupport.parkNanos(node, 20_000_000);
        assertThat(node.clusterVersion().active()).isEqualTo(version);
    }

    private void compareAll(Path stored, int port) throws IOException {
        List<Path> tables;
        try (Stream<Path> files = Files.list(stored)) {
            tables = files.filter(file -> file.toString().endsWith(".jsonl")).toList();
        }
        assertThat(tables).hasSize(Files.exists(stored.resolve(StoredGatewayAnswers.FILE)) ? 7 : 4);
        for (Path rows : tables) {
            String table = rows.getFileName().toString().replace(".jsonl", "");
            assertThat(exported(table, port))
                    .as(table)
                    .containsExactlyInAnyOrderElementsOf(Files.readAllLines(rows));
        }
    }

    private List<String> exported(String table, int port) throws IOException {
        Path file = folder.resolve(table + ".jsonl");
        output("kv", "export", file.toString(), "--table", table, "--server", "127.0.0.1:" + port);
        return Files.readAllLines(file);
    }

    private NodeSettings settings(int port) {
        SortedMap<GatewayKind, InetSocketAddress> gateways = new TreeMap<>();
        for (GatewayKind kind : GatewayKind.values())
            gateways.put(kind, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return new NodeSettings(
                HostOptions.named("n1", "127.0.0.1:" + port),
                new BootstrapSource.JoinList(List.of()),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), LocalPorts.adminOf(port)),
                PostgresSettings.onLoopback(0),
                GatewaySettings.onLoopback(gateways),
                folder.resolve("n1"),
                false,
                4,
                LogFormat.AUTO,
                Optional.empty(),
                Map.of(),
                AllowedHosts.NONE,
                AllowedHosts.NONE,
                AllowedDestinations.NONE,
                32 << 20,
                256 << 20);
    }

    private void unpack(Path zip) throws IOException {
        try (InputStream file = Files.newInputStream(zip);
                ZipInputStream in = new ZipInputStream(file)) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                Path to = folder.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(to);
                } else {
                    Files.createDirectories(to.getParent());
                    Files.copy(in, to);
                }
            }
        }
    }
}
