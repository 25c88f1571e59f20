package io.capstan.dynamo.api;

import io.capstan.client.Promise;
import io.capstan.core.access.Privilege;
import io.capstan.dynamo.expression.ItemCondition;
import io.capstan.dynamo.expression.Operator;
import io.capstan.dynamo.expression.Path;
import io.capstan.dynamo.partiql.KeySelection;
import io.capstan.dynamo.partiql.Statement;
import io.capstan.dynamo.partiql.StatementParser;
import io.capstan.dynamo.program.ItemWrite;
import io.capstan.dynamo.program.WriteProgram;
import io.capstan.dynamo.program.WriteResult;
import io.capstan.dynamo.request.Input;
import io.capstan.dynamo.request.ItemShapes;
import io.capstan.dynamo.request.Shape;
import io.capstan.dynamo.store.Table;
import io.capstan.dynamo.table.KeySchema;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.ErrorType;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.ValueJson;
import io.capstan.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// `ExecuteStatement`, `BatchExecuteStatement` and `ExecuteTransaction`. A statement that names one
/// item becomes an [ItemWrite].
final class StatementOperations {
    private static final String DUPLICATE = "Duplicate primary key exists in table";

    private StatementOperations() {}

    private static Statement parse(Input input) {
        return StatementParser.parse(input.text("Statement"), input.values("Parameters"));
    }

    private static String table(Call call, Statement statement) {
        boolean writes =
                !(statement instanceof Statement.Select || statement instanceof Statement.Exists);
        Shape.structure(Shape.required("TableName", ItemShapes.TABLE_NAME))
                .checked(new Json.Obj().put("TableName", statement.table()));
        if (writes) call.authorized(statement.table(), Privilege.WRITE);
        return call.authorized(statement.table(), Privilege.READ);
    }

    static Promise<Json.Obj> execute(Call call) {
        Statement statement = parse(call.input());
        return call.with(
                table(call, statement),
                table -> {
                    if (statement instanceof Statement.Select select)
                        return new StatementSelect(call, select, table).run();
                    Consumption consumption = new Consumption(call.input());
                    return write(call, call.input(), statement, table, consumption)
                            .map(item ->
                                    consumption.reportOne(
                                            new Json.Obj()
                                                    .put(
                                                            "Items",
                                                            Json.of(
                                                                    item.stream()
                                                                            .map(ValueJson::ofItem)
                                                                            .toList()))));
                });
    }

    /// Gives what `RETURNING` asks for.
    private static Promise<Optional<Item>> write(
            Call call, Input input, Statement statement, Table table, Consumption consumption) {
        if (statement instanceof Statement.Exists)
            throw ApiException.validation(
                    "EXISTS can only be used in ExecuteTransaction write requests.");
        ItemWrite write = writeOf(statement, table.rules().key());
        String returned = returned(statement);
        WriteProgram.Images images =
                new WriteProgram.Images(
                        returned.endsWith("OLD"),
                        returned.endsWith("NEW"),
                        ItemOperations.wantsFailedItem(input));
        return call.items()
                .write(table, write.checkedRowKey(table.rules()), write, images)
                .map(result -> {
                    if (statement instanceof Statement.Insert
                            && result instanceof WriteResult.ConditionFailed)
                        throw new ApiException(ErrorType.DUPLICATE_ITEM, DUPLICATE);
                    WriteResult.Applied applied = ItemOperations.applied(result, input);
                    consumption.written(table, write.item(), applied);
                    return Optional.of(
                                    ItemOperations.returnedAttributes(
                                            returned, write.update(), applied))
                            .filter(item -> !item.isEmpty());
                });
    }

    private static String returned(Statement statement) {
        return statement instanceof Statement.Change change
                ? change.returned()
                : statement instanceof Statement.Delete delete ? delete.returned() : "NONE";
    }

    /// An update needs its item to exist, an insert needs it not to, and a delete of an absent item
    /// succeeds.
    private static ItemWrite writeOf(Statement statement, KeySchema key) {
        ItemCondition exists =
                new ItemCondition.Comparison(Operator.EXISTS, Path.of(key.names().getFirst()));
        ItemCondition isAbsent = new ItemCondition.Not(exists);
        Function<KeySelection.OneItem, ItemCondition> matches =
                one -> new ItemCondition.All(List.of(exists, new ItemCondition.All(one.rest())));
        return switch (statement) {
            case Statement.Insert insert ->
                    new ItemWrite(ItemWrite.Kind.PUT, insert.item(), ItemWrite.NO_UPDATE, isAbsent);
            case Statement.Select select ->
                    ItemWrite.unconditional(
                            ItemWrite.Kind.CHECK,
                            KeySelection.oneItem(select.where(), key)
                                    .filter(_ -> select.index() == null)
                                    .orElseThrow(() ->
                                            ApiException.validation(
                                                    "Select statements within a batch or a transaction must specify the primary key in the where clause."))
                                    .key());
            case Statement.Change change -> {
                KeySelection.OneItem one = oneItem(change.where(), key);
                yield new ItemWrite(
                        ItemWrite.Kind.UPDATE, one.key(), change.update(), matches.apply(one));
            }
            case Statement.Exists check -> {
                KeySelection.OneItem one = oneItem(check.where(), key);
                yield new ItemWrite(
                        ItemWrite.Kind.CHECK, one.key(), ItemWrite.NO_UPDATE, matches.apply(one));
            }
            case Statement.Delete delete -> {
                KeySelection.OneItem one = oneItem(delete.where(), key);
                ItemCondition condition =
                        one.rest().isEmpty()
                                ? ItemCondition.always()
                                : new ItemCondition.Any(List.of(isAbsent, matches.apply(one)));
                yield new ItemWrite(
                        ItemWrite.Kind.DELETE, one.key(), ItemWrite.NO_UPDATE, condition);
            }
        };
    }

