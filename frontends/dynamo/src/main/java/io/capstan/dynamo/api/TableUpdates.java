package io.capstan.dynamo.api;

import io.capstan.client.Promise;
import io.capstan.core.access.Privilege;
import io.capstan.dynamo.request.Input;
import io.capstan.dynamo.store.Storage;
import io.capstan.dynamo.store.Table;
import io.capstan.dynamo.table.ChangeStream;
import io.capstan.dynamo.table.SecondaryIndex;
import io.capstan.dynamo.table.TableDefinition;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.ErrorType;
import io.capstan.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// `UpdateTable` and `UpdateTimeToLive`: the changes of a definition, which [TableChanges] then
/// carries out.
final class TableUpdates {
    /// The most disabled streams that stay readable. The oldest is forgotten.
    private static final int MAX_DISABLED_STREAMS = 100;

    private static final List<String> PARAMETERS =
            List.of(
                    "ProvisionedThroughput",
                    "BillingMode",
                    "StreamSpecification",
                    "SSESpecification",
                    "TableClass",
                    "DeletionProtectionEnabled",
                    "OnDemandThroughput",
                    "WarmThroughput");

    private TableUpdates() {}

    static Promise<Json.Obj> update(Call call) {
        Input input = call.input();
        List<Input> indexUpdates = input.structures("GlobalSecondaryIndexUpdates");
        TableSettings.refuseUnsupported(input);
        long changes = indexUpdates.size() + PARAMETERS.stream().filter(input::has).count();
        if (changes == 0)
            throw ApiException.validation(
                    "At least one of ProvisionedThroughput, BillingMode, UpdateStreamEnabled, GlobalSecondaryIndexUpdates or SSESpecification or ReplicaUpdates is required");
        if (changes > 1 && input.has("TableClass"))
            throw ApiException.invalidParameter(
                    "TableClass modification must be the only operation in the request");
        if (input.has("ProvisionedThroughput") && input.has("StreamSpecification"))
            throw ApiException.invalidParameter(
                    "You cannot modify stream status while updating table IOPS");
        checkIndexUpdates(input, indexUpdates);
        return change(
                        call,
                        table -> {
                            TableDefinition changed =
                                    TableSettings.apply(table, input, call.nowMillis());
                            if (input.has("StreamSpecification"))
                                changed = withStream(changed, input, call.nowMillis());
                            for (Input update : indexUpdates)
                                changed = withIndexUpdate(changed, input, update, call.nowMillis());
                            return TableSettings.checked(changed);
                        })
                .map(table -> {
                    Json.Obj description = TableDescription.of(call, table);
                    if (input.has("ProvisionedThroughput")
                            || input.has("BillingMode")
                            || input.has("TableClass")) description.put("TableStatus", "UPDATING");
                    return new Json.Obj().put("TableDescription", description);
                });
    }

    private static Promise<TableDefinition> change(
            Call call, UnaryOperator<TableDefinition> change) {
        String name = call.table(Privilege.ADMINISTER);
        return call.catalog()
                .entryOf(name)
                .then(entry ->
                        TableOperations.change(
                                call,
                                name,
                                table -> {
                                    TableDefinition changed = change.apply(table);
                                    if (changed.rules().hasDerivedRows())
                                        new Table(table, entry.orElseThrow(Storage::notFound))
                                                .require("An index, a stream or a time to live");
                                    return changed;
                                }))
                .then(table -> TableOperations.begin(call, table).map(_ -> table));
    }

    private static void checkIndexUpdates(Input request, List<Input> updates) {
        Set<String> names = new TreeSet<>();
        for (Input update : updates) {
            List<String> actions =
                    Stream.of("Create", "Update", "Delete").filter(update::has).toList();
            if (actions.size() != 1)
                throw ApiException.invalidParameter(
                        "One of GlobalSecondaryIndexUpdate.Update, GlobalSecondaryIndexUpdate.Create, GlobalSecondaryIndexUpdate.Delete must not be null");
            String name = update.structure(actions.getFirst()).text("IndexName");
            if (!names.add(name))
                throw ApiException.invalidParameter(
                        "Only one global secondary index update per index is allowed simultaneously. Index: "
                                + name);
            if (update.has("Create") && !request.has("AttributeDefinitions"))
                throw ApiException.invalidParameter(
                        "AttributeDefinitions is not specified for index: " + name);
        }
        long structural = updates.stream().filter(update -> !update.has("Update")).count();
        if (structural > 1) throw oneAtATime();
        if (structural > 0 && request.has("ProvisionedThroughput"))
            throw ApiException.invalidParameter(
                    "You cannot create or delete index while updating table IOPS");
        if (structural > 0 && request.has("StreamSpecification"))
            throw ApiException.validation(
                    "You cannot create or delete index while changing stream status");
    }

    private static ApiException oneAtATime() {
        return new ApiException(
                ErrorType.LIMIT_EXCEEDED,
                "Subscriber limit exceeded: Only 1 online index can be created or deleted simultaneously per table");
    }

    private static TableDefinition withIndexUpdate(
            TableDefinition table, Input request, Input update, long nowMillis) {
        if (update.has("Create"))
            return TableSettings.withIndex(
                    withNewIndex(table, request, update.structure("Create")),
                    update.structure("Create"),
                    nowMillis);
        Input action = update.structure(update.has("Update") ? "Update" : "Delete");
        String name = action.text("IndexName");
        if (table.progress().dropping().stream().anyMatch(index -> index.name().equals(name)))
            throw TableOperations.inUse("Index is being deleted: " + name);
        if (table.index(name).filter(index -> !index.isGlobal()).isPresent())
            throw ApiException.invalidParameter(
                    "A local secondary index cannot be changed or deleted: " + name);
        SecondaryIndex index =
                table.index(name)
                        .orElseThrow(() ->
                                new ApiException(
                                        ErrorType.RESOURCE_NOT_FOUND,
                                        "Requested resource not found: Index "
                                                + name
                                                + " for table "
                                                + table.name()));
        if (update.has("Delete")) return withoutIndex(table, index);
        if (TableSettings.THROUGHPUTS.stream().noneMatch(action::has))
            throw ApiException.invalidParameter(
                    "The update of index " + name + " names no throughput");
        return TableSettings.withIndex(table, action, nowMillis);
    }

