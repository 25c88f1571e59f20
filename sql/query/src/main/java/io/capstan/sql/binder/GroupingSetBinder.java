package io.capstan.sql.binder;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.SelectItem;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Binds a GROUP BY with ROLLUP, CUBE or GROUPING SETS, and expands it to a list of sets.
///
/// A set that leaves out a key shows it as null, so every key needs a slot that can be cleared. A
/// column has one. Any other key gets one here, before the select list is bound, and from then on
/// an equal expression means that slot.
final class GroupingSetBinder {
    /// As in PostgreSQL. More fail with 54001.
    private static final int MAX_SETS = 4096;

    /// As in PostgreSQL. More fail with 54011.
    private static final int MAX_CUBE_ELEMENTS = 12;

    private final ExpressionBinder binder;
    private final Query.Select select;
    private final List<Expression> keys = new ArrayList<>();
    private final List<Compute.Output> computedKeys = new ArrayList<>();

    private final List<Item> items = new ArrayList<>();

    /// The number of each item's key, by the item's position in the text.
    private final Map<Expr, Integer> keyOfItem = new LinkedHashMap<>();

    /// The keys that name an output, by its index.
    private final Map<Integer, Expression> keyOfOutput = new LinkedHashMap<>();

    /// The number of the key that a copy has its value from, by the number of the copy.
    private final Map<Integer, Integer> originalOfCopy = new TreeMap<>();

    private List<BitSet> sets = List.of();

    GroupingSetBinder(ExpressionBinder binder, Query.Select select) {
        this.binder = binder.in(Clause.GROUP_BY);
        this.select = select;
        bindKeys();
    }

    static boolean isNeededFor(Query.Select select) {
        return select.groupBy().stream().anyMatch(Expr.GroupingSet.class::isInstance);
    }

    /// Each has the indexes of its keys. They are known after [#addKeysTo].
    List<BitSet> sets() {
        return sets;
    }

    /// The set as GROUPING sees it. Of a key and its copies, that means the first in GROUP BY.
    BitSet forGroupingCalls(BitSet set) {
        var seen = (BitSet) set.clone();
        for (Item item : items.reversed()) {
            int key = Objects.requireNonNull(keyOfItem.get(item.written()));
            seen.set(originalOfCopy.getOrDefault(key, key), set.get(key));
        }
        return seen;
    }

    /// A key comes after those that it is computed from.
    List<Compute.Output> computedKeys() {
        return computedKeys;
    }

    /// Makes the keys entries of the list, and returns their indexes.
    List<Integer> addKeysTo(TargetList targets) {
        for (int i = 0; i < targets.entries().size(); i++)
            targets.replace(
                    i, keyOfOutput.getOrDefault(i, binder.calls().asGroupKey(targets.value(i))));
        separateOutputs(targets);
        sets = product(select.groupBy());
        List<Integer> indexes = new ArrayList<>();
        for (Expression key : keys) {
            indexes.add(targets.entries().size());
            targets.entries().add(new NamedValue("key", key, SqlException.NO_POSITION));
        }
        return indexes;
    }

    /// Two outputs with one value are two keys if GROUP BY names both. The first keeps the slot
    /// that equal expressions mean, and each other one gets a copy.
    private void separateOutputs(TargetList targets) {
        Map<Integer, SortedMap<Integer, List<Item>>> byKeyAndOutput = new TreeMap<>();
        List<Expression> outputs = NamedValue.values(targets.entries());
        for (Item item : items) {
            int key = Objects.requireNonNull(keyOfItem.get(item.written()));
            int output = item.output() >= 0 ? item.output() : indexOf(outputs, keys.get(key));
            byKeyAndOutput
                    .computeIfAbsent(key, _ -> new TreeMap<>())
                    .computeIfAbsent(output, _ -> new ArrayList<>())
                    .add(item);
        }
        byKeyAndOutput.forEach((key, byOutput) ->
                byOutput.tailMap(byOutput.firstKey() + 1)
                        .forEach((output, naming) -> {
                            computedKeys.add(
                                    new Compute.Output(
                                            keys.get(key), binder.state().slots.allocate()));
                            originalOfCopy.put(keys.size(), key);
                            naming.forEach(item -> keyOfItem.put(item.written(), keys.size()));
                            keys.add(slotOf(computedKeys.getLast(), naming.getFirst()));
                            targets.replace(output, keys.getLast());
                        }));
    }

    /// The size of the list if it lacks the expression.
    private static int indexOf(List<Expression> list, Expression wanted) {
        return IntStream.range(0, list.size())
                .filter(i -> Expressions.same(list.get(i), wanted))
                .findFirst()
                .orElse(list.size());
    }

    /// An item of GROUP BY and what it means. `output` is -1 unless it names one.
    private record Item(Expr written, Expr meant, int output) {
        int size() {
            int[] nodes = {0};
            Exprs.forEach(meant, _ -> nodes[0]++);
            return nodes[0];
        }
    }

    /// Small keys come first, so that `(a + b) * 2` finds the key `a + b` in itself.
    private void bindKeys() {
        List<SelectItem> outputs = outputs();
        for (Expr item : select.groupBy())
            leaves(item).forEach(leaf -> items.add(resolve(leaf, outputs)));
        SelectListBinder.checkLength(items.size());
        items.sort(Comparator.comparingInt(Item::size));
        for (Item item : items) {
            Expression key = inSlot(item);
            int number = indexOf(keys, key);
            if (number == keys.size()) keys.add(key);
            keyOfItem.put(item.written(), number);
            if (item.output() >= 0) keyOfOutput.put(item.output(), key);
        }
    }

