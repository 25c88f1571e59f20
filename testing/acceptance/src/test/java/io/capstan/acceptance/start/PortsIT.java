package io.capstan.acceptance.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.Retries;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.client.net.Address;
import io.capstan.server.local.LocalCluster;
import io.capstan.server.local.LocalPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Writes through each port of one node, and reads through the same port of another. These are the
/// end-to-end tests of `mvn verify`; all others are tagged `slow`.
class PortsIT {
    private static LocalCluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster =
                LocalCluster.start(
                        new LocalCluster.Plan(folder, 3, OptionalInt.of(0), false).withGateways());
        for (int node = 0; node < 3; node++) {
            int waiting = node;
            Retries.eventually(
                    () -> assertThat(admin(waiting, "/readyz").statusCode()).isEqualTo(200));
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void theNativePortKeepsAValue() {
        capstan(0, "table create fleet --shards 1");
        capstan(0, "kv put --table fleet first Gull");
        assertThat(capstan(1, "kv get --table fleet first")).isEqualTo("Gull\n");
    }

    @Test
    void theAdminPortHasMetrics() {
        assertThat(admin(0, "/metrics").body()).contains("# TYPE capstan_");
    }

    @Test
    void theSqlPortKeepsARow() {
        sql(0, "CREATE TABLE boats (name text PRIMARY KEY); INSERT INTO boats VALUES ('Gull')");
        assertThat(sql(1, "TABLE boats")).isEqualTo("name\nGull\n");
    }

    @Test
    void theRedisPortKeepsAString() throws IOException {
        assertThat(ask(0, GatewayKind.REDIS, "", "SET boat Gull")).startsWith("+OK");
        assertThat(ask(1, GatewayKind.REDIS, "", "GET boat")).startsWith("$4 Gull");
    }

    @Test
    void theZooKeeperPortServes() throws IOException {
        assertThat(ask(0, GatewayKind.ZOOKEEPER, "", "isro")).isEqualTo("rw");
    }

    @Test
    void theKafkaPortKeepsARecord() throws Exception {
        try (var producer =
                new KafkaProducer<>(kafka(0), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("boats", "first", "Gull")).get();
        }
        try (var consumer =
                new KafkaConsumer<>(kafka(1), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition("boats", 0)));
            consumer.seekToBeginning(consumer.assignment());
            assertThat(consumer.poll(Duration.ofSeconds(30)))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("Gull");
        }
    }

    private static Map<String, Object> kafka(int node) {
        return Map.of("bootstrap.servers", cluster.gatewayAddresses(GatewayKind.KAFKA).get(node));
    }

    @Test
    void theEtcdPortKeepsAKey() throws IOException {
        assertThat(ask(0, GatewayKind.ETCD, "put", json("{'key':'Ym9hdA==','value':'R3VsbA=='}")))
                .contains("revision");
        assertThat(ask(1, GatewayKind.ETCD, "range", json("{'key':'Ym9hdA=='}")))
                .contains(json("'value':'R3VsbA=='"));
    }

    @Test
    void theCqlPortKeepsARow() throws IOException {
        cql(
                0,
                "CREATE KEYSPACE port WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
        cql(0, "CREATE TABLE port.boats (name text PRIMARY KEY)");
        cql(0, "INSERT INTO port.boats (name) VALUES ('Gull')");
        assertThat(cql(1, "SELECT name FROM port.boats")).endsWith("Gull");
    }

    @Test
    void theDynamoDbPortKeepsAnItem() throws IOException {
        String item = "{'name':{'S':'Gull'}}";
        dynamo(
                0,
                "CreateTable",
                "'BillingMode':'PAY_PER_REQUEST',"
                        + "'KeySchema':[{'AttributeName':'name','KeyType':'HASH'}],"
                        + "'AttributeDefinitions':[{'AttributeName':'name','AttributeType':'S'}]");
        assertThat(dynamo(0, "PutItem", "'Item':" + item)).isEqualTo("{}");
        assertThat(dynamo(1, "GetItem", "'ConsistentRead':true,'Key':" + item))
                .contains(json(item));
    }

    private static String dynamo(int node, String operation, String fields) throws IOException {
        return ask(
                node,
                GatewayKind.DYNAMODB,
                operation,
                json("{'TableName':'boats'," + fields + "}"));
    }

    private static String cql(int node, String statement) throws IOException {
        return new String(
                HexFormat.of().parseHex(ask(node, GatewayKind.CQL, "", statement)),
                StandardCharsets.UTF_8);
    }

    private static String json(String withSingleQuotes) {
        return withSingleQuotes.replace('\'', '"');
    }

    private static String ask(int node, GatewayKind kind, String operation, String request)
            throws IOException {
        InetSocketAddress port = cluster.nodes().get(node).runner().gatewayAddresses().get(kind);
        return PortRequests.ask(kind, Objects.requireNonNull(port), operation, request);
    }

    private static String sql(int node, String text) {
        return PortRequests.output(
                "sql",
                "postgresql://capstan@" + cluster.sqlAddresses().get(node) + "/capstan",
                "--csv",
                "-c",
                text);
    }

    private static String capstan(int node, String words) {
        return PortRequests.output(
                (words + " --deadline 60 --server " + cluster.entries().get(node).address())
                        .split(" ", -1));
    }

    private static HttpResponse<String> admin(int node, String path) {
        int port = LocalPorts.adminOf(Address.parse(cluster.entries().get(node).address()).port());
        URI uri = URI.create("http://127.0.0.1:" + port + path);
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.sendAsync(
                            HttpRequest.newBuilder(uri).build(),
                            HttpResponse.BodyHandlers.ofString())
                    .join();
        }
    }
}
