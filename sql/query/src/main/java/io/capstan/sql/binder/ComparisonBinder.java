package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.ArrayComparison;
import io.capstan.sql.expression.CachedExpression;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.plan.SlotAllocator;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.type.CommonType;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/// Binds infix operators and what is defined by them: row comparisons, IS DISTINCT FROM, BETWEEN,
/// IN lists, and ANY or ALL of an array.
record ComparisonBinder(ExpressionBinder binder) {
    /// Each field nests the expression further. Ordering longer rows fails with 54011.
    private static final int MAX_ORDERED_FIELDS = 64;

    Expression binary(Expr.Binary binary) {
        Comparand left = Comparand.bind(binder, binary.left());
        if (left.isRow() && binary.right() instanceof Expr.ScalarSubquery subquery) {
            return new SubqueryBinder(binder)
                    .comparedRow(binary.operator(), left, subquery.query());
        }
        return compare(
                left.isRow() ? binary.operator() : binder.written(binary.operator()),
                left,
                Comparand.bind(binder, binary.right()));
    }

    private Expression compare(String symbol, Comparand left, Comparand right) {
        if (left.isRow() && right.isRow()) {
            return compareRows(symbol, left.fields(), right.fields());
        }
        return operator(symbol, left, right);
    }

    private Call operator(String symbol, Comparand left, Comparand right) {
        return coercions().operator(symbol, left.asValue(coercions()), right.asValue(coercions()));
    }

