package io.capstan.postgres;

/// Names a session in a cancel request. Only the session's own client is told the secret.
public record BackendKey(int processId, int secret) {}
