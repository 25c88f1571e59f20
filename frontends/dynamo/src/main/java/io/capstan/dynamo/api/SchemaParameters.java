package io.capstan.dynamo.api;

import io.capstan.dynamo.request.Input;
import io.capstan.dynamo.table.KeySchema;
import io.capstan.dynamo.table.SecondaryIndex;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.ValueType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// Reads the key schemas and indexes of `CreateTable` and `UpdateTable`, with the types of
/// `AttributeDefinitions`.
final class SchemaParameters {
    private static final int MAX_LOCAL_INDEXES = 5;
    static final int MAX_GLOBAL_INDEXES = 20;
    private static final int MAX_INCLUDED_ATTRIBUTES = 100;
    private static final int MAX_KEY_PARTS = 4;

    private final Map<String, ValueType> types = new LinkedHashMap<>();

    SchemaParameters(Input request) {
        for (Input each : request.structures("AttributeDefinitions"))
            if (types.put(each.text("AttributeName"), ValueType.valueOf(each.text("AttributeType")))
                    != null)
                throw ApiException.invalidParameter(
                        "Duplicate AttributeName in AttributeDefinitions: "
                                + each.text("AttributeName"));
    }

    KeySchema key(Input owner, boolean mayHaveParts) {
        List<Input> elements = owner.structures("KeySchema");
        List<String> names = elements.stream().map(each -> each.text("AttributeName")).toList();
        int hashes =
                (int)
                        elements.stream()
                                .takeWhile(each -> each.text("KeyType").equals("HASH"))
                                .count();
        if (!owner.has("IndexName") && names.size() > types.size())
            throw invalidKey("Some index key attribute have no definition");
        if (hashes == 0) throw invalidKey("The first KeySchemaElement is not a HASH key type");
        if (hashes > 1 && !mayHaveParts)
            throw invalidKey("The second KeySchemaElement is not a RANGE key type");
        if (elements.stream().skip(hashes).anyMatch(each -> each.text("KeyType").equals("HASH")))
            throw invalidKey("All HASH keys must precede the RANGE keys");
        if (Math.max(hashes, names.size() - hashes) > MAX_KEY_PARTS)
            throw invalidKey("A key can have at most 4 HASH and 4 RANGE attributes");
        if (names.stream().distinct().count() < names.size())
            throw invalidKey(
                    "Both the Hash Key and the Range Key element in the KeySchema have the same name");
        if (!types.keySet().containsAll(names))
            throw ApiException.invalidParameter(
                    "Some index key attributes are not defined in AttributeDefinitions. Keys: "
                            + names
                            + ", AttributeDefinitions: "
                            + types.keySet());
        for (String name : names)
            if (Item.utf8Length(name) > 255)
                throw ApiException.invalidParameter(
                        "The name of a key attribute has more than 255 bytes: " + name);
        List<KeySchema.Attribute> attributes =
                names.stream()
                        .map(name ->
                                new KeySchema.Attribute(
                                        name, Objects.requireNonNull(types.get(name))))
                        .toList();
        return new KeySchema(
                attributes.subList(0, hashes), attributes.subList(hashes, attributes.size()));
    }

    private static ApiException invalidKey(String reason) {
        return ApiException.validation("Invalid KeySchema: " + reason);
    }

