package io.capstan.verify.live.wire;

import io.capstan.client.net.Address;
import io.capstan.core.policy.AccessMode;
import io.capstan.core.policy.FrontendCard;
import io.capstan.core.transaction.Isolation;
import io.capstan.verify.transaction.TransactionWorkload;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/// SQL through PostgreSQL's JDBC driver, with the default settings of a session.
public final class SqlSession implements WireSession, TransactionWorkload.Rows {
    private static final String INSERT = "INSERT INTO verify (k, v, n) VALUES (?, ?, 0)";
    private static final String OR_REPLACE = " ON CONFLICT (k) DO UPDATE SET v = excluded.v";

    private final Connection connection;

    public SqlSession(Address node, String mode, Duration timeout) {
        this(node, "capstan", mode, timeout);
    }

    public SqlSession(Address node, String database, String mode, Duration timeout) {
        Properties settings = new Properties();
        settings.setProperty("user", "capstan");
        settings.setProperty("sslmode", "disable");
        settings.setProperty("socketTimeout", Long.toString(timeout.toSeconds()));
        if (!mode.equals(AccessMode.DEFAULT))
            settings.setProperty("options", "-c capstan.consistency=" + mode);
        try {
            connection =
                    DriverManager.getConnection(
                            "jdbc:postgresql://" + node + "/" + database, settings);
        } catch (SQLException e) {
            throw new WireFailure(false, "cannot connect: " + e.getMessage());
        }
    }

    @Override
    public void createTable(SortedMap<String, String> options) {
        String with =
                options.entrySet().stream()
                        .map(option -> option.getKey() + " = '" + option.getValue() + "'")
                        .collect(Collectors.joining(", ", " WITH (", ")"));
        update(
                "CREATE TABLE verify (k text PRIMARY KEY, v text, n bigserial, c bigint DEFAULT 0)"
                        + (options.isEmpty() ? "" : with));
    }

    @Override
    public Optional<String> get(String key) {
        return Optional.ofNullable(query("SELECT k, v FROM verify WHERE k = ?", key).get(key));
    }

    @Override
    public Map<String, String> getAll(List<String> keys) {
        return query(
                "SELECT k, v FROM verify WHERE k IN (?" + ", ?".repeat(keys.size() - 1) + ")",
                keys.toArray());
    }

    @Override
    public Map<String, String> scanPrefix(String prefix) {
        return query("SELECT k, v FROM verify WHERE k LIKE ?", prefix + "%");
    }

    @Override
    public void lock(String key) {
        query("SELECT k, v FROM verify WHERE k = ? FOR UPDATE", key);
    }

    @Override
    public void put(String key, String value) {
        update(INSERT + OR_REPLACE, key, value);
    }

    @Override
    public void append(String key, String suffix) {
        update(INSERT + " ON CONFLICT (k) DO UPDATE SET v = verify.v || excluded.v", key, suffix);
    }

    @Override
    public boolean canLoseUpdatesAt(Isolation isolation) {
        return isolation == Isolation.READ_COMMITTED;
    }

    @Override
    public void putNumbered(String key, String value) {
        update("INSERT INTO verify (k, v) VALUES (?, ?)" + OR_REPLACE, key, value);
    }

    @Override
    public boolean delete(String key) {
        return update("DELETE FROM verify WHERE k = ?", key) > 0;
    }

    @Override
    public boolean compareAndSet(String key, Optional<String> expected, String value) {
        if (expected.isEmpty()) return update(INSERT + " ON CONFLICT DO NOTHING", key, value) > 0;
        return update("UPDATE verify SET v = ? WHERE k = ? AND v = ?", value, key, expected.get())
                > 0;
    }

    @Override
    public void putAll(List<String> keys, String value) {
        transact(
                FrontendCard.SQL_ISOLATION,
                rows -> {
                    keys.forEach(key -> rows.put(key, value));
                    return true;
                });
    }

    /// `merges`: whether the table needs to be told that the column is a counter.
    public void createCounter(String key, boolean merges) {
        if (merges) update("ALTER TABLE verify SET (counters = 'c')");
        put(key, "");
    }

    /// False if the row was not found.
    public boolean increment(String key) {
        return update("UPDATE verify SET c = c + 1 WHERE k = ?", key) > 0;
    }

    public Optional<String> count(String key) {
        return Optional.ofNullable(query("SELECT k, c FROM verify WHERE k = ?", key).get(key));
    }

    /// The isolation that the card calls the default is not named, so that the run tests this too.
    public <T> T transact(Isolation isolation, Function<TransactionWorkload.Rows, T> body) {
        T result;
        try {
            update(
                    isolation == FrontendCard.SQL_ISOLATION
                            ? "BEGIN"
                            : "BEGIN ISOLATION LEVEL " + nameOf(isolation));
            result = body.apply(this);
        } catch (WireFailure beforeCommit) {
            throw new WireFailure(false, beforeCommit.reason());
        }
        update("COMMIT");
        return result;
    }

    private static String nameOf(Isolation isolation) {
        return switch (isolation) {
            case SERIALIZABLE -> "SERIALIZABLE";
            case SNAPSHOT -> "REPEATABLE READ";
            case READ_COMMITTED -> "READ COMMITTED";
        };
    }

    @Override
    public boolean continueFrom(WireSession earlier) {
        for (String token : ((SqlSession) earlier).query("SHOW capstan.session_token").values())
            update("SET capstan.session_token = '" + token + "'");
        return true;
    }

    /// The last column of each row, by its first.
    public Map<String, String> query(String sql, Object... parameters) {
        try (PreparedStatement statement = prepare(sql, parameters);
                ResultSet rows = statement.executeQuery()) {
            Map<String, String> found = new TreeMap<>();
            while (rows.next())
                found.put(
                        rows.getString(1),
                        String.valueOf(rows.getString(rows.getMetaData().getColumnCount())));
            return found;
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    /// That of the first row and column; empty if there is none.
    public String firstValue(String sql) {
        try (PreparedStatement statement = prepare(sql);
                ResultSet rows = statement.executeQuery()) {
            return rows.next() ? String.valueOf(rows.getString(1)) : "";
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    /// For a statement with or without rows.
    public void execute(String sql) {
        try (PreparedStatement statement = prepare(sql)) {
            statement.execute();
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    public int update(String sql, Object... parameters) {
        try (PreparedStatement statement = prepare(sql, parameters)) {
            return statement.executeUpdate();
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    private PreparedStatement prepare(String sql, Object... parameters) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        for (int i = 0; i < parameters.length; i++) statement.setObject(i + 1, parameters[i]);
        return statement;
    }

    /// Only class 08 and the end of the session leave the outcome open.
    private static WireFailure failure(SQLException e) {
        String state = String.valueOf(e.getSQLState());
        return new WireFailure(
                state.startsWith("08") || state.equals("57P01"), state + " " + e.getMessage());
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException broken) {
            // The node has closed it.
        }
    }
}
