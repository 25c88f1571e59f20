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
import io.capstan.sql.type.ValueEncoding;
import java.util.BitSet;
import java.util.Optional;

/// Runs SQL's [RowProgram]s for a node. It uses the executor's own operators and functions, so a
/// row gives the same value at a shard as in a session. [ProgramOutput] describes the result.
public enum ScanProgramRunner implements RowProgramRunner {
    INSTANCE;

    @Override
    public Optional<Bytes> run(Bytes code, Rows rows, int limit) {
        var in = new WireReader(code);
        var expressions = new ExpressionReader(in);
        RowProgram program = RowProgramCodec.decode(in, expressions);
        int memorySlot = expressions.newSlot();
        var execution =
                new Execution(new ShardContext(rows), new Object[0], expressions.slotCount());
        return Optional.of(
                new Run(program, new StoredRow(program.columns(), rows), execution, memorySlot)
                        .output(limit));
    }

    /// The source of the operators: the rows that pass the conditions.
    private static final class Run implements Operator, Cursor {
        /// A reduction takes no further row once it holds this much.
        private static final long FULL_MEMORY_BYTES = 4 << 20;

        private final RowProgram program;
        private final StoredRow row;
        private final Execution execution;
        private final int memorySlot;
        private final Expression[] conditions;
        private final SlotList columns;

        /// The columns to decode before each condition, and after the last.
        private final int[][] decoded;

        private final WireWriter out = new WireWriter();
        private int examined;
        private int matches;

        Run(RowProgram program, StoredRow row, Execution execution, int memorySlot) {
            this.program = program;
            this.row = row;
            this.execution = execution;
            this.memorySlot = memorySlot;
            conditions = program.conditions().toArray(new Expression[0]);
            var undecoded = new BitSet();
            undecoded.set(0, program.columns().size());
            columns = SlotList.of(undecoded);
            decoded = new int[conditions.length + 1][];
            for (int i = 0; i < conditions.length; i++) {
                decoded[i] =
                        Expressions.slots(conditions[i]).stream().filter(undecoded::get).toArray();
                for (int column : decoded[i]) undecoded.clear(column);
            }
            decoded[conditions.length] =
                    program.reduction() instanceof Reduction.None
                            ? new int[0]
                            : undecoded.stream().toArray();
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
                    && (out.size() >= FULL_OUTPUT_BYTES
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

        Bytes output(int limit) {
            ProgramOutput.begin(out);
            Operator input = Compute.of(this, program.computed());
            int results =
                    switch (program.reduction()) {
                        case Reduction.None _ -> copyRows(this, limit);
                        case Reduction.FirstOfKeys(var keys) ->
                                copyRows(
                                        new Distinct(input, columns, keys, memorySlot)
                                                .open(execution, limit),
                                        limit);
                        case Reduction.Top(var order, int rows) ->
                                writeTop(new Sort(input, columns, order, true, memorySlot), rows);
                        case Reduction.Groups(var keys, var calls) ->
                                writeGroups(new Aggregate(input, columns, keys, calls, memorySlot));
                    };
            return ProgramOutput.finish(
                    out,
                    program.reduction() instanceof Reduction.Groups,
                    examined,
                    matches,
                    results);
        }

        /// For a cursor that stands at the stored row which it returns.
        private int copyRows(Cursor rows, int limit) {
            int count = 0;
            for (; count < limit && rows.next(); count++) row.copyTo(out);
            return count;
        }

        private int writeTop(Sort sort, int wanted) {
            Cursor rows = sort.open(execution, Math.max(1, wanted));
            int count = 0;
            for (; count < wanted && rows.next(); count++) writeColumns();
            return count;
        }

        private int writeGroups(Aggregate aggregate) {
            var groups =
                    new GroupTable(
                            aggregate, execution.renewMemory(memorySlot), execution, () -> null);
            Cursor firstRows = groups.readPartially(aggregate.input().open(execution, ALL_ROWS));
            int count = 0;
            for (; firstRows.next(); count++) {
                writeColumns();
                out.bytes(groups.partialStates());
            }
            return count;
        }

        private void writeColumns() {
            for (RowProgram.StoredColumn column : program.columns())
                if (column.isSent())
                    ValueEncoding.write(out, column.type(), execution.get(column.slot()));
            if (out.size() > 4 * FULL_OUTPUT_BYTES)
                throw new IllegalStateException("the output is too large");
        }

        @Override
        public Cursor newCursor(Execution unused, int demand) {
            return this;
        }

        @Override
        public ExplainDescription describe() {
            return ExplainDescription.of("Stored Rows");
        }
    }
}
