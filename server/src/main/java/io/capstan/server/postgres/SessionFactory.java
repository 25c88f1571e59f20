package io.capstan.server.postgres;

import io.capstan.core.trace.TraceContext;
import io.capstan.sql.api.SessionRequest;
import io.capstan.sql.api.SqlClient;
import io.capstan.sql.api.SqlSession;
import java.util.function.Supplier;

/// Opens the SQL session of a connection, on that connection's thread.
public interface SessionFactory {
    /// Opens a session whose requests to the cluster belong to the current value of `trace`.
    SqlSession open(SessionRequest request, SqlClient client, Supplier<TraceContext> trace);
}
