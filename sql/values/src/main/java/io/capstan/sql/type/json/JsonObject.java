package io.capstan.sql.type.json;

import io.capstan.core.Bytes;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// A JSON object. Its keys are in the order of `jsonb`: by the number of their UTF-8 bytes, then by
/// these bytes. Index keys depend on this order.
public final class JsonObject implements Json {
    private final Map<String, Json> members = new LinkedHashMap<>();
    private final JsonSize size;

    public JsonObject(Map<String, Json> unordered) {
        size = JsonSize.of(unordered.keySet(), unordered.values());
        var sorted =
                new TreeMap<Bytes, Map.Entry<String, Json>>(
                        Comparator.comparingInt(Bytes::length)
                                .thenComparing(Comparator.naturalOrder()));
        for (var member : unordered.entrySet()) sorted.put(Bytes.utf8(member.getKey()), member);
        for (var member : sorted.values()) members.put(member.getKey(), member.getValue());
    }

    public Map<String, Json> members() {
        return Collections.unmodifiableMap(members);
    }

    /// A copy whose members `change` has edited.
    public JsonObject edit(Consumer<Map<String, Json>> change) {
        var copy = new LinkedHashMap<>(members);
        change.accept(copy);
        return new JsonObject(copy);
    }

    @Override
    public int depth() {
        return size.depth();
    }

    @Override
    public long sizeBytes() {
        return size.bytes();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof JsonObject object && members.equals(object.members);
    }

    @Override
    public int hashCode() {
        return members.hashCode();
    }
}
