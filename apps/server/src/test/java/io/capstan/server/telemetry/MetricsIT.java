package io.capstan.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.ClientOptions;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.client.net.job.StandingJobs;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.BackupSchedule;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.saga.http.AllowedHosts;
import io.capstan.server.local.LocalCluster;
import io.capstan.server.local.LocalPorts;
import io.capstan.server.sink.SinkConnection;
import io.capstan.sqlstore.sink.SinkDefinition;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `/metrics` of three real nodes.
@Tag("slow")
class MetricsIT {
    private static final long PATIENCE_NANOS = 30_000_000_000L;
    private static final Pattern TYPE = Pattern.compile("# TYPE (\\S+) .*");
    private static final Pattern NAMED = Pattern.compile("`((?:jvm|process|system)_[a-z0-9_]+)`");

    private static final int SCRAPES = 500;

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir Path folder;

    private String page(NodeEntry node) {
        int port = LocalPorts.adminOf(Address.parse(node.address()).port());
        try {
            return http.send(
                            HttpRequest.newBuilder(
                                            URI.create("http://127.0.0.1:" + port + "/metrics"))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (IOException | InterruptedException e) {
            throw new AssertionError("no metrics of " + node, e);
        }
    }

    /// The sum over all nodes of the series with this name and this text in their labels.
    private double sum(LocalCluster cluster, String name, String label) {
        return sum(cluster.entries(), name, label);
    }

    private double sum(List<NodeEntry> nodes, String name, String label) {
        return nodes.stream()
                .flatMap(node -> page(node).lines())
                .filter(line -> line.startsWith(name) && line.contains(label))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private void until(String what, java.util.function.BooleanSupplier holds) {
        long end = System.nanoTime() + PATIENCE_NANOS;
        while (!holds.getAsBoolean()) {
            if (System.nanoTime() > end) throw new AssertionError("never: " + what);
            LockSupport.parkNanos(100_000_000L);
        }
    }

    private static SortedSet<String> names(String page) {
        SortedSet<String> names = new TreeSet<>();
        for (String line : page.lines().toList()) {
            var type = TYPE.matcher(line);
            if (type.matches()) names.add(type.group(1));
        }
        return names;
    }

    private static void commitOffsetBeforeOneRecord(LocalCluster cluster) {
        String broker = cluster.gatewayAddresses(GatewayKind.KAFKA).getFirst();
        try (var producer =
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", broker),
                        new StringSerializer(),
                        new StringSerializer())) {
            var _ = producer.send(new ProducerRecord<>("events", "k", "v"));
        }
        Map<String, Object> member = Map.of("bootstrap.servers", broker, "group.id", "readers");
        try (var consumer =
                new KafkaConsumer<>(member, new StringDeserializer(), new StringDeserializer())) {
            consumer.commitSync(Map.of(new TopicPartition("events", 0), new OffsetAndMetadata(0)));
        }
    }

    private static SortedSet<String> documented() throws IOException {
        String page = Files.readString(Path.of("../../docs/reference/metrics.md"));

        SortedSet<String> names =
                NAMED.matcher(page)
                        .results()
                        .map(found -> found.group(1))
                        .collect(Collectors.toCollection(TreeSet::new));
        for (Metric metric : Metric.values()) {
            names.add(metric.exposed());
            if (metric.kind() == Metric.Kind.HISTOGRAM) names.add(metric.exposed() + "_max");
        }
        return names;
    }

    @Test
    void activityIsCountedUnderTheDocumentedNames() throws IOException {
        try (LocalCluster cluster =
                        LocalCluster.start(
                                new LocalCluster.Plan(folder, 3, OptionalInt.of(0), false)
                                        .withGateways()
                                        .withSagaHosts(
                                                ((ParseResult.Value<AllowedHosts>)
                                                                AllowedHosts.parse("127.0.0.1:*"))
                                                        .value()));
                CapstanClient client =
                        new CapstanClient(
                                cluster.entries().stream()
                                        .map(n -> Address.parse(n.address()))
                                        .toList(),
                                ClientOptions.DEFAULT,
                                Duration.ofSeconds(60))) {
            client.createTable("t", TablePolicy.DEFAULT);
            Table table = client.table("t");
            for (int i = 0; i < 20; i++) table.put(Bytes.utf8("k" + i), Bytes.utf8("v"));
            for (int i = 0; i < 7; i++) table.get(Bytes.utf8("k" + i));
            try {
                client.createTable("t", TablePolicy.DEFAULT);
            } catch (CapstanException exists) {
                assertThat(exists.code()).isPresent();
            }

            assertThat(sum(cluster, "capstan_request_duration_seconds_count", "\"write\""))
                    .as("what the client repeats through another node counts there too")
                    .isBetween(20.0, 40.0);
            assertThat(sum(cluster, "capstan_request_rejected_total", "\"table_exists\""))
                    .isGreaterThanOrEqualTo(1);
            assertThat(sum(cluster, "capstan_wal_fsync_duration_seconds_count", ""))
                    .isGreaterThan(20);
            assertThat(sum(cluster, "capstan_replication_elections_total", "")).isPositive();
            until(
                    "every shard has one leader, and no follower is behind",
                    () ->
                            sum(cluster, "capstan_replication_is_leader", "") == 13
                                    && sum(cluster, "capstan_shard_led", "") == 13
                                    && sum(cluster, "capstan_replication_follower_lag", "") == 0);
            describeLimitsThroughDynamoDb(cluster);
            until(
                    "the gateway's request is counted",
                    () ->
                            sum(
                                            cluster,
                                            "capstan_gateway_request_duration_seconds_count",
                                            "\"DescribeLimits\"")
                                    == 1);
            createIdleSink(cluster, client);
            new StandingJobs(client)
                    .create(
                            "backup",
                            "daily",
                            BackupSchedule.CODEC.encode(
                                    BackupSchedule.daily(folder.resolve("backups").toString())),
                            Bytes.EMPTY);
            until(
                    "the backup has an age",
                    () -> sum(cluster, "capstan_backup_age_seconds", "daily") > 0);
            until("the sink has a lag", () -> sum(cluster, "capstan_job_lag_seconds", "idle") > 0);
            commitOffsetBeforeOneRecord(cluster);
            until(
                    "the group has a lag",
                    () -> sum(cluster, "capstan_kafka_consumer_lag", "readers") == 1);
            SortedSet<String> exported = new TreeSet<>();
            cluster.entries().forEach(node -> exported.addAll(names(page(node))));
            assertThat(documented()).containsAll(exported);
            assertThat(exported)
                    .containsAll(Arrays.stream(Metric.values()).map(Metric::exposed).toList());
            assertThat(exported).containsAll(List.of("jvm_memory_used_bytes", "process_cpu_usage"));
            new StandingJobs(client).drop("sink", "idle");
            new StandingJobs(client).drop("backup", "daily");
            client.dropTable("empty");

            requestsStopBeingForwardedAndSurviveTheLeadersDeath(cluster);
        }
    }

    /// Each client is given one node. Ends a node of the cluster.
    private void requestsStopBeingForwardedAndSurviveTheLeadersDeath(LocalCluster cluster) {
        List<NodeEntry> alive = new ArrayList<>(cluster.entries());
        List<CapstanClient> clients = alive.stream().map(node -> clientOf(node, true)).toList();
        List<Table> tables = new ArrayList<>(clients.stream().map(c -> c.table("t")).toList());
        until("nothing is forwarded", () -> forwardedOfAllKeys(alive, tables) == 0);
        try (CapstanClient one = clientOf(alive.get(0), false);
                CapstanClient other = clientOf(alive.get(1), false)) {
            assertThat(forwardedOfAllKeys(alive, List.of(one.table("t"), other.table("t"))))
                    .isPositive();
        }

        Bytes key = Bytes.ofLong(0);
        Address leader = tables.getFirst().withReceipts().put(key, key).receipt().contact();
        int dying = alive.stream().map(NodeEntry::address).toList().indexOf(leader.toString());
        tables.remove(dying);
        List<CompletableFuture<Boolean>> steps = new ArrayList<>();
        for (int i = 0; i < 50; i++)
            steps.add(
                    tables.getFirst()
                            .compareAndSetAsync(
                                    key, Optional.of(Bytes.ofLong(i)), Bytes.ofLong(i + 1))
                            .toCompletableFuture());
        steps.get(2).join();
        cluster.stop(alive.remove(dying));

        assertThat(steps).as("each once, in order").allMatch(CompletableFuture::join);
        until("nothing is forwarded again", () -> forwardedOfAllKeys(alive, tables) == 0);
        clients.forEach(CapstanClient::close);
    }

    private static CapstanClient clientOf(NodeEntry node, boolean isDirect) {
        return CapstanClient.builder()
                .contact(node.address())
                .direct(isDirect)
                .deadline(Duration.ofSeconds(60))
                .build();
    }

    /// How many requests the nodes forward when each client writes and reads keys of many shards.
    private double forwardedOfAllKeys(List<NodeEntry> nodes, List<Table> tables) {
        double before = sum(nodes, "capstan_request_routed_total", "forwarded");
        List<CompletionStage<?>> requests = new ArrayList<>();
        for (Table table : tables)
            for (int i = 0; i < 20; i++) {
                requests.add(table.putAsync(Bytes.ofLong(i), Bytes.utf8("v")));
                requests.add(table.getAsync(Bytes.ofLong(i)));
            }
        requests.forEach(request -> request.toCompletableFuture().join());
        return sum(nodes, "capstan_request_routed_total", "forwarded") - before;
    }

    @Test
    void scrapingCausesNoHostTurns() {
        try (LocalCluster cluster =
                LocalCluster.start(new LocalCluster.Plan(folder, 1, OptionalInt.of(0), false))) {
            NodeEntry node = cluster.entries().getFirst();
            until("it stands on the board", () -> sum(cluster, "capstan_shard_count", "") >= 1);
            double idle = turnsASecond(cluster, () -> {});
            double scraped =
                    turnsASecond(
                            cluster,
                            () -> {
                                for (int i = 0; i < SCRAPES; i++) page(node);
                            });
            assertThat(scraped).isLessThan(2 * idle + 5);
        }
    }

    /// The number of host turns during this action and the two status updates after it.
    private double turnsASecond(LocalCluster cluster, Runnable doing) {
        double before = sum(cluster, "capstan_host_turns_total", "");
        long begun = System.nanoTime();
        doing.run();
        long done = System.nanoTime();
        until(
                "a newer standing is up",
                () -> System.nanoTime() - done > 2 * LatestStatus.INTERVAL_NANOS);
        double after = sum(cluster, "capstan_host_turns_total", "");
        return (after - before) * 1e9 / (System.nanoTime() - begun);
    }

    private void describeLimitsThroughDynamoDb(LocalCluster cluster) {
        URI port =
                URI.create("http://" + cluster.gatewayAddresses(GatewayKind.DYNAMODB).getFirst());
        HttpRequest request =
                HttpRequest.newBuilder(port)
                        .version(HttpClient.Version.HTTP_1_1)
                        .header("Content-Type", "application/x-amz-json-1.0")
                        .header("X-Amz-Target", "DynamoDB_20120810.DescribeLimits")
                        .POST(HttpRequest.BodyPublishers.ofString("{}"))
                        .build();
        HttpResponse<String> answer =
                http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    /// Its table stays empty, so it never calls its address.
    private static void createIdleSink(LocalCluster cluster, CapstanClient client) {
        client.createTable("empty", Map.of("shards", "1"));
        var to =
                new SinkConnection(
                        "http://" + cluster.entries().getFirst().address(), "", "", "", "", "", "");
        var sink =
                new SinkDefinition(
                        to.toString(),
                        "",
                        new TreeMap<>(Map.of("empty", 0L)),
                        "idle",
                        false,
                        Duration.ZERO,
                        Duration.ofHours(1),
                        false);
        new StandingJobs(client)
                .create(
                        "sink",
                        "idle",
                        SinkDefinition.CODEC.encode(sink),
                        SinkConnection.CODEC.encode(to));
    }
}
