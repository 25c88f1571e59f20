package io.capstan.server.postgres;

import io.capstan.server.listener.SessionSocket;
import io.capstan.server.security.Caller;
import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.api.SqlClient;
import io.capstan.sql.api.SqlSession;

/// Opens the SQL sessions of a node.
public interface SessionFactory {
    /// A number that no other session of the cluster has.
    int newProcessId();

    /// Opens a session, on a thread that may wait. In a secure cluster it has the grants of
    /// `caller`.
    SqlSession open(
            OpenSessionRequest request, Caller caller, SqlClient client, SessionSocket socket);
}
