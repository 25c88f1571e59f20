package io.capstan.dynamo.expression;

import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A document path: an attribute's name, then names of members and positions in lists.
public record Path(List<Step> steps) implements Operand {
    public sealed interface Step {}

    public record Member(String name) implements Step {}

    public record Element(int index) implements Step {}

    public static Path of(String attribute) {
        return new Path(List.of(new Member(attribute)));
    }

    public String attribute() {
        return ((Member) steps.getFirst()).name();
    }

    public boolean isNested() {
        return steps.size() > 1;
    }

    @Override
    public @Nullable Value evaluate(Item item) {
        Value value = item;
        for (Step step : steps) {
            value =
                    switch (step) {
                        case Member(String name) ->
                                value instanceof Item map ? map.get(name) : null;
                        case Element(int index) ->
                                value instanceof Value.ListOf(List<Value> list, _)
                                                && index < list.size()
                                        ? list.get(index)
                                        : null;
                    };
        }
        return value;
    }

    /// The form in DynamoDB's error messages: `[a, [0], b]`.
    @Override
    public String toString() {
        return steps.stream()
                .map(step ->
                        switch (step) {
                            case Member(String name) -> name;
                            case Element(int index) -> "[" + index + "]";
                        })
                .toList()
                .toString();
    }
}
