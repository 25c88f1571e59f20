package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Binds the expressions of one clause. An error that has no position of its own gets that of the
/// innermost expression being bound.
///
/// @param calls collects the aggregate, window and set-returning calls of the enclosing SELECT
record ExpressionBinder(BindingState state, Scope scope, Clause clause, SelectCalls calls) {
    ExpressionBinder(BindingState state, Scope scope, Clause clause) {
        this(state, scope, clause, new SelectCalls(state, List.of()));
    }

    ExpressionBinder in(Clause other) {
        return new ExpressionBinder(state, scope, other, calls);
    }

    Coercions coercions() {
        return state.coercions.in(scope.namespace());
    }

    String written(String operator) {
        return scope.namespace().functions().asWritten(operator);
    }

    Operand operand(Expr expr) {
        return new Operand(bind(expr), Exprs.start(expr));
    }

    /// Binds a value for a column, which may be the keyword DEFAULT.
    Operand valueOrDefault(Expr expr) {
        return expr instanceof Expr.Default
                ? new Operand(Constant.DEFAULT, expr.position())
                : operand(expr);
    }

    List<Operand> operands(List<Expr> exprs) {
        List<Operand> operands = new ArrayList<>();
        for (Expr expr : exprs) {
            operands.add(operand(expr));
        }
        return operands;
    }

    /// The condition of the clause; TRUE if there is none.
    Expression condition(@Nullable Expr expr) {
        return expr == null ? Constant.TRUE : condition(clause.keyword(), expr);
    }

    Expression condition(String construct, Expr expr) {
        return coercions().argumentOf(construct, operand(expr), SqlType.BOOL);
    }

    /// Binds an argument, such as that of LIMIT, that is evaluated before the query has rows.
    Operand rowIndependent(String construct, Expr expr) {
        Operand operand = operand(expr);
        for (SlotValue reference : Expressions.references(List.of(operand.value()))) {
            if (calls.isOwn(reference) && reference.position() != SqlException.NO_POSITION) {
                throw new SqlException(
                                SqlState.INVALID_COLUMN_REFERENCE,
                                "argument of " + construct + " must not contain variables")
                        .at(reference.position());
            }
        }
        return operand;
    }

