package io.capstan.sql.execution;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.type.ValueEncoding;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a [RowProgram] has made of one part: whether its rows stand for groups, three counts, and
/// the rows. A row is the values of the columns that are sent, encoded as they are stored. That of
/// a group continues with the partial states of its aggregates.
public final class ProgramOutput {
    private static final int HEADER_BYTES = 4 * Integer.BYTES;

    /// How many rows of the table the program has seen, and how many have passed its conditions.
    final int examined;

    final int matches;
    final int results;

    private final WireReader in;
    private final boolean hasStates;
    private final List<RowProgram.StoredColumn> columns;
    private int left;
    private @Nullable Bytes states;

    ProgramOutput(Bytes bytes, List<RowProgram.StoredColumn> columns) {
        this.columns = columns;
        in = new WireReader(bytes);
        hasStates = in.i32() != 0;
        examined = in.i32();
        matches = in.i32();
        results = in.i32();
        left = results;
    }

    public static boolean hasExaminedNothing(Bytes output) {
        return output.intAt(Integer.BYTES) == 0;
    }

    static void begin(WireWriter out) {
        out.raw(Bytes.wrap(new byte[HEADER_BYTES]));
    }

    static Bytes finish(WireWriter out, boolean hasStates, int examined, int matches, int results) {
        int[] header = {hasStates ? 1 : 0, examined, matches, results};
        for (int i = 0; i < header.length; i++) out.patchI32(i * Integer.BYTES, header[i]);
        return out.take();
    }

    /// Writes the next row to the slots of its columns; false after the last.
    boolean next(Execution execution) {
        if (left == 0) return false;
        left--;
        for (int i = 0; i < columns.size(); i++) {
            RowProgram.StoredColumn column = columns.get(i);
            execution.set(column.slot(), ValueEncoding.read(in, column.type()));
        }
        if (hasStates) states = in.bytes();
        return true;
    }

    /// Those of the last row; null unless it stands for a group.
    @Nullable Bytes states() {
        return states;
    }
}
