package io.capstan.sql.session;

import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.copy.CopyOptions;
import io.capstan.sql.copy.CopyWriter;
import io.capstan.sql.dml.CopyIn;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Option;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// COPY in both directions. Once data flows, the statement is not repeated.
record CopyCommands(Session session) {
    StatementResult copyIn(Command.CopyFrom copy) {
        session.context().requireReadWrite("COPY FROM");
        var load = new CopyIn(copy, session.context());
        session.context().forbidRepetition();
        return StatementResult.of("COPY " + load.run(session.client()));
    }

    Plan planCopyOut(RowPlan source, List<Option> written) {
        List<ResultColumn> columns =
                source.columns()
                        .orElseThrow(() ->
                                new SqlException(
                                        SqlState.FEATURE_NOT_SUPPORTED,
                                        "COPY query must have a RETURNING clause"));
        CopyOptions options = CopyIn.options(written, false, columns);
        return new Plan.Described(
                Optional.empty(),
                Optional.of(source),
                parameters -> copyOut(source.run(parameters), options, columns));
    }

    private StatementResult copyOut(
            StatementResult rows, CopyOptions options, List<ResultColumn> columns) {
        session.context().forbidRepetition();
        CopyWriter writer =
                CopyWriter.open(options, columns, session.client(), session.typeContext());
        long count = 0;
        for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
            writer.write(row);
            count++;
        }
        writer.finish();
        return StatementResult.of("COPY " + count);
    }
}
