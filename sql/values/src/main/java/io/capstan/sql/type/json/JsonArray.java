package io.capstan.sql.type.json;

import java.util.List;

/// A JSON array.
public final class JsonArray implements Json {
    private final List<Json> items;
    private final JsonSize size;

    public JsonArray(List<Json> items) {
        this.size = JsonSize.of(List.of(), items);
        this.items = List.copyOf(items);
    }

    public List<Json> items() {
        return items;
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
        return other instanceof JsonArray array && items.equals(array.items);
    }

    @Override
    public int hashCode() {
        return items.hashCode();
    }
}
