package io.capstan.checker.linearizability;

import io.capstan.checker.history.History;
import io.capstan.checker.history.OperationSpan;
import io.capstan.checker.history.RegisterOperationKind;
import io.capstan.checker.history.Value;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The operations of a counter-example as a [SequentialModel], to say why each of their orders
/// fails.
record RegisterModel(History history, KeyHistory part) implements SequentialModel<Integer> {
    /// If the search needs more steps or memory, the orders are not listed.
    private static final long MAX_STEPS = 200_000;

    private static final long MAX_BYTES = 16 << 20;

    List<String> failedOrders() {
        List<OperationSpan> spans =
                IntStream.range(0, part.size()).mapToObj(i -> history.span(part.row[i])).toList();
        CheckLimits limits = new CheckLimits(MAX_STEPS, MAX_BYTES, Cancellation.never());
        return ModelSearch.check(spans, this, limits) instanceof ModelSearch.NotLinearizable found
                ? found.orders()
                : List.of("These operations have too many orders to list.");
    }

    @Override
    public Integer initial() {
        return part.initial;
    }

    @Override
    public @Nullable Integer apply(Integer state, int operation) {
        boolean possible =
                part.kind[operation] == RegisterOperationKind.WRITE
                        || part.first[operation] == state;
        return possible ? Integer.valueOf(part.second[operation]) : null;
    }

    @Override
    public boolean isRead(int operation) {
        return part.kind[operation] == RegisterOperationKind.READ;
    }

    @Override
    public Value effect(int operation) {
        Value written = Value.of(part.second[operation]);
        return part.kind[operation] == RegisterOperationKind.CAS
                ? Value.vector(Value.of(part.first[operation]), written)
                : written;
    }

    @Override
    public String describe(int operation) {
        return history.operation(part.row[operation]).description();
    }

    @Override
    public String describeState(Integer state, List<Integer> order) {
        return "the value is " + history.value(part.global[state]);
    }
}
