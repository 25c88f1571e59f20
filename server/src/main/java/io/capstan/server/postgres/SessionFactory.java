package io.capstan.server.postgres;

import io.capstan.core.trace.TraceContext;
import io.capstan.server.security.Caller;
import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.api.SqlClient;
import io.capstan.sql.api.SqlSession;
import java.util.function.Supplier;

/// Opens the SQL session of a connection, on that connection's thread.
public interface SessionFactory {
    /// Opens a session whose requests to the cluster belong to the current value of `trace`. In a
    /// secure cluster it has the grants of `caller`.
    SqlSession open(
            OpenSessionRequest request,
            Caller caller,
            SqlClient client,
            Supplier<TraceContext> trace);
}
