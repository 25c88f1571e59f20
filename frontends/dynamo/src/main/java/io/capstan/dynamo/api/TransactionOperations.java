package io.capstan.dynamo.api;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.access.Privilege;
import io.capstan.core.wire.WireWriter;
import io.capstan.dynamo.program.ItemWrite;
import io.capstan.dynamo.program.WriteResult;
import io.capstan.dynamo.request.Expressions;
import io.capstan.dynamo.request.Input;
import io.capstan.dynamo.store.ItemTransactions;
import io.capstan.dynamo.store.Table;
import io.capstan.dynamo.table.RowKeys;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.ErrorType;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.ValueJson;
import io.capstan.json.Json;
import io.capstan.json.JsonText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// `TransactWriteItems` and `TransactGetItems`, and the part of them that PartiQL shares.
final class TransactionOperations {
    /// The most bytes of items in a transaction. A larger one is refused.
    private static final int MAX_BYTES = 4 << 20;

    private static final List<String> KINDS = List.of("Put", "Update", "Delete", "ConditionCheck");

    /// One action. Its write may depend on the table's key. `reason` gives the cancellation reason
    /// for a result that is not applied.
    record Action(
            String table,
            Function<Table, ItemWrite> write,
            Function<WriteResult, Json.Obj> reason) {}

    record Committed(List<WriteResult.Applied> results, Consumption consumption) {}

    private TransactionOperations() {}

    static Promise<Json.Obj> write(Call call) {
        List<Action> actions =
                call.input().structures("TransactItems").stream()
                        .map(item -> action(call, item))
                        .toList();
        return run(call, actions, true)
                .map(committed -> committed.consumption().reportAll(new Json.Obj()));
    }

    private static Action action(Call call, Input item) {
        List<String> given = KINDS.stream().filter(item::has).toList();
        if (given.size() != 1)
            throw ApiException.validation(
                    "TransactItems can only contain one of Check, Put, Update or Delete");
        Input input = item.structure(given.getFirst());
        ItemWrite.Kind kind =
                item.has("ConditionCheck")
                        ? ItemWrite.Kind.CHECK
                        : ItemWrite.Kind.valueOf(given.getFirst().toUpperCase(Locale.ROOT));
        ItemWrite write =
                ItemOperations.writeOf(
                        input,
                        kind,
                        kind == ItemWrite.Kind.UPDATE
                                ? Expressions.Use.TRANSACT_UPDATE
                                : Expressions.Use.TRANSACT_WRITE);
        return new Action(
                call.writable(input.text("TableName"), write, false),
                _ -> write,
                result -> reason(result, input));
    }

    static Promise<Json.Obj> get(Call call) {
        List<Input> gets =
                call.input().structures("TransactItems").stream()
                        .map(item -> item.structure("Get"))
                        .toList();
        List<Expressions> projections =
                gets.stream()
                        .map(get -> Expressions.of(get, Expressions.Use.TRANSACT_GET))
                        .toList();
        List<Action> actions =
                gets.stream()
                        .map(get -> {
                            ItemWrite read =
                                    ItemWrite.unconditional(ItemWrite.Kind.CHECK, get.item("Key"));
                            return new Action(
                                    call.authorized(get.text("TableName"), Privilege.READ),
                                    _ -> read,
                                    result -> reason(result, get));
                        })
                        .toList();
        return run(call, actions, false)
                .map(committed -> {
                    List<Json> responses = new ArrayList<>();
                    for (WriteResult.Applied result : committed.results()) {
                        Item item =
                                result.before() == null
                                        ? Item.EMPTY
                                        : projections
                                                .get(responses.size())
                                                .project(result.before());
                        responses.add(
                                item.isEmpty()
                                        ? new Json.Obj()
                                        : new Json.Obj().put("Item", ValueJson.ofItem(item)));
                    }
                    return committed
                            .consumption()
                            .reportAll(new Json.Obj().put("Responses", Json.of(responses)));
                });
    }

    static Promise<Committed> run(Call call, List<Action> actions, boolean writes) {
        List<String> names = actions.stream().map(Action::table).distinct().toList();
        ItemTransactions transactions =
                new ItemTransactions(call.storage(), call.catalog(), call.backend().delivery());
        ItemTransactions.Token token = writes ? token(call) : null;
        return call.catalog()
                .with(
                        names,
                        tables -> {
                            List<ItemTransactions.Part> parts =
                                    parts(actions, name -> tables.get(names.indexOf(name)));
                            return transactions
                                    .run(parts, token)
                                    .recover(
                                            ApiException.class,
                                            error -> {
                                                if (error.type() != ErrorType.TRANSACTION_CONFLICT)
                                                    throw error;
                                                throw canceled(
                                                        Collections.nCopies(
                                                                parts.size(),
                                                                reason(
                                                                        "TransactionConflict",
                                                                        error.text())));
                                            })
                                    .map(ending -> {
                                        if (ending.isCanceled())
                                            throw canceled(actions, ending.results());
                                        return committed(
                                                call, parts, ending, writes && !ending.isReplay());
                                    });
                        });
    }

