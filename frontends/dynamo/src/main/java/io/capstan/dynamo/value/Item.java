package io.capstan.dynamo.value;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Attributes by name: an item, a key, or a value of type `M`. Nobody changes the map after
/// construction.
public record Item(SortedMap<String, Value> attributes) implements Value {
    /// The largest item, by [#itemSize]. A write that would leave a larger one is refused.
    public static final int MAX_BYTES = 400 << 10;

    public static final Item EMPTY = new Item(Collections.emptySortedMap());

    public @Nullable Value get(String name) {
        return attributes.get(name);
    }

    public boolean isEmpty() {
        return attributes.isEmpty();
    }

    /// The attributes with these names, as far as they exist.
    public Item only(Collection<String> names) {
        SortedMap<String, Value> kept = new TreeMap<>();
        for (String name : names) {
            Value value = attributes.get(name);
            if (value != null) kept.put(name, value);
        }
        return new Item(kept);
    }

    @Override
    public ValueType type() {
        return ValueType.M;
    }

    /// The size as an item: names and values, without the overhead of a nested map.
    public int itemSize() {
        int size = 0;
        for (Map.Entry<String, Value> each : attributes.entrySet())
            size += utf8Length(each.getKey()) + each.getValue().size();
        return size;
    }

    @Override
    public int size() {
        return 3 + attributes.size() + itemSize();
    }

    @Override
    public int depth() {
        int deepest = 0;
        for (Value value : attributes.values()) deepest = Math.max(deepest, value.depth());
        return 1 + deepest;
    }

    public static int utf8Length(String text) {
        int length = text.length();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= 0x80) length += c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
        }
        return length;
    }
}
