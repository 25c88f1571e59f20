package io.capstan.sql.binder;

import static java.util.Objects.requireNonNull;

import io.capstan.sql.binder.compat.LogPositions;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.AggregateCall;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.function.FunctionBody;
import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.FunctionKind;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.function.SpreadCall;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.schema.Extension;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SortKey;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.TypeNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Binds function calls, and checks that each kind of function stands where it may.
record FunctionBinder(ExpressionBinder binder) {
    private static final List<String> FUNCTION_SCHEMAS =
            List.of("pg_catalog", "information_schema");

    Expression sessionValue(Expr.SessionValue value) {
        String name =
                switch (value.kind()) {
                    case CURRENT_ROLE, USER -> "current_user";
                    case CURRENT_CATALOG -> "current_database";
                    case CURRENT_DATE,
                            CURRENT_TIME,
                            CURRENT_TIMESTAMP,
                            LOCALTIME,
                            LOCALTIMESTAMP,
                            CURRENT_USER,
                            SESSION_USER,
                            CURRENT_SCHEMA ->
                            value.kind().name().toLowerCase(Locale.ROOT);
                };
        Call.Notation notation =
                value.kind() == Expr.SessionValueKind.CURRENT_CATALOG
                        ? Call.Notation.FUNCTION
                        : Call.Notation.KEYWORD;
        var call = new Call(functions().function(name, List.of()), List.of(), notation);
        if (value.precision() == null) {
            return call;
        }
        return binder.coercions()
                .explicit(
                        new Operand(call, value.position()),
                        TypeNames.resolve(call.type().name(), List.of(value.precision()), false));
    }

    Expression bind(Expr.FunctionCall call) {
        return bind(call, UnaryOperator.identity());
    }

    /// `(x).f` may mean `f(x)`.
    Optional<Expression> asAttribute(String name, Expr argument, SqlType type) {
        var call =
                Expr.FunctionCall.of(
                        QualifiedName.of(name, argument.position()), List.of(argument));
        boolean exists =
                functions().find(name, List.of(type)).isPresent()
                        || !new RoutineBinder(binder, call).candidates().isEmpty();
        if (!exists) return Optional.empty();
        Expression bound = bind(call);
        binder.state()
                .viewText(binder.scope())
                .ifPresent(text -> {
                    text.meaning.attributeCalls.add(call);
                    text.meaning.values.put(call, bound);
                });
        return Optional.of(bound);
    }

    private Optional<Expression> asFieldOrCast(
            String name, boolean isQualified, List<Operand> operands) {
        return asField(name, operands).or(() -> asCast(name, isQualified, operands));
    }

    /// `f(row)` may mean `(row).f`.
    private Optional<Expression> asField(String name, List<Operand> operands) {
        if (operands.size() != 1
                || !operands.getFirst().type().is(SqlType.RECORD)
                || functions().find(name, Operand.types(operands)).isPresent())
            return Optional.empty();
        return CompositeBinder.fieldsOf(operands.getFirst()).stream()
                .filter(field -> field.name().equals(name))
                .findFirst()
                .map(NamedValue::value);
    }

