package io.capstan.sql.plan;

import io.capstan.sql.execution.IndexProbe;
import io.capstan.sql.expression.ArrayComparison;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.inverted.InvertedPart;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The conditions on a table that its inverted indexes serve, and the probe for all of them.
record InvertedMatch(IndexProbe probe, List<Conjunct> matched) {
    /// The share of rows that a search is taken to find, as in PostgreSQL.
    private static final double MATCHING_SHARE = 0.005;

    /// A part of an index, and its key as the query would write it.
    private record Key(KeyPart written, InvertedPart part) {}

    static Optional<InvertedMatch> of(
            Source.Stored source, List<Conjunct> conditions, Assumptions assumptions) {
        if (!(source.table() instanceof InvertedIndex.Owner owner)
                || owner.invertedIndexes().isEmpty()) return Optional.empty();
        var keys = new ArrayList<Key>();
        for (InvertedIndex index : owner.invertedIndexes()) {
            if (index.definition().proof(source, conditions, assumptions).isEmpty()) continue;
            Iterator<InvertedPart> parts = index.parts().iterator();
            for (KeyPart written : index.definition().keyParts(source, assumptions))
                keys.add(new Key(written, parts.next()));
        }
        var matcher = new Matcher(keys, source.slots());
        var probes = new ArrayList<IndexProbe>();
        var matched = new ArrayList<Conjunct>();
        for (Conjunct condition : conditions) {
            IndexProbe probe =
                    condition.isVolatile() ? null : matcher.probe(condition.expression());
            if (probe == null) continue;
            probes.add(probe);
            matched.add(condition);
        }
        return matched.isEmpty()
                ? Optional.empty()
                : Optional.of(new InvertedMatch(allOf(probes), matched));
    }

    /// The scan falls back on reading the table, so a wrong guess costs little.
    Estimate estimate(double tableRows, double share, double resultRows, int width) {
        double found = Math.max(1, tableRows * Math.min(share, MATCHING_SHARE));
        double startup =
                2 * Costs.ROUND_TRIP
                        + 2 * Costs.SEEK
                        + found * (Costs.SCANNED_ROW + Costs.RETURNED_ROW);
        return Estimate.of(resultRows, width, startup, startup)
                .plus(found * Costs.SEEK + Costs.returning(found, width));
    }

    /// Joins the conditions of each index.
    private static IndexProbe allOf(List<IndexProbe> probes) {
        var byIndex = new LinkedHashMap<String, List<IndexProbe.Condition>>();
        var all = new ArrayList<IndexProbe>();
        for (IndexProbe probe : probes) {
            if (probe instanceof IndexProbe.OfIndex(List<IndexProbe.Condition> conditions))
                byIndex.computeIfAbsent(
                                conditions.getFirst().part().indexName(), _ -> new ArrayList<>())
                        .addAll(conditions);
            else all.add(probe);
        }
        byIndex.values().forEach(conditions -> all.add(new IndexProbe.OfIndex(conditions)));
        return all.size() == 1 ? all.getFirst() : new IndexProbe.Combined(true, all);
    }

    private record Matcher(List<Key> keys, BitSet ownSlots) {
        @Nullable IndexProbe probe(Expression condition) {
            return switch (condition) {
                case LogicalExpression.And and -> {
                    List<IndexProbe> probes = probes(and.operands());
                    yield probes.isEmpty() ? null : allOf(probes);
                }
                case LogicalExpression.Or or -> {
                    List<IndexProbe> probes = probes(or.operands());
                    yield probes.size() < or.operands().size()
                            ? null
                            : new IndexProbe.Combined(false, probes);
                }
                case ArrayComparison any when !any.all() && any.array().type().isArray() ->
                        probe(any.left(), any.operator().name(), any.array(), true, condition);
                case Call call when call.operands().size() == 2 -> {
                    String operator = call.function().name();
                    IndexProbe probe =
                            probe(
                                    call.operands().getFirst(),
                                    operator,
                                    call.operands().getLast(),
                                    false,
                                    condition);
                    yield probe != null
                            ? probe
                            : probe(
                                    call.operands().getLast(),
                                    call.operands().getLast().type().kind() == TypeKind.LTREE
                                                    && List.of("~", "?", "@").contains(operator)
                                            ? operator
                                            : commuted(operator),
                                    call.operands().getFirst(),
                                    false,
                                    condition);
                }
                default -> null;
            };
        }

        private List<IndexProbe> probes(List<Expression> conditions) {
            var probes = new ArrayList<IndexProbe>();
            for (Expression condition : conditions) {
                IndexProbe probe = probe(condition);
                if (probe != null) probes.add(probe);
            }
            return probes;
        }

        private @Nullable IndexProbe probe(
                Expression subject,
                String operator,
                Expression operand,
                boolean isAny,
                Expression written) {
            if (Expressions.slots(operand).intersects(ownSlots)) return null;
            SqlType operandType = isAny ? operand.type().element() : operand.type();
            for (Key key : keys) {
                if (key.written().matches(subject)
                        && key.part()
                                .tokenizer()
                                .serves(
                                        operator,
                                        key.part().type().withoutTypmod(),
                                        operandType.base().withoutTypmod()))
                    return new IndexProbe.OfIndex(
                            List.of(
                                    new IndexProbe.Condition(
                                            key.part(), operator, operand, isAny, written)));
            }
            return null;
        }

        /// The operator that means the same with its operands swapped; empty if there is none.
        private static String commuted(String operator) {
            return switch (operator) {
                case "=", "&&", "@@", "@@@", "%" -> operator;
                case "@>" -> "<@";
                case "<@" -> "@>";
                case "<%" -> "%>";
                case "<<%" -> "%>>";
                default -> "";
            };
        }
    }
}
