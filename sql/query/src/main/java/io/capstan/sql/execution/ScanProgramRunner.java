package io.capstan.sql.execution;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.RowProgramRunner;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.ExpressionReader;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.nearest.ListProgram;
import io.capstan.sql.type.ValueEncoding;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Runs SQL's [RowProgram]s for a node. It uses the executor's own operators and functions, so a
/// row gives the same value at a shard as in a session. [ProgramOutput] describes the result.
public enum ScanProgramRunner implements RowProgramRunner {
    INSTANCE;

    @Override
    public Optional<Bytes> run(Bytes code, Rows rows, int limit) {
        if (ListProgram.isCode(code)) return Optional.of(ListProgram.run(code, rows));
        var in = new WireReader(code);
        var expressions = new ExpressionReader(in);
        RowProgram program = RowProgramCodec.decode(in, expressions);
        int memorySlot = expressions.newSlot();
        var execution =
                new Execution(new ShardContext(rows), new Object[0], expressions.slotCount());
        var row = new StoredRow(program.columns(), program.readsEntries(), rows);
        List<@Nullable Partner> partners = partnersOf(program, rows);
        if (partners.size() < program.joins().size()) program = program.unreduced(partners.size());
        return Optional.of(new Run(program, row, partners, execution, memorySlot, limit).output());
    }

    /// For each join before the first whose partner lies elsewhere. The session runs the others.
    private static List<@Nullable Partner> partnersOf(RowProgram program, Rows rows) {
        List<@Nullable Partner> partners = new ArrayList<>();
        for (ProgramJoin join : program.joins()) {
            JoinPartner wanted = join.partner();
            Partner found = wanted == null ? null : rows.partner(wanted.range());
            if (wanted != null && found == null) break;
            partners.add(found);
        }
        return partners;
    }

    /// As a cursor, the stored rows that pass the conditions. As the source of the operators, these
    /// rows after their joins.
    ///
    /// Only the cursor ends a part early. So a stored row that it has taken gets all its results.
    private static final class Run implements Operator, Cursor {
        /// A reduction takes no further row once it holds this much.
        private static final long FULL_MEMORY_BYTES = 4 << 20;

        private final RowProgram program;
        private final StoredRow row;
        private final List<@Nullable Partner> partners;
        private final Execution execution;
        private final int memorySlot;
        private final int limit;
        private final Expression[] conditions;
        private final int[] numberSlots;
        private final List<List<RowProgram.StoredColumn>> joinedColumns;
        private final List<JoinAtShard> joins = new ArrayList<>();

        /// The slots of a result: the columns, and the numbers and columns of its matches.
        private final SlotList columns;

        /// The columns to decode before each condition and each join, and after the last.
        private final int[][] decoded;

        private final WireWriter out = new WireWriter();
        private int examined;
        private int matches;
        private int results;

        Run(
                RowProgram program,
                StoredRow row,
                List<@Nullable Partner> partners,
                Execution execution,
                int memorySlot,
                int limit) {
            this.partners = partners;
            this.program = program;
            this.row = row;
            this.execution = execution;
            this.memorySlot = memorySlot;
            this.limit = limit;
            conditions = program.conditions().toArray(new Expression[0]);
            numberSlots = program.joins().stream().mapToInt(ProgramJoin::numberSlot).toArray();
            var slots = new BitSet();
            slots.set(0, program.columns().size());
            decoded = decodingOrder(program, (BitSet) slots.clone());
            for (int slot : numberSlots) slots.set(slot);
            joinedColumns = program.joins().stream().map(ProgramJoin::sentColumns).toList();
            joinedColumns.forEach(its -> its.forEach(column -> slots.set(column.slot())));
            columns = SlotList.of(slots);
        }