    Expression bind(Expr.FunctionCall call, UnaryOperator<ResolvedCall> resultColumns) {
        if (OrderedSetBinder.handles(call)) return new OrderedSetBinder(binder, call).bind();
        BindingState.Mark mark = binder.state().mark();
        var routines = new RoutineBinder(binder, call);
        List<List<UserRoutine>> candidates = routines.candidates();
        List<Operand> operands =
                candidates.isEmpty() && !routines.passesArray()
                        ? binder.operands(NamedArguments.inOrder(call))
                        : routines.operands();
        Expression filter = binder.in(Clause.FILTER).condition(call.filter());
        // Dumps name the functions of citext in the schema of their extension.
        boolean ofCitext =
                candidates.isEmpty()
                        && operands.stream()
                                .anyMatch(operand -> operand.type().kind() == TypeKind.CITEXT);
        String schema = ofCitext ? null : call.name().schema();
        String name =
                schema == null
                                || FUNCTION_SCHEMAS.contains(schema)
                                || !functions()
                                        .extensionsOffering(schema, call.name().name())
                                        .isEmpty()
                                || (candidates.isEmpty() && Extension.anyOffers(call.name().name()))
                        ? call.name().name()
                        : call.name().toString();
        Optional<Expression> cast =
                candidates.isEmpty()
                        ? asFieldOrCast(name, schema != null, operands)
                        : Optional.empty();
        if (cast.isPresent()) {
            checkSyntax(call, FunctionKind.SCALAR);
            SqlType type = cast.get().type();
            if (type.userType() != null && asField(name, operands).isEmpty()) {
                binder.state().noteObject(type.oid());
                binder.state()
                        .viewText(binder.scope())
                        .ifPresent(text -> text.meaning.castCalls.put(call, type));
            }
            return cast.get();
        }
        RoutineBinder.Bound routine =
                candidates.isEmpty()
                        ? null
                        : routines.bind(candidates, functions().overloads(name), operands, false);
        operands =
                routine != null
                        ? routine.operands()
                        : new LogPositions(binder.coercions()).forBuiltIn(name, operands);
        ResolvedCall function =
                resultColumns.apply(
                        routine != null
                                ? routine.function()
                                : builtIn(name, Operand.types(operands), routines.passesArray()));
        checkSyntax(call, function.kind());
        if (routine == null) {
            binder.state().typeUses.noteCall(function);
            binder.state().builtIns.add(function.definition());
        }
        binder.state()
                .viewText(binder.scope())
                .ifPresent(text ->
                        text.meaning.callees.put(
                                call,
                                new QueryMeaning.Callee(
                                        function, routine == null ? null : routine.match())));
        List<Expression> arguments = binder.coercions().arguments(function, operands);
        if (routine == null && function.definition().name().equals("nextval"))
            binder.state().drawnSequences.add(arguments.getFirst());
        FunctionKind use = call.over() == null ? function.kind() : FunctionKind.WINDOW;
        if (use != FunctionKind.AGGREGATE && !binder.clause().allows(use)) {
            throw binder.clause().refusal(use);
        }
        if (function.volatility() == Volatility.VOLATILE) {
            binder.state().noteVolatileCall();
        }
        if (function.definition().body() instanceof FunctionBody.Reading)
            binder.state().noteCalls(CalledFunctions.SNAPSHOT_READER);
        if (function.definition().body() instanceof FunctionBody.Writing)
            binder.state().noteRoutine(Volatility.VOLATILE);
        if (!function.definition().isBatchable())
            binder.state().noteCalls(CalledFunctions.UNBATCHABLE);
        return switch (use) {
            case SCALAR ->
                    new Call(
                            function,
                            arguments,
                            "pg_catalog".equals(schema)
                                    ? Call.Notation.STANDARD
                                    : Call.Notation.FUNCTION);
            case SET_RETURNING -> binder.calls().addSetCall(function, arguments, call.position());
            case AGGREGATE -> aggregate(call, function, arguments, filter, mark);
            case WINDOW -> windowCall(call, function, arguments, filter);
        };
    }

    private ResolvedCall builtIn(String name, List<SqlType> arguments, boolean passesArray) {
        return (passesArray
                        ? SpreadCall.of(functions(), name, arguments)
                        : Optional.<ResolvedCall>empty())
                .orElseGet(() -> functions().function(name, arguments));
    }

    /// `date(x)` means `x::date`.
    private Optional<Expression> asCast(String name, boolean isQualified, List<Operand> operands) {
        if (operands.size() != 1
                || (functions().kindOf(name).isPresent()
                        && (TypeNames.find(name).or(() -> TypeNames.ofExtension(name)).isEmpty()
                                || functions().find(name, Operand.types(operands)).isPresent()))) {
            return Optional.empty();
        }
        return TypeNames.find(name)
                .map(builtIn ->
                        binder.scope()
                                .namespace()
                                .typeBeforeLaterCast(name)
                                .filter(_ -> !isQualified)
                                .orElse(builtIn))
                .or(() ->
                        binder.scope()
                                .namespace()
                                .type(null, name)
                                .filter(type -> !type.is(SqlType.RECORD)))
                .flatMap(type ->
                        binder.coercions()
                                .convert(operands.getFirst(), type, CastContext.EXPLICIT));
    }

    private static void checkSyntax(Expr.FunctionCall call, FunctionKind kind) {
        String problem =
                switch (kind) {
                    case SCALAR, SET_RETURNING -> misplacedAggregateSyntax(call);
                    case AGGREGATE ->
                            call.arguments().isEmpty() && !call.star()
                                    ? call.name()
                                            + "(*) must be used to call a parameterless aggregate"
                                            + " function"
                                    : null;
                    case WINDOW ->
                            call.over() == null
                                    ? "window function " + call.name() + " requires an OVER clause"
                                    : null;
                };
        if (problem != null) {
            throw new SqlException(SqlState.WRONG_OBJECT_TYPE, problem);
        }
    }

    private static @Nullable String misplacedAggregateSyntax(Expr.FunctionCall call) {
        if (call.star()) {
            return notAnAggregate(call.name() + "(*)", call);
        }
        if (call.distinct()) {
            return notAnAggregate("DISTINCT", call);
        }
        if (!call.orderBy().isEmpty()) {
            return notAnAggregate("ORDER BY", call);
        }
        if (call.filter() != null) {
            return notAnAggregate("FILTER", call);
        }
        return call.over() == null
                ? null
                : "OVER specified, but "
                        + call.name()
                        + " is not a window function nor an aggregate function";
    }

    private static String notAnAggregate(String syntax, Expr.FunctionCall call) {
        return syntax + " specified, but " + call.name() + " is not an aggregate function";
    }

    /// An aggregate belongs to the innermost query whose columns it reads. In `SELECT (SELECT
    /// max(p.id) FROM vets) FROM pets p` it groups the pets, and is a constant for the subquery.
    private Expression aggregate(
            Expr.FunctionCall call,
            ResolvedCall function,
            List<Expression> arguments,
            Expression filter,
            BindingState.Mark mark) {
        return aggregate(
                new AggregateCall(
                        function,
                        arguments,
                        call.distinct(),
                        inputOrder(call, arguments),
                        filter,
                        binder.state().slots.allocate()),
                call,
                mark);
    }

