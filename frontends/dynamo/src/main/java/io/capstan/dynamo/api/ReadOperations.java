package io.capstan.dynamo.api;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.access.Privilege;
import io.capstan.core.shard.KeyRange;
import io.capstan.dynamo.request.Expressions;
import io.capstan.dynamo.request.Input;
import io.capstan.dynamo.request.KeyCondition;
import io.capstan.dynamo.store.Table;
import io.capstan.dynamo.table.RowKeys;
import io.capstan.dynamo.table.SecondaryIndex;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.ValueJson;
import io.capstan.json.Json;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// `Query` and `Scan`.
final class ReadOperations {
    private final Call call;
    private final Input input;
    private final Expressions expressions;
    private final boolean isQuery;
    private final @Nullable Item startKey;

    private ReadOperations(Call call, boolean isQuery) {
        this.call = call;
        this.input = call.input();
        this.isQuery = isQuery;
        this.expressions =
                Expressions.of(input, isQuery ? Expressions.Use.QUERY : Expressions.Use.SCAN);
        this.startKey = startKey(input);
        checkSelect();
    }

    static Promise<Json.Obj> query(Call call) {
        Input input = call.input();
        if (!input.has("KeyConditions") && !input.has("KeyConditionExpression"))
            throw ApiException.validation(
                    "Either the KeyConditions or KeyConditionExpression parameter must be specified in the request.");
        ReadOperations read = new ReadOperations(call, true);
        KeyCondition keys =
                new KeyCondition(read.expressions.keyCondition(), input.has("KeyConditions"));
        return call.with(call.table(Privilege.READ), table -> read.query(table, keys));
    }

    private Promise<Json.Obj> query(Table table, KeyCondition keys) {
        SecondaryIndex index = index(table);
        KeyRange range = keys.range(table.rules(), index);
        for (String name : expressions.condition().attributes())
            if ((index == null ? table.rules().key() : index.key()).names().contains(name))
                throw ApiException.validation(
                        (input.has("QueryFilter") ? "QueryFilter" : "Filter Expression")
                                + " can only contain non-primary key attributes: Primary key attribute: "
                                + name);
        PagedRead read = pagedRead(table, index);
        Bytes after = startKey == null ? Bytes.EMPTY : read.rowOfStartKey(startKey);
        if (startKey != null && !after.startsWith(keys.partition(table.rules(), index)))
            throw ApiException.validation(
                    "The provided starting key is outside query boundaries based on provided conditions");
        if (startKey != null && (range == null || !range.contains(after)))
            throw ApiException.validation(
                    "The provided starting key does not match the range key predicate");
        boolean isBackward = input.has("ScanIndexForward") && !input.flag("ScanIndexForward");
        return (range == null ? Promise.done() : read.read(range, isBackward, after, limit()))
                .then(_ -> answerOffLoopIfLarge(table, index, read));
    }

    static Promise<Json.Obj> scan(Call call) {
        Input input = call.input();
        long segment = input.number("Segment", 0);
        long total = input.number("TotalSegments", 1);
        if (input.has("Segment") && !input.has("TotalSegments"))
            throw ApiException.validation(
                    "The TotalSegments parameter is required but was not present in the request when Segment parameter is present");
        if (input.has("TotalSegments") && !input.has("Segment"))
            throw ApiException.validation(
                    "The Segment parameter is required but was not present in the request when parameter TotalSegments is present");
        if (segment >= total)
            throw ApiException.validation(
                    "The Segment parameter is zero-based and must be less than parameter TotalSegments: Segment: "
                            + segment
                            + " is not less than TotalSegments: "
                            + total);
        ReadOperations read = new ReadOperations(call, false);
        return call.with(call.table(Privilege.READ), table -> read.scan(table, segment, total));
    }

    private Promise<Json.Obj> scan(Table table, long segment, long total) {
        SecondaryIndex index = index(table);
        PagedRead read = pagedRead(table, index);
        KeyRange range =
                RowKeys.segment(table.rules().slots(), RowKeys.indexId(index), segment, total);
        Bytes after = startKey == null ? Bytes.EMPTY : read.rowOfStartKey(startKey);
        if (startKey != null && !range.contains(after))
            throw ApiException.validation(
                    "The provided starting key is invalid: Invalid ExclusiveStartKey. Please use ExclusiveStartKey with correct Segment. TotalSegments: "
                            + total
                            + " Segment: "
                            + segment);
        return read.read(range, false, after, limit())
                .then(_ -> answerOffLoopIfLarge(table, index, read));
    }