    private static KeySelection.OneItem oneItem(ItemCondition where, KeySchema key) {
        return KeySelection.oneItem(where, key)
                .orElseThrow(() ->
                        ApiException.validation(
                                "Where clause does not contain a mandatory equality on all key attributes"));
    }

    private static Optional<Item> selected(Statement statement, @Nullable Item item) {
        return statement instanceof Statement.Select select
                ? Optional.ofNullable(item).filter(select.where()::holds).map(select::project)
                : Optional.empty();
    }

    private static Json.Obj response(Optional<Item> item) {
        return item.map(found -> new Json.Obj().put("Item", ValueJson.ofItem(found)))
                .orElseGet(Json.Obj::new);
    }

    /// Each statement fails by itself.
    static Promise<Json.Obj> batch(Call call) {
        List<Input> inputs = call.input().structures("Statements");
        if (inputs.stream()
                        .map(input ->
                                input.text("Statement")
                                        .stripLeading()
                                        .regionMatches(true, 0, "SELECT", 0, 6))
                        .distinct()
                        .count()
                > 1)
            throw ApiException.validation(
                    "Read and write requests together in the same batch is not supported.");
        Consumption consumption = new Consumption(call.input());
        return Promise.all(
                        inputs,
                        input ->
                                Promise.from(() -> inBatch(call, input, consumption))
                                        .recover(
                                                ApiException.class,
                                                error -> Promise.of(batchError(error))))
                .map(responses ->
                        consumption.reportAll(new Json.Obj().put("Responses", Json.of(responses))));
    }

    private static Promise<Json.Obj> inBatch(Call call, Input input, Consumption consumption) {
        Statement statement = parse(input);
        return call.with(
                        table(call, statement),
                        table -> {
                            if (!(statement instanceof Statement.Select))
                                return write(call, input, statement, table, consumption);
                            boolean isConsistent = input.flag("ConsistentRead");
                            return call.items()
                                    .get(
                                            table,
                                            writeOf(statement, table.rules().key())
                                                    .checkedRowKey(table.rules()),
                                            isConsistent)
                                    .map(item -> {
                                        consumption.read(table, item.orElse(null), isConsistent);
                                        return selected(statement, item.orElse(null));
                                    });
                        })
                .map(StatementOperations::response)
                .recover(ApiException.class, error -> Promise.of(batchError(error)))
                .map(response -> response.put("TableName", statement.table()));
    }

    private static Json.Obj batchError(ApiException error) {
        String code =
                switch (error.type()) {
                    case CONDITIONAL_CHECK_FAILED -> "ConditionalCheckFailed";
                    case DUPLICATE_ITEM -> "DuplicateItem";
                    case RESOURCE_NOT_FOUND -> "ResourceNotFound";
                    case ACCESS_DENIED -> "AccessDenied";
                    case TRANSACTION_CONFLICT -> "TransactionConflict";
                    case THROTTLING, SERVICE_UNAVAILABLE -> "ThrottlingError";
                    case INTERNAL -> "InternalServerError";
                    default -> "ValidationError";
                };
        Json.Obj described = TransactionOperations.reason(code, error.text());
        described.members().putAll(error.details().members());
        return new Json.Obj().put("Error", described);
    }

    static Promise<Json.Obj> transaction(Call call) {
        List<Input> inputs = call.input().structures("TransactStatements");
        List<Statement> statements = inputs.stream().map(StatementOperations::parse).toList();
        long reads = statements.stream().filter(Statement.Select.class::isInstance).count();
        if (reads > 0 && reads < statements.size())
            throw ApiException.validation(
                    "ExecuteTransaction API does not support both read and write operations in the same request.");
        List<TransactionOperations.Action> actions =
                IntStream.range(0, inputs.size())
                        .mapToObj(i -> action(call, inputs.get(i), statements.get(i), i))
                        .toList();
        return TransactionOperations.run(call, actions, reads == 0)
                .map(committed ->
                        committed
                                .consumption()
                                .reportAll(
                                        new Json.Obj()
                                                .put(
                                                        "Responses",
                                                        Json.of(
                                                                IntStream.range(0, (int) reads)
                                                                        .mapToObj(i ->
                                                                                response(
                                                                                        selected(
                                                                                                statements
                                                                                                        .get(
                                                                                                                i),
                                                                                                committed
                                                                                                        .results()
                                                                                                        .get(
                                                                                                                i)
                                                                                                        .before())))
                                                                        .toList()))));
    }

    private static TransactionOperations.Action action(
            Call call, Input input, Statement statement, int position) {
        if (!returned(statement).equals("NONE"))
            throw ApiException.validation(
                    "Validation failed in TransactStatements["
                            + position
                            + "]: RETURNING clause is not supported in ExecuteTransaction.");
        return new TransactionOperations.Action(
                table(call, statement),
                table -> writeOf(statement, table.rules().key()),
                result ->
                        statement instanceof Statement.Insert
                                        && result instanceof WriteResult.ConditionFailed
                                ? TransactionOperations.reason("DuplicateItem", DUPLICATE)
                                : TransactionOperations.reason(result, input));
    }
}