    Expression aggregate(AggregateCall aggregate, Expr.FunctionCall call, BindingState.Mark mark) {
        BindingState state = binder.state();
        SlotValue newest =
                Expressions.references(aggregate.inputs()).stream()
                        .max(Comparator.comparingInt(state::level))
                        .orElse(null);
        if (newest == null || binder.calls().isOwn(newest)) {
            return addAggregate(binder, aggregate, call.position());
        }
        ExpressionBinder owner =
                state.enclosingClause(newest).orElseThrow(this::misplacedAggregate);
        SlotValue result = addAggregate(owner, aggregate, call.position());
        state.useOuterAggregate(result, newest, owner.calls(), mark);
        return result;
    }

    private SqlException misplacedAggregate() {
        return binder.clause().allows(FunctionKind.AGGREGATE)
                ? new SqlException(
                        SqlState.GROUPING_ERROR,
                        "aggregate functions are not allowed at this place of their own query level")
                : binder.clause().refusal(FunctionKind.AGGREGATE);
    }

    private static SlotValue addAggregate(
            ExpressionBinder owner, AggregateCall aggregate, int position) {
        List<Expression> inputs = aggregate.inputs();
        SelectCalls calls = owner.calls();
        calls.refuse(
                FunctionKind.AGGREGATE,
                inputs,
                SqlState.GROUPING_ERROR,
                "aggregate function calls cannot be nested");
        calls.refuse(
                FunctionKind.WINDOW,
                inputs,
                SqlState.GROUPING_ERROR,
                "aggregate function calls cannot contain window function calls");
        calls.refuse(
                FunctionKind.SET_RETURNING,
                inputs,
                SqlState.FEATURE_NOT_SUPPORTED,
                "aggregate function calls cannot contain set-returning function calls");
        if (!owner.clause().allows(FunctionKind.AGGREGATE)) {
            throw owner.clause().refusal(FunctionKind.AGGREGATE);
        }
        return calls.addAggregate(aggregate, position);
    }

    /// DISTINCT also sorts by the arguments, as in PostgreSQL, where applications rely on it.
    private List<Ordering> inputOrder(Expr.FunctionCall call, List<Expression> arguments) {
        List<Ordering> order = new ArrayList<>();
        for (SortKey key : call.orderBy()) {
            Operand operand = binder.operand(key.expr());
            Expression value = binder.coercions().sortable(operand);
            if (call.distinct()
                    && arguments.stream()
                            .noneMatch(argument ->
                                    Expressions.same(withoutImplicitCast(argument), value))) {
                throw new SqlException(
                                SqlState.INVALID_COLUMN_REFERENCE,
                                "in an aggregate with DISTINCT, ORDER BY expressions must appear in"
                                        + " argument list")
                        .at(operand.position());
            }
            order.add(SortKeys.ordering(value, key, binder.coercions()));
        }
        for (int i = 0; call.distinct() && i < arguments.size(); i++) {
            Expression value =
                    binder.coercions()
                            .groupable(
                                    new Operand(
                                            arguments.get(i),
                                            Exprs.start(call.arguments().get(i))));
            if (!call.name().name().equals("count") && !Expressions.isVolatile(value)) {
                order.add(Ordering.ascending(SortKeys.inSortType(value, binder.coercions())));
            }
        }
        return order;
    }

    private static Expression withoutImplicitCast(Expression value) {
        return value instanceof Conversion cast && cast.context() == CastContext.IMPLICIT
                ? cast.operand()
                : value;
    }

    private Expression windowCall(
            Expr.FunctionCall call,
            ResolvedCall function,
            List<Expression> arguments,
            Expression filter) {
        if (call.distinct() || !call.orderBy().isEmpty()) {
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    (call.distinct() ? "DISTINCT" : "aggregate ORDER BY")
                            + " is not implemented for window functions");
        }
        if (call.filter() != null && function.kind() == FunctionKind.WINDOW) {
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "FILTER is not implemented for non-aggregate window functions");
        }
        SelectCalls calls = binder.calls();
        calls.refuse(
                FunctionKind.WINDOW,
                arguments,
                SqlState.WINDOWING_ERROR,
                "window function calls cannot be nested");
        calls.refuse(
                FunctionKind.SET_RETURNING,
                arguments,
                SqlState.FEATURE_NOT_SUPPORTED,
                "window function calls cannot contain set-returning function calls");
        var bound =
                new AggregateCall(
                        function,
                        arguments,
                        false,
                        List.of(),
                        filter,
                        binder.state().slots.allocate());
        return calls.addWindowCall(
                bound,
                new WindowBinder(binder.in(Clause.WINDOW)).bind(requireNonNull(call.over())),
                call.position());
    }

    private FunctionCatalog functions() {
        return binder.scope().namespace().functions();
    }
}
