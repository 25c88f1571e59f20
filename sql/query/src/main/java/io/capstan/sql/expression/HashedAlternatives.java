package io.capstan.sql.expression;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The alternatives of a long OR by the values that they require, as in `a = 1 AND b = 2 OR a = 3
/// AND b = 4 …`. A row is tested only against those with its own values, and those of another form.
///
/// Invariant: the remaining alternatives keep their order, so one still guards the next.
final class HashedAlternatives {
    /// A shorter OR is tested one by one, and so are the first rows.
    static final int MIN_ALTERNATIVES = 16;

    private static final int UNHASHED_ROWS = 3;

    /// The keys take at most one such part of the statement's free memory. Further alternatives are
    /// tested one by one.
    private static final int FREE_MEMORY_DIVISOR = 4;

    final List<Expression> alternatives;
    private final List<Expression> columns = new ArrayList<>();
    private final Map<List<Object>, List<Integer>> byKey = new LinkedHashMap<>();
    private final List<Integer> others = new ArrayList<>();
    private long rows;

    private record Equality(Expression column, Expression value) {}

    HashedAlternatives(List<Expression> alternatives) {
        this.alternatives = alternatives;
    }

    /// Those that may be true for the present row; if `nullMatters`, also those that may be null.
    List<Expression> candidates(Execution execution, boolean nullMatters) {
        if (rows++ == UNHASHED_ROWS) hash(execution);
        if (byKey.isEmpty()) return alternatives;
        List<Object> key = key(columns, execution);
        if (key == null && nullMatters) return alternatives;
        List<Integer> matching = key == null ? List.of() : byKey.getOrDefault(key, List.of());
        if (matching.isEmpty() && others.isEmpty()) return List.of();
        List<Integer> positions = new ArrayList<>(others);
        positions.addAll(matching);
        Collections.sort(positions);
        return positions.stream().map(alternatives::get).toList();
    }

    private void hash(Execution execution) {
        // Alternatives of another form usually come first or last.
        for (Equality each : equalities(alternatives.get(alternatives.size() / 2)))
            columns.add(each.column());
        if (columns.isEmpty()) return;
        MemoryBudget memory = execution.memory().newShare();
        long limitBytes = memory.freeBytes() / FREE_MEMORY_DIVISOR;
        for (int i = 0; i < alternatives.size(); i++) {
            execution.step();
            List<Object> key =
                    memory.reservedBytes() < limitBytes
                            ? requiredKey(alternatives.get(i), execution)
                            : null;
            if (key == null) {
                others.add(i);
                continue;
            }
            memory.reserveHashEntry(key.toArray());
            byKey.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(i);
        }
    }

    private @Nullable List<Object> requiredKey(Expression alternative, Execution execution) {
        List<Equality> equalities = equalities(alternative);
        if (!Expressions.same(equalities.stream().map(Equality::column).toList(), columns)
                || Expressions.isVolatile(alternative)) return null;
        try {
            return key(equalities.stream().map(Equality::value).toList(), execution);
        } catch (SqlException error) {
            if (error.state() == SqlState.QUERY_CANCELED) throw error;
            // The error comes again if a row reaches that value.
            return null;
        }
    }

    /// Null if a value is.
    private static @Nullable List<Object> key(List<Expression> parts, Execution execution) {
        List<Object> key = new ArrayList<>(parts.size());
        for (Expression part : parts) {
            Object value = part.evaluate(execution);
            if (value == null) return null;
            key.add(Values.hashKey(part.type(), value));
        }
        return key;
    }

    private static List<Equality> equalities(Expression condition) {
        if (condition instanceof LogicalExpression.And)
            return condition.operands().stream()
                    .flatMap(part -> equalities(part).stream())
                    .toList();
        if (condition instanceof Call call && call.isInfix("="))
            for (List<Expression> sides : List.of(call.operands(), call.operands().reversed()))
                if (isColumn(sides.getFirst())
                        && isValue(sides.getLast())
                        && hashAlike(sides.getFirst().type(), sides.getLast().type()))
                    return List.of(new Equality(sides.getFirst(), sides.getLast()));
        return List.of();
    }

    private static boolean hashAlike(SqlType a, SqlType b) {
        return Collation.areAlike(a, b) && (a.is(b) || (a.isInteger() && b.isInteger()));
    }

    private static boolean isColumn(Expression node) {
        return node instanceof Conversion cast
                ? cast.cast().keepsValue()
                        && !cast.cast().checksDomain()
                        && isColumn(cast.operand())
                : node instanceof SlotValue && !node.type().is(SqlType.RECORD);
    }

    private static boolean isValue(Expression node) {
        return switch (node) {
            case Constant _, Parameter _, DateTimeLiteral _ -> true;
            case CachedExpression cached -> isValue(cached.operand());
            case Conversion cast -> !cast.cast().checksDomain() && isValue(cast.operand());
            default -> false;
        };
    }
}
