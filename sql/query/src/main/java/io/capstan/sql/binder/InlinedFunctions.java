package io.capstan.sql.binder;

import io.capstan.core.version.Conflict;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.ProjectSet;
import io.capstan.sql.expression.CachedExpression;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.DateTimeLiteral;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.Parameter;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.expression.Substitution;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.PlanningContext;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.type.Cast;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Casts;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Puts the bodies of SQL functions in the place of their calls, where that lets conditions reach
/// indexes. A body is first bound apart, so that one which does not qualify leaves no trace.
///
/// Invariants
/// 1. An inlined body is not volatile, and has the names and the rights of its caller.
/// 2. A call that the user may not make stays a call, and so fails only if a row reaches it.
public final class InlinedFunctions {
    /// Further calls of a statement stay calls, and so do deeper ones.
    private static final int MAX_CALLS = 32;

    private static final int MAX_NESTING = 4;
    private static final int MAX_TABLES = 16;

    /// A routine, and what the names in its body mean to the session.
    public record Body(RoutineDefinition routine, Namespace names) {}

    /// The rights that a call needs, and whether the user had them when the statement was planned.
    record Permission(int routineOid, List<Need> needs, List<Integer> namedOids, boolean wasHeld) {
        boolean hasChanged(PlanningContext context) {
            return context.mayRun(routineOid, needs, namedOids) != wasHeld;
        }
    }

    /// A body that qualifies, and its results in terms of its parameters.
    private record CheckedBody(Query query, List<Operand> results) {}

    private final BindingState state;
    private final List<Permission> permissions = new ArrayList<>();
    private final Map<Integer, Boolean> strictByOid = new TreeMap<>();
    private int checks;

    private final List<Integer> open = new ArrayList<>();
    private IntFunction<Optional<Body>> bodies = _ -> Optional.empty();

    InlinedFunctions(BindingState state) {
        this.state = state;
    }

    void use(IntFunction<Optional<Body>> byOid) {
        bodies = byOid;
    }

    List<Permission> permissions() {
        return permissions;
    }

    /// The rows of a call in FROM, if it can become a subquery with these columns.
    Optional<BoundFrom> table(
            ProjectSet.SetCall call,
            List<NamedValue> columns,
            BiFunction<Query, Scope, BoundFrom> subquery) {
        Body body = bodyOf(call.function());
        if (body == null
                || call.function().volatility() == Volatility.VOLATILE
                || call.function().isStrict()
                || !call.arguments().stream().allMatch(Expressions::isInvariant)
                || (columns.size() == 1 && call.function().resultType().is(SqlType.RECORD)))
            return Optional.empty();
        return checked(body, Operand.types(NamedValue.operands(columns)), false)
                .map(CheckedBody::query)
                .map(query -> {
                    List<Expression> arguments =
                            call.arguments().stream().map(this::evaluatedOnce).toList();
                    BoundFrom rows = inside(body, arguments, scope -> subquery.apply(query, scope));
                    List<NamedValue> results = new ArrayList<>();
                    for (NamedValue column : columns)
                        results.add(
                                column.with(
                                        converted(
                                                rows.names()
                                                        .columns()
                                                        .get(results.size())
                                                        .operand(),
                                                column.type())));
                    return new BoundFrom(rows.source(), new VisibleNames(List.of(), results));
                });
    }

    private Expression evaluatedOnce(Expression argument) {
        return argument.operands().isEmpty()
                ? argument
                : new CachedExpression(argument, state.slots.allocate());
    }

    /// The condition with the expressions that its functions stand for.
    Expression in(Expression condition) {
        return state.called().routines()
                ? Substitution.apply(
                        condition, node -> node instanceof Call call ? value(call) : null)
                : condition;
    }

    private @Nullable Expression value(Call call) {
        Body body = bodyOf(call.function());
        if (body == null || Expressions.isInvariant(call)) return null;
        if (state.planner.isIndexed(call)) return hasStrictBody(call, body) ? asStrict(call) : call;
        if (!call.operands().stream().allMatch(InlinedFunctions::isCheap)
                || (call.function().isStrict() && !call.operands().isEmpty())
                || call.type().is(SqlType.RECORD)) return null;
        return checked(body, List.of(call.type()), true)
                .map(CheckedBody::query)
                .map(query ->
                        inside(
                                body,
                                call.operands(),
                                scope ->
                                        in(
                                                converted(
                                                        new ExpressionBinder(
                                                                        state, scope, Clause.WHERE)
                                                                .operand(
                                                                        Objects.requireNonNull(
                                                                                query
                                                                                        .soleExpression())),
                                                        call.type()))))
                .orElse(null);
    }

    /// An index has the call and not its body. But if that is null for any null argument, a
    /// condition on it still turns an outer join into an inner one.
    private boolean hasStrictBody(Call call, Body body) {
        if (call.function().isStrict() || call.type().isDomain() || call.type().is(SqlType.RECORD))
            return false;
        return strictByOid.computeIfAbsent(
                body.routine().oid(),
                _ ->
                        checked(body, List.of(call.type()), true)
                                .filter(found ->
                                        isStrict(
                                                found.results().getFirst().value(),
                                                call.operands().size()))
                                .isPresent());
    }

    private static boolean isStrict(Expression result, int parameters) {
        return IntStream.rangeClosed(1, parameters)
                .allMatch(number ->
                        Expressions.isNullWith(
                                result,
                                node ->
                                        node instanceof Parameter parameter
                                                && parameter.number() == number));
    }

