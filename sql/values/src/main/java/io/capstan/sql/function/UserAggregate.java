package io.capstan.sql.function;

import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.Values;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The body of a user's aggregate: it folds the rows with a transition function, and gives the
/// state to a final function. Each bound call has one of its own.
public final class UserAggregate implements FunctionBody.Aggregate, UserRoutine.Body {
    /// What CREATE AGGREGATE has said.
    ///
    /// @param stateOfArguments takes the aggregate's arguments, and its result is the state
    /// @param finishTakesArguments whether the final function gets a null for each argument
    public record Parts(
            FunctionDefinition stateOfArguments,
            FunctionDefinition transition,
            @Nullable FunctionDefinition finish,
            boolean finishTakesArguments,
            @Nullable String initialText) {}

    private record Resolved(
            SqlType state, ResolvedCall transition, @Nullable ResolvedCall finish) {}

    private final UserRoutine.Identity identity;
    private final Parts parts;
    private @Nullable Resolved resolved;

    public UserAggregate(UserRoutine.Identity identity, Parts parts) {
        this.identity = identity;
        this.parts = parts;
    }

    @Override
    public UserRoutine.Identity identity() {
        return identity;
    }

    @Override
    public AggregateState start() {
        return new State();
    }

    private Resolved resolve(List<SqlType> arguments) {
        if (resolved != null) return resolved;
        SqlType state = parts.stateOfArguments().resolve(arguments).orElseThrow().resultType();
        List<SqlType> all = Stream.concat(Stream.of(state), arguments.stream()).toList();
        FunctionDefinition finish = parts.finish();
        resolved =
                new Resolved(
                        state,
                        parts.transition().resolve(all).orElseThrow(),
                        finish == null
                                ? null
                                : finish.resolve(
                                                parts.finishTakesArguments() ? all : List.of(state))
                                        .orElseThrow());
        return resolved;
    }

    private final class State implements AggregateState {
        private @Nullable FunctionContext context;
        private @Nullable Object value;
        private boolean hasValue;

        @Override
        public void begin(ResolvedCall call, FunctionContext session) {
            context = session;
            SqlType state = resolve(call.argumentTypes()).state();
            String text = parts.initialText();
            hasValue = text != null;
            if (text != null) value = TextFormat.parse(state, text, session);
        }

        /// A strict function skips rows with nulls, and without an initial value starts with the
        /// first row's.
        @Override
        public void add(Arguments row) {
            ResolvedCall transition = Objects.requireNonNull(resolved).transition();
            if (transition.skips(row.all())) return;
            @Nullable Object[] arguments = new Object[row.count() + 1];
            arguments[0] = value;
            System.arraycopy(row.all(), 0, arguments, 1, row.count());
            value =
                    transition.isStrict() && !hasValue
                            ? row.value(0)
                            : transition.invoke(row.context(), arguments);
            hasValue = true;
        }

        @Override
        public @Nullable Object result() {
            ResolvedCall finish = Objects.requireNonNull(resolved).finish();
            if (finish == null) return value;
            @Nullable Object[] arguments = new Object[finish.argumentTypes().size()];
            arguments[0] = value;
            return finish.invoke(Objects.requireNonNull(context), arguments);
        }

        @Override
        public long sizeBytes() {
            return AggregateState.super.sizeBytes() + Values.sizeBytes(value);
        }
    }
}
