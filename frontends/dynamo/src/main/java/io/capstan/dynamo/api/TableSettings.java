package io.capstan.dynamo.api;

import io.capstan.dynamo.request.Input;
import io.capstan.dynamo.table.SecondaryIndex;
import io.capstan.dynamo.table.TableDefinition;
import io.capstan.dynamo.value.ApiException;
import io.capstan.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/// The settings of a table that DynamoDB has and Capstan only records: billing, throughput, class
/// and protection against deletion.
///
/// They are stored in the form of `DescribeTable`. The throughput of an index has the index's name
/// and a slash before its own.
final class TableSettings {
    static final List<String> THROUGHPUTS =
            List.of("ProvisionedThroughput", "OnDemandThroughput", "WarmThroughput");

    /// The parameters of `CreateTable` and `UpdateTable` for features that Capstan does not have.
    private static final List<String> REFUSED =
            List.of(
                    "ResourcePolicy",
                    "ReplicaUpdates",
                    "MultiRegionConsistency",
                    "GlobalTableWitnessUpdates",
                    "GlobalTableSourceArn",
                    "GlobalTableSettingsReplicationMode",
                    "VectorIndexes",
                    "VectorIndexUpdates");

    private TableSettings() {}

    static void refuseUnsupported(Input request) {
        if (request.structure("SSESpecification").flag("Enabled"))
            throw ApiException.unsupported("SSESpecification with a KMS key");
        for (String parameter : REFUSED)
            if (request.has(parameter)) throw ApiException.unsupported(parameter);
    }

    static boolean isOnDemand(TableDefinition table) {
        return new Input(table.settings())
                .structure("BillingModeSummary")
                .text("BillingMode", "")
                .equals("PAY_PER_REQUEST");
    }

    static boolean isProtected(TableDefinition table) {
        return new Input(table.settings()).flag("DeletionProtectionEnabled");
    }

    /// Applies the parameters of `CreateTable` or `UpdateTable` that concern the table as a whole.
    static TableDefinition apply(TableDefinition table, Input request, long nowMillis) {
        boolean isNew = table.state() == TableDefinition.State.CREATING;
        boolean wasOnDemand = isOnDemand(table);
        boolean isOnDemand =
                request.has("BillingMode")
                        ? request.text("BillingMode").equals("PAY_PER_REQUEST")
                        : wasOnDemand;
        if (isOnDemand && request.has("ProvisionedThroughput"))
            throw ApiException.invalidParameter(
                    "Neither ReadCapacityUnits nor WriteCapacityUnits can be specified when BillingMode is PAY_PER_REQUEST");
        if (!isOnDemand && !request.has("ProvisionedThroughput") && (isNew || wasOnDemand))
            throw ApiException.invalidParameter(
                    isNew
                            ? "ReadCapacityUnits and WriteCapacityUnits must both be specified when BillingMode is PROVISIONED"
                            : "ProvisionedThroughput must be specified when BillingMode is PROVISIONED");
        TableDefinition changed =
                isOnDemand == wasOnDemand ? table : withBilling(table, isOnDemand, nowMillis);
        if (request.has("DeletionProtectionEnabled"))
            changed =
                    changed.withSetting(
                            "DeletionProtectionEnabled", request.get("DeletionProtectionEnabled"));
        if (request.has("TableClass"))
            changed =
                    changed.withSetting(
                            "TableClassSummary",
                            new Json.Obj().put("TableClass", request.text("TableClass")));
        return withThroughput(changed, "", request, nowMillis);
    }

    private static TableDefinition withBilling(
            TableDefinition table, boolean isOnDemand, long nowMillis) {
        Json.Obj summary =
                copy(table, "BillingModeSummary")
                        .put("BillingMode", isOnDemand ? "PAY_PER_REQUEST" : "PROVISIONED");
        if (isOnDemand)
            summary.put("LastUpdateToPayPerRequestDateTime", TableDescription.time(nowMillis));
        TableDefinition changed = table.withSetting("BillingModeSummary", summary);
        for (String setting : table.settings().members().keySet())
            if (setting.endsWith(isOnDemand ? "ProvisionedThroughput" : "OnDemandThroughput"))
                changed = changed.withSetting(setting, null);
        return changed;
    }

    static TableDefinition withIndex(TableDefinition table, Input index, long nowMillis) {
        String name = index.text("IndexName");
        if (isOnDemand(table) && index.has("ProvisionedThroughput"))
            throw ApiException.invalidParameter(
                    (table.state() == TableDefinition.State.CREATING
                                    ? "ProvisionedThroughput should not"
                                    : "Neither ReadCapacityUnits nor WriteCapacityUnits can")
                            + " be specified for index: "
                            + name
                            + " when BillingMode is PAY_PER_REQUEST");
        return withThroughput(table, name + "/", index, nowMillis);
    }

