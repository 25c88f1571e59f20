package io.capstan.dynamo.partiql;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.dynamo.expression.ItemCondition;
import io.capstan.dynamo.expression.Operand;
import io.capstan.dynamo.expression.Operator;
import io.capstan.dynamo.expression.Path;
import io.capstan.dynamo.request.KeyCondition;
import io.capstan.dynamo.table.KeySchema;
import io.capstan.dynamo.table.SecondaryIndex;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the keys that a `WHERE` clause selects.
public final class KeySelection {
    /// The most partitions that a statement names. More are refused.
    private static final int MAX_PARTITIONS = 50;

    /// The one item that a condition names, and the rest of the condition.
    public record OneItem(Item key, List<ItemCondition> rest) {}

    private KeySelection() {}

    /// Empty unless the condition has an equality for every attribute of the key.
    public static Optional<OneItem> oneItem(ItemCondition where, KeySchema key) {
        SortedMap<String, Value> values = new TreeMap<>();
        List<ItemCondition> rest = new ArrayList<>();
        for (ItemCondition part : where.conjuncts()) {
            KeySchema.Attribute attribute =
                    key.attributes().stream()
                            .filter(each ->
                                    !values.containsKey(each.name())
                                            && candidates(part, each).size() == 1)
                            .findFirst()
                            .orElse(null);
            if (attribute == null) rest.add(part);
            else values.put(attribute.name(), candidates(part, attribute).getFirst());
        }
        return values.size() == key.attributes().size()
                ? Optional.of(new OneItem(new Item(values), rest))
                : Optional.empty();
    }

    /// The names of those attributes for which the condition allows more than one value.
    public static List<String> varying(ItemCondition where, List<KeySchema.Attribute> attributes) {
        return attributes.stream()
                .filter(each -> candidates(where, each).stream().distinct().count() != 1)
                .map(KeySchema.Attribute::name)
                .toList();
    }

    /// The values of which the attribute must have one for the condition to hold; empty if it does
    /// not say.
    private static List<Value> candidates(ItemCondition condition, KeySchema.Attribute attribute) {
        return switch (condition) {
            case ItemCondition.Not _ -> List.of();
            case ItemCondition.All all ->
                    all.parts().stream()
                            .map(part -> candidates(part, attribute))
                            .filter(values -> !values.isEmpty())
                            .findFirst()
                            .orElse(List.of());
            case ItemCondition.Any any -> {
                List<List<Value>> each =
                        any.parts().stream().map(part -> candidates(part, attribute)).toList();
                yield each.contains(List.<Value>of())
                        ? List.of()
                        : each.stream().flatMap(List::stream).toList();
            }
            case ItemCondition.Comparison comparison -> {
                if (comparison.operator() != Operator.EQ && comparison.operator() != Operator.IN)
                    yield List.of();
                yield constants(comparison, attribute);
            }
        };
    }

    /// What the comparison compares the attribute with; empty if it has another form.
    private static List<Value> constants(
            ItemCondition.Comparison comparison, KeySchema.Attribute attribute) {
        List<Operand> operands = comparison.operands();
        if (comparison.operator() == Operator.EQ && operands.getFirst() instanceof Operand.Constant)
            operands = operands.reversed();
        List<Operand> others = operands.subList(1, operands.size());
        if (!operands.getFirst().equals(Path.of(attribute.name()))
                || !others.stream().allMatch(Operand.Constant.class::isInstance)) return List.of();
        List<Value> values =
                others.stream().map(each -> ((Operand.Constant) each).value()).toList();
        if (values.stream().allMatch(value -> value.type() == attribute.type())) return values;
        throw ApiException.validation(
                "Key attribute's data type should match its data type in table's schema: Key "
                        + attribute.name());
    }

