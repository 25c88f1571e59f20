package io.capstan.dynamo.api;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.access.Privilege;
import io.capstan.dynamo.program.ItemWrite;
import io.capstan.dynamo.program.WriteProgram;
import io.capstan.dynamo.program.WriteResult;
import io.capstan.dynamo.request.Expressions;
import io.capstan.dynamo.request.Input;
import io.capstan.dynamo.request.ItemShapes;
import io.capstan.dynamo.request.Shape;
import io.capstan.dynamo.store.Table;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.ErrorType;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.ValueJson;
import io.capstan.json.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// `BatchGetItem` and `BatchWriteItem`. All parts are checked before any is carried out.
///
/// A part that the cluster refuses comes back as unprocessed, unless it refuses all. One unknown
/// write makes the whole answer unknown.
final class BatchOperations {
    private static final int MAX_KEYS = 100;
    private static final int MAX_WRITES = 25;

    /// Items beyond this size of an answer are left unprocessed.
    private static final int MAX_ANSWER_BYTES = 16_000_000;

    /// One key or write. `label` is the table as the request names it.
    private record Part(String label, Table table, Bytes rowKey, Json source, ItemWrite write) {}

    private record Attempt<T>(Part part, @Nullable T result, @Nullable ApiException error) {}

    private BatchOperations() {}

    static Promise<Json.Obj> get(Call call) {
        Input requests = requests(call, "BatchGetItem");
        Map<String, Expressions> projections = new LinkedHashMap<>();
        Map<String, List<Json>> keys = new LinkedHashMap<>();
        for (String label : requests.names()) {
            keys.put(label, requests.structure(label).list("Keys"));
            if (requests.structure(label).list("Keys").size() > MAX_KEYS)
                throw ApiException.validation(
                        "1 validation error detected: Value at 'RequestItems."
                                + label
                                + ".member.Keys' failed to satisfy constraint: Member must have length less than or equal to 100");
            projections.put(label, Expressions.of(requests.structure(label), Expressions.Use.GET));
        }
        checkCount(keys, MAX_KEYS, "BatchGetItem");
        Predicate<Part> isConsistent =
                part -> requests.structure(part.label()).flag("ConsistentRead");
        return run(
                        call,
                        keys,
                        Privilege.READ,
                        key -> ItemWrite.unconditional(ItemWrite.Kind.CHECK, ValueJson.item(key)),
                        part ->
                                call.items()
                                        .get(part.table(), part.rowKey(), isConsistent.test(part)))
                .map(attempts -> {
                    Consumption consumption = new Consumption(call.input());
                    Map<String, List<Json>> found = new LinkedHashMap<>();
                    Map<String, List<Json>> left = new LinkedHashMap<>();
                    keys.keySet().forEach(label -> found.put(label, new ArrayList<>()));
                    long bytes = 0;
                    for (Attempt<Optional<Item>> attempt : attempts) {
                        String label = attempt.part().label();
                        Item item = attempt.result() == null ? null : attempt.result().orElse(null);
                        Item projected =
                                item == null
                                        ? Item.EMPTY
                                        : Objects.requireNonNull(projections.get(label))
                                                .project(item);
                        bytes += projected.itemSize();
                        if (attempt.error() != null || bytes > MAX_ANSWER_BYTES) {
                            add(left, label, attempt.part().source());
                            continue;
                        }
                        consumption.read(
                                attempt.part().table(), item, isConsistent.test(attempt.part()));
                        if (item != null) add(found, label, ValueJson.ofItem(projected));
                    }
                    Json.Obj unprocessed = new Json.Obj();
                    left.forEach((label, rest) ->
                            unprocessed.put(
                                    label,
                                    new Json.Obj(
                                                    new LinkedHashMap<>(
                                                            requests.structure(label)
                                                                    .json()
                                                                    .members()))
                                            .put("Keys", Json.of(rest))));
                    return consumption.reportAll(
                            new Json.Obj()
                                    .put("Responses", byTable(found))
                                    .put("UnprocessedKeys", unprocessed));
                });
    }

    static Promise<Json.Obj> write(Call call) {
        Input requests = requests(call, "BatchWriteItem");
        Map<String, List<Json>> writes = new LinkedHashMap<>();
        for (String label : requests.names()) {
            if (requests.list(label).isEmpty() || requests.list(label).size() > MAX_WRITES)
                throw ApiException.validation(
                        "1 validation error detected: Value '{"
                                + label
                                + "=["
                                + String.join(
                                        ", ",
                                        Collections.nCopies(
                                                Math.min(requests.list(label).size(), MAX_KEYS),
                                                "WriteRequest"))
                                + "]}' at 'requestItems' failed to satisfy constraint: Map value must satisfy constraint: [Member must have length less than or equal to 25, Member must have length greater than or equal to 1]");
            writes.put(label, requests.list(label));
        }
        checkCount(writes, MAX_WRITES, "BatchWriteItem");
        return run(
                        call,
                        writes,
                        Privilege.WRITE,
                        BatchOperations::writeOf,
                        part ->
                                call.items()
                                        .write(
                                                part.table(),
                                                part.rowKey(),
                                                part.write(),
                                                WriteProgram.Images.NONE)
                                        .map(result ->
                                                ItemOperations.applied(result, call.input())))
                .map(attempts -> {
                    Consumption consumption = new Consumption(call.input());
                    Map<String, List<Json>> left = new LinkedHashMap<>();
                    for (Attempt<WriteResult.Applied> attempt : attempts) {
                        if (attempt.result() == null)
                            add(left, attempt.part().label(), attempt.part().source());
                        else
                            consumption.written(
                                    attempt.part().table(),
                                    attempt.part().write().item(),
                                    attempt.result());
                    }
                    return consumption.reportAll(
                            new Json.Obj().put("UnprocessedItems", byTable(left)));
                });
    }