    private static @Nullable Item startKey(Input input) {
        try {
            return input.has("ExclusiveStartKey") ? input.item("ExclusiveStartKey") : null;
        } catch (ApiException e) {
            throw new ApiException(e.type(), "The provided starting key is invalid: " + e.text());
        }
    }

    private long limit() {
        return input.number("Limit", Long.MAX_VALUE);
    }

    private String select() {
        return input.text(
                "Select",
                expressions.projection() != null
                        ? "SPECIFIC_ATTRIBUTES"
                        : input.has("IndexName") ? "ALL_PROJECTED_ATTRIBUTES" : "ALL_ATTRIBUTES");
    }

    private void checkSelect() {
        boolean isSpecific = select().equals("SPECIFIC_ATTRIBUTES");
        if (isSpecific && expressions.projection() == null)
            throw ApiException.validation(
                    "Must specify the AttributesToGet or ProjectionExpression when choosing to get SPECIFIC_ATTRIBUTES");
        if (!isSpecific && expressions.projection() != null)
            throw ApiException.validation(
                    "Cannot specify the "
                            + (input.has("AttributesToGet")
                                    ? "AttributesToGet"
                                    : "ProjectionExpression")
                            + " when choosing to get "
                            + (select().equals("COUNT") ? "only the Count" : select()));
        if (select().equals("ALL_PROJECTED_ATTRIBUTES") && !input.has("IndexName"))
            throw ApiException.validation(
                    "ALL_PROJECTED_ATTRIBUTES can be used only when "
                            + (isQuery ? "Querying" : "Scanning")
                            + " using an IndexName");
    }

    private @Nullable SecondaryIndex index(Table table) {
        return input.has("IndexName")
                ? PagedRead.index(table, input.text("IndexName"), input.flag("ConsistentRead"))
                : null;
    }

    /// A local index fetches the attributes that it lacks; a global one cannot.
    private PagedRead pagedRead(Table table, @Nullable SecondaryIndex index) {
        boolean fetches = false;
        if (index != null && index.projection() != SecondaryIndex.ProjectionType.ALL) {
            List<String> selected =
                    index.lacking(
                            expressions.projection() == null
                                    ? List.of()
                                    : expressions.projection().attributes(),
                            table.rules().key());
            List<String> filtered =
                    index.lacking(expressions.condition().attributes(), table.rules().key());
            if (index.isGlobal()) checkProjected(index, selected, filtered);
            fetches =
                    !index.isGlobal()
                            && (select().equals("ALL_ATTRIBUTES")
                                    || !selected.isEmpty()
                                    || !filtered.isEmpty());
        }
        return new PagedRead(call.items(), table, index, input.flag("ConsistentRead"), fetches);
    }

    private void checkProjected(
            SecondaryIndex index, List<String> selected, List<String> filtered) {
        if (select().equals("ALL_ATTRIBUTES"))
            throw ApiException.invalidParameter(
                    "Select type ALL_ATTRIBUTES is not supported for global secondary index "
                            + index.name()
                            + " because its projection type is not ALL");
        if (!selected.isEmpty())
            throw ApiException.invalidParameter(
                    "Global secondary index " + index.name() + " does not project " + selected);
        if (isQuery && !filtered.isEmpty())
            throw ApiException.invalidParameter(
                    "Secondary index "
                            + index.name()
                            + " does not project one or more filter attributes: "
                            + filtered);
    }

    private Promise<Json.Obj> answerOffLoopIfLarge(
            Table table, @Nullable SecondaryIndex index, PagedRead read) {
        return read.isLarge()
                ? call.backend().node().loop().offload(() -> answer(table, index, read))
                : Promise.of(answer(table, index, read));
    }

    private Json.Obj answer(Table table, @Nullable SecondaryIndex index, PagedRead read) {
        List<Item> matching = read.found().stream().filter(expressions.condition()::holds).toList();
        UnaryOperator<Item> shown =
                index != null && select().equals("ALL_PROJECTED_ATTRIBUTES")
                        ? item -> index.project(item, table.rules().key())
                        : expressions::project;
        Json.Obj answer = new Json.Obj();
        if (!select().equals("COUNT"))
            answer.put(
                    "Items", Json.of(matching.stream().map(shown).map(ValueJson::ofItem).toList()));
        answer.put("Count", matching.size()).put("ScannedCount", read.found().size());
        read.lastKey().ifPresent(key -> answer.put("LastEvaluatedKey", ValueJson.ofItem(key)));
        Consumption consumption = new Consumption(input);
        read.chargeTo(consumption);
        return consumption.reportOne(answer);
    }
}