    /// The indexes of a new table, with ids from 1.
    List<SecondaryIndex> indexes(Input request, KeySchema tableKey) {
        List<SecondaryIndex> indexes = new ArrayList<>();
        for (String parameter : List.of("LocalSecondaryIndexes", "GlobalSecondaryIndexes")) {
            if (request.has(parameter) && request.list(parameter).isEmpty())
                throw ApiException.invalidParameter("List of " + parameter + " is empty");
            for (Input each : request.structures(parameter))
                indexes.add(
                        index(each, indexes.size() + 1, parameter.startsWith("Global"), tableKey));
        }
        if (request.list("LocalSecondaryIndexes").size() > MAX_LOCAL_INDEXES)
            throw ApiException.invalidParameter(
                    "Number of LocalSecondaryIndexes exceeds per-table limit of 5");
        if (request.list("GlobalSecondaryIndexes").size() > MAX_GLOBAL_INDEXES)
            throw ApiException.invalidParameter(
                    "GlobalSecondaryIndex count exceeds the per-table limit of 20");
        Set<String> names = new TreeSet<>();
        for (SecondaryIndex index : indexes)
            if (!names.add(index.name()))
                throw ApiException.invalidParameter("Duplicate index name: " + index.name());
        return indexes;
    }

    SecondaryIndex index(Input index, int id, boolean isGlobal, KeySchema tableKey) {
        String name = index.text("IndexName");
        if (!isGlobal && tableKey.sort().isEmpty())
            throw ApiException.invalidParameter(
                    "Table KeySchema does not have a range key, which is required when specifying a LocalSecondaryIndex");
        KeySchema key = key(index, isGlobal);
        if (!isGlobal && key.sort().isEmpty())
            throw ApiException.invalidParameter(
                    "Index KeySchema does not have a range key for index: " + name);
        if (!isGlobal && !key.partition().equals(tableKey.partition()))
            throw ApiException.invalidParameter(
                    "Index KeySchema does not have the same leading hash key as table KeySchema for index: "
                            + name
                            + ". index hash key: "
                            + key.names().getFirst()
                            + ", table hash key: "
                            + tableKey.names().getFirst());
        Input projection = index.structure("Projection");
        if (!projection.has("ProjectionType"))
            throw ApiException.invalidParameter("Unknown ProjectionType: null");
        SecondaryIndex.ProjectionType type =
                SecondaryIndex.ProjectionType.valueOf(projection.text("ProjectionType"));
        List<String> included = projection.texts("NonKeyAttributes");
        if (included.isEmpty() == (type == SecondaryIndex.ProjectionType.INCLUDE))
            throw ApiException.invalidParameter(
                    "ProjectionType is "
                            + type
                            + ", but NonKeyAttributes is "
                            + (included.isEmpty() ? "not " : "")
                            + "specified");
        if (included.stream().distinct().count() < included.size())
            throw ApiException.invalidParameter(
                    "Duplicate element in NonKeyAttributes: " + included);
        return new SecondaryIndex(id, name, isGlobal, key, type, included);
    }

    /// For a new table, each definition must be that of a key attribute of the table or an index.
    void checkAgainst(WriteRules rules, boolean isNew) {
        List<KeySchema.Attribute> used = rules.keyAttributes();
        for (KeySchema.Attribute attribute : used)
            if (types.getOrDefault(attribute.name(), attribute.type()) != attribute.type())
                throw ApiException.invalidParameter(
                        "Attributes cannot be redefined. Please check that your attribute has the same type as previously defined. Existing schema: "
                                + attribute.name()
                                + ":"
                                + attribute.type()
                                + " New schema: "
                                + attribute.name()
                                + ":"
                                + types.get(attribute.name()));
        int included = rules.indexes().stream().mapToInt(index -> index.included().size()).sum();
        if (included > MAX_INCLUDED_ATTRIBUTES)
            throw ApiException.invalidParameter(
                    "Number of projected attributes in all indexes exceeds limit of 100, number of projected attributes: "
                            + included);
        List<String> names = used.stream().map(KeySchema.Attribute::name).toList();
        if (!isNew || names.containsAll(types.keySet())) return;
        throw ApiException.invalidParameter(
                rules.indexes().isEmpty()
                        ? "Number of attributes in KeySchema does not exactly match number of attributes defined in AttributeDefinitions"
                        : "Some AttributeDefinitions are not used. AttributeDefinitions: "
                                + types.keySet()
                                + ", keys used: "
                                + names);
    }
}
