package io.capstan.sql.api;

import java.util.Optional;

/// Remembers how far one reader of a database's changes has come, and keeps the later changes for
/// it.
///
/// @param id tells it from an earlier slot of this name
/// @param databaseId tells its database from others that have had this name
/// @param user the session that reads it, or that has created it if it is temporary
/// @param confirmed the reader has all transactions up to this [LogPosition]
/// @param sent the same for what the reader was sent
/// @param loss why it cannot continue, for good
public record ReplicationSlot(
        String name,
        long id,
        String database,
        long databaseId,
        boolean isTemporary,
        Optional<User> user,
        long confirmed,
        long sent,
        Optional<String> loss) {

    /// A cluster refuses more. Each takes one of the places of unfinished jobs.
    public static final int MAX_SLOTS = 24;

    public static final String PLUGIN = "pgoutput";

    /// A session. A later one can have the same process id.
    public record User(int processId, long startMicros) {}

    public ReplicationSlot usedBy(Optional<User> next) {
        return new ReplicationSlot(
                name, id, database, databaseId, isTemporary, next, confirmed, sent, loss);
    }

    /// The confirmed position never goes back, because the changes before it may be gone.
    public ReplicationSlot at(long newConfirmed, long newSent) {
        long further = Math.max(confirmed, newConfirmed);
        return new ReplicationSlot(
                name,
                id,
                database,
                databaseId,
                isTemporary,
                user,
                further,
                Math.max(further, newSent),
                loss);
    }

    /// The first reason stays.
    public ReplicationSlot lost(String why) {
        return new ReplicationSlot(
                name,
                id,
                database,
                databaseId,
                isTemporary,
                user,
                confirmed,
                sent,
                loss.or(() -> Optional.of(why)));
    }
}
