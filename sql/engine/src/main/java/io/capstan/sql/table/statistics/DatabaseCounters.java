package io.capstan.sql.table.statistics;

/// What the sessions of one node have done in one database since the node started. Many threads
/// call it at once, and none waits.
public interface DatabaseCounters {
    /// For sessions without a server.
    DatabaseCounters NONE =
            new DatabaseCounters() {
                @Override
                public void add(Counter counter, long amount) {}

                @Override
                public long get(Counter counter) {
                    return 0;
                }
            };

    /// Changed rows count even if they are rolled back.
    enum Counter {
        SESSIONS,
        COMMITS,
        ROLLBACKS,
        DEADLOCKS,
        ACTIVE_MICROS,
        SELECTED_ROWS,
        INSERTED_ROWS,
        UPDATED_ROWS,
        DELETED_ROWS,
        TEMPORARY_FILES,
        TEMPORARY_BYTES
    }

    void add(Counter counter, long amount);

    long get(Counter counter);
}
