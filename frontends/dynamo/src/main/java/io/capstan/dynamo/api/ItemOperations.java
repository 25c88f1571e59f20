package io.capstan.dynamo.api;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.access.Privilege;
import io.capstan.dynamo.compat.ReleasedWriteErrors;
import io.capstan.dynamo.expression.PathTree;
import io.capstan.dynamo.expression.Update;
import io.capstan.dynamo.program.ItemWrite;
import io.capstan.dynamo.program.WriteProgram;
import io.capstan.dynamo.program.WriteResult;
import io.capstan.dynamo.request.Expressions;
import io.capstan.dynamo.request.Input;
import io.capstan.dynamo.store.Table;
import io.capstan.dynamo.table.RowKeys;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.ErrorType;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.ValueJson;
import io.capstan.json.Json;

/// `GetItem`, `PutItem`, `UpdateItem` and `DeleteItem`.
final class ItemOperations {
    static final String CONDITION_FAILED = "The conditional request failed";

    private ItemOperations() {}

    static Promise<Json.Obj> get(Call call) {
        Input input = call.input();
        Item key = input.item("Key");
        Expressions expressions = Expressions.of(input, Expressions.Use.GET);
        boolean isConsistent = input.flag("ConsistentRead");
        return call.with(
                call.table(Privilege.READ),
                table ->
                        call.items()
                                .get(table, rowKey(table, key), isConsistent)
                                .map(item -> {
                                    Json.Obj answer = new Json.Obj();
                                    item.ifPresent(found ->
                                            answer.put(
                                                    "Item",
                                                    ValueJson.ofItem(expressions.project(found))));
                                    Consumption consumption = new Consumption(input);
                                    consumption.read(table, item.orElse(null), isConsistent);
                                    return consumption.reportOne(answer);
                                }));
    }

    static Bytes rowKey(Table table, Item key) {
        return RowKeys.item(table.rules(), table.rules().key().checked(key));
    }

    static Promise<Json.Obj> write(Call call, ItemWrite.Kind kind) {
        Input input = call.input();
        String returned = input.text("ReturnValues", "NONE");
        if (kind != ItemWrite.Kind.UPDATE
                && !returned.equals("NONE")
                && !returned.equals("ALL_OLD"))
            throw ApiException.validation("ReturnValues can only be ALL_OLD or NONE");
        ItemWrite write =
                writeOf(
                        input,
                        kind,
                        kind == ItemWrite.Kind.UPDATE
                                ? Expressions.Use.UPDATE
                                : Expressions.Use.WRITE);
        WriteProgram.Images images =
                new WriteProgram.Images(
                        returned.endsWith("OLD"), returned.endsWith("NEW"), wantsFailedItem(input));
        return call.with(
                call.writable(input.text("TableName"), write, !returned.equals("NONE")),
                table ->
                        call.items()
                                .write(table, write.checkedRowKey(table.rules()), write, images)
                                .map(result -> {
                                    WriteResult.Applied applied = applied(result, input);
                                    Json.Obj answer = new Json.Obj();
                                    Item attributes =
                                            returnedAttributes(returned, write.update(), applied);
                                    if (!attributes.isEmpty())
                                        answer.put("Attributes", ValueJson.ofItem(attributes));
                                    Consumption consumption = new Consumption(input);
                                    consumption.written(table, write.item(), applied);
                                    return consumption.reportOne(answer);
                                }));
    }

    static ItemWrite writeOf(Input input, ItemWrite.Kind kind, Expressions.Use use) {
        Item item = input.item(kind == ItemWrite.Kind.PUT ? "Item" : "Key");
        Expressions expressions = Expressions.of(input, use);
        return new ItemWrite(kind, item, expressions.update(), expressions.condition());
    }

    static boolean wantsFailedItem(Input input) {
        return input.text("ReturnValuesOnConditionCheckFailure", "NONE").equals("ALL_OLD");
    }

    /// Throws the error of a write that was not applied.
    static WriteResult.Applied applied(WriteResult result, Input input) {
        return switch (result) {
            case WriteResult.Applied applied -> applied;
            case WriteResult.Invalid(String message) ->
                    throw ApiException.validation(
                            input.has("AttributeUpdates")
                                            && ReleasedWriteErrors.isTypeMismatch(message)
                                    ? "Type mismatch for attribute to update"
                                    : message);
            case WriteResult.ConditionFailed failed -> {
                ApiException error =
                        new ApiException(ErrorType.CONDITIONAL_CHECK_FAILED, CONDITION_FAILED);
                throw failed.actual() == null || !wantsFailedItem(input)
                        ? error
                        : error.with("Item", ValueJson.ofItem(failed.actual()));
            }
        };
    }

    /// `returned` is a value of `ReturnValues`.
    static Item returnedAttributes(String returned, Update update, WriteResult.Applied applied) {
        Item image =
                returned.endsWith("OLD")
                        ? applied.before()
                        : returned.endsWith("NEW") ? applied.after() : null;
        if (image == null) return Item.EMPTY;
        if (returned.startsWith("ALL")) return image;
        return PathTree.of(update.paths(), "").project(image);
    }
}