    /// The rows that can satisfy the condition: at most one range for each partition, by ascending
    /// partition key. Empty if it names no partitions, so that all must be scanned.
    public static Optional<List<KeyRange>> ranges(
            ItemCondition where, WriteRules rules, @Nullable SecondaryIndex index) {
        KeySchema key = index == null ? rules.key() : index.key();
        List<List<Value>> partitions = List.of(List.of());
        for (KeySchema.Attribute attribute : key.partition()) {
            List<Value> values = candidates(where, attribute).stream().distinct().sorted().toList();
            if (values.isEmpty()) return Optional.empty();
            if (partitions.size() * values.size() > MAX_PARTITIONS)
                throw ApiException.validation(
                        "Too many decomposed read operations for a given query.");
            List<List<Value>> longer = new ArrayList<>();
            for (List<Value> beginning : partitions)
                for (Value value : values)
                    longer.add(Stream.concat(beginning.stream(), Stream.of(value)).toList());
            partitions = longer;
        }
        return Optional.of(
                partitions.stream()
                        .flatMap(values -> new Partition(rules, index, values).rows(where).stream())
                        .toList());
    }

    /// One partition of a table or an index, with the values of its partition key.
    private static final class Partition {
        private final WriteRules rules;
        private final @Nullable SecondaryIndex index;
        private final KeySchema key;
        private final List<Value> values;
        private final Optional<KeyRange> whole;

        Partition(WriteRules rules, @Nullable SecondaryIndex index, List<Value> values) {
            this.rules = rules;
            this.index = index;
            this.key = index == null ? rules.key() : index.key();
            this.values = values;
            this.whole = range(List.of());
        }

        /// A range around all rows that can satisfy the condition; empty if none can.
        Optional<KeyRange> rows(ItemCondition condition) {
            return switch (condition) {
                case ItemCondition.Not _ -> whole;
                case ItemCondition.Comparison comparison -> compared(comparison);
                case ItemCondition.All all ->
                        all.parts().stream().map(this::rows).reduce(whole, Partition::overlap);
                case ItemCondition.Any any ->
                        any.parts().stream()
                                .flatMap(part -> rows(part).stream())
                                .reduce(Partition::span);
            };
        }

        private Optional<KeyRange> compared(ItemCondition.Comparison comparison) {
            for (int i = 0; i < values.size(); i++) {
                List<Value> allowed = candidates(comparison, key.partition().get(i));
                if (!allowed.isEmpty() && !allowed.contains(values.get(i))) return Optional.empty();
            }
            Operator operator = comparison.operator();
            if (key.sort().isEmpty()
                    || !(operator == Operator.IN || KeyCondition.isIndexable(operator)))
                return whole;
            KeySchema.Attribute sort = key.sort().getFirst();
            List<Value> bounds = constants(comparison, sort).stream().sorted().toList();
            if (bounds.isEmpty()) return whole;
            return range(
                    List.of(
                            operator == Operator.IN
                                    ? new ItemCondition.Comparison(
                                            Operator.BETWEEN,
                                            Path.of(sort.name()),
                                            new Operand.Constant(bounds.getFirst()),
                                            new Operand.Constant(bounds.getLast()))
                                    : comparison));
        }

        private Optional<KeyRange> range(List<ItemCondition> sortTerms) {
            List<ItemCondition> terms = new ArrayList<>(sortTerms);
            for (int i = 0; i < values.size(); i++)
                terms.add(
                        new ItemCondition.Comparison(
                                Operator.EQ,
                                Path.of(key.partition().get(i).name()),
                                new Operand.Constant(values.get(i))));
            return Optional.ofNullable(
                    new KeyCondition(new ItemCondition.All(terms), false).range(rules, index));
        }

        private static Optional<KeyRange> overlap(
                Optional<KeyRange> one, Optional<KeyRange> other) {
            if (one.isEmpty() || other.isEmpty()) return Optional.empty();
            Bytes from = Collections.max(List.of(one.get().from(), other.get().from()));
            Bytes until = Collections.min(List.of(one.get().until(), other.get().until()));
            return from.compareTo(until) < 0
                    ? Optional.of(new KeyRange(from, until))
                    : Optional.empty();
        }

        private static KeyRange span(KeyRange one, KeyRange other) {
            return new KeyRange(
                    Collections.min(List.of(one.from(), other.from())),
                    Collections.max(List.of(one.until(), other.until())));
        }
    }
}
