package io.capstan.dynamo.expression;

import io.capstan.dynamo.value.Item;
import java.util.ArrayList;
import java.util.List;

/// A condition on an item: of a write, of a filter, or on the keys of a query. An absent item has
/// no attributes.
public sealed interface ItemCondition {
    static ItemCondition always() {
        return new All(List.of());
    }

    boolean holds(Item item);

    /// The comparisons in it, from left to right.
    default List<Comparison> comparisons() {
        return switch (this) {
            case Comparison comparison -> List.of(comparison);
            case Not not -> not.negated().comparisons();
            case All all ->
                    all.parts().stream().flatMap(part -> part.comparisons().stream()).toList();
            case Any any ->
                    any.parts().stream().flatMap(part -> part.comparisons().stream()).toList();
        };
    }

    /// The conditions that `AND` joins at the top.
    default List<ItemCondition> conjuncts() {
        return this instanceof All all
                ? all.parts().stream().flatMap(part -> part.conjuncts().stream()).toList()
                : List.of(this);
    }

    /// The names of the attributes that it reads.
    default List<String> attributes() {
        List<String> names = new ArrayList<>();
        for (Comparison comparison : comparisons()) {
            for (Operand operand : comparison.operands()) {
                while (operand instanceof Operand.Size size) operand = size.of();
                if (operand instanceof Path path) names.add(path.attribute());
            }
        }
        return names;
    }

    record Comparison(Operator operator, List<Operand> operands) implements ItemCondition {
        public Comparison(Operator operator, Operand... operands) {
            this(operator, List.of(operands));
        }

        @Override
        public boolean holds(Item item) {
            return operator.holds(operands, item);
        }
    }

    record Not(ItemCondition negated) implements ItemCondition {
        @Override
        public boolean holds(Item item) {
            return !negated.holds(item);
        }
    }

    record All(List<ItemCondition> parts) implements ItemCondition {
        @Override
        public boolean holds(Item item) {
            for (ItemCondition part : parts) if (!part.holds(item)) return false;
            return true;
        }
    }

    record Any(List<ItemCondition> parts) implements ItemCondition {
        @Override
        public boolean holds(Item item) {
            for (ItemCondition part : parts) if (part.holds(item)) return true;
            return false;
        }
    }
}
