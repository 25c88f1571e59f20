package io.capstan.sql.plan;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.ArrayComparison;
import io.capstan.sql.expression.CachedExpression;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Conditional;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.DateTimeLiteral;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.expression.Parameter;
import io.capstan.sql.expression.Replay;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.relation.PlanningContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// What a plan assumes about the values of its parameters. The planner never puts a value into a
/// plan. It asks questions, such as whether `$1` is null or how many rows have it, and the plan
/// serves all values that give the same answers.
///
/// Invariants
/// 1. A plan that was made without values is right for all values, though perhaps slow.
/// 2. A plan that was made with values runs only with those for which its assumptions hold.
public final class Assumptions {
    /// Each run asks all questions again. Any further one is answered as if there were no values.
    private static final int MAX_QUESTIONS = 256;

    private static final int MAX_ESTIMATES = 32;

    /// An estimate holds while it is off by at most this factor. Fewer rows all count alike.
    private static final double TOLERANCE = 4;

    private static final double FEW_ROWS = 16;

    private final Optional<PlanningContext> context;
    private final SlotAllocator slots;
    private final Map<Object, Object> answers = new LinkedHashMap<>();
    private final List<Predicate<Execution>> checks = new ArrayList<>();
    private @Nullable Object @Nullable [] values;
    private int estimates;
    private boolean needsThread;

    Assumptions(Optional<PlanningContext> context, SlotAllocator slots) {
        this.context = context;
        this.slots = slots;
    }

    /// The values that answer the questions from now on, if any.
    public void useValues(@Nullable Object @Nullable [] parameters) {
        values = parameters;
    }

    public boolean isEmpty() {
        return checks.isEmpty();
    }

    public boolean holdFor(@Nullable Object[] parameters) {
        if (checks.isEmpty()) return true;
        if (needsThread) context.orElseThrow().requireThread();
        Execution execution = executionWith(parameters);
        for (Predicate<Execution> check : checks) if (!check.test(execution)) return false;
        return true;
    }

    /// Whether a condition is true. Empty if that is not known, or may change with the same values.
    Optional<Boolean> truthOf(Expression condition) {
        if (!isFixed(condition)) return Optional.empty();
        return ask(
                "truth",
                List.of(condition),
                Optional.empty(),
                execution -> Optional.of(condition.holds(execution)),
                Optional::equals);
    }

    /// False if it is not known. The test may evaluate only [fixed][#isFixed] parts of `subject`.
    boolean proves(Object topic, Expression subject, Predicate<Execution> test) {
        return ask(topic, List.of(subject), false, test::test, Boolean::equals);
    }

    /// A share of so many `rows`, which follows from the values of `inputs`. It is 0 for a null.
    double estimate(
            Object topic,
            List<Expression> inputs,
            double rows,
            double guess,
            ToDoubleFunction<List<Object>> share) {
        if (!inputs.stream().allMatch(TrialEvaluation::isKnownWithParameters)) return guess;
        if (inputs.stream().anyMatch(Assumptions::hasParameter)
                && !answers.containsKey(List.of(topic, inputs))
                && ++estimates > MAX_ESTIMATES) return guess;
        return ask(
                topic,
                inputs,
                guess,
                execution -> {
                    List<Object> known = new ArrayList<>(inputs.size());
                    for (Expression input : inputs) {
                        Object value = input.evaluate(execution);
                        if (value == null) return 0.0;
                        known.add(value);
                    }
                    return share.applyAsDouble(known);
                },
                (a, b) ->
                        rows * Math.max(a, b)
                                <= TOLERANCE * Math.max(FEW_ROWS, rows * Math.min(a, b)));
    }

    @SuppressWarnings("unchecked") // The answers to one topic have one type.
    private <T> T ask(
            Object topic,
            List<Expression> inputs,
            T unknown,
            Function<Execution, T> question,
            BiPredicate<T, T> agree) {
        if (context.isEmpty()) return unknown;
        if (inputs.stream().noneMatch(Assumptions::hasParameter))
            return answer(question, executionWith(new Object[0]), unknown);
        Object key = List.of(topic, inputs);
        if (answers.containsKey(key) || checks.size() == MAX_QUESTIONS)
            return (T) answers.getOrDefault(key, unknown);
        boolean mayBeSlow =
                inputs.stream()
                        .anyMatch(input ->
                                Expressions.anyMatch(
                                        input,
                                        node -> node instanceof Call && !Replay.allows(node)));
        if (mayBeSlow) context.get().requireThread();
        needsThread |= mayBeSlow;
        T assumed = values == null ? unknown : answer(question, executionWith(values), unknown);
        answers.put(key, assumed);
        checks.add(execution -> agree.test(assumed, answer(question, execution, unknown)));
        return assumed;
    }

    /// If an error matters, it comes again when the statement runs.
    private static <T> T answer(Function<Execution, T> question, Execution execution, T unknown) {
        try {
            return question.apply(execution);
        } catch (SqlException error) {
            if (error.state() == SqlState.QUERY_CANCELED) throw error;
            return unknown;
        }
    }

    private Execution executionWith(@Nullable Object[] parameters) {
        return new Execution(context.orElseThrow(), parameters, slots.count());
    }

    static boolean hasParameter(Expression expression) {
        return Expressions.anyMatch(expression, Parameter.class::isInstance);
    }

    /// Whether the value follows from the parameters alone, in any session and at any time.
    static boolean isFixed(Expression value) {
        if (value instanceof DateTimeLiteral literal) return ComputedIndex.isAbsolute(literal);
        boolean isPure =
                switch (value) {
                    case Call call -> isPure(call.function());
                    case ArrayComparison any -> isPure(any.operator());
                    case LogicalExpression.IsDistinct(Call equality) -> isPure(equality.function());
                    case Conditional.NullIf(Call equality) -> isPure(equality.function());
                    case Conversion cast ->
                            cast.cast().isImmutable() && !cast.cast().checksDomain();
                    case Constant _, Parameter _, CachedExpression _ -> true;
                    case LogicalExpression _, Conditional _, Composite _ -> true;
                    default -> false;
                };
        return isPure && value.operands().stream().allMatch(Assumptions::isFixed);
    }

    private static boolean isPure(ResolvedCall function) {
        return function.volatility() == Volatility.IMMUTABLE
                && !(function.definition().body() instanceof UserRoutine.Body);
    }
}
