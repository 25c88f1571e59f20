package io.capstan.sql.plan;

import io.capstan.sql.execution.HashLookup;
import io.capstan.sql.execution.HashMatch;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Plans a hash table of some rows, in which other rows look for their matches.
record HashedRows(Planner planner, Estimate held, HashMatch match) {
    boolean fits() {
        return Costs.fits(held, planner.memoryBytes());
    }

    /// If it overflows although it should fit easily, its size is anybody's guess, and an index is
    /// the safer way. A table that is only somewhat too large is better read from the file.
    boolean shouldSpill() {
        return !Costs.fits(held, planner.memoryBytes() * 3 / 4);
    }

    /// With the cost of the rows themselves.
    double buildCost() {
        return held.total() + held.rows() * (Costs.HASHED_ROW + (fits() ? 0 : Costs.SPILLED_ROW));
    }

    /// Without keys, a probe tests every row.
    double probeCost() {
        double tested = match.buildKeys().isEmpty() ? held.rows() : 1;
        return fits()
                ? Costs.PROBED_ROW + tested * Costs.HANDLED_ROW
                : Costs.SPILLED_PROBE + tested * Costs.RETURNED_ROW;
    }

    /// The table is built again whenever one of the `dependencies` has changed.
    CandidatePlan plan(
            CandidatePlan input, BitSet row, BitSet dependencies, @Nullable CandidatePlan indexed) {
        SlotAllocator slots = planner.slots();
        var lookup =
                new HashLookup(
                        input.operator(),
                        slots.usedAmong(row),
                        match,
                        slots.newCache(dependencies),
                        indexed == null ? null : indexed.operator());
        double cost = buildCost();
        var estimate = new Estimate(held.rows(), held.width(), cost, cost, cost, false);
        return indexed == null
                ? CandidatePlan.of(lookup, estimate, input)
                : CandidatePlan.of(lookup, estimate, input, indexed);
    }

    /// Divides conditions into the keys of a table of `buildSlots`, and others.
    static HashMatch match(BitSet buildSlots, List<Expression> conditions) {
        var match = new HashMatch(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (Expression condition : conditions) {
            boolean isKey =
                    condition instanceof Call call
                            && call.isInfix("=")
                            && !Expressions.isVolatile(call)
                            && (addKey(match, call.operands(), buildSlots)
                                    || addKey(match, call.operands().reversed(), buildSlots));
            if (!isKey) match.residual().add(condition);
        }
        return match;
    }

    static boolean addKey(HashMatch match, List<Expression> sides, BitSet buildSlots) {
        BitSet first = Expressions.slots(sides.getFirst());
        if (first.isEmpty()
                || !SlotSets.isSubset(first, buildSlots)
                || Expressions.slots(sides.getLast()).intersects(buildSlots)) return false;
        match.buildKeys().add(sides.getFirst());
        match.probeKeys().add(sides.getLast());
        return true;
    }
}
