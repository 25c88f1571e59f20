package io.capstan.cql.where;

import io.capstan.core.Bytes;
import io.capstan.cql.schema.Column;
import io.capstan.cql.schema.Keys;
import io.capstan.cql.schema.Table;
import io.capstan.cql.store.Slice;
import io.capstan.cql.term.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/// Turns the restrictions on a prefix of the clustering columns into ranges of clustering keys.
final class Slices {
    private Slices() {}

    /// `restrictions` are equalities in the order of their columns, and then bounds on the next
    /// column.
    static List<Slice> of(Table table, List<Restriction> restrictions, Scope scope) {
        if (restrictions.isEmpty()) return List.of(Slice.ALL);
        List<Restriction> equalities =
                restrictions.stream().filter(Restriction::isEquality).toList();
        var prefixes = new TreeSet<Bytes>();
        for (List<Bytes> values : Where.combinations(equalities, scope))
            prefixes.add(Keys.clustering(table.clustering(), values));
        if (prefixes.isEmpty()) return List.of();
        Restriction last = restrictions.getLast();
        boolean whole =
                last.isEquality()
                        && last.columns().getLast().position() == table.clustering().size() - 1;
        var slices = new ArrayList<Slice>();
        for (Bytes prefix : prefixes) {
            List<Slice> within = List.of(whole ? Slice.of(prefix) : beginningWith(prefix));
            for (Restriction bound : restrictions.subList(equalities.size(), restrictions.size()))
                within = intersect(within, beyond(prefix, bound, scope));
            if (!last.isEquality())
                for (Slice slice : within)
                    scope.environment().keep((long) slice.from().length() + slice.until().length());
            slices.addAll(within);
        }
        return slices;
    }

    private static Slice beginningWith(Bytes prefix) {
        return prefix.isEmpty() ? Slice.ALL : new Slice(prefix, prefix.prefixEnd());
    }

    /// `(a, b) > (1, 2)` is `a > 1`, or `a = 1 AND b > 2`. If the columns have different orders,
    /// these need not touch.
    private static List<Slice> beyond(Bytes prefix, Restriction bound, Scope scope) {
        List<Bytes> values = bound.choices(scope).getFirst();
        var pieces = new TreeMap<Bytes, Slice>();
        Bytes outer = prefix;
        for (int i = 0; i < values.size(); i++) {
            Column column = bound.columns().get(i);
            Bytes equal = outer.concat(Keys.clustering(List.of(column), List.of(values.get(i))));
            boolean later = bound.operator().isLowerBound() != column.descending();
            Slice piece =
                    later
                            ? new Slice(equal.prefixEnd(), beginningWith(outer).until())
                            : new Slice(outer, equal);
            pieces.put(piece.from(), piece);
            outer = equal;
        }
        if (bound.operator().isInclusive()) pieces.put(outer, beginningWith(outer));
        var joined = new ArrayList<Slice>();
        for (Slice piece : pieces.values()) {
            boolean touches = !joined.isEmpty() && joined.getLast().until().equals(piece.from());
            joined.add(touches ? new Slice(joined.removeLast().from(), piece.until()) : piece);
        }
        return joined;
    }

    private static List<Slice> intersect(List<Slice> ones, List<Slice> others) {
        var common = new ArrayList<Slice>();
        for (Slice one : ones) {
            for (Slice other : others) {
                Bytes from = one.from().compareTo(other.from()) > 0 ? one.from() : other.from();
                Bytes until =
                        other.until().isEmpty()
                                        || (!one.until().isEmpty()
                                                && one.until().compareTo(other.until()) < 0)
                                ? one.until()
                                : other.until();
                if (until.isEmpty() || from.compareTo(until) < 0)
                    common.add(new Slice(from, until));
            }
        }
        return common;
    }
}
