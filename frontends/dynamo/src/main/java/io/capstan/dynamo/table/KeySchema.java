package io.capstan.dynamo.table;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.Value;
import io.capstan.dynamo.value.ValueCodec;
import io.capstan.dynamo.value.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/// The attributes that make the key of a table or an index. Only a global index can have more than
/// one of each kind.
public record KeySchema(List<Attribute> partition, List<Attribute> sort) {
    public static final int MAX_PARTITION_BYTES = 2048;
    public static final int MAX_SORT_BYTES = 1024;

    public record Attribute(String name, ValueType type) {}

    public List<Attribute> attributes() {
        List<Attribute> all = new ArrayList<>(partition);
        all.addAll(sort);
        return all;
    }

    public List<String> names() {
        return attributes().stream().map(Attribute::name).toList();
    }

    public Item partitionKeyOf(Item item) {
        return item.only(partition.stream().map(Attribute::name).toList());
    }

    /// The key of an item that is to be put.
    public Item keyOf(Item item) {
        for (Attribute attribute : attributes()) {
            Value value = item.get(attribute.name());
            if (value == null)
                throw ApiException.invalidParameter(
                                "Missing the key " + attribute.name() + " in the item")
                        .asSchemaFault();
            if (value.type() != attribute.type())
                throw ApiException.invalidParameter(
                                "Type mismatch for key "
                                        + attribute.name()
                                        + " expected: "
                                        + attribute.type()
                                        + " actual: "
                                        + value.type())
                        .asSchemaFault();
        }
        checkSizes(item);
        return item.only(names());
    }

    /// Refuses anything but exactly a key.
    public Item checked(Item key) {
        if (key.attributes().size() != partition.size() + sort.size() || !hasTypes(key))
            throw ApiException.validation("The provided key element does not match the schema")
                    .asSchemaFault();
        checkSizes(key);
        return key;
    }

    public boolean hasTypes(Item item) {
        for (Attribute attribute : attributes()) {
            Value value = item.get(attribute.name());
            if (value == null || value.type() != attribute.type()) return false;
        }
        return true;
    }

    /// Whether the item has a valid key.
    public boolean fits(Item item) {
        return hasTypes(item)
                && names().stream()
                        .allMatch(name -> Objects.requireNonNull(item.get(name)).size() > 0)
                && size(partition, item) <= MAX_PARTITION_BYTES
                && size(sort, item) <= MAX_SORT_BYTES;
    }

    /// Checks those attributes of the key that the item has.
    public void checkSizes(Item item) {
        for (Attribute attribute : attributes()) {
            Value value = item.get(attribute.name());
            if (value != null && value.size() == 0)
                throw ApiException.validation(
                        "One or more parameter values are not valid. "
                                + emptyValue(value)
                                + " Key: "
                                + attribute.name());
        }
        if (size(partition, item) > MAX_PARTITION_BYTES)
            throw ApiException.invalidParameter(
                    "Size of hashkey has exceeded the maximum size limit of2048 bytes");
        if (size(sort, item) > MAX_SORT_BYTES)
            throw ApiException.invalidParameter(
                    "Aggregated size of all range keys has exceeded the size limit of 1024 bytes");
    }

    static String emptyValue(Value value) {
        return "The AttributeValue for a key attribute cannot contain an empty "
                + (value.type() == ValueType.S ? "string" : "binary")
                + " value.";
    }

    static int size(List<Attribute> attributes, Item item) {
        int size = 0;
        for (Attribute attribute : attributes) {
            Value value = item.get(attribute.name());
            if (value != null) size += value.size();
        }
        return size;
    }

    void write(WireWriter out) {
        for (List<Attribute> part : List.of(partition, sort))
            ValueCodec.writeList(
                    out,
                    part,
                    (_, each) -> ValueCodec.writeChoice(out.text(each.name()), each.type()));
    }

    static KeySchema read(WireReader in) {
        Function<WireReader, Attribute> attribute =
                _ -> new Attribute(in.text(), ValueCodec.readChoice(in, ValueType.values()));
        return new KeySchema(
                ValueCodec.readList(in, attribute), ValueCodec.readList(in, attribute));
    }
}
