package io.capstan.sql.execution;

import io.capstan.core.Invariant;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.inverted.InvertedPart;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.relation.TokenQuery;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.SpilledElements;
import io.capstan.sql.type.ValueLimits;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.List;

/// Conditions that inverted indexes serve. EXPLAIN shows them as PostgreSQL shows bitmaps.
public sealed interface IndexProbe extends Operator {
    TokenQuery query(Execution execution);

    /// Its [InvertedScan] reads the entries.
    @Override
    default Cursor newCursor(Execution execution, int demand) {
        throw Invariant.violation("a probe has no rows of its own");
    }

    /// `key operator operand`, or `key operator ANY (operand)`.
    record Condition(
            InvertedPart part,
            String operator,
            Expression operand,
            boolean isAny,
            Expression written) {
        TokenQuery query(Execution execution) {
            Object value = operand.evaluate(execution);
            if (!isAny || !(value instanceof ArrayValue array))
                return part.query(operator, value, execution.functions());
            if (array.elements() instanceof SpilledElements)
                execution.memory().requireFree(Values.sizeBytes(array));
            ValueLimits.checkElements(array.size());
            var queries = new ArrayList<TokenQuery>();
            for (Object element : array.elements()) {
                execution.step();
                queries.add(part.query(operator, element, execution.functions()));
            }
            return TokenQuery.anyOf(queries);
        }
    }

    /// Conditions on one index, all of which hold.
    record OfIndex(List<Condition> conditions) implements IndexProbe {
        @Override
        public TokenQuery query(Execution execution) {
            return TokenQuery.allOf(
                    conditions.stream().map(condition -> condition.query(execution)).toList());
        }

        @Override
        public ExplainDescription describe() {
            return ExplainDescription.of(
                            "Bitmap Index Scan on "
                                    + Identifiers.quote(conditions.getFirst().part().indexName()))
                    .withConditions(
                            "Index Cond", conditions.stream().map(Condition::written).toList());
        }
    }

    /// All or any of several probes.
    record Combined(boolean needsAll, List<IndexProbe> probes) implements IndexProbe {
        @Override
        public TokenQuery query(Execution execution) {
            List<TokenQuery> queries =
                    probes.stream().map(probe -> probe.query(execution)).toList();
            return needsAll ? TokenQuery.allOf(queries) : TokenQuery.anyOf(queries);
        }

        @Override
        public ExplainDescription describe() {
            return ExplainDescription.of(
                    needsAll ? "BitmapAnd" : "BitmapOr", probes.toArray(Operator[]::new));
        }
    }
}
