package io.capstan.sql.execution;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.type.ValueEncoding;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a [RowProgram] has made of one part: its number of joins and whether its rows stand for
/// groups, three counts, two more for each join, and the rows. A row is the values of the columns
/// that are sent, encoded as they are stored, and for each join the number of its match and the
/// columns of a partner. That of a group continues with the partial states of its aggregates.
public final class ProgramOutput {
    static final int NO_MATCH = -1;

    private static final int HEADER_INTEGERS = 4;

    /// How many rows of the table the program has seen, and how many have passed its conditions.
    final int examined;

    final int matches;
    final int results;

    private final WireReader in;
    private final boolean hasStates;
    private final List<RowProgram.StoredColumn> columns;
    private final List<List<RowProgram.StoredColumn>> joinedColumns;
    private final int[] joinCounts;
    private final int[] numbers;
    private int left;
    private @Nullable Bytes states;

    /// `joinedColumns`: those that each join of the plan sends.
    ProgramOutput(
            Bytes bytes,
            List<RowProgram.StoredColumn> columns,
            List<List<RowProgram.StoredColumn>> joinedColumns) {
        this.joinedColumns = joinedColumns;
        this.columns = columns;
        in = new WireReader(bytes);
        int shape = in.i32();
        hasStates = (shape & 1) != 0;
        examined = in.i32();
        matches = in.i32();
        results = in.i32();
        numbers = new int[shape >> 1];
        joinCounts = new int[2 * numbers.length];
        for (int i = 0; i < joinCounts.length; i++) joinCounts[i] = in.i32();
        left = results;
    }

    public static boolean hasExaminedNothing(Bytes output) {
        return examinedRows(output) == 0;
    }

    public static int examinedRows(Bytes output) {
        return output.intAt(Integer.BYTES);
    }

    static void begin(WireWriter out, int joins) {
        out.raw(Bytes.wrap(new byte[(HEADER_INTEGERS + 2 * joins) * Integer.BYTES]));
    }

    /// `number` is null if the row has no match.
    static void writeMatch(
            WireWriter out,
            @Nullable Integer number,
            List<RowProgram.StoredColumn> columns,
            Execution execution) {
        out.varint(number == null ? 0 : number + 1L);
        for (int i = 0; number != null && i < columns.size(); i++)
            ValueEncoding.write(out, columns.get(i).type(), execution.get(columns.get(i).slot()));
    }

    static Bytes finish(
            WireWriter out,
            boolean hasStates,
            int examined,
            int matches,
            int results,
            List<JoinAtShard> joins) {
        int[] header = {joins.size() << 1 | (hasStates ? 1 : 0), examined, matches, results};
        int at = 0;
        for (int value : header) out.patchI32(Integer.BYTES * at++, value);
        for (JoinAtShard join : joins) {
            out.patchI32(Integer.BYTES * at++, join.matches);
            out.patchI32(Integer.BYTES * at++, join.results);
        }
        return out.take();
    }

    /// How many joins its rows have passed. They are the first of the plan.
    int joins() {
        return numbers.length;
    }

    int matchesOf(int join) {
        return joinCounts[2 * join];
    }

    /// How many rows were left after so many joins and their conditions.
    int rowsAfter(int joins) {
        return joins == 0 ? matches : joinCounts[2 * joins - 1];
    }

    /// Writes the next row to the slots of its columns; false after the last.
    boolean next(Execution execution) {
        if (left == 0) return false;
        left--;
        read(columns, execution);
        for (int i = 0; i < numbers.length; i++) {
            numbers[i] = in.varintAsInt() - 1;
            if (numbers[i] != NO_MATCH) read(joinedColumns.get(i), execution);
        }
        if (hasStates) states = in.bytes();
        return true;
    }

    private void read(List<RowProgram.StoredColumn> sent, Execution execution) {
        for (int i = 0; i < sent.size(); i++) {
            RowProgram.StoredColumn column = sent.get(i);
            execution.set(column.slot(), ValueEncoding.read(in, column.type()));
        }
    }

    /// The number of the small side's row that the last row has met in a join, or [#NO_MATCH].
    int match(int join) {
        return numbers[join];
    }

    /// Those of the last row; null unless it stands for a group.
    @Nullable Bytes states() {
        return states;
    }
}
