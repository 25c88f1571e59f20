package io.capstan.dynamo.api;

import io.capstan.core.Bytes;
import io.capstan.dynamo.request.Input;
import io.capstan.dynamo.store.ItemCounts;
import io.capstan.dynamo.table.ChangeStream;
import io.capstan.dynamo.table.KeySchema;
import io.capstan.dynamo.table.RowKeys;
import io.capstan.dynamo.table.SecondaryIndex;
import io.capstan.dynamo.table.TableDefinition;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.json.Json;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/// A table's definition in the form of `DescribeTable`.
record TableDescription(TableDefinition table, String arn) {
    static Json.Obj of(Call call, TableDefinition table) {
        return new TableDescription(table, call.arn(table.name())).json();
    }

    static Json time(long millis) {
        return new Json.Num(BigDecimal.valueOf(millis, 3).toPlainString());
    }

    static Json keySchema(KeySchema key) {
        return Json.of(
                key.attributes().stream()
                        .map(each ->
                                new Json.Obj()
                                        .put("AttributeName", each.name())
                                        .put(
                                                "KeyType",
                                                key.partition().contains(each) ? "HASH" : "RANGE"))
                        .toList());
    }

    private String status() {
        return table.state() == TableDefinition.State.ACTIVE && !table.isInstalled()
                ? "UPDATING"
                : table.state().name();
    }

    private Json.Obj json() {
        WriteRules rules = table.rules();
        Bytes id = RowKeys.digest(Bytes.ofLong(rules.incarnation()));
        Json.Obj json =
                new Json.Obj()
                        .put(
                                "AttributeDefinitions",
                                Json.of(
                                        rules.keyAttributes().stream()
                                                .sorted(
                                                        Comparator.comparing(
                                                                KeySchema.Attribute::name))
                                                .map(each ->
                                                        new Json.Obj()
                                                                .put("AttributeName", each.name())
                                                                .put(
                                                                        "AttributeType",
                                                                        each.type().name()))
                                                .toList()))
                        .put("TableName", table.name())
                        .put("KeySchema", keySchema(rules.key()))
                        .put("TableStatus", status())
                        .put("CreationDateTime", time(table.createdMillis()))
                        .put("TableArn", arn)
                        .put(
                                "TableId",
                                new UUID(
                                                (id.longAt(0) & ~0xf000L) | 0x4000,
                                                (id.longAt(8) >>> 2) | Long.MIN_VALUE)
                                        .toString())
                        .put("DeletionProtectionEnabled", TableSettings.isProtected(table));
        addSize(json, "TableSizeBytes", 0);
        addThroughput(json, "", status());
        for (String setting : List.of("BillingModeSummary", "TableClassSummary"))
            if (table.settings().get(setting) != null)
                json.put(setting, TableSettings.copy(table, setting));
        addIndexes(json, "LocalSecondaryIndexes", false);
        addIndexes(json, "GlobalSecondaryIndexes", true);
        addStream(json);
        return json;
    }

    private void addSize(Json.Obj json, String bytesMember, int indexId) {
        Input size =
                new Input(table.settings())
                        .structure(ItemCounts.SETTING)
                        .structure(Integer.toString(indexId));
        json.put(bytesMember, size.number("Bytes", 0)).put("ItemCount", size.number("Items", 0));
    }

    private void addThroughput(Json.Obj json, String owner, String status) {
        Json.Obj provisioned = TableSettings.copy(table, owner + "ProvisionedThroughput");
        for (String name :
                List.of("NumberOfDecreasesToday", "ReadCapacityUnits", "WriteCapacityUnits"))
            provisioned.members().putIfAbsent(name, Json.of(0));
        json.put("ProvisionedThroughput", provisioned);
        Json.Obj onDemand = TableSettings.copy(table, owner + "OnDemandThroughput");
        if (onDemand.members().values().stream().anyMatch(units -> !units.equals(Json.of(-1))))
            json.put("OnDemandThroughput", onDemand);
        Json.Obj warm = TableSettings.copy(table, owner + "WarmThroughput");
        if (warm.members().isEmpty() && !status.equals("ACTIVE")) return;
        boolean isOnDemand = TableSettings.isOnDemand(table);
        warm.members()
                .putIfAbsent(
                        "ReadUnitsPerSecond",
                        isOnDemand ? Json.of(12_000) : provisioned.get("ReadCapacityUnits"));
        warm.members()
                .putIfAbsent(
                        "WriteUnitsPerSecond",
                        isOnDemand ? Json.of(4_000) : provisioned.get("WriteCapacityUnits"));
        json.put(
                "WarmThroughput",
                warm.put("Status", status.equals("ACTIVE") ? status : "UPDATING"));
    }

    private void addIndexes(Json.Obj json, String member, boolean isGlobal) {
        List<Json.Obj> indexes =
                Stream.concat(
                                table.rules().indexes().stream(),
                                table.progress().dropping().stream()
                                        .filter(old -> table.index(old.name()).isEmpty()))
                        .filter(index -> index.isGlobal() == isGlobal)
                        .map(this::index)
                        .toList();
        if (!indexes.isEmpty()) json.put(member, Json.of(indexes));
    }

    private Json.Obj index(SecondaryIndex index) {
        Json.Obj projection = new Json.Obj().put("ProjectionType", index.projection().name());
        if (!index.included().isEmpty())
            projection.put(
                    "NonKeyAttributes", Json.of(index.included().stream().map(Json::of).toList()));
        Json.Obj json =
                new Json.Obj()
                        .put("IndexName", index.name())
                        .put("KeySchema", keySchema(index.key()))
                        .put("Projection", projection)
                        .put("IndexArn", arn + "/index/" + index.name());
        addSize(json, "IndexSizeBytes", index.id());
        if (!index.isGlobal()) return json;
        boolean isFilling = table.progress().isIncomplete(index);
        String status =
                table.progress().dropping().contains(index)
                        ? "DELETING"
                        : isFilling ? "CREATING" : table.state().name();
        if (isFilling) json.put("Backfilling", table.isInstalled());
        addThroughput(json, index.name() + "/", status);
        return json.put("IndexStatus", status);
    }

    private void addStream(Json.Obj json) {
        if (table.allStreams().isEmpty()) return;
        ChangeStream latest = table.allStreams().getLast();
        if (latest.isEnabled())
            json.put(
                    "StreamSpecification",
                    new Json.Obj()
                            .put("StreamEnabled", true)
                            .put("StreamViewType", latest.view().name()));
        json.put("LatestStreamLabel", latest.label())
                .put("LatestStreamArn", arn + "/stream/" + latest.label());
    }
}
