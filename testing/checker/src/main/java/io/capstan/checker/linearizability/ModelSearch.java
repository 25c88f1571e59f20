package io.capstan.checker.linearizability;

import io.capstan.checker.history.OperationSpan;
import io.capstan.checker.history.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Checks operations for linearizability against any [SequentialModel], and says where each order
/// fails. Plain registers have faster searches.
///
/// It goes through the completions depth first and places operations only when one of them
/// completes (just-in-time linearization, Lowe 2017). Three rules leave out orders that cannot do
/// better:
/// 1. An open read that fits is placed at once.
/// 2. Of open operations with the same effect, the one that completes first is placed first.
/// 3. A blind write that is open when the state is overwritten becomes optional, since it may have
///    come just before. So it is never placed early only to be overwritten.
public final class ModelSearch<S> {
    /// Heap per configuration: its node, its two sets and its entry among the visited ones.
    private static final long CONFIGURATION_BYTES = 220;

    private static final int NONE = -1;

    /// The result of a search.
    public sealed interface Result {}

    /// An order explains all operations.
    public record Linearizable() implements Result {}

    /// A limit was reached first.
    public record Undecided(String reason) implements Result {}

    /// No order explains all operations.
    ///
    /// @param operation the first completion that no order gets past
    /// @param orders where each order fails, in words
    /// @param involved the operations that these words mention, ascending
    public record NotLinearizable(int operation, List<String> orders, List<Integer> involved)
            implements Result {}

    /// @param open by slot: the operations that are open just before the completion, or [#NONE]
    private record Completion(int slot, List<Integer> open) {
        int operation() {
            return open.get(slot);
        }
    }

    /// @param passed how many completions are explained
    /// @param placed the slots of open operations that took effect
    /// @param optional the slots of open operations that need not take effect
    private record Configuration<S>(int passed, BitSet placed, BitSet optional, S state) {}

    private record Node<S>(Configuration<S> configuration, FailedOrders.@Nullable Order order) {}

    private final List<OperationSpan> spans;
    private final SequentialModel<S> model;
    private final SearchBudget budget;
    private final List<Completion> completions = new ArrayList<>();
    private final Set<Configuration<S>> visited = new LinkedHashSet<>();
    private final Deque<Node<S>> stack = new ArrayDeque<>();
    private final FailedOrders<S> failures;

    private ModelSearch(List<OperationSpan> spans, SequentialModel<S> model, CheckLimits limits) {
        this.spans = spans;
        this.model = model;
        this.budget = new SearchBudget(limits, limits.stepsPerKey());
        this.failures = new FailedOrders<>(spans, model);
    }

    /// Searches for an order.
    ///
    /// @param spans of the operations by invocation, without failed ones and reads of unknown
    ///   outcome
    public static <S> Result check(
            List<OperationSpan> spans, SequentialModel<S> model, CheckLimits limits) {
        return new ModelSearch<>(spans, model, limits).search();
    }

    private Result search() {
        assignSlots();
        push(new Configuration<>(0, new BitSet(), new BitSet(), model.initial()), null);
        while (budget.step()) {
            if (stack.isEmpty()) return failures.explain();
            Node<S> node = stack.removeLast();
            if (node.configuration.passed == completions.size()) return new Linearizable();
            if (!placeRead(node)) expand(node);
        }
        return new Undecided(budget.reason());
    }

    private void assignSlots() {
        List<Integer> open = new ArrayList<>();
        int next = 0;
        for (int operation :
                IntStream.range(0, spans.size())
                        .filter(i -> spans.get(i).isOk())
                        .boxed()
                        .sorted(Comparator.comparingLong(i -> spans.get(i).completed()))
                        .toList()) {
            for (; next < spans.size() && !spans.get(operation).precedes(spans.get(next)); next++) {
                if (!open.contains(NONE)) open.add(NONE);
                open.set(open.indexOf(NONE), next);
            }
            if (!budget.take((long) Integer.BYTES * open.size())) return;
            completions.add(new Completion(open.indexOf(operation), List.copyOf(open)));
            open.set(completions.getLast().slot, NONE);
        }
    }

