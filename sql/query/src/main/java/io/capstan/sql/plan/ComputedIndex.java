package io.capstan.sql.plan;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.execution.Subquery;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.DateTimeLiteral;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.Implication;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.relation.Index;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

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

    List<KeyPart> keyParts(Source.Stored source) {
        List<KeyPart> parts = new ArrayList<>();
        for (Index.Part part : index.parts()) {
            Expression key = keys.get(parts.size());
            parts.add(
                    part.isExpression()
                            ? new KeyPart.OfExpression(
                                    Expressions.comparableText(key), key.type(), source)
                            : new KeyPart.OfColumn(source.columns().get(part.column())));
        }
        return parts;
    }

    /// The conditions on the predicate's columns, if they prove that the index has all wanted rows.
    Optional<List<Conjunct>> proof(Source.Stored source, List<Conjunct> conditions) {
        if (Constant.TRUE.equals(predicate)) return Optional.of(List.of());
        List<String> columns = names(predicate);
        List<Conjunct> related =
                conditions.stream()
                        .filter(condition -> canCompare(condition.expression(), source))
                        .filter(condition ->
                                !Collections.disjoint(names(condition.expression()), columns))
                        .toList();
        var given = new LogicalExpression.And(Conjunct.expressions(related));
        try {
            return Optional.of(related).filter(_ -> Implication.holds(given, predicate));
        } catch (SqlException _) {
            // A cast of a constant fails. If that matters, it does so again when the query runs.
            return Optional.empty();
        }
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
