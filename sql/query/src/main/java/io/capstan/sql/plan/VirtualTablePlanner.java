package io.capstan.sql.plan;

import io.capstan.sql.execution.SourceOperator;
import io.capstan.sql.execution.VirtualSearch;
import io.capstan.sql.execution.VirtualSearch.AnyOf;
import io.capstan.sql.execution.VirtualSearch.Equal;
import io.capstan.sql.execution.VirtualSearch.Passing;
import io.capstan.sql.execution.VirtualSearch.Restriction;
import io.capstan.sql.expression.ArrayComparison;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Plans the read of a virtual table that has key columns. A lookup costs less than probing a hash
/// table, so that joins start at the named objects and follow the keys.
record VirtualTablePlanner(
        Planner planner, Source.Fixed source, SourceOperator.OfVirtualTable scan) {
    private static final double COMPUTED_ROW = 5;
    private static final double LOOKUP = Costs.PROBED_ROW / 2;

    /// They fail for no name.
    private static final List<String> NAME_TESTS = List.of("=", "~", "~*", "~~", "~~*");

    /// How psql asks for one name.
    private static final Pattern WHOLE_NAME = Pattern.compile("\\^\\((\\w+)\\)\\$");

    static boolean serves(Source.Fixed source) {
        return source.operator() instanceof SourceOperator.OfVirtualTable scan
                && !scan.table().keyColumns().isEmpty();
    }

    static CandidatePlan plan(Planner planner, Source.Fixed source, List<Conjunct> conditions) {
        return new VirtualTablePlanner(
                        planner, source, (SourceOperator.OfVirtualTable) source.operator())
                .plan(conditions);
    }

    private CandidatePlan plan(List<Conjunct> conditions) {
        List<Restriction> keys =
                conditions.stream()
                        .filter(each -> !each.isVolatile())
                        .map(this::keyOf)
                        .filter(Objects::nonNull)
                        .toList();
        List<Integer> keyColumns = scan.table().keyColumns();
        Restriction key =
                keys.stream()
                        .filter(each -> keyColumns.contains(each.column()))
                        .min(
                                Comparator.comparingDouble(this::expectedRows)
                                        .thenComparingInt(
                                                each -> keyColumns.indexOf(each.column())))
                        .orElse(null);
        double rows = key == null ? source.rows() : expectedRows(key);
        double cost = key instanceof Equal ? LOOKUP : rows * COMPUTED_ROW;
        var search =
                new VirtualSearch(
                        scan.table(),
                        scan.slots(),
                        usedColumns(),
                        key,
                        key == null ? List.of() : joinedColumns(keys),
                        planner.slots().allocate());
        return planner.filter(
                CandidatePlan.of(
                        search,
                        Estimate.of(rows, planner.estimator().width(source.slots()), 0, cost)),
                conditions,
                source.slots());
    }

    private double expectedRows(Restriction key) {
        return switch (key) {
            case Equal _ -> 1;
            case AnyOf _ -> Costs.UNKNOWN_COUNT;
            case Passing _ -> source.rows() / Costs.UNKNOWN_COUNT;
        };
    }

    private static List<Equal> joinedColumns(List<Restriction> keys) {
        List<Equal> joined = new ArrayList<>();
        for (Restriction key : keys)
            if (key instanceof Equal equal && Columns.plain(equal.value()) != null)
                joined.add(equal);
        return joined;
    }

    private BitSet usedColumns() {
        var used = new BitSet();
        for (int i = 0; i < scan.table().columns().size(); i++)
            used.set(i, planner.slots().isUsed(scan.slots().get(i)));
        return used;
    }

    private @Nullable Restriction keyOf(Conjunct conjunct) {
        Restriction key = keyOf(conjunct.expression());
        return key != null || !conjunct.isLocalTo(source) ? key : nameTest(conjunct.expression());
    }

    private @Nullable Restriction keyOf(Expression condition) {
        Comparison comparison = Comparison.of(condition, source.slots());
        if (comparison != null
                && comparison.isEquality()
                && position(comparison.subject()) >= 0
                && isPlain(comparison.value().type()))
            return new Equal(position(comparison.subject()), comparison.value());
        if (condition instanceof ArrayComparison any
                && !any.all()
                && any.operator().name().equals("=")
                && position(any.left()) >= 0
                && isPlain(any.array().type().element())
                && isOuter(any.array())) return new AnyOf(position(any.left()), any.array());
        return condition instanceof LogicalExpression.Or or ? alternatives(or) : null;
    }

    /// The values of `a` in `a = 1 OR (a = 2 AND b = 3)`.
    private @Nullable Restriction alternatives(LogicalExpression.Or or) {
        for (int column : scan.table().keyColumns()) {
            List<Expression> values =
                    or.operands().stream()
                            .flatMap(each -> requiredValue(each, column).stream())
                            .toList();
            if (values.size() == or.operands().size())
                return new AnyOf(
                        column, new Composite.NewArray(values, values.getFirst().type().array()));
        }
        return null;
    }

    /// Only one that cannot fail, because the query might never have computed it.
    private Optional<Expression> requiredValue(Expression alternative, int column) {
        for (Conjunct part : Conjunct.split(alternative))
            if (keyOf(part.expression()) instanceof Equal equal
                    && equal.column() == column
                    && unconverted(equal.value()).operands().isEmpty()
                    && part.subqueries().isEmpty()) return Optional.of(equal.value());
        return Optional.empty();
    }

    private @Nullable Restriction nameTest(Expression condition) {
        if (!(condition instanceof Call call)
                || NAME_TESTS.stream().noneMatch(call::isInfix)
                || !isOuter(call.operands().getLast())) return null;
        Expression subject = call.operands().getFirst();
        if (call.isInfix("~")
                && position(subject) >= 0
                && unconverted(call.operands().getLast()) instanceof Constant(String pattern, _)) {
            Matcher name = WHOLE_NAME.matcher(pattern);
            if (name.matches())
                return new Equal(position(subject), new Constant(name.group(1), SqlType.TEXT));
        }
        if (subject instanceof Call folding
                && List.of("lower", "upper").contains(folding.function().name())
                && folding.operands().size() == 1) subject = folding.operands().getFirst();
        return subject.type().isText() && position(subject) >= 0
                ? new Passing(position(subject), condition)
                : null;
    }

    private boolean isOuter(Expression value) {
        return !Expressions.slots(value).intersects(source.slots());
    }

    /// That of the column whose value the expression has; -1 if there is none.
    private int position(Expression expression) {
        return isPlain(expression.type())
                        && unconverted(expression) instanceof SlotValue column
                        && source.slots().get(column.slot())
                ? column.slot() - scan.slots().get(0)
                : -1;
    }

    private static Expression unconverted(Expression expression) {
        return expression instanceof Conversion conversion && conversion.cast().keepsValue()
                ? unconverted(conversion.operand())
                : expression;
    }

    /// Whether values are equal in SQL exactly if they are in Java.
    private static boolean isPlain(SqlType type) {
        Collation collation = type.collation();
        return type.isInteger()
                || type.is(SqlType.OID)
                || type.is(SqlType.REGCLASS)
                || (Columns.isPlainText(type)
                        && (collation == null || collation.isDeterministic()));
    }
}
