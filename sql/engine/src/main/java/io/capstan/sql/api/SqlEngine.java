package io.capstan.sql.api;

/// Opens SQL sessions. Many threads call it at once.
public interface SqlEngine {
    /// Opens a session, and reports the first value of every setting that clients follow to
    /// [SqlClient#parameterChanged]. Throws if the database or a setting is invalid.
    SqlSession open(OpenSessionRequest request, SqlClient client);
}
