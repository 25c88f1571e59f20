package io.capstan.dynamo.table;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.Value;
import io.capstan.dynamo.value.ValueCodec;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A local or global index. It has an entry for each item with a valid value for all attributes of
/// its key.
///
/// @param id names its rows; positive, and never used again in its table
/// @param included the attributes of an `INCLUDE` projection
public record SecondaryIndex(
        int id,
        String name,
        boolean isGlobal,
        KeySchema key,
        ProjectionType projection,
        List<String> included) {
    /// The position of each is stored.
    public enum ProjectionType {
        ALL,
        KEYS_ONLY,
        INCLUDE
    }

    /// The attributes of an entry; empty for all.
    public List<String> projectedNames(KeySchema tableKey) {
        if (projection == ProjectionType.ALL) return List.of();
        return Stream.of(tableKey.names(), key.names(), included)
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    /// Those of these attributes that an entry does not have.
    public List<String> lacking(Collection<String> names, KeySchema tableKey) {
        List<String> projected = projectedNames(tableKey);
        return names.stream()
                .filter(name -> !projected.isEmpty() && !projected.contains(name))
                .distinct()
                .toList();
    }

    public Item project(Item item, KeySchema tableKey) {
        return projection == ProjectionType.ALL ? item : item.only(projectedNames(tableKey));
    }

    /// Refuses a write that gives an attribute of the key an invalid value. `old` is the stored
    /// item from which an update has computed `item`. Its values are older than the index, and may
    /// stay. DynamoDB has other words for a fault that only it shows.
    public void check(Item item, @Nullable Item old, boolean isUpdate) {
        String attempt = "The update expression attempted to update the secondary index key ";
        for (KeySchema.Attribute attribute : key.attributes()) {
            Value value = item.get(attribute.name());
            if (value == null || (old != null && value.equals(old.get(attribute.name())))) continue;
            if (value.type() != attribute.type() && old != null)
                throw ApiException.validation(attempt + "to unsupported type");
            if (value.type() != attribute.type())
                throw ApiException.invalidParameter(
                                "Type mismatch for Index Key "
                                        + attribute.name()
                                        + " Expected: "
                                        + attribute.type()
                                        + " Actual: "
                                        + value.type()
                                        + " IndexName: "
                                        + name)
                        .asSchemaFault();
            if (value.size() == 0) throw empty(attribute, value, isUpdate);
            boolean isOfPartition = key.partition().contains(attribute);
            int size = KeySchema.size(isOfPartition ? key.partition() : key.sort(), item);
            int limit = isOfPartition ? KeySchema.MAX_PARTITION_BYTES : KeySchema.MAX_SORT_BYTES;
            if (size > limit && old != null)
                throw ApiException.validation(attempt + "beyond allowed size limits");
            if (size > limit)
                throw ApiException.invalidParameter(
                        "Size limit exceeded for Index Key "
                                + attribute.name()
                                + " Actual Size: "
                                + size
                                + " bytes Max Size: "
                                + limit
                                + " bytes IndexName: "
                                + name);
        }
    }

    private ApiException empty(KeySchema.Attribute attribute, Value value, boolean isUpdate) {
        return ApiException.validation(
                "One or more parameter values are not valid. "
                        + (isUpdate
                                ? "The update expression attempted to update a secondary index key to a value that is not supported. "
                                        + KeySchema.emptyValue(value)
                                : "A value specified for a secondary index key is not supported. "
                                        + KeySchema.emptyValue(value)
                                        + " IndexName: "
                                        + name
                                        + ", IndexKey: "
                                        + attribute.name()));
    }

    void write(WireWriter out) {
        key.write(out.varint(id).text(name).bool(isGlobal));
        ValueCodec.writeList(ValueCodec.writeChoice(out, projection), included, WireWriter::text);
    }

    static SecondaryIndex read(WireReader in) {
        return new SecondaryIndex(
                in.varintAsInt(),
                in.text(),
                in.bool(),
                KeySchema.read(in),
                ValueCodec.readChoice(in, ProjectionType.values()),
                ValueCodec.readList(in, WireReader::text));
    }
}