    Expression compareRows(String symbol, List<Operand> left, List<Operand> right) {
        List<Expression> pairs = List.copyOf(pairwise(symbol, left, right));
        if (pairs.isEmpty()) {
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED, "cannot compare rows of zero length");
        }
        if (pairs.size() == 1) {
            return pairs.getFirst();
        }
        return switch (FunctionCatalog.withoutSchema(symbol)) {
            case "=" -> LogicalExpression.and(pairs);
            case "<>" -> LogicalExpression.or(pairs);
            case "<", "<=", ">", ">=" ->
                    orderRows(symbol.replaceFirst("=$", ""), left, right, pairs.getLast());
            default ->
                    throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "could not determine interpretation of row comparison operator "
                                    + symbol);
        };
    }

    private List<Call> pairwise(String symbol, List<Operand> left, List<Operand> right) {
        if (left.size() != right.size()) {
            throw new SqlException(
                    SqlState.SYNTAX_ERROR, "unequal number of entries in row expressions");
        }
        List<Call> pairs = new ArrayList<>();
        for (int i = 0; i < left.size(); i++) {
            Call pair = coercions().operator(symbol, left.get(i), right.get(i));
            if (!pair.type().is(SqlType.BOOL)) {
                throw new SqlException(
                        SqlState.DATATYPE_MISMATCH,
                        "row comparison operator must yield type boolean, not type "
                                + pair.type().displayName());
            }
            pairs.add(pair);
        }
        return pairs;
    }

    /// `(a, b) > (x, y)` becomes `a >= x AND (a > x OR b > y)`, whose first part an index can use.
    private Expression orderRows(
            String strict, List<Operand> left, List<Operand> right, Expression lastPair) {
        if (left.size() > MAX_ORDERED_FIELDS) {
            throw new SqlException(
                    SqlState.TOO_MANY_COLUMNS,
                    "cannot order rows of more than " + MAX_ORDERED_FIELDS + " fields");
        }
        var repeated = new RepeatedOperands(binder.state());
        Expression rest = lastPair;
        for (int i = left.size() - 2; i >= 0; i--) {
            Operand a = repeated.share(left.get(i));
            Operand b = repeated.share(right.get(i));
            Expression decided =
                    LogicalExpression.or(List.of(coercions().operator(strict, a, b), rest));
            rest =
                    LogicalExpression.and(
                            List.of(coercions().operator(strict + "=", a, b), decided));
        }
        return repeated.around(rest);
    }

    Expression isDistinct(Expr.IsDistinct test) {
        Comparand left = Comparand.bind(binder, test.left());
        Comparand right = Comparand.bind(binder, test.right());
        if (test.right() instanceof Expr.NullLiteral
                && !left.isRow()
                && !left.fields().getFirst().type().is(SqlType.RECORD)) {
            return new LogicalExpression.Is(
                    left.fields().getFirst().value(), null, !test.negated());
        }
        List<Call> equalities =
                left.isRow() && right.isRow()
                        ? pairwise("=", left.fields(), right.fields())
                        : List.of(operator("=", left, right));
        Expression distinct =
                LogicalExpression.or(
                        equalities.stream()
                                .<Expression>map(LogicalExpression.IsDistinct::new)
                                .toList());
        return test.negated() ? new LogicalExpression.Not(distinct) : distinct;
    }

    Expression between(Expr.Between between) {
        var repeated = new RepeatedOperands(binder.state());
        Comparand value = Comparand.bind(binder, between.operand()).map(repeated::copy);
        Comparand low = Comparand.bind(binder, between.low());
        Comparand high = Comparand.bind(binder, between.high());
        if (!between.symmetric()) {
            return repeated.around(range(value, low, high, between.negated()));
        }
        low = low.map(repeated::copy);
        high = high.map(repeated::copy);
        List<Expression> bothWays =
                List.of(
                        range(value, low, high, between.negated()),
                        range(value, high, low, between.negated()));
        return repeated.around(
                between.negated()
                        ? LogicalExpression.and(bothWays)
                        : LogicalExpression.or(bothWays));
    }

    private Expression range(Comparand value, Comparand low, Comparand high, boolean outside) {
        return outside
                ? LogicalExpression.or(List.of(compare("<", value, low), compare(">", value, high)))
                : LogicalExpression.and(
                        List.of(compare(">=", value, low), compare("<=", value, high)));
    }

    /// The items without columns become one array, if they have a common type with the left side.
    Expression inList(Expr.InList list) {
        String symbol = list.negated() ? "<>" : "=";
        var repeated = new RepeatedOperands(binder.state());
        Comparand left = Comparand.bind(binder, list.operand()).map(repeated::copy);
        List<Comparand> items = new ArrayList<>();
        for (Expr item : list.items()) {
            items.add(Comparand.bind(binder, item));
        }
        List<Operand> constants =
                items.stream()
                        .filter(ComparisonBinder::isConstant)
                        .map(item -> item.fields().getFirst())
                        .toList();
        List<Expression> tests = new ArrayList<>();
        Optional<SqlType> type = elementType(left, constants);
        if (type.isPresent()) {
            var array =
                    new Composite.NewArray(
                            coercions().implicit(constants, type.get()), type.get().array());
            tests.add(
                    quantified(
                            symbol,
                            left.fields().getFirst(),
                            list.negated(),
                            new Operand(array, list.position())));
            items.removeIf(ComparisonBinder::isConstant);
        }
        items.forEach(item -> tests.add(compare(symbol, left, item)));
        return repeated.around(
                list.negated() ? LogicalExpression.and(tests) : LogicalExpression.or(tests));
    }

    private static boolean isConstant(Comparand item) {
        return !item.isRow() && Expressions.slots(item.fields().getFirst().value()).isEmpty();
    }

    private static Optional<SqlType> elementType(Comparand left, List<Operand> constants) {
        if (left.isRow() || constants.size() < 2) {
            return Optional.empty();
        }
        return CommonType.find(
                        Stream.concat(left.fields().stream(), constants.stream())
                                .map(Operand::type)
                                .toList())
                .filter(ComparisonBinder::isElementType);
    }

    static boolean isElementType(SqlType type) {
        return type.isStorable() && !type.hasElements() && type.kind().hasArrayType();
    }

    Expression quantified(Expr.ArrayComparison comparison) {
        return quantified(
                binder.written(comparison.operator()),
                binder.operand(comparison.left()),
                comparison.all(),
                binder.operand(comparison.array()));
    }

    Expression quantified(String symbol, Operand left, boolean all, Operand array) {
        if (!array.type().hasElements() && !array.type().isUnknown()) {
            throw new SqlException(
                    SqlState.WRONG_OBJECT_TYPE, "op ANY/ALL (array) requires array on right side");
        }
        SqlType element = array.type().isUnknown() ? SqlType.UNKNOWN : array.type().element();
        ResolvedCall operator =
                binder.scope().namespace().functions().operator(symbol, left.type(), element);
        binder.state().typeUses.noteCall(operator);
        if (!operator.resultType().is(SqlType.BOOL)) {
            throw new SqlException(
                    SqlState.WRONG_OBJECT_TYPE,
                    "op ANY/ALL (array) requires operator to yield boolean");
        }
        SqlType rightType = operator.argumentTypes().getLast();
        if (rightType.isArray()) {
            throw new SqlException(
                            SqlState.UNDEFINED_OBJECT,
                            "could not find array type for data type " + rightType.displayName())
                    .because(SqlException.Reason.NOT_OF_CATALOG);
        }
        Expression value = coercions().implicit(left, operator.argumentTypes().getFirst());
        Expression elements = coercions().implicit(array, rightType.array());
        if (!Expressions.isInvariant(elements)) {
            return new ArrayComparison(operator, value, all, elements, OptionalInt.empty());
        }
        SlotAllocator slots = binder.state().slots;
        OptionalInt hashSlot =
                operator.name().equals(all ? "<>" : "=") && !operator.hasOwnOrder()
                        ? OptionalInt.of(slots.allocate())
                        : OptionalInt.empty();
        return new ArrayComparison(
                operator, value, all, new CachedExpression(elements, slots.allocate()), hashSlot);
    }

    private Coercions coercions() {
        return binder.coercions();
    }
}
