package io.capstan.sql.function;

import org.jspecify.annotations.Nullable;

/// Calculates one aggregate for one group or window frame.
public final class Accumulator {
    private final ResolvedCall call;
    private final FunctionContext context;
    private final AggregateState state;

    Accumulator(ResolvedCall call, FunctionContext context, AggregateState state) {
        this.call = call;
        this.context = context;
        this.state = state;
        state.begin(call, context);
    }

    /// Adds a row. The caller may reuse the array.
    public void add(@Nullable Object[] arguments) {
        if (!call.skips(arguments)) state.add(new Arguments(call, context, arguments));
    }

    /// Adds the rows of a [partial state][AggregateState#partial].
    public void merge(@Nullable Object[] partial) {
        state.merge(new Arguments(call, context, partial));
    }

    public @Nullable Object[] partial() {
        return state.partial();
    }

    /// The result for the rows so far. More rows may follow.
    public @Nullable Object result() {
        return state.result();
    }

    public long sizeBytes() {
        return state.sizeBytes();
    }
}
