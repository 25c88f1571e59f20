package io.capstan.sql.plan;

import io.capstan.sql.execution.IndexScan;
import io.capstan.sql.execution.KeyValues;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.relation.Index;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// How far the conditions and the wanted order of a query fit one index: equalities for its first
/// parts, and then at most one range.
final class IndexMatch {
    final Index index;
    final List<KeyValues> prefix = new ArrayList<>();

    /// The conditions behind the prefix and the range.
    final List<Conjunct> matched = new ArrayList<>();

    /// Those of them that say nothing more than the prefix does.
    final List<Conjunct> exact = new ArrayList<>();

    /// Those that prove the predicate of a partial index.
    final List<Conjunct> proof;

    IndexScan.@Nullable Bound lower;
    IndexScan.@Nullable Bound upper;

    private final Source.Stored source;
    private final List<KeyPart> parts;

    IndexMatch(
            Source.Stored source,
            Index index,
            List<KeyPart> parts,
            List<Conjunct> conditions,
            List<Conjunct> proof) {
        this.source = source;
        this.index = index;
        this.parts = parts;
        this.proof = proof;
        for (KeyPart part : parts) {
            var restrictions = new Restrictions(part, source.slots(), conditions);
            Restrictions.Equality equality = restrictions.equality();
            if (equality == null) {
                lower = use(restrictions.lower());
                upper = use(restrictions.upper());
                break;
            }
            prefix.add(equality.values());
            addMatched(equality.condition());
            if (equality.exact()) exact.add(equality.condition());
        }
    }

    static IndexMatch of(Source.Stored source, Index index, List<Conjunct> conditions) {
        List<KeyPart> parts = new ArrayList<>(index.parts().size());
        for (Index.Part part : index.parts())
            parts.add(new KeyPart.OfColumn(source.columns().get(part.column())));
        return new IndexMatch(source, index, parts, conditions, List.of());
    }

    IndexMatch reversed(List<Conjunct> conditions) {
        return new IndexMatch(source, index.reversed(), parts, conditions, proof);
    }

    private IndexScan.@Nullable Bound use(Restrictions.@Nullable Range range) {
        if (range == null) return null;
        addMatched(range.condition());
        return range.bound();
    }

    private void addMatched(Conjunct condition) {
        if (!matched.contains(condition)) matched.add(condition);
    }

    /// Whether it names rows by whole keys of a unique index.
    boolean isLookup() {
        return index.unique()
                && prefix.size() == parts.size()
                && !prefix.contains(new KeyValues.Null());
    }

    boolean hasOnePrefix() {
        return prefix.stream().noneMatch(KeyValues.AnyOf.class::isInstance);
    }

    /// How many keys or ranges the prefix stands for.
    double prefixCount() {
        double count = 1;
        for (KeyValues values : prefix) {
            if (values instanceof KeyValues.AnyOf(Expression array))
                count *= Math.max(1, Selectivity.expectedLength(array));
        }
        return count;
    }

    /// Whether a part has the same value in all selected rows.
    private boolean isFixed(int part) {
        return part < prefix.size() && !(prefix.get(part) instanceof KeyValues.AnyOf);
    }

    boolean provides(List<Ordering> order) {
        int part = 0;
        for (Ordering key : order) {
            if (IntStream.range(0, parts.size())
                    .anyMatch(i -> isFixed(i) && parts.get(i).matches(key.value()))) continue;
            while (isFixed(part)) part++;
            if (part == parts.size()
                    || !parts.get(part).matches(key.value())
                    || !sortsLike(part++, key)) return false;
        }
        return true;
    }

    /// The slots by which the rows ascend, with nulls last.
    List<Integer> order() {
        List<Integer> slots = new ArrayList<>();
        for (int part = 0; part < parts.size(); part++) {
            if (isFixed(part)) continue;
            if (!(parts.get(part) instanceof KeyPart.OfColumn(SlotValue column))
                    || !sortsLike(part, Ordering.ascending(column))) break;
            slots.add(column.slot());
        }
        return slots;
    }

    private boolean sortsLike(int position, Ordering key) {
        Index.Part part = index.parts().get(position);
        return key.descending() == part.descending()
                && (key.nullsFirst() == part.nullsFirst()
                        || (!part.isExpression()
                                && source.table().columns().get(part.column()).notNull()));
    }
}