    NamedValue column(Expr.ColumnRef reference) {
        if (clause == Clause.COLUMN_DEFAULT) {
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "cannot use column reference in DEFAULT expression")
                    .at(reference.position());
        }
        NamedValue variable = new VariableBinder(this).column(reference);
        if (variable != null) {
            state.viewText(scope)
                    .ifPresent(text -> text.meaning.values.put(reference, variable.value()));
            return variable;
        }
        NamedValue column = scope.column(reference);
        state.use(column.value());
        state.viewText(scope).ifPresent(text -> text.column(reference, column, scope));
        return column;
    }

    Expression bind(Expr expr) {
        state.descend(1);
        try {
            Expression value = state.coercions.withCollation(state.noteOperator(bindNode(expr)));
            state.viewText(scope).ifPresent(text -> text.meaning.noteValue(expr, value, scope));
            return clause == Clause.WHERE ? value : calls.asGroupKey(value);
        } catch (SqlException e) {
            throw e.at(expr.position());
        } finally {
            state.ascend(1);
        }
    }

    private Expression bindNode(Expr expr) {
        return switch (expr) {
            case Expr.NullLiteral _ -> Constant.NULL;
            case Expr.BooleanLiteral literal -> new Constant(literal.value(), SqlType.BOOL);
            case Expr.IntegerLiteral(long value, _) ->
                    new Constant(value, value == (int) value ? SqlType.INT4 : SqlType.INT8);
            case Expr.DecimalLiteral literal ->
                    new Constant(
                            TextFormat.parse(SqlType.NUMERIC, literal.text(), TypeContext.UTC),
                            SqlType.NUMERIC);
            case Expr.StringLiteral literal -> new Constant(literal.value(), SqlType.UNKNOWN);
            case Expr.Parameter(int number, _) ->
                    Objects.requireNonNullElseGet(
                            new VariableBinder(this).parameter(number),
                            () -> state.parameters.reference(number));
            case Expr.Default _ ->
                    throw new SqlException(
                            SqlState.SYNTAX_ERROR, "DEFAULT is not allowed in this context");
            case Expr.ColumnRef reference -> columnOrCall(reference).value();
            case Expr.Star star -> wholeRow(star);
            case Expr.Unary unary ->
                    coercions().prefixOperator(written(unary.operator()), operand(unary.operand()));
            case Expr.And and -> new LogicalExpression.And(conditions("AND", and.operands()));
            case Expr.Or or -> new LogicalExpression.Or(conditions("OR", or.operands()));
            case Expr.Not not -> new LogicalExpression.Not(condition("NOT", not.operand()));
            case Expr.Is test -> is(test);
            case Expr.Cast cast -> cast(cast);
            case Expr.NamedArgument _ ->
                    throw SqlException.unsupported("a named argument of this function");
            case Expr.Collate collate -> collate(collate);
            case Expr.Binary binary -> new ComparisonBinder(this).binary(binary);
            case Expr.IsDistinct test -> new ComparisonBinder(this).isDistinct(test);
            case Expr.Between between -> new ComparisonBinder(this).between(between);
            case Expr.InList list -> new ComparisonBinder(this).inList(list);
            case Expr.ArrayComparison any -> new ComparisonBinder(this).quantified(any);
            case Expr.SubqueryComparison any -> new SubqueryBinder(this).quantified(any);
            case Expr.ScalarSubquery subquery -> new SubqueryBinder(this).scalar(subquery).value();
            case Expr.Exists exists -> new SubqueryBinder(this).exists(exists.query());
            case Expr.ArraySubquery array -> new SubqueryBinder(this).array(array.query());
            case Expr.ArrayConstructor array -> new CompositeBinder(this).array(array, null);
            case Expr.Row row -> new CompositeBinder(this).row(row);
            case Expr.FieldAccess access -> new CompositeBinder(this).field(access);
            case Expr.Subscript _, Expr.Slice _ -> new CompositeBinder(this).subscripts(expr);
            case Expr.Grouping call -> GroupingCall.bind(this, call);
            case Expr.GroupingSet _ ->
                    throw new SqlException(
                            SqlState.SYNTAX_ERROR, "grouping sets are allowed only in GROUP BY");
            case Expr.Case choice -> new ConditionalBinder(this).bind(choice);
            case Expr.Conditional choice -> new ConditionalBinder(this).bind(choice);
            case Expr.SessionValue value -> new FunctionBinder(this).sessionValue(value);
            case Expr.FunctionCall call -> new FunctionBinder(this).bind(call);
        };
    }

    /// `t.f` means `f(t)` if the table has no such column.
    NamedValue columnOrCall(Expr.ColumnRef reference) {
        try {
            return column(reference);
        } catch (SqlException missing) {
            if (missing.state() != SqlState.UNDEFINED_COLUMN || reference.qualifier().isEmpty())
                throw missing;
            var row = new Expr.Star(reference.qualifier(), reference.position());
            return new FunctionBinder(this)
                    .asAttribute(reference.name(), row, bind(row).type())
                    .map(call -> new NamedValue(reference.name(), call, reference.position()))
                    .orElseThrow(() -> missing);
        }
    }

    private List<Expression> conditions(String construct, List<Expr> exprs) {
        List<Expression> conditions = new ArrayList<>();
        for (Expr expr : exprs) {
            conditions.add(condition(construct, expr));
        }
        return conditions;
    }

    private Expression wholeRow(Expr.Star star) {
        if (star.qualifier().isEmpty()) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "syntax error at or near \"*\"");
        }
        Operand variable = new VariableBinder(this).row(star);
        if (variable != null) return variable.value();
        return state.use(
                scope.table(star.qualifier(), star.position()).wholeRowAt(star.position()));
    }

    private Expression is(Expr.Is test) {
        if (test.kind() == Expr.IsKind.NULL) {
            return new LogicalExpression.Is(bind(test.operand()), null, test.negated());
        }
        Expression operand =
                condition((test.negated() ? "IS NOT " : "IS ") + test.kind(), test.operand());
        return new LogicalExpression.Is(
                operand,
                test.kind() == Expr.IsKind.UNKNOWN ? null : test.kind() == Expr.IsKind.TRUE,
                test.negated());
    }

    private Expression cast(Expr.Cast cast) {
        if (TypeResolver.isMissingBuiltIn(cast.type(), "anyarray", scope.namespace()))
            return anyArray(cast);
        SqlType type = TypeResolver.ofCast(cast.type(), scope.namespace());

        state.noteType(cast.type(), type);
        if (cast.operand() instanceof Expr.ArrayConstructor array && type.base().isArray()) {
            Expression elements = new CompositeBinder(this).array(array, type.base());
            return coercions().explicit(new Operand(elements, array.position()), type);
        }
        return coercions().explicit(operand(cast.operand()), type);
    }

    /// An array keeps its type. `NULL` gets that of the catalog's columns with `anyarray`.
    private Expression anyArray(Expr.Cast cast) {
        Operand value = operand(cast.operand());
        if (cast.operand() instanceof Expr.NullLiteral)
            return coercions().explicit(value, SqlType.TEXT.array());
        if (value.type().base().isArray()) return coercions().explicit(value, value.type().base());
        throw new SqlException(
                        SqlState.CANNOT_COERCE,
                        "cannot cast type " + value.type().displayName() + " to anyarray")
                .at(cast.position());
    }

    private Expression collate(Expr.Collate collate) {
        Expression value = coercions().textIfUnknown(operand(collate.operand()));
        if (!value.type().isCollatable()) throw TypeResolver.notCollatable(value.type());
        Collation collation = TypeResolver.collation(collate.collation(), scope.namespace());
        state.noteObject(collation.oid());
        state.typeUses.noteCollation(collate.collation(), collation);
        return Conversion.collating(value, collation.explicit(), CastContext.EXPLICIT);
    }
}
