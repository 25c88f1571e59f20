package io.capstan.acceptance.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.acceptance.Unchecked;
import java.io.StringWriter;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.AbstractStringAssert;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;

/// One SQL connection. Rows are text, with `|` between the columns.
public final class SqlSession implements AutoCloseable {
    /// An error of the server or the driver, whose message begins with its SQLSTATE. It is an
    /// [AssertionError], so that `Retries` tries again.
    public static final class Failure extends AssertionError {
        private static final long serialVersionUID = 1;

        private final String state;

        private Failure(SQLException cause) {
            super(cause.getSQLState() + " " + cause.getMessage(), cause);
            state = String.valueOf(cause.getSQLState());
        }

        public boolean hasState(String pattern) {
            return state.matches(pattern);
        }
    }

    private final Connection connection;
    private final List<String> notices = new ArrayList<>();

    public SqlSession(Callable<Connection> connect) {
        connection = call(connect);
    }

    private static <T> T call(Callable<T> code) {
        return Unchecked.get(() -> {
            try {
                return code.call();
            } catch (SQLException e) {
                throw new Failure(e);
            }
        });
    }

    /// Sends the statements one by one, and returns all their rows as lines.
    public String run(String... statements) {
        return Stream.of(statements)
                .flatMap(text -> rows(text).stream())
                .collect(Collectors.joining("\n"));
    }

    /// The last statement must fail, and no other. Goes on with the SQLSTATE and message.
    public AbstractStringAssert<?> fails(String... statements) {
        run(Arrays.copyOf(statements, statements.length - 1));
        String last = statements[statements.length - 1];
        return assertThatThrownBy(() -> run(last), "%s", last)
                .isInstanceOf(Failure.class)
                .message();
    }

    public List<String> rows(String text) {
        return call(() -> {
            try (Statement statement = connection.createStatement()) {
                statement.setEscapeProcessing(false);
                return results(statement, statement.execute(text));
            }
        });
    }

    /// Uses the extended protocol. The driver keeps the statement prepared on the server.
    public String prepared(String text, Object... parameters) {
        return call(() -> {
            try (PreparedStatement statement = connection.prepareStatement(text)) {
                for (int i = 0; i < parameters.length; i++)
                    statement.setObject(i + 1, parameters[i]);
                return String.join("\n", results(statement, statement.execute()));
            }
        });
    }

    /// Returns the number of changed rows.
    public int update(String text) {
        return call(() -> {
            try (Statement statement = connection.createStatement()) {
                return statement.executeUpdate(text);
            }
        });
    }

    private List<String> results(Statement statement, boolean beginsWithRows) throws SQLException {
        for (SQLWarning notice = statement.getWarnings();
                notice != null;
                notice = notice.getNextWarning()) notices.add(String.valueOf(notice.getMessage()));
        List<String> lines = new ArrayList<>();
        for (boolean hasRows = beginsWithRows;
                hasRows || statement.getUpdateCount() >= 0;
                hasRows = statement.getMoreResults())
            if (hasRows) addLines(statement.getResultSet(), lines);
        return lines;
    }

    private static void addLines(ResultSet rows, List<String> lines) throws SQLException {
        while (rows.next()) {
            StringJoiner line = new StringJoiner("|");
            for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++)
                line.add(rows.getString(i));
            lines.add(line.toString());
        }
    }

    /// The notices and warnings of a statement.
    public String noticesOf(String text) {
        notices.clear();
        run(text);
        return String.join("\n", notices);
    }

    public List<String> copyOut(String text) {
        StringWriter out = new StringWriter();
        call(() -> connection.unwrap(PGConnection.class).getCopyAPI().copyOut(text, out));
        return out.toString().lines().toList();
    }

    /// Sends the lines with the numbers 1 to `count`, and returns how many rows the server reports.
    public long copyIn(String text, int count, IntFunction<String> line) {
        return call(() -> {
            CopyIn copy = connection.unwrap(PGConnection.class).getCopyAPI().copyIn(text);
            for (int n = 1; n <= count; n++) {
                byte[] bytes = (line.apply(n) + "\n").getBytes(UTF_8);
                copy.writeToCopy(bytes, 0, bytes.length);
            }
            return copy.endCopy();
        });
    }

    /// Closes the socket without a word, as the death of a client does.
    public void abort() {
        Unchecked.run(() -> connection.abort(Runnable::run));
    }

    @Override
    public void close() {
        Unchecked.run(connection::close);
    }
}
