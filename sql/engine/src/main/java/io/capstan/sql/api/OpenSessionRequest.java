package io.capstan.sql.api;

import java.util.Map;

/// What a client asks for when it connects.
///
/// @param user the authenticated user
/// @param settings initial values of settings, such as `TimeZone`, spelled as the client did
/// @param processId identifies the session on its node; the value of `pg_backend_pid()`
public record OpenSessionRequest(
        String user, String database, Map<String, String> settings, int processId) {}
