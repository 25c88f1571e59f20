package io.capstan.dynamo.api;

import io.capstan.dynamo.program.WriteResult;
import io.capstan.dynamo.request.Input;
import io.capstan.dynamo.store.Table;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.ValueJson;
import io.capstan.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adds up the capacity units and item collections of one request, for `ReturnConsumedCapacity` and
/// `ReturnItemCollectionMetrics`.
final class Consumption {
    static final int READ_UNIT_BYTES = 4096;

    /// `units` are by index id, with 0 for the table.
    private record Use(
            Table table, SortedMap<Integer, Double> units, Map<Item, Long> collections) {}

    private final String detail;
    private final boolean wantsCollections;
    private final Input request;
    private final Map<String, Use> uses = new LinkedHashMap<>();
    private @Nullable String transactionalMember;

    Consumption(Input request) {
        detail = request.text("ReturnConsumedCapacity", "NONE");
        this.request = request;
        wantsCollections =
                request.get("ReturnItemCollectionMetrics") instanceof Json.Str(String metrics)
                        && metrics.equals("SIZE");
    }

    /// Doubles all units, and repeats them as read or write units.
    Consumption transactional(boolean writes) {
        transactionalMember = writes ? "WriteCapacityUnits" : "ReadCapacityUnits";
        return this;
    }

    static double readUnits(long bytes, boolean isConsistent) {
        return Math.max(1, Math.ceilDiv(bytes, READ_UNIT_BYTES)) * (isConsistent ? 1 : 0.5);
    }

    void read(Table table, @Nullable Item item, boolean isConsistent) {
        if (!detail.equals("NONE"))
            add(table, 0, readUnits(item == null ? 0 : item.itemSize(), isConsistent));
    }

    void add(Table table, int indexId, double units) {
        use(table)
                .units()
                .merge(indexId, transactionalMember == null ? units : 2 * units, Double::sum);
    }

    void written(Table table, Item key, WriteResult.Applied applied) {
        if (!detail.equals("NONE"))
            applied.units().forEach((indexId, units) -> add(table, indexId, units));
        if (wantsCollections && table.rules().hasLocalIndexes())
            use(table)
                    .collections()
                    .put(table.rules().key().partitionKeyOf(key), applied.collectionBytes());
    }

    private Use use(Table table) {
        return uses.computeIfAbsent(
                table.name(), _ -> new Use(table, new TreeMap<>(), new LinkedHashMap<>()));
    }

    /// Adds what was asked for to the answer of a request with one table.
    Json.Obj reportOne(Json.Obj answer) {
        for (Use use : uses.values()) {
            if (!detail.equals("NONE")) answer.put("ConsumedCapacity", capacity(use));
            for (Json collection : collections(use))
                answer.put("ItemCollectionMetrics", collection);
        }
        return answer;
    }

    Json.Obj reportAll(Json.Obj answer) {
        if (!detail.equals("NONE"))
            answer.put(
                    "ConsumedCapacity",
                    Json.of(uses.values().stream().map(this::capacity).toList()));
        Json.Obj metrics = new Json.Obj();
        for (Use use : uses.values())
            if (!use.collections().isEmpty())
                metrics.put(label(use.table()), Json.of(collections(use)));
        return metrics.members().isEmpty() ? answer : answer.put("ItemCollectionMetrics", metrics);
    }

    /// The table's ARN if the request names it so, otherwise its name.
    private String label(Table table) {
        return labels(request)
                .filter(label -> label.startsWith("arn:") && label.endsWith("/" + table.name()))
                .findFirst()
                .orElse(table.name());
    }

    private static Stream<String> labels(Input request) {
        if (request.get("TableName") instanceof Json.Str(String label)) return Stream.of(label);
        return Stream.concat(
                request.structure("RequestItems").names().stream(),
                request.list("TransactItems").stream()
                        .flatMap(item ->
                                item instanceof Json.Obj actions
                                        ? actions.members().values().stream()
                                        : Stream.empty())
                        .flatMap(action ->
                                action instanceof Json.Obj members
                                        ? labels(new Input(members))
                                        : Stream.empty()));
    }

    private Json capacity(Use use) {
        double total = use.units().values().stream().mapToDouble(Double::doubleValue).sum();
        Json.Obj capacity = units(new Json.Obj().put("TableName", label(use.table())), total);
        if (!detail.equals("INDEXES")) return capacity;
        capacity.put("Table", units(new Json.Obj(), use.units().getOrDefault(0, 0.0)));
        use.units()
                .forEach((id, units) ->
                        use.table()
                                .rules()
                                .index(id)
                                .ifPresent(index -> {
                                    Json ofKind =
                                            capacity.members()
                                                    .computeIfAbsent(
                                                            index.isGlobal()
                                                                    ? "GlobalSecondaryIndexes"
                                                                    : "LocalSecondaryIndexes",
                                                            _ -> new Json.Obj());
                                    ((Json.Obj) ofKind)
                                            .put(index.name(), units(new Json.Obj(), units));
                                }));
        return capacity;
    }

    private Json.Obj units(Json.Obj into, double units) {
        into.put("CapacityUnits", decimal(units));
        return transactionalMember == null ? into : into.put(transactionalMember, decimal(units));
    }

    private static List<Json.Obj> collections(Use use) {
        return use.collections().entrySet().stream()
                .map(each -> {
                    long gigabytes = each.getValue() >> 30;
                    return new Json.Obj()
                            .put("ItemCollectionKey", ValueJson.ofItem(each.getKey()))
                            .put(
                                    "SizeEstimateRangeGB",
                                    Json.of(
                                            List.of(
                                                    decimal((double) gigabytes),
                                                    decimal(gigabytes + 1.0))));
                })
                .toList();
    }

    private static Json decimal(double number) {
        return new Json.Num(Double.toString(number));
    }
}
