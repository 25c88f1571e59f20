package io.capstan.dynamo.api;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireWriter;
import io.capstan.dynamo.expression.ItemCondition;
import io.capstan.dynamo.expression.Path;
import io.capstan.dynamo.partiql.KeySelection;
import io.capstan.dynamo.partiql.Statement;
import io.capstan.dynamo.request.Input;
import io.capstan.dynamo.store.Table;
import io.capstan.dynamo.table.KeySchema;
import io.capstan.dynamo.table.RowKeys;
import io.capstan.dynamo.table.RowKind;
import io.capstan.dynamo.table.SecondaryIndex;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.ValueJson;
import io.capstan.json.Json;
import io.capstan.json.JsonText;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Runs one page of a PartiQL `SELECT`: as queries if its condition names partitions, otherwise as
/// a scan.
record StatementSelect(Call call, Statement.Select select, Table table) {
    private static final int VERSION = 1;

    Promise<Json.Obj> run() {
        Input input = call.input();
        boolean isConsistent = input.flag("ConsistentRead");
        SecondaryIndex index =
                select.index() == null
                        ? null
                        : PagedRead.index(table, select.index(), isConsistent);
        Optional<List<KeyRange>> named = KeySelection.ranges(select.where(), table.rules(), index);
        KeySchema key = index == null ? table.rules().key() : index.key();
        checkOrder(key, named.isPresent());
        List<KeyRange> ascending =
                named.orElseGet(() ->
                        List.of(
                                RowKeys.segment(
                                        table.rules().slots(), RowKeys.indexId(index), 0, 1)));
        Deque<KeyRange> ranges =
                new ArrayDeque<>(isDescending(key.partition()) ? ascending.reversed() : ascending);
        Bytes[] after = {input.has("NextToken") ? position(input.text("NextToken")) : Bytes.EMPTY};
        while (!after[0].isEmpty() && !ranges.isEmpty() && !ranges.getFirst().contains(after[0]))
            ranges.removeFirst();
        PagedRead read =
                new PagedRead(
                        call.items(), table, index, isConsistent, index != null && fetches(index));
        return Promise.until(() ->
                        ranges.isEmpty()
                                ? Promise.of(true)
                                : read.read(
                                                ranges.removeFirst(),
                                                isDescending(key.sort()),
                                                after[0],
                                                input.number("Limit", Long.MAX_VALUE))
                                        .map(_ -> {
                                            after[0] = Bytes.EMPTY;
                                            return false;
                                        }))
                .map(_ -> answer(read, index));
    }

    private void checkOrder(KeySchema key, boolean namesPartitions) {
        if (select.order().isEmpty()) return;
        if (select.where().equals(ItemCondition.always()))
            throw ApiException.validation(
                    "Must have WHERE clause in the statement when using ORDER BY clause.");
        if (!namesPartitions)
            throw ApiException.validation(
                    "Must have at least one non-optional hash key condition in WHERE clause when using ORDER BY clause.");
        for (Statement.Order order : select.order())
            if (!key.names().contains(order.attribute()))
                throw ApiException.validation(
                        "Variable reference "
                                + order.attribute()
                                + " in ORDER BY clause must be part of the primary key");
        List<String> varying = KeySelection.varying(select.where(), key.attributes());
        List<String> asked =
                orderOf(key.attributes()).stream()
                        .map(Statement.Order::attribute)
                        .distinct()
                        .toList();
        if (asked.equals(varying.subList(0, asked.size()))) return;
        boolean lacksPartition =
                !asked.containsAll(KeySelection.varying(select.where(), key.partition()));
        throw ApiException.validation(
                lacksPartition
                        ? "Must have hash key in ORDER BY clause when more than one hash key condition specified in WHERE clause."
                        : "ORDER BY clause must name the key attributes in the order " + varying);
    }

    /// Without attributes that the condition fixes, since they order nothing.
    private List<Statement.Order> orderOf(List<KeySchema.Attribute> attributes) {
        if (select.order().isEmpty()) return List.of();
        List<String> varying = KeySelection.varying(select.where(), attributes);
        return select.order().stream()
                .filter(order -> varying.contains(order.attribute()))
                .toList();
    }

    private boolean isDescending(List<KeySchema.Attribute> attributes) {
        List<Boolean> directions =
                orderOf(attributes).stream().map(Statement.Order::isDescending).distinct().toList();
        if (directions.size() > 1)
            throw ApiException.validation(
                    "ORDER BY clause must have one direction for the hash key, and one for the range key");
        return directions.contains(true);
    }

    private boolean fetches(SecondaryIndex index) {
        List<String> selected =
                index.lacking(
                        select.columns().stream().map(Path::attribute).toList(),
                        table.rules().key());
        if (index.isGlobal() && !selected.isEmpty())
            throw ApiException.invalidParameter(
                    "Global secondary index " + index.name() + " does not project " + selected);
        return !index.isGlobal()
                && !(selected.isEmpty()
                        && index.lacking(select.where().attributes(), table.rules().key())
                                .isEmpty());
    }

    private Json.Obj answer(PagedRead read, @Nullable SecondaryIndex index) {
        UnaryOperator<Item> shown =
                index != null && select.columns().isEmpty()
                        ? item -> index.project(item, table.rules().key())
                        : select::project;
        Json.Obj answer =
                new Json.Obj()
                        .put(
                                "Items",
                                Json.of(
                                        read.found().stream()
                                                .filter(select.where()::holds)
                                                .map(shown)
                                                .map(ValueJson::ofItem)
                                                .toList()));
        read.lastKey()
                .ifPresent(last ->
                        answer.put("LastEvaluatedKey", ValueJson.ofItem(last))
                                .put(
                                        "NextToken",
                                        Base64.getEncoder()
                                                .encodeToString(
                                                        tokenPrefix()
                                                                .concat(read.rowOf(last))
                                                                .toArray())));
        Consumption consumption = new Consumption(call.input());
        read.chargeTo(consumption);
        return consumption.reportOne(answer);
    }

    /// A token continues only the statement that it came from.
    private Bytes tokenPrefix() {
        Json request =
                Json.of(
                        List.of(
                                call.input().require("Statement"),
                                Json.of(call.input().list("Parameters"))));
        return new WireWriter().u8(VERSION).raw(RowKeys.digest(JsonText.print(request))).take();
    }

    private Bytes position(String token) {
        Bytes bytes;
        try {
            bytes = Bytes.wrap(Base64.getDecoder().decode(token));
        } catch (IllegalArgumentException e) {
            throw ApiException.validation("Invalid NextToken");
        }
        Bytes prefix = tokenPrefix();
        if (!bytes.startsWith(prefix))
            throw ApiException.validation("NextToken does not match request");
        if (bytes.length() < prefix.length() + RowKind.PREFIX_BYTES)
            throw ApiException.validation("Invalid NextToken");
        return bytes.slice(prefix.length(), bytes.length());
    }
}
