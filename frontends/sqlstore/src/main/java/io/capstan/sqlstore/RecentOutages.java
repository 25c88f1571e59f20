package io.capstan.sqlstore;

import io.capstan.client.net.ClientRuntime;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The keyspaces in which a read has just found no majority, so that the next ones need not wait to
/// find the same. Many threads call it at once.
final class RecentOutages {

    /// After this time, one more read waits for a snapshot.
    private static final long REMEMBER_NANOS = 5_000_000_000L;

    /// Beyond this many keyspaces all are forgotten.
    private static final int MAX_KEYSPACES = 1_024;

    private final ClientRuntime runtime;
    private final Map<String, Long> foundAtNanos = new ConcurrentHashMap<>();

    RecentOutages(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    void add(String keyspace) {
        if (foundAtNanos.size() >= MAX_KEYSPACES) foundAtNanos.clear();
        foundAtNanos.put(keyspace, runtime.monotonicNanos());
    }

    boolean contains(String keyspace) {
        Long found = foundAtNanos.get(keyspace);
        return found != null && runtime.monotonicNanos() - found < REMEMBER_NANOS;
    }
}
