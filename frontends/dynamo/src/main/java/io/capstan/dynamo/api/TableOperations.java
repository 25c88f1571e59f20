package io.capstan.dynamo.api;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.access.Privilege;
import io.capstan.dynamo.request.Input;
import io.capstan.dynamo.store.PolicyTags;
import io.capstan.dynamo.table.ChangeStream;
import io.capstan.dynamo.table.KeySchema;
import io.capstan.dynamo.table.TableDefinition;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.ErrorType;
import io.capstan.json.Json;
import io.capstan.serving.store.Definition.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Creates, describes, lists and deletes tables. The answer to a change describes its beginning, as
/// DynamoDB's does, though it has usually ended by then.
final class TableOperations {
    private TableOperations() {}

    static Promise<Json.Obj> create(Call call) {
        TableDefinition table = definitionOf(call);
        UnaryOperator<Optional<TableDefinition>> add =
                found -> {
                    if (found.isEmpty()) return Optional.of(table);
                    requireActive(found.get());
                    throw new ApiException(
                            ErrorType.RESOURCE_IN_USE, "Table already exists: " + table.name());
                };
        return call.catalog()
                .requireNoSurvivingItems(table.name())
                .then(_ -> call.catalog().change(table.name(), add))
                .then(_ -> begin(call, table))
                .map(_ -> described(call, table));
    }

    private static TableDefinition definitionOf(Call call) {
        Input input = call.input();
        TableSettings.refuseUnsupported(input);
        SchemaParameters schema = new SchemaParameters(input);
        KeySchema key = schema.key(input, false);
        SortedMap<String, String> tags = TagOperations.merged(new TreeMap<>(), input);
        PolicyTags.options(tags);
        long incarnation = call.backend().node().loop().randomLong() | 1;
        WriteRules rules =
                new WriteRules(
                        incarnation,
                        WriteRules.FIRST_REVISION,
                        PolicyTags.slots(tags, call.backend().node().view().nodes().size()),
                        key,
                        schema.indexes(input, key),
                        stream(input, call.nowMillis()),
                        "");
        schema.checkAgainst(rules, true);
        TableDefinition table =
                new TableDefinition(
                        call.table(Privilege.CREATE),
                        State.CREATING,
                        call.nowMillis(),
                        rules,
                        TableDefinition.Progress.NONE,
                        List.of(),
                        tags,
                        new Json.Obj());
        table = TableSettings.apply(table, input, call.nowMillis());
        for (Input index : input.structures("GlobalSecondaryIndexes"))
            table = TableSettings.withIndex(table, index, call.nowMillis());
        return TableSettings.checked(table);
    }

    /// The stream that the request enables; null if it enables none.
    static @Nullable ChangeStream stream(Input request, long createdMillis) {
        Input stream = request.structure("StreamSpecification");
        boolean isEnabled = stream.flag("StreamEnabled");
        if (isEnabled && !stream.has("StreamViewType"))
            throw ApiException.invalidParameter(
                    "Table is being created with a stream enabled, StreamViewType must be specified");
        if (!isEnabled && stream.has("StreamViewType"))
            throw ApiException.invalidParameter(
                    "Table is being created with a stream disabled, UpdateViewType should not be specified");
        return isEnabled
                ? new ChangeStream(
                        createdMillis,
                        ChangeStream.ViewType.valueOf(stream.text("StreamViewType")),
                        0)
                : null;
    }

    /// The change is in the catalog, so it will be finished even if this node cannot do it now.
    /// Only a creation can still be rejected.
    static Promise<Nothing> begin(Call call, TableDefinition table) {
        return call.backend()
                .changes()
                .begin(table)
                .recover(
                        ApiException.class,
                        error -> {
                            if (table.state() == State.CREATING
                                    && error.type() == ErrorType.VALIDATION) throw error;
                            return Promise.done();
                        });
    }

    static Json.Obj described(Call call, TableDefinition table) {
        return new Json.Obj().put("TableDescription", TableDescription.of(call, table));
    }

    static Promise<TableDefinition> find(Call call, String name) {
        return call.catalog().describe(name).map(found -> found.orElseThrow(() -> notFound(name)));
    }

    static ApiException notFound(String name) {
        return new ApiException(
                ErrorType.RESOURCE_NOT_FOUND,
                "Requested resource not found: Table: " + name + " not found");
    }

    /// Changes the definition of an active table.
    static Promise<TableDefinition> change(
            Call call, String name, UnaryOperator<TableDefinition> change) {
        return changeInAnyState(call, name, table -> change.apply(requireActive(table)));
    }

    private static Promise<TableDefinition> changeInAnyState(
            Call call, String name, UnaryOperator<TableDefinition> change) {
        return call.catalog()
                .change(
                        name,
                        found -> Optional.of(change.apply(found.orElseThrow(() -> notFound(name)))))
                .map(Optional::orElseThrow);
    }

    private static TableDefinition requireActive(TableDefinition table) {
        if (table.state() == State.ACTIVE) return table;
        throw inUse(
                "Table is being "
                        + (table.state() == State.CREATING ? "created: " : "deleted: ")
                        + table.name());
    }

    static ApiException inUse(String reason) {
        return new ApiException(
                ErrorType.RESOURCE_IN_USE,
                "Attempt to change a resource which is still in use: " + reason);
    }

    static Promise<Json.Obj> describe(Call call) {
        return find(call, call.describable(call.input().text("TableName")))
                .map(table -> new Json.Obj().put("Table", TableDescription.of(call, table)));
    }

    static Promise<Json.Obj> delete(Call call) {
        return changeInAnyState(
                        call,
                        call.table(Privilege.ADMINISTER),
                        table -> {
                            if (table.state() == State.DELETING) return table;
                            if (!TableSettings.isProtected(requireActive(table)))
                                return table.with(State.DELETING);
                            throw ApiException.validation(
                                    "Resource cannot be deleted as it is currently protected against deletion. Disable deletion protection first.");
                        })
                .then(table ->
                        begin(call, table)
                                .map(_ -> {
                                    Json.Obj description = TableDescription.of(call, table);
                                    List.of(
                                                    "AttributeDefinitions",
                                                    "KeySchema",
                                                    "CreationDateTime",
                                                    "LocalSecondaryIndexes",
                                                    "GlobalSecondaryIndexes")
                                            .forEach(description.members()::remove);
                                    return new Json.Obj().put("TableDescription", description);
                                }));
    }

    static Promise<Json.Obj> list(Call call) {
        int limit = (int) call.input().number("Limit", 100);
        List<Json> names = new ArrayList<>();
        return call.catalog()
                .visit(
                        call.input().text("ExclusiveStartTableName", ""),
                        true,
                        table -> {
                            if (call.maySee(table.name())) names.add(Json.of(table.name()));
                            return names.size() <= limit;
                        })
                .map(_ ->
                        names.size() <= limit
                                ? new Json.Obj().put("TableNames", Json.of(names))
                                : new Json.Obj()
                                        .put("TableNames", Json.of(names.subList(0, limit)))
                                        .put("LastEvaluatedTableName", names.get(limit - 1)));
    }
}
