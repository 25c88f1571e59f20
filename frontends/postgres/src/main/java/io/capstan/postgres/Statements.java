package io.capstan.postgres;

import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The prepared statements of a connection. The one with the empty name is replaced by the next;
/// the others live in the session, where SQL commands can also add and remove them.
final class Statements {
    /// One more named statement is the error 54000.
    static final int MAX_STATEMENTS = 10_000;

    /// The most characters in all named statements together; beyond it, the error 54000.
    static final int MAX_TOTAL_LENGTH = 16 << 20;

    private final Map<String, PreparedStatement> named;
    private final Map<String, Integer> lengths = new LinkedHashMap<>();
    private final Set<String> urgent = new LinkedHashSet<>();
    private @Nullable PreparedStatement unnamed;

    Statements(SqlSession session) {
        named = session.preparedStatements();
    }

    void add(String name, PreparedStatement statement, String text) {
        if (name.isEmpty()) unnamed = statement;
        else addNamed(name, statement, name.length() + text.length());
        if (UrgentStatements.includes(text)) urgent.add(name);
        else urgent.remove(name);
    }

    boolean isUrgent(String name) {
        return urgent.contains(name);
    }

    private void addNamed(String name, PreparedStatement statement, int length) {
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
        lengths.put(name, length);
    }

    private long totalLength() {
        if (lengths.size() != named.size()) {
            lengths.keySet().retainAll(named.keySet());
            urgent.retainAll(named.keySet());
        }
        long total = 0;
        for (int length : lengths.values()) total += length;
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
        if (name.isEmpty()) unnamed = null;
        named.remove(name);
        lengths.remove(name);
        urgent.remove(name);
    }

    static String describe(String name) {
        return name.isEmpty()
                ? "unnamed prepared statement"
                : "prepared statement \"" + name + "\"";
    }
}
