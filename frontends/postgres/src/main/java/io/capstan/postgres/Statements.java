package io.capstan.postgres;

import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The prepared statements of a connection. The one with the empty name is replaced by the next;
/// the others live in the session, where SQL commands can also add and remove them.
final class Statements {
    /// One more named statement is the error 54000.
    static final int MAX_STATEMENTS = 10_000;

    /// The most characters in all named statements together; beyond it, the error 54000.
    static final int MAX_TOTAL_LENGTH = 16 << 20;

    /// It outlasts a DEALLOCATE, and so has only the `start` that [UrgentStatements] looks at.
    private record Text(String start, int lengthWithName) {}

    private final Map<String, PreparedStatement> named;
    private final Map<String, Text> texts = new LinkedHashMap<>();
    private @Nullable PreparedStatement unnamed;
    private String unnamedText = "";

    Statements(SqlSession session) {
        named = session.preparedStatements();
    }

    void add(String name, PreparedStatement statement, String text) {
        if (name.isEmpty()) {
            unnamed = statement;
            unnamedText = UrgentStatements.startOf(text);
        } else {
            addNamed(name, statement, text);
        }
    }

    /// The start of its text; empty unless a Parse has made the statement.
    String textOf(String name) {
        if (name.isEmpty()) return unnamedText;
        Text text = texts.get(name);
        return text == null ? "" : text.start();
    }

    private void addNamed(String name, PreparedStatement statement, String text) {
        int length = name.length() + text.length();
        if (named.containsKey(name))
            throw new SqlException(
                    SqlState.DUPLICATE_PREPARED_STATEMENT, describe(name) + " already exists");
        if (named.size() >= MAX_STATEMENTS || totalLength() + length > MAX_TOTAL_LENGTH)
            throw new SqlException(
                            SqlState.PROGRAM_LIMIT_EXCEEDED,
                            "a session holds at most "
                                    + MAX_STATEMENTS
                                    + " prepared statements of "
                                    + MAX_TOTAL_LENGTH
                                    + " characters in all")
                    .withHint("Close some, or run DEALLOCATE ALL.");
        named.put(name, statement);
        texts.put(name, new Text(UrgentStatements.startOf(text), length));
    }

    private long totalLength() {
        if (texts.size() != named.size()) texts.keySet().retainAll(named.keySet());
        long total = 0;
        for (Text text : texts.values()) total += text.lengthWithName();
        return total;
    }

    PreparedStatement get(String name) {
        PreparedStatement statement = name.isEmpty() ? unnamed : named.get(name);
        if (statement == null)
            throw new SqlException(
                    SqlState.INVALID_SQL_STATEMENT_NAME, describe(name) + " does not exist");
        return statement;
    }

    void close(String name) {
        if (name.isEmpty()) {
            unnamed = null;
            unnamedText = "";
        } else {
            named.remove(name);
            texts.remove(name);
        }
    }

    static String describe(String name) {
        return name.isEmpty()
                ? "unnamed prepared statement"
                : "prepared statement \"" + name + "\"";
    }
}