    static TableDefinition withoutIndex(TableDefinition table, String name) {
        TableDefinition changed = table;
        for (String throughput : THROUGHPUTS)
            changed = changed.withSetting(name + "/" + throughput, null);
        return changed;
    }

    static TableDefinition checked(TableDefinition table) {
        for (SecondaryIndex index : table.rules().indexes())
            if (index.isGlobal()
                    && !isOnDemand(table)
                    && table.settings().get(index.name() + "/ProvisionedThroughput") == null)
                throw ApiException.invalidParameter(
                        "ProvisionedThroughput "
                                + (table.state() == TableDefinition.State.CREATING
                                        ? "is not"
                                        : "must be")
                                + " specified for index: "
                                + index.name());
        return table;
    }

    private static TableDefinition withThroughput(
            TableDefinition table, String owner, Input request, long nowMillis) {
        if (request.has("OnDemandThroughput") && !isOnDemand(table))
            throw ApiException.invalidParameter(
                    "MaxReadRequestUnits for OnDemandThroughput cannot be specified when the table BillingMode is PROVISIONED");
        TableDefinition changed = table;
        for (String throughput : THROUGHPUTS) {
            if (!request.has(throughput)) continue;
            Input wanted = request.structure(throughput);
            List<String> units = unitsOf(throughput);
            if (units.stream().noneMatch(wanted::has))
                throw ApiException.invalidParameter(
                        throughput + " must specify " + String.join(", ", units) + " or both");
            Json.Obj merged = copy(table, owner + throughput);
            if (throughput.startsWith("Provisioned") && !merged.members().isEmpty())
                noteChange(merged, wanted, owner, nowMillis);
            for (String name : units) {
                if (!wanted.has(name)) continue;
                if (wanted.number(name, 0) == 0)
                    throw ApiException.invalidParameter(
                            "Requested "
                                    + name
                                    + " for "
                                    + throughput
                                    + " is outside of valid range");
                merged.put(name, wanted.number(name, 0));
            }
            changed = changed.withSetting(owner + throughput, merged);
        }
        return changed;
    }

    private static List<String> unitsOf(String throughput) {
        return switch (throughput) {
            case "ProvisionedThroughput" -> List.of("ReadCapacityUnits", "WriteCapacityUnits");
            case "OnDemandThroughput" -> List.of("MaxReadRequestUnits", "MaxWriteRequestUnits");
            default -> List.of("ReadUnitsPerSecond", "WriteUnitsPerSecond");
        };
    }

    private static void noteChange(
            Json.Obj provisioned, Input wanted, String owner, long nowMillis) {
        Input current = new Input(provisioned);
        List<String> units = unitsOf("ProvisionedThroughput");
        List<Integer> changes =
                units.stream()
                        .map(name -> Long.compare(wanted.number(name, 0), current.number(name, 0)))
                        .toList();
        String subject =
                owner.isEmpty() ? "table" : "index " + owner.substring(0, owner.length() - 1);
        if (changes.equals(List.of(0, 0)))
            throw ApiException.validation(
                    "The provisioned throughput for the "
                            + subject
                            + " will not change. The requested value equals the current value. "
                            + units.stream()
                                    .map(name ->
                                            "Current "
                                                    + name
                                                    + " provisioned for the "
                                                    + subject
                                                    + ": "
                                                    + current.number(name, 0)
                                                    + ". Requested "
                                                    + name
                                                    + ": "
                                                    + wanted.number(name, 0)
                                                    + ". ")
                                    .collect(Collectors.joining())
                            + "Refer to the Amazon DynamoDB Developer Guide for current limits and how to request higher limits.");
        if (changes.contains(1))
            provisioned.put("LastIncreaseDateTime", TableDescription.time(nowMillis));
        if (!changes.contains(-1)) return;
        boolean isSameDay =
                current.number("LastDecreaseDateTime", 0) / 86_400 == nowMillis / 86_400_000;
        provisioned
                .put(
                        "NumberOfDecreasesToday",
                        isSameDay ? current.number("NumberOfDecreasesToday", 0) + 1 : 1)
                .put("LastDecreaseDateTime", TableDescription.time(nowMillis));
    }

    static Json.Obj copy(TableDefinition table, String setting) {
        return new Json.Obj(
                new LinkedHashMap<>(
                        new Input(table.settings()).structure(setting).json().members()));
    }
}
