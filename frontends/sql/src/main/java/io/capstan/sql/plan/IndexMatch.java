package io.capstan.sql.plan;

import io.capstan.sql.execution.IndexScan;
import io.capstan.sql.execution.KeyLookup;
import io.capstan.sql.execution.KeyValues;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.execution.TableColumns;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.relation.Index;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// How far the conditions and the wanted order of a query fit one index: equalities for its first
/// columns, and then at most one range.
final class IndexMatch {
    private final TableColumns table;
    private final Index index;
    private final List<Conjunct> conditions;
    private final List<KeyValues> prefix = new ArrayList<>();
    private final Set<Conjunct> matched = new LinkedHashSet<>();
    private final Set<Conjunct> exact = new LinkedHashSet<>();

    /// The slots of the columns that have the same value in all selected rows.
    private final BitSet fixedSlots = new BitSet();

    private IndexScan.@Nullable Bound lower;
    private IndexScan.@Nullable Bound upper;
    private double prefixCount = 1;

    IndexMatch(Source.Stored source, TableColumns table, Index index, List<Conjunct> conditions) {
        this.table = table;
        this.index = index;
        this.conditions = conditions;
        for (Index.Part part : index.parts()) {
            SlotValue column = source.columns().get(part.column());
            var restrictions = new Restrictions(column, source.slots(), conditions);
            Restrictions.Equality equality = restrictions.equality();
            if (equality == null) {
                lower = use(restrictions.lower());
                upper = use(restrictions.upper());
                break;
            }
            extendPrefix(equality, column);
        }
    }

    private IndexScan.@Nullable Bound use(Restrictions.@Nullable Range range) {
        if (range == null) {
            return null;
        }
        matched.add(range.condition());
        return range.bound();
    }

    private void extendPrefix(Restrictions.Equality equality, SlotValue column) {
        prefix.add(equality.values());
        matched.add(equality.condition());
        if (equality.exact()) {
            exact.add(equality.condition());
        }
        if (equality.values() instanceof KeyValues.AnyOf) {
            prefixCount *= Costs.FEW_ROWS;
        } else {
            fixedSlots.set(column.slot());
        }
    }

    /// The way to read the table through the index, if the index is of any use.
    Optional<CandidatePlan> candidate(double tableRows, WantedOrder goal) {
        boolean sorted = provides(goal.order());
        if (index.backward() && !sorted) {
            return Optional.empty();
        }
        if (index.unique()
                && prefix.size() == index.parts().size()
                && !prefix.contains(new KeyValues.Null())) {
            return Optional.of(lookup(sorted));
        }
        boolean useful = !matched.isEmpty() || (sorted && !goal.order().isEmpty());
        return index.ordered() && useful ? Optional.of(scan(tableRows, sorted)) : Optional.empty();
    }

    private CandidatePlan lookup(boolean sorted) {
        var lookup =
                new KeyLookup(
                        table, index, prefix, Conjunct.expressions(List.copyOf(matched)), null);
        double cost = Costs.ROUND_TRIP + prefixCount * rowCost();
        return new CandidatePlan(lookup, prefixCount, cost, sorted || lookup.hasOneKey())
                .filter(conditionsWithout(exact));
    }

    private CandidatePlan scan(double tableRows, boolean sorted) {
        int bounds = (lower == null ? 0 : 1) + (upper == null ? 0 : 1);
        double selectivity =
                StrictMath.pow(Costs.EQUALITY_SELECTIVITY, prefix.size())
                        * StrictMath.pow(Costs.RANGE_SELECTIVITY, bounds);
        double rows = prefixCount * (Costs.FEW_ROWS + tableRows * selectivity);
        var scan =
                new IndexScan(
                        table,
                        index,
                        prefix,
                        lower,
                        upper,
                        Conjunct.expressions(List.copyOf(matched)));
        return new CandidatePlan(
                        scan, rows, prefixCount * Costs.ROUND_TRIP + rows * rowCost(), sorted)
                .filter(conditionsWithout(matched));
    }

    private double rowCost() {
        return index.primary() ? 1 : Costs.FETCHED_ROW;
    }

    private List<Conjunct> conditionsWithout(Set<Conjunct> checked) {
        List<Conjunct> remaining = new ArrayList<>(conditions);
        remaining.removeAll(checked);
        return remaining;
    }

    private boolean provides(List<Ordering> order) {
        if (order.isEmpty()) {
            return true;
        }
        Iterator<Index.Part> parts =
                index.parts().stream()
                        .filter(part -> !fixedSlots.get(table.slots().get(part.column())))
                        .iterator();
        for (Ordering key : order) {
            boolean fixed = key.value() instanceof SlotValue value && fixedSlots.get(value.slot());
            if (!fixed && !(parts.hasNext() && sortsBy(parts.next(), key))) {
                return false;
            }
        }
        return true;
    }

    private boolean sortsBy(Index.Part part, Ordering key) {
        return key.value() instanceof SlotValue value
                && value.slot() == table.slots().get(part.column())
                && key.descending() == part.descending()
                && (key.nullsFirst() == part.nullsFirst()
                        || table.table().columns().get(part.column()).notNull());
    }
}
