package io.capstan.dynamo.expression;

import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.Numbers;
import io.capstan.dynamo.value.Value;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/// A part of an expression that has a value.
public sealed interface Operand
        permits Path,
                Operand.Constant,
                Operand.Size,
                Operand.IfNotExists,
                Operand.ListAppend,
                Operand.Arithmetic {
    /// The value for this item; null if it does not exist.
    @Nullable Value evaluate(Item item);

    /// The value in an update, where it must exist.
    default Value require(Item item) {
        Value value = evaluate(item);
        if (value == null)
            throw ApiException.validation(
                    "The provided expression refers to an attribute that does not exist in the item");
        return value;
    }

    static ApiException incorrectType() {
        return ApiException.validation(
                "An operand in the update expression has an incorrect data type");
    }

    record Constant(Value value) implements Operand {
        @Override
        public Value evaluate(Item item) {
            return value;
        }
    }

    record Size(Operand of) implements Operand {
        @Override
        public @Nullable Value evaluate(Item item) {
            return switch (of.evaluate(item)) {
                case Value.Text text -> Value.Decimal.of(text.text().length());
                case Value.Binary binary -> Value.Decimal.of(binary.size());
                case Value.ListOf list -> Value.Decimal.of(list.elements().size());
                case Value.SetOf set -> Value.Decimal.of(set.members().size());
                case Item map -> Value.Decimal.of(map.attributes().size());
                case Value.Decimal _, Value.Bool _, Value.Null _ -> null;
                case null -> null;
            };
        }
    }

    record IfNotExists(Path path, Operand otherwise) implements Operand {
        @Override
        public Value evaluate(Item item) {
            Value value = path.evaluate(item);
            return value != null ? value : otherwise.require(item);
        }
    }

    record ListAppend(Operand head, Operand tail) implements Operand {
        @Override
        public Value evaluate(Item item) {
            Value first = head.require(item);
            Value second = tail.require(item);
            if (!(first instanceof Value.ListOf left && second instanceof Value.ListOf right))
                throw incorrectType();
            // Nested calls could otherwise build a list of many times an item's size.
            if (left.size() + right.size() > 2 * Item.MAX_BYTES) throw Update.tooLarge();
            return left.followedBy(right);
        }
    }

    record Arithmetic(Operand left, boolean subtracts, Operand right) implements Operand {
        @Override
        public Value evaluate(Item item) {
            Value first = left.require(item);
            Value second = right.require(item);
            if (!(first instanceof Value.Decimal(BigDecimal a)
                    && second instanceof Value.Decimal(BigDecimal b))) throw incorrectType();
            return new Value.Decimal(Numbers.checked(subtracts ? a.subtract(b) : a.add(b)));
        }
    }
}