    /// A key that does not fit the table cancels the transaction; other faults reject the request.
    private static List<ItemTransactions.Part> parts(
            List<Action> actions, Function<String, Table> tables) {
        List<ItemTransactions.Part> parts = new ArrayList<>();
        List<Json.Obj> reasons = new ArrayList<>();
        long bytes = 0;
        for (Action action : actions) {
            Table table = tables.apply(action.table());
            ItemWrite write = action.write().apply(table);
            bytes += write.size();
            try {
                parts.add(
                        new ItemTransactions.Part(
                                table, write.checkedRowKey(table.rules()), write));
                reasons.add(none());
            } catch (ApiException e) {
                if (!e.isSchemaFault()) throw e;
                reasons.add(reason("ValidationError", e.text()));
            }
        }
        if (bytes > MAX_BYTES) throw tooLarge(bytes);
        if (parts.size() < actions.size()) throw canceled(reasons);
        if (parts.stream().distinct().count() < parts.size())
            throw ApiException.validation(
                    "Transaction request cannot include multiple operations on one item");
        return parts;
    }

    private static ApiException tooLarge(long bytes) {
        return ApiException.validation(
                "Transaction payload size cannot exceed 4MB. Payload Size: " + bytes);
    }

    private static Committed committed(
            Call call,
            List<ItemTransactions.Part> parts,
            ItemTransactions.Ending ending,
            boolean hasWritten) {
        Consumption consumption = new Consumption(call.input()).transactional(hasWritten);
        List<WriteResult.Applied> results =
                ending.results().stream().map(WriteResult.Applied.class::cast).toList();
        long readBytes = 0;
        for (int i = 0; i < parts.size(); i++) {
            Item before = results.get(i).before();
            if (hasWritten)
                consumption.written(
                        parts.get(i).table(), parts.get(i).write().item(), results.get(i));
            else consumption.read(parts.get(i).table(), before, true);
            if (!hasWritten && !ending.isReplay() && before != null) readBytes += before.itemSize();
        }
        if (readBytes > MAX_BYTES) throw tooLarge(readBytes);
        return new Committed(results, consumption);
    }

    /// Tokens of different users never meet.
    private static ItemTransactions.@Nullable Token token(Call call) {
        if (!call.input().has("ClientRequestToken")) return null;
        Bytes key =
                new WireWriter()
                        .text(call.user().name())
                        .text(call.input().text("ClientRequestToken"))
                        .take();
        Json actions =
                call.input()
                        .require(
                                call.input().has("TransactItems")
                                        ? "TransactItems"
                                        : "TransactStatements");
        return new ItemTransactions.Token(key, RowKeys.digest(JsonText.print(sorted(actions))));
    }

    /// A client may order the members differently when it repeats a request.
    private static Json sorted(Json json) {
        if (json instanceof Json.Arr(List<Json> elements))
            return Json.of(elements.stream().map(TransactionOperations::sorted).toList());
        if (!(json instanceof Json.Obj object)) return json;
        Json.Obj result = new Json.Obj(new TreeMap<>());
        object.members().forEach((name, value) -> result.put(name, sorted(value)));
        return result;
    }

    static Json.Obj reason(WriteResult result, Input input) {
        return switch (result) {
            case WriteResult.Applied _ -> none();
            case WriteResult.Invalid(String message) -> reason("ValidationError", message);
            case WriteResult.ConditionFailed failed -> {
                Json.Obj reason = reason("ConditionalCheckFailed", ItemOperations.CONDITION_FAILED);
                yield failed.actual() != null && ItemOperations.wantsFailedItem(input)
                        ? reason.put("Item", ValueJson.ofItem(failed.actual()))
                        : reason;
            }
        };
    }

    static Json.Obj reason(String code, String message) {
        return new Json.Obj().put("Code", code).put("Message", message);
    }

    private static Json.Obj none() {
        return new Json.Obj().put("Code", "None");
    }

    private static ApiException canceled(List<Action> actions, List<WriteResult> results) {
        return canceled(
                IntStream.range(0, actions.size())
                        .mapToObj(i -> actions.get(i).reason().apply(results.get(i)))
                        .toList());
    }

    private static ApiException canceled(List<Json.Obj> reasons) {
        List<String> codes =
                reasons.stream().map(reason -> new Input(reason).text("Code")).toList();
        return ApiException.canceled(codes).with("CancellationReasons", Json.of(reasons));
    }
}