    private Expression inSlot(Item item) {
        Expression known = keyOfOutput.get(item.output());
        if (known != null) return known;
        Expression value = binder.coercions().groupable(binder.operand(item.meant()));
        if (value instanceof SlotValue column && binder.calls().isOwn(column)) return value;
        for (Compute.Output earlier : computedKeys)
            if (Expressions.same(earlier.value(), value)) return slotOf(earlier, item);
        computedKeys.add(new Compute.Output(value, binder.state().slots.allocate()));
        SlotValue slot = slotOf(computedKeys.getLast(), item);
        if (!(value instanceof Constant)) binder.calls().addGroupKey(value, slot);
        return slot;
    }

    private SlotValue slotOf(Compute.Output key, Item item) {
        return binder.state()
                .computedValue(
                        key.slot(),
                        key.value().type(),
                        key.value().sql(),
                        Exprs.start(item.written()));
    }

    /// The select list, with a named item for each column of a star.
    private List<SelectItem> outputs() {
        List<SelectItem> outputs = new ArrayList<>();
        for (SelectItem item : select.items()) {
            if (item.expr() instanceof Expr.Star star) {
                for (NamedValue column : new SelectListBinder(binder).bind(List.of(item))) {
                    List<String> table =
                            column.value() instanceof SlotValue slot && slot.table() != null
                                    ? List.of(slot.table())
                                    : star.qualifier();
                    outputs.add(
                            new SelectItem(
                                    new Expr.ColumnRef(
                                            table, column.name(), SqlException.NO_POSITION),
                                    column.name(),
                                    star.position()));
                }
            } else
                outputs.add(
                        new SelectItem(
                                item.expr(),
                                item.alias() == null ? ColumnNames.of(item.expr()) : item.alias(),
                                item.position()));
        }
        return outputs;
    }

    private Item resolve(Expr item, List<SelectItem> outputs) {
        int output = TargetList.byNumber(item, Clause.GROUP_BY, outputs.size()).orElse(-1);
        if (item instanceof Expr.ColumnRef(List<String> qualifier, String name, _)
                && qualifier.isEmpty()
                && binder.scope().names().columns().stream()
                        .noneMatch(column -> column.name().equals(name)))
            output = outputs.stream().map(SelectItem::alias).toList().indexOf(name);
        return new Item(item, output < 0 ? item : outputs.get(output).expr(), output);
    }

    private static Stream<Expr> leaves(Expr item) {
        return item instanceof Expr.GroupingSet || item instanceof Expr.Row
                ? Exprs.children(item).stream().flatMap(GroupingSetBinder::leaves)
                : Stream.of(item);
    }

    private BitSet keysOf(Expr unit) {
        var numbers = new BitSet();
        leaves(unit).forEach(leaf -> numbers.set(Objects.requireNonNull(keyOfItem.get(leaf))));
        return numbers;
    }

    private List<BitSet> expand(Expr item) {
        if (!(item
                instanceof
                Expr.GroupingSet(Expr.GroupingKind kind, List<Expr> elements, int position)))
            return List.of(keysOf(item));
        return switch (kind) {
            case DISTINCT -> product(elements).stream().distinct().toList();
            case SETS -> {
                List<BitSet> all = new ArrayList<>();
                for (Expr element : elements) {
                    all.addAll(expand(element));
                    requireFew(all.size());
                }
                yield all;
            }
            case ROLLUP -> {
                List<BitSet> prefixes = new ArrayList<>(List.of(new BitSet()));
                for (Expr element : elements)
                    prefixes.add(union(prefixes.getLast(), keysOf(element)));
                yield prefixes.reversed();
            }
            case CUBE -> {
                if (elements.size() > MAX_CUBE_ELEMENTS)
                    throw SqlErrors.of(
                                    SqlState.TOO_MANY_COLUMNS,
                                    "CUBE is limited to %s elements",
                                    MAX_CUBE_ELEMENTS)
                            .at(position);
                List<BitSet> subsets = List.of(new BitSet());
                for (Expr element : elements)
                    subsets = product(subsets, List.of(keysOf(element), new BitSet()));
                yield subsets;
            }
        };
    }

    private List<BitSet> product(List<Expr> items) {
        List<BitSet> all = List.of(new BitSet());
        for (Expr item : items) all = product(all, expand(item));
        return all;
    }

    private static List<BitSet> product(List<BitSet> left, List<BitSet> right) {
        requireFew((long) left.size() * right.size());
        return left.stream()
                .flatMap(first -> right.stream().map(second -> union(first, second)))
                .toList();
    }

    private static BitSet union(BitSet first, BitSet second) {
        var both = (BitSet) first.clone();
        both.or(second);
        return both;
    }

    private static void requireFew(long count) {
        if (count > MAX_SETS)
            throw SqlErrors.of(
                    SqlState.STATEMENT_TOO_COMPLEX,
                    "too many grouping sets present (maximum %s)",
                    MAX_SETS);
    }
}
