package io.capstan.sql.binder;

import static java.util.Objects.requireNonNull;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.AggregateCall;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.execution.ProjectSet;
import io.capstan.sql.execution.WindowAggregate;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.Labels;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.function.FunctionKind;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.plan.LogicalQuery;
import io.capstan.sql.syntax.Window;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// The aggregate, window and set-returning calls of one SELECT. Operators compute them into slots,
/// and the expressions around them read those slots. Equal calls share a slot.
final class SelectCalls {
    /// The most different calls in one SELECT. More fail with 54001.
    private static final int MAX_CALLS = 1664;

    /// Each window stacks an operator on the last. More in one SELECT fail with 54001.
    private static final int MAX_WINDOWS = 32;

    private final BindingState state;
    private final int firstSlot;
    private final List<Window.Definition> windowDefinitions;
    private final List<AggregateCall> aggregates = new ArrayList<>();
    private final List<LogicalQuery.Windowing> windows = new ArrayList<>();
    private final List<ProjectSet.SetCall> setCalls = new ArrayList<>();
    private final Map<Integer, Result> results = new LinkedHashMap<>();

    private final List<GroupingCall> groupingCalls = new ArrayList<>();
    private final List<GroupKey> groupKeys = new ArrayList<>();

    private record GroupKey(Expression value, SlotValue slot) {}

    private record Result(FunctionKind kind, int position) {}

    /// Must be created before the FROM clause of the SELECT is bound.
    SelectCalls(BindingState state, List<Window.Definition> windowDefinitions) {
        this.state = state;
        this.firstSlot = state.slots.count();
        this.windowDefinitions = windowDefinitions;
    }

    /// Whether the value belongs to this SELECT, and not to an enclosing one.
    boolean isOwn(SlotValue value) {
        return state.level(value) >= firstSlot;
    }

    List<Window.Definition> windowDefinitions() {
        return windowDefinitions;
    }

    List<AggregateCall> aggregates() {
        return aggregates;
    }

    List<LogicalQuery.Windowing> windows() {
        return windows;
    }

    List<ProjectSet.SetCall> setCalls() {
        return setCalls;
    }

    int positionOf(AggregateCall call) {
        return requireNonNull(results.get(call.slot())).position();
    }

    SlotValue addAggregate(AggregateCall call, int position) {
        AggregateCall shared = intern(aggregates, call, other -> same(call, other));
        return result(FunctionKind.AGGREGATE, shared.slot(), call.function(), call.sql(), position);
    }

    List<GroupingCall> groupingCalls() {
        return groupingCalls;
    }

    SlotValue addGrouping(List<Operand> keys, int position) {
        List<Expression> values = keys.stream().map(Operand::value).toList();
        GroupingCall shared =
                intern(
                        groupingCalls,
                        new GroupingCall(keys, state.slots.allocate()),
                        other ->
                                Expressions.same(
                                        values,
                                        other.keys().stream().map(Operand::value).toList()));
        results.putIfAbsent(shared.slot(), new Result(FunctionKind.AGGREGATE, position));
        return state.computedValue(
                shared.slot(),
                SqlType.INT4,
                "GROUPING(" + Expressions.sql(values, ", ") + ")",
                position);
    }

    /// See [GroupingSetBinder].
    void addGroupKey(Expression value, SlotValue slot) {
        groupKeys.add(new GroupKey(value, slot));
    }

    /// The slot of the key of a grouping set that equals the value; otherwise the value.
    Expression asGroupKey(Expression value) {
        for (int i = 0; i < groupKeys.size(); i++)
            if (Expressions.same(groupKeys.get(i).value(), value)) return groupKeys.get(i).slot();
        return value;
    }

    SlotValue addWindowCall(AggregateCall call, WindowBinder.BoundWindow over, int position) {
        var empty = new LogicalQuery.Windowing(over.partition(), over.order(), new ArrayList<>());
        LogicalQuery.Windowing window =
                intern(
                        windows,
                        empty,
                        other ->
                                Expressions.same(over.partition(), other.partition())
                                        && same(over.order(), other.order()));
        if (windows.size() > MAX_WINDOWS) {
            throw new SqlException(
                    SqlState.STATEMENT_TOO_COMPLEX,
                    "a query can use at most " + MAX_WINDOWS + " different windows");
        }
        WindowAggregate.FramedCall shared =
                intern(
                        window.calls(),
                        new WindowAggregate.FramedCall(call, over.frame()),
                        other -> same(call, other.call()) && over.frame().equals(other.frame()));
        return result(
                FunctionKind.WINDOW,
                shared.call().slot(),
                call.function(),
                call.sql() + " OVER (?)",
                position);
    }

