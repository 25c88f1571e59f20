package io.capstan.saga.engine.step;

import io.capstan.client.saga.SagaValue;
import io.capstan.client.saga.SqlStatement;
import io.capstan.client.saga.wire.SagaRows;
import io.capstan.core.Bytes;
import io.capstan.saga.engine.port.SqlSessions;
import io.capstan.sql.api.Portal;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.api.SilentClient;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Drives the SQL session of one attempt, as a driver would. Its methods throw `SqlException`.
final class StepSession implements AutoCloseable {

    private final SqlSession session;

    /// The settings override those that are stored for the user or the database.
    StepSession(SqlSessions sessions, String user, String database, BooleanSupplier isLate) {
        Map<String, String> settings = new TreeMap<>();
        settings.put("application_name", "capstan saga");
        settings.put("capstan.consistency", "");
        session = sessions.open(user, database, settings, new SilentClient(isLate));
    }

    /// Opens the transaction, and returns the table of sagas as it sees it.
    StepGuard.Rows begin() {
        command("BEGIN ISOLATION LEVEL SERIALIZABLE");
        return new GuardRows(inStore(session::storeTransaction));
    }

    void commit() {
        command("COMMIT");
    }

    /// Runs `ROLLBACK` or `ROLLBACK TO` after an error.
    void rollBack(String command) {
        session.fail();
        command(command);
    }

    void command(String text) {
        run(session.parse(text).getFirst().prepareOnce());
    }

    private void run(PreparedStatement statement) {
        Portal portal = statement.bind(new Object[statement.parameterTypes().size()]);
        try {
            var _ = portal.next();
        } finally {
            portal.close();
        }
        session.sync();
    }

    /// Preparing checks neither grants nor what a step may write. `EXPLAIN` does, and runs nothing;
    /// any other error that it finds may come from the missing values.
    void check(SqlStatement statement) {
        List<Integer> types =
                prepare(statement).parameterTypes().stream().map(SqlType::oid).toList();
        command("BEGIN");
        var _ = inStore(session::storeTransaction);
        try {
            run(session.parse("EXPLAIN " + statement.text()).getFirst().prepare(types));
        } catch (SqlException failure) {
            if (failure.state() == SqlState.INSUFFICIENT_PRIVILEGE
                    || failure.state() == SqlState.FEATURE_NOT_SUPPORTED) throw failure;
        } finally {
            rollBack("ROLLBACK");
        }
    }

    /// Any other kind of statement could end the transaction, or take effect outside it.
    private PreparedStatement prepare(SqlStatement statement) {
        List<Statement> parsed = Parser.parse(statement.text());
        if (parsed.size() != 1
                || !(parsed.getFirst() instanceof Query || parsed.getFirst() instanceof Dml))
            throw StepFailure.denied(
                    "this is not one SELECT, INSERT, UPDATE or DELETE: " + statement.text());
        PreparedStatement prepared = session.parse(statement.text()).getFirst().prepare(List.of());
        if (prepared.parameterTypes().size() != statement.parameters().size())
            throw StepFailure.denied(
                    statement.parameters().size()
                            + " values are given for "
                            + prepared.parameterTypes().size()
                            + " parameters: "
                            + statement.text());
        return prepared;
    }

    /// Adds the first row to the step's result. Returns how many rows it returned or changed.
    long execute(SqlStatement statement, Values values) {
        PreparedStatement prepared = prepare(statement);
        Portal portal = prepared.bind(parameters(prepared, statement, values));
        try {
            @Nullable Object[] row = portal.next();
            List<ResultColumn> columns = prepared.columns().orElse(List.of());
            for (int i = 0; row != null && i < columns.size(); i++)
                values.addToResult(
                        columns.get(i).name(),
                        SqlValues.toSaga(columns.get(i).type(), row[i], session.typeContext()));
            while (row != null) row = portal.next();
            String tag = portal.commandTag();
            return Long.parseLong(tag.substring(tag.lastIndexOf(' ') + 1));
        } finally {
            portal.close();
        }
    }

    private @Nullable Object[] parameters(
            PreparedStatement prepared, SqlStatement statement, Values values) {
        @Nullable Object[] bound = new Object[statement.parameters().size()];
        for (int i = 0; i < bound.length; i++) {
            SagaValue value = values.value(statement.parameters().get(i));
            if (value instanceof SagaValue.Null) continue;
            SqlType type = prepared.parameterTypes().get(i);
            String text = SqlValues.toLiteral(type, value);
            if (text.indexOf(0) >= 0)
                throw StepFailure.denied("parameter $" + (i + 1) + " has a zero byte");
            bound[i] = TextFormat.parse(type, text, session.typeContext());
        }
        return bound;
    }

    @Override
    public void close() {
        session.close();
    }

    /// Nothing has been committed yet, so a failure of the store is only a reason to try again.
    private static <T> T inStore(Supplier<T> request) {
        try {
            return request.get();
        } catch (KvException failure) {
            throw new SqlException(
                    failure.isConflict()
                            ? SqlState.SERIALIZATION_FAILURE
                            : SqlState.CANNOT_CONNECT_NOW,
                    failure.getMessage());
        }
    }

    private record GuardRows(KvTransaction store) implements StepGuard.Rows {
        @Override
        public List<@Nullable Bytes> get(List<Bytes> keys) {
            return inStore(() -> store.getAll(SagaRows.TABLE, keys));
        }

        @Override
        public void write(Bytes key, @Nullable Bytes value) {
            var _ =
                    inStore(() -> {
                        if (value == null) store.delete(SagaRows.TABLE, key);
                        else store.put(SagaRows.TABLE, key, value);
                        return true;
                    });
        }
    }
}