    private static Call asStrict(Call call) {
        ResolvedCall function = call.function();
        return new Call(
                new ResolvedCall(
                        function.definition().asStrict(),
                        function.argumentTypes(),
                        function.resultType()),
                call.operands(),
                call.notation());
    }

    /// The body may use an argument several times, or not at all.
    private static boolean isCheap(Expression argument) {
        return switch (argument) {
            case SlotValue _, Constant _, Parameter _, DateTimeLiteral _ -> true;
            case Conversion cast ->
                    cast.context() == CastContext.IMPLICIT
                            && !cast.cast().checksDomain()
                            && isCheap(cast.operand());
            case Composite.NewRow row ->
                    row.operands().stream().allMatch(InlinedFunctions::isCheap);
            default -> false;
        };
    }

    private Expression converted(Operand value, SqlType type) {
        return state.coercions.convert(value, type, CastContext.IMPLICIT).orElseThrow();
    }

    private @Nullable Body bodyOf(ResolvedCall function) {
        if (!(function.definition().body() instanceof UserRoutine.Body user)
                || user instanceof UserRoutine.OperatorBody
                || open.size() == MAX_NESTING
                || open.contains(user.identity().oid())
                || state.planner.estimates().hasExpired()) return null;
        return bodies.apply(user.identity().oid())
                .filter(body -> {
                    RoutineDefinition routine = body.routine();
                    return routine.body().language().sqlName().equals("sql")
                            && !routine.isPolymorphic()
                            && !routine.options().isSecurityDefiner()
                            && routine.options().settings().isEmpty();
                })
                .orElse(null);
    }

    /// The only statement of the body, if it is a query without effects that gives these types.
    private Optional<CheckedBody> checked(Body body, List<SqlType> types, boolean isScalar) {
        if (++checks > MAX_CALLS) return Optional.empty();
        RoutineDefinition.Body code = body.routine().body();
        try {
            List<Statement> statements =
                    code.language() == RoutineDefinition.Language.STANDARD
                            ? Parser.parseStandardBody(code.text())
                            : Parser.parse(code.text());
            if (statements.size() != 1
                    || !(statements.getFirst() instanceof Query query)
                    || (isScalar && query.soleExpression() == null)) return Optional.empty();
            var trial =
                    new BindingState(
                            body.names(), new ParameterTypes(List.of(), 0), DmlQueries::bind);
            BindingState.Mark start = trial.mark();
            Scope scope = Scope.root(body.names());
            trial.useVariables(new StandardBody(body.routine()), scope);
            // Below the top level, WITH cannot change rows.
            trial.descend(1);
            List<Operand> results =
                    isScalar
                            ? List.of(
                                    new ExpressionBinder(trial, scope, Clause.WHERE)
                                            .operand(
                                                    Objects.requireNonNull(query.soleExpression())))
                            : NamedValue.operands(
                                    new QueryBinder(trial, scope).bind(query).columns());
            boolean qualifies =
                    !trial.isVolatileSince(start)
                            && !trial.planner.estimates().hasExpired()
                            && trial.tablesSince(start) <= MAX_TABLES
                            // A volatile function would show the functions that it calls newer
                            // rows.
                            && !(trial.called().snapshotReaders()
                                    && body.routine().options().volatility() == Volatility.VOLATILE)
                            // A policy may read its own table through a call, but not through a
                            // subquery.
                            && !state.policies.isBindingAnyOf(trial.policies)
                            && results.size() == types.size()
                            && IntStream.range(0, types.size())
                                    .allMatch(i -> fits(results.get(i).type(), types.get(i)));
            return qualifies && isPermitted(body, trial.needs)
                    ? Optional.of(new CheckedBody(query, results))
                    : Optional.empty();
        } catch (SqlException error) {
            if (error.state() == SqlState.QUERY_CANCELED) throw error;
            // The call reports it, if it ever runs.
            return Optional.empty();
        }
    }

    private boolean isPermitted(Body body, Needs needs) {
        int oid = body.routine().oid();
        boolean isHeld =
                body.names().planning().orElseThrow().mayRun(oid, needs.all(), needs.namedOids());
        permissions.add(new Permission(oid, needs.all(), needs.namedOids(), isHeld));
        return isHeld;
    }

    private static boolean fits(SqlType actual, SqlType declared) {
        return actual.equals(declared)
                || (!actual.isUnknown()
                        && !declared.isDomain()
                        && declared.typmod() == SqlType.NO_TYPMOD
                        && Casts.find(actual, declared, CastContext.IMPLICIT)
                                .filter(Cast::keepsValue)
                                .isPresent());
    }

    private <T> T inside(Body body, List<Expression> arguments, Function<Scope, T> binding) {

        open.add(body.routine().oid());
        Scope scope = Scope.root(body.names());
        try {
            return state.withVariables(
                    new Arguments(new StandardBody(body.routine()), arguments),
                    scope,
                    () -> binding.apply(scope));
        } catch (SqlException error) {
            throw error.withoutPosition();
        } finally {
            open.removeLast();
        }
    }

    private record Arguments(StandardBody parameters, List<Expression> values)
            implements Variables {
        @Override
        public Conflict conflict() {
            return parameters.conflict();
        }

        @Override
        public boolean declares(List<String> parts) {
            return parameters.declares(parts);
        }

        @Override
        public Expression value(List<String> parts) {
            return Substitution.apply(
                    parameters.value(parts),
                    node ->
                            node instanceof Parameter parameter
                                    ? values.get(parameter.number() - 1)
                                    : null);
        }

        @Override
        public Optional<Relation> table(String name) {
            return Optional.empty();
        }
    }
}
