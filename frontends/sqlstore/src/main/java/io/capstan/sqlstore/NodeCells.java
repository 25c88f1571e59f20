package io.capstan.sqlstore;

import io.capstan.client.net.ClientRuntime;
import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.LongAdder;

/// What all users of available tables in one process share. Many threads call it at once.
final class NodeCells {
    /// With more tables, the process forgets what it knows of all.
    private static final int MAX_TABLES = 4_096;

    /// After this time, a read tries the node's session again.
    private static final Duration SESSION_RETRY = Duration.ofSeconds(30);

    final NodeSlots slots;
    final LongAdder conflicts = new LongAdder();

    /// The ids of batches in main keyspaces whose records are deleted: as many as have committed at
    /// once. New ids would leave a deleted row for each commit, which every search for records must
    /// pass.
    final Deque<Bytes> freeBatchIds = new ConcurrentLinkedDeque<>();

    private final ClientRuntime runtime;
    private final Set<String> unchanged = ConcurrentHashMap.newKeySet();
    private final Map<TableId, Long> sessionRetryNanos = new ConcurrentHashMap<>();

    NodeCells(ClientRuntime runtime, String node) {
        this.runtime = runtime;
        slots = new NodeSlots(runtime, node);
    }

    void noteWrite(String keyspace) {
        unchanged.remove(keyspace);
    }

    boolean takeWritten(String keyspace) {
        if (unchanged.size() >= MAX_TABLES) unchanged.clear();
        return unchanged.add(keyspace);
    }

    /// Whether the node's session has lately named writes to the table that only absent nodes have.
    boolean isSessionOutOfReach(TableId table) {
        Long retryNanos = sessionRetryNanos.get(table);
        return retryNanos != null && runtime.monotonicNanos() - retryNanos < 0;
    }

    void noteSessionOutOfReach(TableId table) {
        if (sessionRetryNanos.size() >= MAX_TABLES) sessionRetryNanos.clear();
        sessionRetryNanos.put(table, runtime.monotonicNanos() + SESSION_RETRY.toNanos());
    }
}
