package io.capstan.sql.session;

import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.copy.CopyOptions;
import io.capstan.sql.copy.CopyWriter;
import io.capstan.sql.dml.CopyColumns;
import io.capstan.sql.dml.CopyIn;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.session.setting.Setting;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.write.CommandProgress;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// COPY in both directions. Once data flows, the statement is not repeated.
record CopyCommands(EngineSession session) {
    StatementResult copyIn(Command.CopyFrom copy) {
        session.context().requireReadWrite("COPY FROM");
        session.context().allowStaging();
        session.context().transaction().protection().protectTables();
        requireOneEncoding(copy.options());
        var load = new CopyIn(copy, session.context());
        session.context().statement().forbidRepetition();
        return StatementResult.of("COPY " + load.run(session.client()));
    }

    /// A table is copied without its generated columns, so that COPY FROM can load the result.
    Command.CopyTo asQuery(Command.CopyTableTo copy) {
        int position = SqlException.NO_POSITION;
        Function<String, Expr> column = name -> new Expr.ColumnRef(List.of(), name, position);
        List<Expr> values;
        if (session.context()
                        .names()
                        .relation(copy.table().schema(), copy.table().name())
                        .orElse(null)
                instanceof StoredTable table)
            values =
                    CopyColumns.of(table.definition(), copy.columns()).stream()
                            .map(TableColumn::name)
                            .map(column)
                            .toList();
        else if (copy.columns().isEmpty()) values = List.of(new Expr.Star(List.of(), position));
        else values = copy.columns().stream().map(column).toList();
        if (session.context().names().catalog().entry(oidOf(copy)).orElse(null)
                        instanceof TableDefinition table
                && table.isPartitioned())
            throw SqlErrors.of(
                            SqlState.WRONG_OBJECT_TYPE,
                            "cannot copy from partitioned table \"%s\"",
                            table.name())
                    .withHint("Try the COPY (SELECT ...) TO variant.");
        return new Command.CopyTo(Query.from(copy.table().withOnly(), values), copy.options());
    }

    int oidOf(Command.CopyTableTo copy) {
        return session.context()
                .names()
                .relation(copy.table().schema(), copy.table().name())
                .map(Relation::oid)
                .orElse(0);
    }

    /// `tableOid` is 0 for a query.
    Plan planCopyOut(RowPlan source, List<Option> written, int tableOid) {
        List<ResultColumn> columns =
                source.columns()
                        .orElseThrow(() ->
                                new SqlException(
                                        SqlState.FEATURE_NOT_SUPPORTED,
                                        "COPY query must have a RETURNING clause"));
        requireOneEncoding(written);
        CopyOptions options = CopyIn.options(written, false, columns);
        return new Plan.Described(
                Optional.empty(),
                Optional.of(source),
                parameters ->
                        session.context()
                                .progress()
                                .show(
                                        CommandProgress.COPY_TO,
                                        tableOid,
                                        0,
                                        () -> copyOut(source.run(parameters), options, columns)));
    }

    private StatementResult copyOut(
            StatementResult rows, CopyOptions options, List<ResultColumn> columns) {
        session.context().statement().forbidRepetition();
        CopyWriter writer =
                CopyWriter.open(options, columns, session.client(), session.typeContext());
        long count = 0;
        for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
            writer.write(row);
            session.context().progress().update(++count, writer.bytesSent());
        }
        writer.finish();
        return StatementResult.of("COPY " + count);
    }

    /// The protocol converts all data to and from the client's encoding.
    private void requireOneEncoding(List<Option> options) {
        String encoding = session.context().settings().get(Setting.CLIENT_ENCODING);
        if (!encoding.matches("UTF8|SQL_ASCII")
                && options.stream().anyMatch(option -> option.name().equals("encoding")))
            throw SqlException.unsupported(
                    "COPY with ENCODING while client_encoding is " + encoding);
    }
}
