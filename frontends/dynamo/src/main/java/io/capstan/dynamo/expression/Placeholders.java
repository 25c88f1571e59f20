package io.capstan.dynamo.expression;

import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.Value;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The `#names` and `:values` of one request. Each must be used by one of its expressions.
public final class Placeholders {
    private static final int MAX_KEY_BYTES = 255;

    private final Map<String, String> names;
    private final Map<String, Value> values;
    private final Set<String> used = new TreeSet<>();

    public Placeholders(Map<String, String> names, Map<String, Value> values) {
        for (Map.Entry<String, String> name : names.entrySet()) {
            checkKey("ExpressionAttributeNames", '#', name.getKey());
            if (name.getValue().isEmpty())
                throw ApiException.validation(
                        "ExpressionAttributeNames contains invalid value: Empty attribute name for key "
                                + name.getKey());
        }
        for (String key : values.keySet()) checkKey("ExpressionAttributeValues", ':', key);
        this.names = names;
        this.values = values;
    }

    private static void checkKey(String parameter, char mark, String key) {
        if (key.isEmpty())
            throw ApiException.validation(
                    parameter
                            + " contains invalid key: The expression attribute map contains an empty key;");
        if (key.length() < 2
                || key.charAt(0) != mark
                || !key.chars().skip(1).allMatch(Tokens::isWordPart))
            throw ApiException.validation(
                    parameter + " contains invalid key: Syntax error; key: \"" + key + "\"");
        if (key.length() > MAX_KEY_BYTES)
            throw ApiException.validation(
                    parameter
                            + " contains invalid key: The expression attribute map contains a key that is too long; size of key: "
                            + key.length());
    }

    @Nullable String name(String key) {
        used.add(key);
        return names.get(key);
    }

    @Nullable Value value(String key) {
        used.add(key);
        return values.get(key);
    }

    public void requireAllUsed() {
        requireUsed("ExpressionAttributeNames", names.keySet());
        requireUsed("ExpressionAttributeValues", values.keySet());
    }

    private void requireUsed(String parameter, Set<String> keys) {
        if (used.containsAll(keys)) return;
        List<String> unused = keys.stream().filter(key -> !used.contains(key)).toList();
        throw ApiException.validation(
                "Value provided in "
                        + parameter
                        + " unused in expressions: keys: {"
                        + String.join(", ", unused)
                        + "}");
    }
}
