package io.capstan.verify.live.wire;

import io.capstan.core.policy.AccessMode;
import io.capstan.json.JsonFields;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/// etcd's v3 API through its JSON paths.
record EtcdSession(JsonPosts http, String mode) implements WireSession {
    /// The first call creates it.
    @Override
    public void createTable(SortedMap<String, String> options) {
        put("verify", "created");
    }

    @Override
    public Optional<String> get(String key) {
        String option = mode.equals(AccessMode.DEFAULT) ? "" : ", '" + mode + "': true";
        return JsonFields.objects(call("range", field("key", key) + option), "kvs").stream()
                .findFirst()
                .map(row ->
                        new String(
                                Base64.getDecoder().decode(JsonFields.text(row, "value")),
                                StandardCharsets.UTF_8));
    }

    @Override
    public void put(String key, String value) {
        call("put", row(key, value));
    }

    @Override
    public boolean delete(String key) {
        call("deleterange", field("key", key));
        return true;
    }

    @Override
    public boolean compareAndSet(String key, Optional<String> expected, String value) {
        String comparison =
                expected.map(old -> "'target': 'VALUE', " + row(key, old))
                        .orElse("'target': 'VERSION', 'version': 0, " + field("key", key));
        return Boolean.parseBoolean(
                JsonFields.text(
                        call(
                                "txn",
                                "'compare': [{" + comparison + "}], " + puts(List.of(key), value)),
                        "succeeded"));
    }

    @Override
    public void putAll(List<String> keys, String value) {
        call("txn", puts(keys, value));
    }

    private static String puts(List<String> keys, String value) {
        return "'success': "
                + keys.stream().map(key -> "{'request_put': {" + row(key, value) + "}}").toList();
    }

    private static String row(String key, String value) {
        return field("key", key) + ", " + field("value", value);
    }

    private static String field(String name, String text) {
        return "'"
                + name
                + "': '"
                + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8))
                + "'";
    }

    private Map<String, Object> call(String method, String fields) {
        JsonPosts.Answer answer =
                http.post(
                        "/v3/kv/" + method, "{" + fields + "}", "Content-Type", "application/json");
        if (answer.isOk()) return JsonFields.fields(answer.body());
        throw new WireFailure(
                answer.status() == HttpURLConnection.HTTP_INTERNAL_ERROR
                        || answer.body().contains("request timed out"),
                answer.body());
    }

    @Override
    public void close() {
        http.close();
    }
}
