package io.capstan.sql.execution;

import io.capstan.kernel.port.RowProgramRunner;
import io.capstan.sql.expression.Execution;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs one [ProgramJoin] on the rows of a part, and counts them for EXPLAIN ANALYZE.
final class JoinAtShard implements Cursor {
    /// How many rows of the right side have matched.
    int matches;

    /// How many joined rows have passed the conditions.
    int results;

    private final ProgramJoin join;
    private final Execution execution;
    private final Runnable afterRow;
    private final Cursor joined;
    private Cursor candidates = Cursor.EMPTY;

    /// `afterRow` decodes the columns that are needed next. `stored` has the rows of its partner.
    JoinAtShard(
            ProgramJoin join,
            Cursor left,
            RowProgramRunner.@Nullable Partner stored,
            Runnable afterRow,
            Execution execution) {
        this.join = join;
        this.execution = execution;
        this.afterRow = afterRow;
        JoinPartner partner = join.partner();
        Supplier<Cursor> search =
                partner == null
                        ? hashed(join, execution)::probe
                        : new PartnerSearch(
                                        join, partner, Objects.requireNonNull(stored), execution)
                                ::matches;
        Cursor counted = this::nextMatch;
        joined =
                join.type()
                        .join(
                                Compute.over(left, join.computed(), execution),
                                () -> {
                                    candidates = search.get();
                                    return counted;
                                },
                                join.slots(),
                                execution);
    }

    private static JoinTable hashed(ProgramJoin join, Execution execution) {
        var table = new JoinTable(join.slots(), join.match(), execution.memory(), execution);
        for (@Nullable Object[] row : join.rows()) table.add(row);
        table.finish();
        return table;
    }

    private boolean nextMatch() {
        if (!candidates.next()) return false;
        matches++;
        return true;
    }

    @Override
    public boolean next() {
        if (!Filter.nextMatch(joined, join.conditions(), execution)) return false;
        results++;
        afterRow.run();
        return true;
    }
}
