package io.capstan.sql.plpgsql;

import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.routine.LoopRows;
import io.capstan.sql.spill.RowList;
import io.capstan.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// FOR over the rows of a query. The body's own changes do not show in them.
record RowLoop(
        Jump.Label label,
        RowSource source,
        Destination destination,
        Step body,
        LoopRows.Traits traits)
        implements Step {
    private static final List<String> BEFORE_STATEMENT =
            List.of(";", "loop", "then", "else", "begin");

    /// Judges the statements from the mark to the present token by their first words.
    static LoopRows.Traits traitsSince(int mark, Source in) {
        boolean leaves = false;
        boolean endsTransaction = false;
        for (int at = mark - in.mark(); at < 0; at++) {
            String second = in.peek(at + 1).syntax();
            if (!BEFORE_STATEMENT.contains(in.peek(at - 1).syntax())) continue;
            switch (in.peek(at).syntax()) {
                case "exit" -> leaves = true;
                case "return" -> leaves |= !List.of("next", "query").contains(second);
                case "continue" -> leaves |= !List.of(";", "when").contains(second);
                case "commit", "rollback", "call", "do", "execute" -> endsTransaction = true;
                default -> {}
            }
        }
        return new LoopRows.Traits(leaves, endsTransaction);
    }

    @Override
    public @Nullable Jump run(Activation call) {
        // The body may run inside the query's statement, which the variables outlast.
        var _ = call.memory();
        var memory = call.session().memory().newShare();
        try {
            @Nullable Jump[] jump = new Jump[1];
            var rows =
                    new LoopRows(
                            new RowList(memory),
                            traits,
                            (cursor, rowType) -> jump[0] = rounds(call, cursor, rowType));
            rows.finish(source.query(call, rows));
            return label.leave(jump[0]);
        } finally {
            memory.releaseAll();
        }
    }

    private @Nullable Jump rounds(Activation call, RowCursor rows, SqlType rowType) {
        Jump jump = null;
        boolean found = false;
        while (!label.ends(jump)) {
            @Nullable Object[] row = rows.next();
            if (row == null) break;
            found = true;
            call.step();
            destination.assign(call, row, rowType);
            jump = body.run(call);
        }
        if (!found) destination.assign(call, null, rowType);
        call.setFound(found);
        return jump;
    }
}
