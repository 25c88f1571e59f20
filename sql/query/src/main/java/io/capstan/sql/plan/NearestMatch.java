package io.capstan.sql.plan;

import io.capstan.sql.execution.Ordering;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.nearest.Metric;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A vector index that serves an order by the `distance` of its key from the `query`.
record NearestMatch(String index, Call distance, Expression query) {
    /// A search reads the square root of the entries, times this.
    private static final double ENTRIES_PER_ROOT = 25;

    /// For each row that is nearer than the last of the result, it fetches so many.
    private static final double FETCHES_PER_ROW = 4;

    /// Whether some vector index could serve the order.
    static boolean mayServe(Ordering order) {
        return !order.descending()
                && !order.nullsFirst()
                && order.value() instanceof Call call
                && Stream.of(Metric.values())
                        .anyMatch(metric -> metric.operator.equals(call.function().name()))
                && !(call.function().definition().body() instanceof UserRoutine.Body);
    }

    static Optional<NearestMatch> of(
            Source.Stored source,
            List<Conjunct> conditions,
            Ordering order,
            Assumptions assumptions) {
        if (!mayServe(order) || !(source.table() instanceof InvertedIndex.Owner owner))
            return Optional.empty();
        var distance = (Call) order.value();
        for (InvertedIndex index : owner.invertedIndexes()) {
            ComputedIndex definition = index.definition();
            if (index.metric() == null
                    || !index.metric().operator.equals(distance.function().name())
                    || definition.proof(source, conditions, assumptions).isEmpty()) continue;
            KeyPart key = definition.keyParts(source, assumptions).getFirst();
            for (List<Expression> sides :
                    List.of(distance.operands(), distance.operands().reversed()))
                if (key.matches(sides.getFirst())
                        && !Expressions.slots(sides.getLast()).intersects(source.slots()))
                    return Optional.of(
                            new NearestMatch(definition.index().name(), distance, sides.getLast()));
        }
        return Optional.empty();
    }

    /// For all rows of the table, of which a search reads only the first.
    static Estimate estimate(double tableRows, double resultRows, int width) {
        double entries = Math.min(tableRows, ENTRIES_PER_ROOT * Math.sqrt(tableRows));
        double startup = 3 * Costs.ROUND_TRIP + entries * (Costs.SCANNED_ROW + Costs.RETURNED_ROW);
        double fetches = FETCHES_PER_ROW * tableRows;
        return Estimate.of(resultRows, width, startup, startup)
                .plus(fetches * Costs.SEEK + Costs.returning(fetches, width));
    }
}
