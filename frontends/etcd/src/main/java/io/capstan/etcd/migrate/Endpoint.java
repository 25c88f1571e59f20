package io.capstan.etcd.migrate;

import io.capstan.etcd.message.Watch;
import java.time.Duration;
import java.util.Optional;

/// A server of etcd's API. Calls wait for their answer, repeat what may pass, and throw
/// [MigrationFailure] otherwise.
public interface Endpoint {
    /// Posts the request to this JSON path after `/v3/`.
    <R extends Record> R call(String path, Record request, Class<R> response);

    /// The next message of a watch on all keys; empty if none came within `wait`, or the watch
    /// broke.
    ///
    /// @param firstRevision where the watch begins, if none is open
    Optional<Watch.WatchResponse> nextChanges(long firstRevision, Duration wait);
}
