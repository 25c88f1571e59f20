package io.capstan.sql.binder;

import io.capstan.sql.binder.compat.LogPositions;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Conditional;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.function.FunctionKind;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds CASE, COALESCE, NULLIF, GREATEST and LEAST.
record ConditionalBinder(ExpressionBinder binder) {
    Expression bind(Expr.Case choice) {
        Coercions coercions = binder.coercions();
        var repeated = new RepeatedOperands(binder.state());
        Operand subject = choice.operand() == null ? null : repeated.share(typed(choice.operand()));
        List<Expression> conditions = new ArrayList<>();
        List<Operand> results = new ArrayList<>();
        for (Expr.When branch : choice.branches()) {
            conditions.add(condition(subject, branch));
            results.add(binder.operand(branch.result()));
        }
        // ELSE counts first when the type is chosen.
        results.addFirst(
                choice.otherwise() == null
                        ? new Operand(Constant.NULL, choice.position())
                        : binder.operand(choice.otherwise()));
        results = new LogPositions(coercions).forCommonType(results);
        SqlType type = coercions.commonType("CASE", results);
        List<Expression> converted = coercions.implicit(results, type);
        var bound =
                new Conditional.Case(
                        conditions,
                        converted.subList(1, converted.size()),
                        converted.getFirst(),
                        type,
                        subject == null ? null : subject.value());
        return withoutSets("CASE", repeated.around(bound));
    }

    private Operand typed(Expr expr) {
        Operand operand = binder.operand(expr);
        return operand.with(binder.coercions().textIfUnknown(operand));
    }

    private Expression condition(@Nullable Operand subject, Expr.When branch) {
        if (subject == null) {
            return binder.condition("CASE/WHEN", branch.condition());
        }
        try {
            return binder.coercions().operator("=", subject, binder.operand(branch.condition()));
        } catch (SqlException e) {
            throw e.at(branch.position());
        }
    }

    Expression bind(Expr.Conditional choice) {
        List<Operand> operands =
                new LogPositions(binder.coercions())
                        .forCommonType(binder.operands(choice.arguments()));
        if (choice.kind() == Expr.ConditionalKind.NULLIF)
            return nullIf(operands.getFirst(), operands.getLast());
        SqlType type =
                binder.scope()
                        .namespace()
                        .collated(binder.coercions().commonType(choice.kind().name(), operands));
        List<Expression> values = binder.coercions().implicit(operands, type);
        if (choice.kind() == Expr.ConditionalKind.COALESCE) {
            return withoutSets("COALESCE", new Conditional.Coalesce(values, type));
        }
        if (!type.isComparable()) {
            throw new SqlException(
                    SqlState.UNDEFINED_FUNCTION,
                    "could not identify a comparison function for type " + type.displayName());
        }
        SqlType sortType = binder.scope().namespace().functions().sortType(type);
        var extreme =
                new Conditional.Extreme(
                        choice.kind() == Expr.ConditionalKind.GREATEST, values, sortType);
        return sortType.equals(type) ? extreme : SortKeys.relabeled(extreme, type);
    }

    /// A date or timestamp is cast to be compared with another kind of them, but keeps its type.
    private Expression nullIf(Operand value, Operand other) {
        var plain = new Conditional.NullIf(binder.coercions().operator("=", value, other));
        SqlType type = value.type().base();
        if (plain.type().is(type)
                || !(type.is(SqlType.DATE) || type.is(SqlType.TIMESTAMP))
                || !binder.state().followsRelation()) return plain;
        var repeated = new RepeatedOperands(binder.state());
        Operand shared = repeated.share(value);
        return repeated.around(
                new Conditional.Case(
                        List.of(binder.coercions().operator("=", shared, other)),
                        List.of(new Constant(null, type)),
                        binder.coercions().implicit(shared, type),
                        type));
    }

    private Expression withoutSets(String construct, Expression bound) {
        binder.calls()
                .refuse(
                        FunctionKind.SET_RETURNING,
                        List.of(bound),
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "set-returning functions are not allowed in " + construct);
        return bound;
    }
}