    /// The new revision is the index's id, which no earlier index can have.
    private static TableDefinition withNewIndex(
            TableDefinition table, Input request, Input create) {
        SchemaParameters schema = new SchemaParameters(request);
        SecondaryIndex index =
                schema.index(
                        create, Math.toIntExact(table.rules().revision() + 1), true, table.key());
        if (table.index(index.name()).isPresent())
            throw ApiException.validation("Attempting to create an index which already exists");
        if (table.progress().fillingIndex() != 0 || !table.progress().dropping().isEmpty())
            throw oneAtATime();
        if (table.rules().indexes().stream().filter(SecondaryIndex::isGlobal).count()
                == SchemaParameters.MAX_GLOBAL_INDEXES)
            throw new ApiException(
                    ErrorType.LIMIT_EXCEEDED,
                    "Subscriber limit exceeded: Number of global secondary indexes exceeds per-table limit of 20");
        WriteRules rules =
                table.rules()
                        .withIndexes(
                                Stream.concat(table.rules().indexes().stream(), Stream.of(index))
                                        .toList());
        schema.checkAgainst(rules, false);
        return table.with(rules).with(table.progress().withFill(rules.revision(), index.id()));
    }

    /// A fill that is under way goes on without the index, since a time to live may need it.
    private static TableDefinition withoutIndex(TableDefinition table, SecondaryIndex index) {
        TableDefinition.Progress progress = table.progress();
        if (!progress.dropping().isEmpty()
                || (progress.fillingIndex() != 0 && progress.fillingIndex() != index.id()))
            throw oneAtATime();
        return TableSettings.withoutIndex(table, index.name())
                .with(
                        table.rules()
                                .withIndexes(
                                        table.rules().indexes().stream()
                                                .filter(each -> each.id() != index.id())
                                                .toList()))
                .with(
                        progress.withFill(
                                        table.rules().expiryAttribute().isEmpty()
                                                ? 0
                                                : progress.fillRevision(),
                                        0)
                                .withDropping(List.of(index)));
    }

    private static TableDefinition withStream(
            TableDefinition table, Input request, long nowMillis) {
        long afterLast =
                table.allStreams().isEmpty() ? 0 : table.allStreams().getLast().createdMillis() + 1;
        ChangeStream wanted = TableOperations.stream(request, Math.max(nowMillis, afterLast));
        ChangeStream current = table.rules().stream();
        if (wanted != null && current != null)
            throw ApiException.validation(
                    "Table already has an enabled stream: TableName: " + table.name());
        if (wanted == null && current == null)
            throw ApiException.validation(
                    "Table has no stream to disable: TableName: " + table.name());
        if (!table.isInstalled())
            throw TableOperations.inUse("Table is being updated: " + table.name());
        List<ChangeStream> disabled = new ArrayList<>(table.streams());
        disabled.removeIf(stream -> !stream.isRetainedAt(nowMillis));
        if (current != null)
            disabled.add(new ChangeStream(current.createdMillis(), current.view(), nowMillis));
        if (disabled.size() > MAX_DISABLED_STREAMS) disabled.removeFirst();
        return table.with(table.rules().withStream(wanted)).withStreams(disabled);
    }

    static Promise<Json.Obj> updateTimeToLive(Call call) {
        Input wanted = call.input().structure("TimeToLiveSpecification");
        String attribute = wanted.text("AttributeName");
        boolean enables = wanted.flag("Enabled");
        return change(
                        call,
                        table -> {
                            String current = table.rules().expiryAttribute();
                            if (!current.isEmpty() && !current.equals(attribute))
                                throw ApiException.validation(
                                        "TimeToLive is active on a different AttributeName: current AttributeName is "
                                                + current);
                            if (enables != current.isEmpty())
                                throw ApiException.validation(
                                        "TimeToLive is already "
                                                + (enables ? "enabled" : "disabled"));
                            WriteRules rules =
                                    table.rules().withExpiryAttribute(enables ? attribute : "");
                            return table.with(rules)
                                    .with(
                                            enables
                                                    ? table.progress()
                                                            .withFill(
                                                                    rules.revision(),
                                                                    table.progress().fillingIndex())
                                                    : table.progress());
                        })
                .map(_ ->
                        new Json.Obj()
                                .put(
                                        "TimeToLiveSpecification",
                                        new Json.Obj()
                                                .put("Enabled", enables)
                                                .put("AttributeName", attribute)));
    }

    static Promise<Json.Obj> describeTimeToLive(Call call) {
        return TableOperations.find(call, call.describable(call.input().text("TableName")))
                .map(table -> {
                    String attribute = table.rules().expiryAttribute();
                    Json.Obj description =
                            new Json.Obj()
                                    .put(
                                            "TimeToLiveStatus",
                                            attribute.isEmpty() ? "DISABLED" : "ENABLED");
                    return new Json.Obj()
                            .put(
                                    "TimeToLiveDescription",
                                    attribute.isEmpty()
                                            ? description
                                            : description.put("AttributeName", attribute));
                });
    }
}
