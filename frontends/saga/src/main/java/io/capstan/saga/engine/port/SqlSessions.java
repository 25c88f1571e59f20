package io.capstan.saga.engine.port;

import io.capstan.sql.api.SqlClient;
import io.capstan.sql.api.SqlSession;
import java.util.Map;

/// Opens the SQL session of a step.
public interface SqlSessions {
    /// The session can do only what the user's grants allow. Throws a `SqlException` if it cannot
    /// be opened. The engine closes it.
    SqlSession open(String user, String database, Map<String, String> settings, SqlClient client);
}