    SlotValue addSetCall(ResolvedCall function, List<Expression> arguments, int position) {
        var call = new ProjectSet.SetCall(function, arguments, state.slots.allocate());
        ProjectSet.SetCall shared =
                intern(
                        setCalls,
                        call,
                        other ->
                                function.name().equals(other.function().name())
                                        && sameValues(arguments, other.arguments()));
        return result(
                FunctionKind.SET_RETURNING,
                shared.slot(),
                function,
                Labels.ofName(function.name()),
                position);
    }

    /// The first place in `expressions` that reads the result of a call of the given kind.
    Optional<SlotValue> find(FunctionKind kind, List<Expression> expressions) {
        if (results.isEmpty()) {
            return Optional.empty();
        }
        return Expressions.references(expressions).stream()
                .filter(value -> isResultOf(kind, value))
                .findFirst();
    }

    private boolean isResultOf(FunctionKind kind, SlotValue value) {
        Result result = results.get(value.slot());
        return result != null && result.kind() == kind;
    }

    void refuse(FunctionKind kind, List<Expression> expressions, SqlState code, String message) {
        Optional<SlotValue> call = find(kind, expressions);
        if (call.isPresent()) {
            throw new SqlException(code, message).at(call.get().position());
        }
    }

    /// Removes the set-returning calls that `expressions` need, and returns them by depth of
    /// nesting.
    List<List<ProjectSet.SetCall>> takeSetCalls(List<Expression> expressions) {
        if (setCalls.isEmpty()) {
            return List.of();
        }
        BitSet needed = slotsOf(expressions);
        for (ProjectSet.SetCall call : setCalls.reversed()) {
            if (needed.get(call.slot())) {
                needed.or(slotsOf(call.arguments()));
            }
        }
        List<List<ProjectSet.SetCall>> levels = new ArrayList<>();
        while (setCalls.stream().anyMatch(call -> needed.get(call.slot()))) {
            var pending = new BitSet();
            setCalls.forEach(call -> pending.set(call.slot()));
            levels.add(
                    setCalls.stream()
                            .filter(call ->
                                    needed.get(call.slot())
                                            && !slotsOf(call.arguments()).intersects(pending))
                            .toList());
            setCalls.removeAll(levels.getLast());
        }
        return levels;
    }

    private static BitSet slotsOf(List<Expression> expressions) {
        return SlotList.of(Expressions.references(expressions)).toSet();
    }

    private SlotValue result(
            FunctionKind kind, int slot, ResolvedCall function, String label, int position) {
        results.putIfAbsent(slot, new Result(kind, position));
        if (results.size() > MAX_CALLS) {
            throw new SqlException(
                    SqlState.STATEMENT_TOO_COMPLEX,
                    "a query can have at most "
                            + MAX_CALLS
                            + " aggregate, window and set-returning calls");
        }
        return state.computedValue(slot, function.resultType(), label, position);
    }

    private static <T> T intern(List<T> known, T candidate, Predicate<T> isSame) {
        for (T other : known) {
            if (isSame.test(other)) {
                return other;
            }
        }
        known.add(candidate);
        return candidate;
    }

    private static boolean same(AggregateCall a, AggregateCall b) {
        return a.function().name().equals(b.function().name())
                && a.distinct() == b.distinct()
                && same(a.order(), b.order())
                && sameValues(a.inputs(), b.inputs());
    }

    private static boolean same(List<Ordering> a, List<Ordering> b) {
        return Expressions.same(Ordering.values(a), Ordering.values(b))
                && IntStream.range(0, a.size())
                        .allMatch(i -> a.get(i).direction().equals(b.get(i).direction()));
    }

    private static boolean sameValues(List<Expression> a, List<Expression> b) {
        return Expressions.same(a, b) && a.stream().noneMatch(Expressions::isVolatile);
    }
}
