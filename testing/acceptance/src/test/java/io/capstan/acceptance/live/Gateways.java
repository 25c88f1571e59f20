package io.capstan.acceptance.live;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.ProcessCluster;
import io.capstan.client.net.Address;
import io.capstan.json.JsonFields;
import io.capstan.json.JsonObject;
import io.capstan.server.local.LocalPorts;
import io.capstan.verify.live.wire.CqlConnection;
import io.capstan.verify.live.wire.JsonPosts;
import io.capstan.verify.live.wire.WireFailure;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/// Requests to the CQL, DynamoDB and etcd ports of one node, at a majority. JSON has `'` in place
/// of `"`. Every failure is an [AssertionError].
final class Gateways implements AutoCloseable {
    private static final List<String> OPTIONS = List.of("--dynamodb", "--cql", "--etcd");

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /// An insecure cluster reads only the region.
    private static final String AUTHORIZATION =
            "AWS4-HMAC-SHA256 Credential=any/20300101/eu-west-1/dynamodb/aws4_request, SignedHeaders=host, Signature="
                    + "0".repeat(64);

    private final ClusterNode node;
    private final JsonPosts dynamoDb;
    private final JsonPosts etcd;

    Gateways(ClusterNode node) {
        this.node = node;
        dynamoDb = new JsonPosts(node.addressOf("dynamodb"), TIMEOUT);
        etcd = new JsonPosts(node.addressOf("etcd"), TIMEOUT);
    }

    /// The options of `capstan start` that open these ports. No two nodes get the same port.
    static Function<ClusterNode, Stream<String>> optionsIn(ProcessCluster cluster) {
        List<Integer> taken =
                cluster.nodes().stream()
                        .map(node -> Address.parse(node.address()).port())
                        .flatMap(port ->
                                Stream.of(port, LocalPorts.adminOf(port), LocalPorts.sqlOf(port)))
                        .toList();
        Deque<Integer> free =
                new ArrayDeque<>(
                        LocalPorts.free(taken.size() + cluster.nodes().size() * OPTIONS.size()));
        free.removeAll(taken);
        return _ ->
                OPTIONS.stream().flatMap(option -> Stream.of(option, "127.0.0.1:" + free.remove()));
    }

    ClusterNode node() {
        return node;
    }

    /// The first column of the result, which must have the type `int`.
    List<String> cql(String statement) {
        try (CqlConnection connection = new CqlConnection(node.addressOf("cql"), TIMEOUT)) {
            return connection.firstColumn(statement, "QUORUM").stream()
                    .map(value -> new BigInteger(value.orElseThrow()).toString())
                    .toList();
        } catch (WireFailure e) {
            throw new AssertionError(statement, e);
        }
    }

    String dynamoDb(String operation, String json) {
        return post(
                dynamoDb,
                "/",
                json,
                "X-Amz-Target",
                "DynamoDB_20120810." + operation,
                "Content-Type",
                "application/x-amz-json-1.0",
                "Authorization",
                AUTHORIZATION);
    }

    /// The attribute `id` of the items on all pages of a scan with these members.
    List<String> scanIds(String members) {
        List<String> ids = new ArrayList<>();
        for (String from = ""; ; ) {
            Map<String, Object> page =
                    JsonFields.fields(dynamoDb("Scan", "{" + members + from + "}"));
            for (Map<String, Object> item : JsonFields.objects(page, "Items"))
                if (item.get("id") instanceof Map<?, ?> id) ids.add(String.valueOf(id.get("N")));
            if (!page.containsKey("LastEvaluatedKey")) return ids;
            from = ",'ExclusiveStartKey':" + JsonObject.print(page.get("LastEvaluatedKey"));
        }
    }

    /// The texts take the places of `%s` in Base64.
    String etcd(String operation, String json, String... texts) {
        for (String text : texts)
            json =
                    json.replaceFirst(
                            "%s", Base64.getEncoder().encodeToString(text.getBytes(UTF_8)));
        return post(etcd, "/v3/kv/" + operation, json, "Content-Type", "application/json");
    }

    private static String post(JsonPosts port, String path, String json, String... headers) {
        try {
            JsonPosts.Answer answer = port.post(path, json, headers);
            assertThat(answer.isOk()).as(answer.body()).isTrue();
            return answer.body();
        } catch (WireFailure e) {
            throw new AssertionError(path, e);
        }
    }

    @Override
    public void close() {
        dynamoDb.close();
        etcd.close();
    }
}
