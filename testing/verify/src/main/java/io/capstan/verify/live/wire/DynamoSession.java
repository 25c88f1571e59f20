package io.capstan.verify.live.wire;

import io.capstan.core.policy.AccessMode;
import io.capstan.json.JsonFields;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/// DynamoDB's JSON API. A cluster without certificates does not check the signature.
record DynamoSession(JsonPosts http, String mode) implements WireSession {
    private static final String AUTHORIZATION =
            "AWS4-HMAC-SHA256 Credential=verify/20260101/local/dynamodb/aws4_request, SignedHeaders=host, Signature="
                    + "0".repeat(64);

    @Override
    public void createTable(SortedMap<String, String> options) {
        List<String> tags =
                options.entrySet().stream()
                        .map(option ->
                                "{'Key': 'capstan:%s', 'Value': '%s'}"
                                        .formatted(option.getKey(), option.getValue()))
                        .toList();
        call(
                "CreateTable",
                request(
                        "'BillingMode': 'PAY_PER_REQUEST', 'KeySchema': [{'AttributeName': 'k', 'KeyType': 'HASH'}],"
                                + " 'AttributeDefinitions': [{'AttributeName': 'k', 'AttributeType': 'S'}]"
                                + (tags.isEmpty() ? "" : ", 'Tags': " + tags)));
    }

    @Override
    public Optional<String> get(String key) {
        String option = mode.equals(AccessMode.DEFAULT) ? "" : ", '" + mode + "': true";
        return call("GetItem", request(key(key) + option)).get("Item") instanceof Map<?, ?> item
                        && item.get("v") instanceof Map<?, ?> value
                ? Optional.of(String.valueOf(value.get("S")))
                : Optional.empty();
    }

    @Override
    public void put(String key, String value) {
        call("PutItem", request(item(key, value)));
    }

    @Override
    public boolean delete(String key) {
        call("DeleteItem", request(key(key)));
        return true;
    }

    @Override
    public boolean compareAndSet(String key, Optional<String> expected, String value) {
        String condition =
                expected.map(old ->
                                "'v = :old', 'ExpressionAttributeValues': {':old': {'S': '"
                                        + old
                                        + "'}}")
                        .orElse("'attribute_not_exists(k)'");
        try {
            call("PutItem", request(item(key, value) + ", 'ConditionExpression': " + condition));
            return true;
        } catch (WireFailure failure) {
            if (failure.reason().contains("ConditionalCheckFailedException")) return false;
            throw failure;
        }
    }

    @Override
    public void putAll(List<String> keys, String value) {
        call(
                "TransactWriteItems",
                "{'TransactItems': "
                        + keys.stream()
                                .map(key -> "{'Put': " + request(item(key, value)) + "}")
                                .toList()
                        + "}");
    }

    private static String request(String fields) {
        return "{'TableName': 'verify', " + fields + "}";
    }

    private static String key(String key) {
        return "'Key': {'k': {'S': '" + key + "'}}";
    }

    private static String item(String key, String value) {
        return "'Item': {'k': {'S': '%s'}, 'v': {'S': '%s'}}".formatted(key, value);
    }

    private Map<String, Object> call(String operation, String json) {
        JsonPosts.Answer answer =
                http.post(
                        "/",
                        json,
                        "X-Amz-Target",
                        "DynamoDB_20120810." + operation,
                        "Content-Type",
                        "application/x-amz-json-1.0",
                        "Authorization",
                        AUTHORIZATION);
        if (answer.isOk()) return JsonFields.fields(answer.body());
        throw new WireFailure(
                answer.status() == HttpURLConnection.HTTP_INTERNAL_ERROR, answer.body());
    }

    @Override
    public void close() {
        http.close();
    }
}
