package io.capstan.sql.plan;

import io.capstan.sql.execution.AppendTables;
import io.capstan.sql.execution.BatchedScan;
import io.capstan.sql.execution.Filter;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotList;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/// One way to produce some rows, with the planner's estimates.
///
/// @param sorted whether the rows are in the order of the [Goal]
/// @param order the slots by which the rows ascend, with nulls last
/// @param inputs the plans of the operators that `operator` runs
public record CandidatePlan(
        Operator operator,
        Estimate estimate,
        boolean sorted,
        List<Integer> order,
        List<CandidatePlan> inputs) {
    static CandidatePlan of(Operator operator, Estimate estimate, CandidatePlan... inputs) {
        return new CandidatePlan(operator, estimate, false, List.of(), List.of(inputs));
    }

    /// The rows of all inputs. If each has the `order`, so has the result.
    static CandidatePlan append(List<CandidatePlan> inputs, List<Ordering> order, SlotList row) {
        List<Estimate> parts = inputs.stream().map(CandidatePlan::estimate).toList();
        double setup = parts.stream().mapToDouble(Estimate::setup).sum();
        var all =
                new Estimate(
                        parts.stream().mapToDouble(Estimate::rows).sum(),
                        parts.getFirst().width(),
                        setup
                                + parts.stream()
                                        .limit(order.isEmpty() ? 1 : parts.size())
                                        .mapToDouble(part -> part.repeated(0))
                                        .sum(),
                        parts.stream().mapToDouble(Estimate::total).sum(),
                        setup,
                        false);
        return new CandidatePlan(
                AppendTables.of(inputs.stream().map(CandidatePlan::operator).toList(), order, row),
                all,
                !order.isEmpty(),
                List.of(),
                inputs);
    }

    public double rows() {
        return estimate.rows();
    }

    /// An operator above this one that keeps the order of the rows.
    CandidatePlan then(Operator above, Estimate result) {
        return new CandidatePlan(above, result, sorted, order, List.of(this));
    }

    CandidatePlan then(Operator above) {
        return then(above, estimate);
    }

    CandidatePlan withOrder(boolean isSorted, List<Integer> ascending) {
        return new CandidatePlan(operator, estimate, isSorted, ascending, inputs);
    }

    CandidatePlan filter(List<Conjunct> conditions, Estimate result) {
        if (conditions.isEmpty()) return this;
        List<Expression> tests = Conjunct.expressions(conditions);
        if (!(operator instanceof Filter earlier)) return then(new Filter(operator, tests), result);
        List<Expression> all =
                Stream.concat(earlier.conditions().stream(), tests.stream()).toList();
        return then(new Filter(earlier.input(), all), result);
    }

    /// The scans within whose keys are known as soon as these slots are.
    List<BatchedScan> scansKeyedBy(BitSet outerSlots) {
        List<BatchedScan> scans = new ArrayList<>();
        if (operator instanceof BatchedScan scan) {
            var read = new BitSet();
            scan.match().probeKeys().forEach(key -> key.addSlotsTo(read));
            if (SlotSets.isSubset(read, outerSlots)) scans.add(scan);
        }
        for (CandidatePlan input : inputs) scans.addAll(input.scansKeyedBy(outerSlots));
        return scans;
    }
}
