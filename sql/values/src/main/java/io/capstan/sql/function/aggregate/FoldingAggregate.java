package io.capstan.sql.function.aggregate;

import io.capstan.sql.function.AggregateState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionBody;
import io.capstan.sql.type.Values;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// An aggregate whose state is one value: the first row's, which `step` combines with each further
/// row. `finish` makes the result from the state and the number of rows.
///
/// @param isMergeable whether `step` is associative and commutative, and accepts a state as a row
public record FoldingAggregate<S>(
        Class<S> stateClass,
        BiFunction<S, Arguments, S> step,
        BiFunction<S, Long, Object> finish,
        boolean isMergeable)
        implements FunctionBody.Aggregate {
    public static <S> FoldingAggregate<S> of(
            Class<S> stateClass, BiFunction<S, Arguments, S> step) {
        return new FoldingAggregate<>(stateClass, step, (state, _) -> state, true);
    }

    FoldingAggregate<S> finishedBy(BiFunction<S, Long, Object> newFinish) {
        return new FoldingAggregate<>(stateClass, step, newFinish, isMergeable);
    }

    /// For a step whose rounding or overflow depends on the order of the rows.
    public FoldingAggregate<S> inRowOrder() {
        return new FoldingAggregate<>(stateClass, step, finish, false);
    }

    @Override
    public AggregateState start() {
        return new AggregateState() {
            private @Nullable S state;
            private long count;

            @Override
            public void add(Arguments row) {
                state = state == null ? stateClass.cast(row.value(0)) : step.apply(state, row);
                count++;
            }

            @Override
            public @Nullable Object result() {
                return state == null ? null : finish.apply(state, count);
            }

            @Override
            public boolean isMergeable() {
                return isMergeable;
            }

            @Override
            public @Nullable Object[] partial() {
                return new @Nullable Object[] {state, count};
            }

            @Override
            public void merge(Arguments partial) {
                if (partial.isNull(0)) return;
                add(partial);
                count += partial.int8(1) - 1;
            }

            @Override
            public long sizeBytes() {
                return AggregateState.super.sizeBytes() + Values.sizeBytes(state);
            }
        };
    }
}
