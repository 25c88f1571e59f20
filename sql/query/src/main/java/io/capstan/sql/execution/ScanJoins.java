package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.ExecutionStatistics;
import io.capstan.sql.expression.SlotList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The hash joins above one [TableScan], in its session. Every row passes all of them. One that a
/// shard has joined names its match, and any other looks for its matches here.
///
/// Only hash tables that the session has built for its own rows are sent. So a statement reads the
/// same rows and meets the same errors as without programs.
final class ScanJoins {
    /// The joins return to the session once the programs have carried this many rows more than
    /// their parts have examined.
    private static final int MAX_UNPAID_ROWS = 4 * ProgramJoin.MAX_ROWS;

    /// A hash join of the plan.
    ///
    /// @param join without its rows
    record Step(NestedLoop loop, HashLookup lookup, ProgramJoin join) {}

    private final List<Step> steps;
    private final Execution execution;

    /// The first joins, as far as their tables are built and small. It only grows, because outputs
    /// refer to their rows.
    private final List<ProgramJoin> built = new ArrayList<>();

    private long unpaidRows;

    ScanJoins(List<Step> steps, Execution execution) {
        this.steps = steps;
        this.execution = execution;
    }

    List<ProgramJoin> built() {
        return List.copyOf(built);
    }

    /// Returns whether further joins can be sent now.
    boolean addBuiltTables() {
        int before = built.size();
        while (built.size() < steps.size()) {
            Step next = steps.get(built.size());
            List<@Nullable Object[]> rows = next.lookup().builtRows(execution);
            if (rows == null || rows.size() > ProgramJoin.MAX_ROWS - rowsOf(built.size())) break;
            built.add(next.join().withRows(rows));
        }
        return built.size() > before;
    }

    private int rowsOf(int joins) {
        return built.stream().limit(joins).mapToInt(join -> join.rows().size()).sum();
    }

    /// Notes a part, and returns whether the parts so far were long enough for their tables.
    boolean paysOff(ProgramOutput output) {
        unpaidRows += rowsOf(output.joins()) - output.examined;
        return unpaidRows <= MAX_UNPAID_ROWS;
    }

    /// The rows of the last join. The caller counts them.
    Cursor over(TableScan scan, int demand) {
        Cursor rows = scan;
        for (int i = 0; i < steps.size(); i++) {
            NestedLoop loop = steps.get(i).loop();
            ProgramJoin join = steps.get(i).join();
            Cursor left =
                    loop.left().counted(Compute.over(rows, join.computed(), execution), execution);
            Cursor joined =
                    loop.type().join(left, matches(scan, i, demand), join.slots(), execution);
            rows =
                    join.conditions().isEmpty()
                            ? joined
                            : () -> Filter.nextMatch(joined, join.conditions(), execution);
        }
        return rows;
    }

    private Supplier<Cursor> matches(TableScan scan, int index, int demand) {
        NestedLoop loop = steps.get(index).loop();
        return () -> {
            ProgramOutput output = scan.output();
            if (output == null || index >= output.joins()) return loop.matches(execution, demand);
            int number = output.match(index);
            return number == ProgramOutput.NO_MATCH
                    ? Cursor.EMPTY
                    : only(built.get(index).rows().get(number), loop.rightSlots());
        };
    }

    private Cursor only(@Nullable Object[] row, SlotList slots) {
        return new Cursor() {
            private boolean isTaken;

            @Override
            public boolean next() {
                if (isTaken) return false;
                isTaken = true;
                slots.load(execution, row);
                return true;
            }
        };
    }

    /// For EXPLAIN ANALYZE. Each operator up to `top` has counted the results of the output, and
    /// gets the rows that it had at the shard instead.
    void count(ProgramOutput output, Operator top) {
        ExecutionStatistics statistics = execution.statistics();
        if (statistics == null) return;
        for (int i = 0; i <= output.joins(); i++) {
            Operator below = i < steps.size() ? steps.get(i).loop().left() : top;
            statistics.of(below).countRows(output.rowsAfter(i) - output.results);
        }
        for (int i = 0; i < output.joins(); i++)
            statistics
                    .of(steps.get(i).lookup())
                    .countAtShards(output.rowsAfter(i), output.matchesOf(i));
    }
}
