package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.relation.Index;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.SpilledElements;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Enumerates the wanted values of the first columns of an index: every combination once, in the
/// order of the index.
final class KeyCombinations implements RowCursor {
    private final List<List<@Nullable Object>> choices = new ArrayList<>();
    private final int[] chosen;
    private final Execution execution;
    private boolean finished;

    KeyCombinations(Index index, List<KeyValues> columns, Execution execution) {
        this.execution = execution;
        this.chosen = new int[columns.size()];
        for (int i = 0; i < columns.size(); i++) {
            List<@Nullable Object> values = evaluate(columns.get(i));
            choices.add(index.parts().get(i).descending() ? values.reversed() : values);
            finished |= values.isEmpty();
        }
    }

    private List<@Nullable Object> evaluate(KeyValues column) {
        List<@Nullable Object> values = new ArrayList<>();
        switch (column) {
            case KeyValues.Null() -> values.add(null);
            case KeyValues.One(Expression expression) ->
                    Optional.ofNullable(expression.evaluate(execution)).ifPresent(values::add);
            case KeyValues.AnyOf(Expression array) -> {
                return sortedElements(array);
            }
        }
        return values;
    }

    private List<@Nullable Object> sortedElements(Expression array) {
        Set<Object> sorted = new TreeSet<>(Values.comparator(array.type().element()));
        if (array.evaluate(execution) instanceof ArrayValue value) {
            if (value.elements() instanceof SpilledElements spilled)
                return spilled.sorted(array.type().element());
            for (Object element : value.elements()) {
                execution.step();
                if (element != null) {
                    sorted.add(element);
                }
            }
        }
        return new ArrayList<>(sorted);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (finished) {
            return null;
        }
        execution.step();
        @Nullable Object[] key = new @Nullable Object[chosen.length];
        for (int i = 0; i < key.length; i++) {
            key[i] = choices.get(i).get(chosen[i]);
        }
        int column = chosen.length - 1;
        while (column >= 0 && ++chosen[column] == choices.get(column).size()) {
            chosen[column--] = 0;
        }
        finished = column < 0;
        return key;
    }
}