        private static int[][] decodingOrder(RowProgram program, BitSet undecoded) {
            List<List<Expression>> steps = new ArrayList<>();
            for (Expression condition : program.conditions()) steps.add(List.of(condition));
            for (ProgramJoin join : program.joins()) steps.add(join.inputs());
            int[][] order = new int[steps.size() + 1][];
            for (int i = 0; i < steps.size(); i++) {
                var read = new BitSet();
                for (Expression input : steps.get(i)) read.or(Expressions.slots(input));
                order[i] = read.stream().filter(undecoded::get).toArray();
                undecoded.andNot(read);
            }
            order[steps.size()] = program.reduces() ? undecoded.stream().toArray() : new int[0];
            return order;
        }

        @Override
        public boolean next() {
            while (!isFull() && row.next()) {
                examined++;
                if (passes()) {
                    decode(decoded[conditions.length]);
                    matches++;
                    return true;
                }
            }
            return false;
        }

        private boolean isFull() {
            return examined > 0
                    && (results >= limit
                            || out.size() >= FULL_OUTPUT_BYTES
                            || execution.memory().reservedBytes() >= FULL_MEMORY_BYTES);
        }

        private boolean passes() {
            for (int i = 0; i < conditions.length; i++) {
                decode(decoded[i]);
                if (!conditions[i].holds(execution)) return false;
            }
            return true;
        }

        private void decode(int[] wanted) {
            for (int column : wanted) execution.set(column, row.decode(column));
        }

        Bytes output() {
            ProgramOutput.begin(out, numberSlots.length);
            Operator input = Compute.of(this, program.computed());
            switch (program.reduction()) {
                case Reduction.None _ -> copyRows(this);
                case Reduction.FirstOfKeys(var keys) ->
                        copyRows(new Distinct(input, columns, keys, memorySlot));
                case Reduction.Top(var order, int rows) ->
                        writeTop(new Sort(input, columns, order, true, memorySlot), rows);
                case Reduction.Groups(var keys, var calls) ->
                        writeGroups(new Aggregate(input, columns, keys, calls, memorySlot));
            }
            boolean hasStates = program.reduction() instanceof Reduction.Groups;
            return ProgramOutput.finish(out, hasStates, examined, matches, results, joins);
        }

        /// For an operator that stands at the stored row which it returns.
        private void copyRows(Operator source) {
            for (Cursor rows = source.open(execution, limit); rows.next(); endResult())
                row.copyTo(out);
        }

        private void writeTop(Sort sort, int wanted) {
            Cursor rows = sort.open(execution, Math.max(1, wanted));
            while (results < wanted && rows.next()) writeResult();
        }

        private void writeGroups(Aggregate aggregate) {
            var groups =
                    new GroupTable(
                            aggregate, execution.renewMemory(memorySlot), execution, () -> null);
            Cursor firstRows = groups.readPartially(aggregate.input().open(execution, ALL_ROWS));
            while (firstRows.next()) {
                writeResult();
                out.bytes(groups.partialStates());
            }
        }

        private void writeResult() {
            for (RowProgram.StoredColumn column : program.columns())
                if (column.isSent())
                    ValueEncoding.write(out, column.type(), execution.get(column.slot()));
            endResult();
        }

        private void endResult() {
            for (int i = 0; i < numberSlots.length; i++)
                ProgramOutput.writeMatch(
                        out,
                        (Integer) execution.get(numberSlots[i]),
                        joinedColumns.get(i),
                        execution);
            results++;
            if (out.size() > 4 * FULL_OUTPUT_BYTES)
                throw new IllegalStateException("the output is too large");
        }

        @Override
        public Cursor newCursor(Execution unused, int demand) {
            Cursor rows = this;
            for (ProgramJoin join : program.joins()) {
                int[] next = decoded[conditions.length + joins.size() + 1];
                joins.add(
                        new JoinAtShard(
                                join,
                                rows,
                                partners.get(joins.size()),
                                () -> decode(next),
                                execution));
                rows = joins.getLast();
            }
            return rows;
        }

        @Override
        public ExplainDescription describe() {
            return ExplainDescription.of("Stored Rows");
        }
    }
}
