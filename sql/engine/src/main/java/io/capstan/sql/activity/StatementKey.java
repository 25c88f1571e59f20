package io.capstan.sql.activity;

/// What one row of `pg_stat_statements` stands for.
public record StatementKey(String user, String database, long queryId) {
    /// Whether this key, as a pattern, includes the other. An empty name and the id 0 match all.
    public boolean matches(StatementKey other) {
        return (user.isEmpty() || user.equals(other.user))
                && (database.isEmpty() || database.equals(other.database))
                && (queryId == 0 || queryId == other.queryId);
    }
}