    private boolean placeRead(Node<S> node) {
        Configuration<S> at = node.configuration;
        List<Integer> open = completions.get(at.passed).open;
        for (int slot : unplaced(at)) {
            if (model.isRead(open.get(slot)) && place(node, slot)) return true;
        }
        return false;
    }

    /// The last successor that is pushed is tried first.
    private void expand(Node<S> node) {
        Configuration<S> at = node.configuration;
        Completion due = completions.get(at.passed);
        boolean continues = false;
        for (int slot : candidates(at).reversed()) continues |= place(node, slot);
        if (at.optional.get(due.slot)) {
            push(
                    new Configuration<>(
                            at.passed, with(at.placed, due.slot), copy(at.optional), at.state),
                    node.order);
        } else if (model.apply(at.state, due.operation()) == null) {
            failures.add(due.operation(), at.state, node.order, continues);
        }
    }

    private List<Integer> unplaced(Configuration<S> at) {
        List<Integer> open = completions.get(at.passed).open;
        List<Integer> slots = new ArrayList<>();
        for (int slot = at.placed.nextClearBit(0);
                slot < open.size();
                slot = at.placed.nextClearBit(slot + 1)) {
            if (open.get(slot) != NONE) slots.add(slot);
        }
        return slots;
    }

    /// The slots of the writes that may come next, by completion.
    private List<Integer> candidates(Configuration<S> at) {
        List<Integer> open = completions.get(at.passed).open;
        List<Integer> slots = unplaced(at);
        slots.sort(Comparator.comparingLong(slot -> spans.get(open.get(slot)).completed()));
        Map<Map.Entry<Value, Boolean>, Integer> firstByEffect = new LinkedHashMap<>();
        for (int slot : slots) {
            if (!model.isRead(open.get(slot)))
                firstByEffect.putIfAbsent(
                        Map.entry(model.effect(open.get(slot)), at.optional.get(slot)), slot);
        }
        return List.copyOf(firstByEffect.values());
    }

    private boolean place(Node<S> node, int slot) {
        Configuration<S> at = node.configuration;
        Completion due = completions.get(at.passed);
        int operation = due.open.get(slot);
        S state = budget.step() ? model.apply(at.state, operation) : null;
        if (state == null || (slot != due.slot && !model.isObservable(state))) return false;
        BitSet optional = copy(at.optional);
        if (model.overwrites(operation)) {
            for (int other : unplaced(at))
                optional.set(other, model.isBlindWrite(due.open.get(other)));
        }
        push(
                new Configuration<>(at.passed, with(at.placed, slot), optional, state),
                new FailedOrders.Order(node.order, operation));
        return true;
    }

    /// Passes the completions of placed operations. Changes the sets, which must be copies.
    private void push(Configuration<S> reached, FailedOrders.@Nullable Order order) {
        reached.optional.andNot(reached.placed);
        int passed = reached.passed;
        while (passed < completions.size() && reached.placed.get(completions.get(passed).slot)) {
            reached.placed.clear(completions.get(passed++).slot);
        }
        Configuration<S> next =
                new Configuration<>(passed, reached.placed, reached.optional, reached.state);
        long bytes =
                CONFIGURATION_BYTES
                        + (next.placed.size() + next.optional.size()) / Byte.SIZE
                        + model.heapBytes(next.state);
        if (visited.add(next) && budget.take(bytes)) stack.addLast(new Node<>(next, order));
    }

    private static BitSet copy(BitSet slots) {
        return (BitSet) slots.clone();
    }

    private static BitSet with(BitSet slots, int slot) {
        BitSet more = copy(slots);
        more.set(slot);
        return more;
    }
}
