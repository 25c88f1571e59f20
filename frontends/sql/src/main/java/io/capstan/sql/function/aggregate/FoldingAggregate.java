package io.capstan.sql.function.aggregate;

import io.capstan.sql.function.AggregateState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionBody;
import io.capstan.sql.type.Values;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// An aggregate whose state is one value: the first row's, which `step` combines with each further
/// row. `finish` makes the result from the state and the number of rows.
record FoldingAggregate<S>(
        Class<S> stateClass, BiFunction<S, Arguments, S> step, BiFunction<S, Long, Object> finish)
        implements FunctionBody.Aggregate {
    static <S> FoldingAggregate<S> of(Class<S> stateClass, BiFunction<S, Arguments, S> step) {
        return new FoldingAggregate<>(stateClass, step, (state, _) -> state);
    }

    FoldingAggregate<S> finishedBy(BiFunction<S, Long, Object> newFinish) {
        return new FoldingAggregate<>(stateClass, step, newFinish);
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
            public long sizeBytes() {
                return AggregateState.super.sizeBytes() + Values.sizeBytes(state);
            }
        };
    }
}
