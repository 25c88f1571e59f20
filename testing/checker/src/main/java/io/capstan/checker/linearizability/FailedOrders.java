package io.capstan.checker.linearizability;

import io.capstan.checker.history.OperationSpan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Collects the orders with which a [ModelSearch] got furthest, and says why each fails. Orders
/// that fail at the same operation in the same state count as one.
final class FailedOrders<S> {
    /// Orders listed; of more, those that got furthest.
    private static final int MAX_ORDERS = 8;

    /// Writes shown of one order; of more, the last.
    private static final int MAX_WRITES = 5;

    /// An order of operations, which shares its beginning with others.
    record Order(@Nullable Order beginning, int last) {}

    private record Failure<S>(int operation, S state, @Nullable Order order, boolean continues) {}

    private final List<OperationSpan> spans;
    private final SequentialModel<S> model;

    /// The furthest first.
    private final List<Failure<S>> failures = new ArrayList<>();

    private boolean hasMore;

    FailedOrders(List<OperationSpan> spans, SequentialModel<S> model) {
        this.spans = spans;
        this.model = model;
    }

    /// Notes that an operation must complete, but is impossible after an order.
    ///
    /// @param continues whether another operation can come first. Such an order is kept only while
    ///   no order has got past the operation.
    void add(int operation, S state, @Nullable Order order, boolean continues) {
        Predicate<Failure<S>> same =
                known -> known.operation == operation && known.state.equals(state);
        if (!continues) failures.removeIf(same.and(Failure::continues));
        if (failures.stream().anyMatch(same)) return;
        failures.add(new Failure<>(operation, state, order, continues));
        failures.sort(
                Comparator.comparingLong(failure -> -spans.get(failure.operation).completed()));
        int furthest = failures.getFirst().operation;
        failures.removeIf(failure -> failure.continues && failure.operation != furthest);
        if (failures.size() > MAX_ORDERS) {
            failures.removeLast();
            hasMore = true;
        }
    }

    ModelSearch.NotLinearizable explain() {
        List<String> lines =
                new ArrayList<>(
                        List.of(
                                "Why each order fails (of orders with the same effect, one is shown):"));
        TreeSet<Integer> involved = new TreeSet<>();
        for (Failure<S> failure : failures) {
            List<Integer> order =
                    operations(failure.order).stream()
                            .filter(operation -> !model.isRead(operation))
                            .toList();
            List<Integer> shown =
                    order.subList(Math.max(0, order.size() - MAX_WRITES), order.size());
            String steps =
                    shown.stream()
                            .map(this::describe)
                            .collect(
                                    Collectors.joining(
                                            ", ",
                                            shown.size() < order.size() ? "after ..., " : "after ",
                                            ""));
            lines.add(
                    "  "
                            + (order.isEmpty() ? "at first" : steps)
                            + " "
                            + model.describeState(failure.state, order)
                            + ", so "
                            + describe(failure.operation)
                            + " is impossible");
            involved.addAll(shown);
            involved.add(failure.operation);
        }
        if (hasMore) lines.add("  ... the other orders get no further");
        return new ModelSearch.NotLinearizable(
                failures.getFirst().operation, lines, List.copyOf(involved));
    }

    private static List<Integer> operations(@Nullable Order order) {
        List<Integer> backwards = new ArrayList<>();
        for (Order rest = order; rest != null; rest = rest.beginning) backwards.add(rest.last);
        return backwards.reversed();
    }

    private String describe(int operation) {
        return model.describe(operation) + " (" + spans.get(operation).events() + ")";
    }
}
