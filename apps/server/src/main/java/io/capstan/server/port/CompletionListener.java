package io.capstan.server.port;

/// Receives completed operations from the threads of disk and store. Called from any thread. It
/// never blocks and never refuses: there are never more completions than operations started.
public interface CompletionListener {
    void synced(long ticket);

    void syncFailed(long ticket);

    void flushed(long ticket);
}
