package io.capstan.sql.execution;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.relation.ScanPages;
import io.capstan.sql.store.ScanProgram;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One pass over the rows of a table that meet some conditions. Each page either comes as it is
/// stored and is checked here, or is the output of a program that has checked it at its shard.
///
/// The program is made only once the scan has turned out to be long. It gains the joins above the
/// scan when their hash tables are built, and loses what turns out useless.
final class TableScan implements Cursor {
    /// A reduction, and then the joins, end if they keep this many rows of a part, and over half.
    private static final int MIN_JUDGED_ROWS = 1_024;

    private final Pushdown plan;
    private final ScanJoins joins;
    private final Execution execution;
    private final Supplier<@Nullable ScanPages> ranges;
    private final Supplier<ScanProgram> programs = this::scanProgram;
    private @Nullable ScanPages pages;
    private RowCursor rows = () -> null;
    private @Nullable ProgramOutput output;
    private @Nullable RowProgram program;
    private @Nullable ScanProgram encoded;
    private List<Expression> remainingConditions = List.of();

    /// `ranges` gives the pages of one range after the other, and then null.
    TableScan(
            Pushdown plan,
            ScanJoins joins,
            Supplier<@Nullable ScanPages> ranges,
            Execution execution) {
        this.plan = plan;
        this.joins = joins;
        this.ranges = ranges;
        this.execution = execution;
    }

    @Override
    public boolean next() {
        do {
            if (output == null ? nextStoredRow() : nextOutputRow(output)) return true;
        } while (nextPage());
        return false;
    }

    /// If the last row stands for a group of rows, the partial states of their aggregates.
    @Nullable Bytes partialStates() {
        return output == null ? null : output.states();
    }

    /// That of the last row; null if no program has run on it.
    @Nullable ProgramOutput output() {
        return output;
    }

    private boolean nextStoredRow() {
        for (var row = rows.next(); row != null; row = rows.next()) {
            execution.step();
            plan.table().slots().load(execution, row);
            if (Filter.allHold(plan.conditions(), execution)) return true;
        }
        return false;
    }

    private boolean nextOutputRow(ProgramOutput from) {
        while (from.next(execution)) {
            execution.step();
            if (Filter.allHold(remainingConditions, execution)) return true;
        }
        return false;
    }

    private boolean nextPage() {
        if (output != null) joins.count(output, plan.top());
        output = null;
        ScanPages.Page page = pages == null ? null : pages.next(programs);
        while (page == null) {
            pages = ranges.get();
            if (pages == null) return false;
            page = pages.next(programs);
        }
        switch (page) {
            case ScanPages.Rows stored -> rows = stored.rows();
            case ScanPages.Output(Bytes bytes) -> begin(bytes, Objects.requireNonNull(program));
        }
        return true;
    }

    /// Parts arrive too quickly for a wait to notice a cancel request, and may have no row at all.
    private void begin(Bytes bytes, RowProgram sent) {
        execution.functions().checkInterrupt();
        var begun = new ProgramOutput(bytes, sent.sentColumns(), joins.sentColumns());
        output = begun;
        joins.skip(begun);
        if (begun.joins() == sent.joins().size()) dropUselessWork(sent, begun);
    }

    private void dropUselessWork(RowProgram sent, ProgramOutput part) {
        int count = part.joins();
        if (count > 0 && !joins.paysOff(part)) use(sent.unreduced(0));
        else if (sent.reduces()) {
            if (keepsMost(part, part.rowsAfter(count))) use(sent.unreduced(count));
        } else if (count > 0 && keepsMost(part, part.matches)) use(sent.unreduced(0));
    }

    private static boolean keepsMost(ProgramOutput part, int ofRows) {
        return part.results >= MIN_JUDGED_ROWS && part.results > ofRows / 2;
    }

    private ScanProgram scanProgram() {
        if (joins.addBuiltTables() || (encoded == null && plan.table().table().acceptsPrograms()))
            use(plan.program(joins.built()));
        return Objects.requireNonNullElse(encoded, ScanProgram.NONE);
    }

    /// Parts that are on their way have an earlier program. It has the same columns and conditions,
    /// and its output says how many joins it has run.
    private void use(RowProgram next) {
        Bytes code = encode(next);
        if (code.isEmpty() && !next.joins().isEmpty()) {
            use(next.unreduced(next.joins().size() - 1));
            return;
        }
        program = next;
        remainingConditions =
                plan.conditions().subList(next.conditions().size(), plan.conditions().size());
        boolean needsOrder =
                joins.needOrder()
                        || ((encoded == null || encoded.needsOrder())
                                && !(next.reduction() instanceof Reduction.Groups));
        encoded = new ScanProgram(code, needsOrder, next.partners());
    }

    /// If a constant such as `1 / 0` fails, the rows come without a program: perhaps none needs it.
    private Bytes encode(RowProgram next) {
        try {
            Bytes code = RowProgramCodec.encode(next, execution);
            return code.length() <= RowsToRead.Part.MAX_PROGRAM_BYTES ? code : Bytes.EMPTY;
        } catch (SqlException failure) {
            if (!canWaitForItsRow(failure)) throw failure;
            return Bytes.EMPTY;
        }
    }

    private static boolean canWaitForItsRow(SqlException failure) {
        return failure.state().code().startsWith("22")
                || failure.state().code().startsWith("P0")
                || failure.state() == SqlState.INSUFFICIENT_PRIVILEGE
                || failure.state() == SqlState.CARDINALITY_VIOLATION
                || failure.state() == SqlState.PROGRAM_LIMIT_EXCEEDED;
    }
}
