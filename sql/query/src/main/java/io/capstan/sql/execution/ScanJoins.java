package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.ExecutionStatistics;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.store.RangeScan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The joins above one [TableScan], in its session. Every row passes all of them. One that a shard
/// has joined names its match, and any other looks for its matches here.
///
/// Only hash tables that the session has built for its own rows are sent. So a statement reads the
/// same rows and meets the same errors as without programs. The right side of a merge join is read
/// here only for the left rows that come without their matches.
final class ScanJoins {
    /// The joins return to the session once the programs have carried this many rows more than
    /// their parts have examined.
    private static final int MAX_UNPAID_ROWS = 4 * ProgramJoin.MAX_ROWS;

    /// A join of the plan.
    sealed interface Step {
        Operator left();

        Operator right();

        /// Without its rows.
        ProgramJoin join();
    }

    record Hashed(NestedLoop loop, HashLookup right, ProgramJoin join) implements Step {
        @Override
        public Operator left() {
            return loop.left();
        }
    }

    record Merged(
            MergeJoin merge,
            TableColumns partner,
            JoinPartner.@Nullable Rest rest,
            ProgramJoin join)
            implements Step {
        @Override
        public Operator left() {
            return merge.left();
        }

        @Override
        public Operator right() {
            return merge.right();
        }
    }

    private final List<Step> steps;
    private final Execution execution;

    /// The first joins, as far as their tables are built and small. It only grows, because outputs
    /// refer to their rows.
    private final List<ProgramJoin> built = new ArrayList<>();

    /// The right sides of the merge joins, by their positions among the steps.
    private final Map<Integer, MergeJoin.RightGroups> merged = new TreeMap<>();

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
            List<@Nullable Object[]> rows =
                    switch (next) {
                        case Hashed hashed -> hashed.right().builtRows(execution);
                        case Merged merge ->
                                merge.partner()
                                                .reader(execution)
                                                .becomePartner(rightOf(built.size()).hasRead())
                                        ? List.of()
                                        : null;
                    };
            if (rows == null || rows.size() > ProgramJoin.MAX_ROWS - rowsOf(built.size())) break;
            built.add(next.join().withRows(rows));
        }
        return built.size() > before;
    }

    private MergeJoin.RightGroups rightOf(int index) {
        return Objects.requireNonNull(merged.get(index));
    }

    /// Whether the rows must come in the order of their keys: a shard may lack a partner.
    boolean needOrder() {
        return !merged.isEmpty();
    }

    List<List<RowProgram.StoredColumn>> sentColumns() {
        return steps.stream().map(step -> step.join().sentColumns()).toList();
    }

    private int rowsOf(int joins) {
        return built.stream().limit(joins).mapToInt(join -> join.rows().size()).sum();
    }

    /// The right sides need not be read for the rows of this output.
    void skip(ProgramOutput output) {
        for (int i = 0; i < output.joins(); i++)
            if (steps.get(i) instanceof Merged merge) rightOf(i).continueWith(merge.rest());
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
            Step step = steps.get(i);
            ProgramJoin join = step.join();
            Cursor left =
                    step.left().counted(Compute.over(rows, join.computed(), execution), execution);
            if (step instanceof Merged merge) {
                // Rows that are read ahead are wasted if the shards take the join over.
                int rightRows = Math.min(Filter.withSpareRows(demand), RangeScan.FIRST_PAGE_ROWS);
                merged.put(i, new MergeJoin.RightGroups(merge.merge(), rightRows, execution));
                left = rightOf(i).usefulOf(left);
            }
            Cursor joined =
                    join.type().join(left, matches(scan, i, demand), join.slots(), execution);
            rows =
                    join.conditions().isEmpty()
                            ? joined
                            : () -> Filter.nextMatch(joined, join.conditions(), execution);
        }
        return rows;
    }

    private Supplier<Cursor> matches(TableScan scan, int index, int demand) {
        Supplier<Cursor> here =
                steps.get(index) instanceof Hashed hashed
                        ? () -> hashed.loop().matches(execution, demand)
                        : rightOf(index)::matches;
        return () -> {
            ProgramOutput output = scan.output();
            if (output == null || index >= output.joins()) return here.get();
            int number = output.match(index);
            if (number == ProgramOutput.NO_MATCH) return Cursor.EMPTY;
            // The output has loaded the columns of a partner.
            ProgramJoin join = built.get(index);
            return only(join.partner() == null ? join.rows().get(number) : null, join.slots());
        };
    }

    private Cursor only(@Nullable Object @Nullable [] row, SlotList slots) {
        return new Cursor() {
            private boolean isTaken;

            @Override
            public boolean next() {
                if (isTaken) return false;
                isTaken = true;
                if (row != null) slots.load(execution, row);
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
            Operator below = i < steps.size() ? steps.get(i).left() : top;
            statistics.of(below).countRows(output.rowsAfter(i) - output.results);
        }
        for (int i = 0; i < output.joins(); i++)
            statistics
                    .of(steps.get(i).right())
                    .countAtShards(output.rowsAfter(i), output.matchesOf(i));
    }
}