    private static ItemWrite writeOf(Json json) {
        Input request = new Input((Json.Obj) json);
        if (request.has("PutRequest") == request.has("DeleteRequest"))
            throw ApiException.validation(
                    "Supplied AttributeValue has more than one datatypes set, must contain exactly one of the supported datatypes");
        return request.has("PutRequest")
                ? ItemWrite.unconditional(
                        ItemWrite.Kind.PUT, request.structure("PutRequest").item("Item"))
                : ItemWrite.unconditional(
                        ItemWrite.Kind.DELETE, request.structure("DeleteRequest").item("Key"));
    }

    private static Input requests(Call call, String operation) {
        Input requests = call.input().structure("RequestItems");
        if (requests.names().isEmpty())
            throw ApiException.validation(
                    "The requestItems parameter is required for " + operation);
        for (String label : requests.names())
            Shape.structure(Shape.required("RequestItems", ItemShapes.TABLE_NAME))
                    .checked(new Json.Obj().put("RequestItems", label));
        return requests;
    }

    private static void checkCount(Map<String, List<Json>> parts, int limit, String operation) {
        if (parts.values().stream().mapToInt(List::size).sum() > limit)
            throw ApiException.validation(
                    "Too many items requested for the " + operation + " call");
    }

    private static <T> Promise<List<Attempt<T>>> run(
            Call call,
            Map<String, List<Json>> sources,
            Privilege privilege,
            Function<Json, ItemWrite> parser,
            Function<Part, Promise<T>> step) {
        List<String> labels = List.copyOf(sources.keySet());
        List<List<ItemWrite>> writes =
                sources.values().stream().map(each -> each.stream().map(parser).toList()).toList();
        return call.catalog()
                .with(
                        labels.stream().map(label -> call.authorized(label, privilege)).toList(),
                        tables -> {
                            List<Part> parts = new ArrayList<>();
                            for (int t = 0; t < tables.size(); t++) {
                                Iterator<Json> source =
                                        Objects.requireNonNull(sources.get(labels.get(t)))
                                                .iterator();
                                for (ItemWrite write : writes.get(t))
                                    parts.add(
                                            new Part(
                                                    labels.get(t),
                                                    tables.get(t),
                                                    rowKey(tables.get(t), write),
                                                    source.next(),
                                                    write));
                            }
                            if (parts.stream()
                                            .map(part ->
                                                    List.of(part.table().name(), part.rowKey()))
                                            .distinct()
                                            .count()
                                    < parts.size())
                                throw ApiException.validation(
                                        "Provided list of item keys contains duplicates");
                            return Promise.all(
                                            parts,
                                            part ->
                                                    Promise.from(() -> step.apply(part))
                                                            .map(result ->
                                                                    new Attempt<T>(
                                                                            part, result, null))
                                                            .recover(
                                                                    ApiException.class,
                                                                    error -> {
                                                                        if (error.type()
                                                                                == ErrorType
                                                                                        .INTERNAL)
                                                                            throw error;
                                                                        call.catalog()
                                                                                .forget(
                                                                                        part.table()
                                                                                                .name());
                                                                        return Promise.of(
                                                                                new Attempt<T>(
                                                                                        part, null,
                                                                                        error));
                                                                    }))
                                    .map(attempts -> {
                                        if (attempts.stream()
                                                .allMatch(attempt -> attempt.error() != null))
                                            throw Objects.requireNonNull(
                                                    attempts.getFirst().error());
                                        return attempts;
                                    });
                        });
    }

    /// Unlike `PutItem`, a batch has one message for every key that does not fit.
    private static Bytes rowKey(Table table, ItemWrite write) {
        table.rules().key().checked(write.item().only(table.rules().key().names()));
        return write.checkedRowKey(table.rules());
    }

    private static void add(Map<String, List<Json>> lists, String label, Json element) {
        lists.computeIfAbsent(label, _ -> new ArrayList<>()).add(element);
    }

    private static Json byTable(Map<String, List<Json>> lists) {
        Json.Obj object = new Json.Obj();
        lists.forEach((label, list) -> object.put(label, Json.of(list)));
        return object;
    }
}
