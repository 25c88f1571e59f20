package io.capstan.sql.plan;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.execution.Subquery;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.DateTimeLiteral;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.Implication;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.expression.Substitution;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Index;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// An index on expressions, or with a predicate. Its expressions are bound apart from any query, so
/// only their texts and types mean something.
///
/// @param keys one for each part of the index
/// @param predicate TRUE unless it is a partial index
public record ComputedIndex(Index index, List<Expression> keys, Expression predicate) {
    /// A date or time that means the same on every day and in every time zone.
    private static final Pattern ABSOLUTE = Pattern.compile("\\d{4}-\\d\\d-\\d\\d([ T][\\d:.]+)?");

    private static final Pattern WITH_OFFSET =
            Pattern.compile("\\d{4}-\\d\\d-\\d\\d[ T][\\d:.]+(Z|[+-][\\d:]+)");

    /// A table that can have such indexes.
    public interface Owner {
        List<ComputedIndex> computedIndexes();
    }

    List<KeyPart> keyParts(Source.Stored source, Assumptions assumptions) {
        List<KeyPart> parts = new ArrayList<>();
        for (Index.Part part : index.parts()) {
            Expression key = keys.get(parts.size());
            KeyPart value =
                    part.isExpression()
                            ? keyPart(key, source, assumptions)
                            : new KeyPart.OfColumn(source.columns().get(part.column()));
            parts.add(value.storedAs(part));
        }
        return parts;
    }

    private static KeyPart keyPart(Expression key, Source.Stored source, Assumptions assumptions) {
        Expression text = Columns.uncollated(key);
        return Collation.areAlike(text.type(), key.type())
                ? new KeyPart.OfExpression(
                        Expressions.comparableText(key), key.type(), source, assumptions)
                : new KeyPart.Collated(keyPart(text, source, assumptions), key.type());
    }

    /// The conditions on the predicate's columns, if they prove that the index has all wanted rows.
    Optional<List<Conjunct>> proof(
            Source.Stored source, List<Conjunct> conditions, Assumptions assumptions) {
        if (Constant.TRUE.equals(predicate)) return Optional.of(List.of());
        List<String> names = names(predicate);
        List<SlotValue> columns =
                source.columns().stream().filter(column -> names.contains(column.name())).toList();
        List<Conjunct> related = new ArrayList<>();
        List<Expression> facts = new ArrayList<>();
        for (Conjunct condition : conditions) {
            if (columns.stream().noneMatch(column -> condition.slots().get(column.slot())))
                continue;
            Expression fact = withOwnNames(condition.expression(), source);
            if (canCompare(fact, source)) {
                related.add(condition);
                facts.add(fact);
                continue;
            }
            for (SlotValue column : columns)
                if (!column.type().is(SqlType.RECORD)
                        && condition.rejectsNulls(Expressions.slots(column)))
                    facts.add(new LogicalExpression.Is(column, null, true));
        }
        var given = new LogicalExpression.And(facts);
        boolean holds =
                followsFrom(given)
                        || (Assumptions.hasParameter(given)
                                && assumptions.proves(
                                        predicate,
                                        given,
                                        execution -> followsFrom(withValues(given, execution))));
        return holds ? Optional.of(related) : Optional.empty();
    }

    private boolean followsFrom(Expression given) {
        try {
            return Implication.holds(given, predicate);
        } catch (SqlException _) {
            // A cast of a constant fails. If that matters, it does so again when the query runs.
            return false;
        }
    }

    /// With constants for what the parameters decide.
    static Expression withValues(Expression expression, Execution execution) {
        return Substitution.apply(
                expression,
                node ->
                        Assumptions.isFixed(node)
                                        && Assumptions.hasParameter(node)
                                        && !node.type().isUnknown()
                                ? new Constant(node.evaluate(execution), node.type())
                                : null);
    }

    /// Undoes the aliases that views and subqueries have given to the table's columns.
    static Expression withOwnNames(Expression expression, Source.Stored source) {
        return Substitution.apply(
                expression,
                node ->
                        node instanceof SlotValue value && source.slots().get(value.slot())
                                ? source.columns()
                                        .get(value.slot() - source.columns().getFirst().slot())
                                : null);
    }

    /// Whether the definition of an index of the table contains the expression.
    static boolean occursInAny(Expression expression, Source.Stored source) {
        Expression own = withOwnNames(expression, source);
        return canCompare(own, source)
                && allOf(source.table())
                        .flatMap(index ->
                                Stream.concat(index.keys.stream(), Stream.of(index.predicate)))
                        .anyMatch(part ->
                                Expressions.anyMatch(
                                        part,
                                        node ->
                                                node.getClass() == own.getClass()
                                                        && Expressions.comparableText(node)
                                                                .equals(
                                                                        Expressions.comparableText(
                                                                                own))));
    }

    /// Whether an index has evaluated the expression for each row that meets the conditions. Then
    /// it fails for none of them.
    static boolean wasEvaluated(
            Expression expression,
            Source.Stored source,
            List<Conjunct> conditions,
            Assumptions assumptions) {
        Expression own = withOwnNames(expression, source);
        if (!canCompare(own, source)) return false;
        String text = Expressions.comparableText(own);
        Predicate<ComputedIndex> hasIt =
                index ->
                        alwaysEvaluates(index.predicate, text)
                                || (index.keys.stream().anyMatch(key -> alwaysEvaluates(key, text))
                                        && index.proof(source, conditions, assumptions)
                                                .isPresent());
        return (source.table().hasDescendants() && source.table() instanceof Hierarchy.Owner root)
                ? eachMemberHas(root.hierarchy(), hasIt)
                : allOf(source.table()).anyMatch(hasIt);
    }

    private static boolean alwaysEvaluates(Expression whole, String part) {
        return Expressions.comparableText(whole).equals(part)
                || ((whole instanceof Call || whole instanceof Conversion)
                        && whole.operands().stream()
                                .anyMatch(operand -> alwaysEvaluates(operand, part)));
    }

    private static boolean eachMemberHas(Hierarchy node, Predicate<ComputedIndex> wanted) {
        return switch (node) {
            case Hierarchy.Member member -> allOf(member.plain()).anyMatch(wanted);
            case Hierarchy.Branch branch ->
                    IntStream.range(0, branch.size())
                            .allMatch(i -> eachMemberHas(branch.child().apply(i), wanted));
        };
    }

    /// The first partition stands for all.
    private static Stream<ComputedIndex> allOf(BaseTable table) {
        if (table.hasDescendants() && table instanceof Hierarchy.Owner root) {
            Hierarchy node = root.hierarchy();
            while (node instanceof Hierarchy.Branch branch && branch.size() > 0)
                node = branch.child().apply(0);
            return node instanceof Hierarchy.Member member ? allOf(member.plain()) : Stream.empty();
        }
        return Stream.concat(
                table instanceof Owner owner ? owner.computedIndexes().stream() : Stream.empty(),
                table instanceof InvertedIndex.Owner owner
                        ? owner.invertedIndexes().stream().map(InvertedIndex::definition)
                        : Stream.empty());
    }

    private static List<String> names(Expression expression) {
        return Expressions.references(List.of(expression)).stream().map(SlotValue::name).toList();
    }

    /// Whether the text of an expression would mean the same in the definition of the table, in
    /// every later run of the plan. It does not with renamed or foreign columns, or with `'today'`.
    static boolean canCompare(Expression expression, Source.Stored source) {
        BitSet read = Expressions.slots(expression);
        return SlotSets.isSubset(read, source.slots())
                && !Expressions.anyMatch(
                        expression,
                        node ->
                                switch (node) {
                                    case SlotValue value ->
                                            read.get(value.slot()) && isRenamed(value, source);
                                    case DateTimeLiteral literal -> !isAbsolute(literal);
                                    default ->
                                            node instanceof Subquery
                                                    || node.volatility() == Volatility.VOLATILE;
                                });
    }

    private static boolean isRenamed(SlotValue value, Source.Stored source) {
        int position = value.slot() - source.columns().getFirst().slot();
        return !value.name().equals(source.table().columns().get(position).name());
    }

    static boolean isAbsolute(DateTimeLiteral literal) {
        Pattern form = literal.type().is(SqlType.TIMESTAMPTZ) ? WITH_OFFSET : ABSOLUTE;
        return Expressions.anyMatch(
                literal.reading(),
                node -> node instanceof Constant(String text, _) && form.matcher(text).matches());
    }
}
