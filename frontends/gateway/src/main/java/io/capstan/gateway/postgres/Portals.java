package io.capstan.gateway.postgres;

import io.capstan.sql.api.TransactionStatus;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.LinkedHashMap;
import java.util.Map;

/// The open portals of a connection. They outlive a Sync, but not their transaction.
final class Portals {
    /// One more named portal is the error 54000.
    static final int MAX_PORTALS = 256;

    /// The most parameter bytes that a named portal may bring the total to; beyond it, 54000.
    static final int MAX_TOTAL_BYTES = 32 << 20;

    private final Map<String, OpenPortal> open = new LinkedHashMap<>();

    /// Makes sure that a portal of this name and size can be added.
    void makeRoom(String name, int sizeBytes) {
        if (name.isEmpty()) {
            close(name);
            return;
        }
        if (contains(name)) throw duplicate(name);
        long totalBytes = sizeBytes + open.values().stream().mapToLong(OpenPortal::sizeBytes).sum();
        if (open.size() >= MAX_PORTALS || totalBytes > MAX_TOTAL_BYTES)
            throw new SqlException(
                            SqlState.PROGRAM_LIMIT_EXCEEDED,
                            "a transaction holds at most "
                                    + MAX_PORTALS
                                    + " portals with "
                                    + MAX_TOTAL_BYTES
                                    + " bytes of parameters")
                    .withHint("Close result sets that are no longer needed.");
    }

    void add(String name, OpenPortal portal) {
        open.put(name, portal);
    }

    boolean contains(String name) {
        return open.containsKey(name);
    }

    OpenPortal get(String name) {
        OpenPortal portal = open.get(name);
        if (portal == null) throw undefined(name);
        return portal;
    }

    static SqlException undefined(String name) {
        return new SqlException(
                SqlState.INVALID_CURSOR_NAME, "portal \"" + name + "\" does not exist");
    }

    static SqlException duplicate(String name) {
        return new SqlException(
                SqlState.DUPLICATE_CURSOR, "cursor \"" + name + "\" already exists");
    }

    void close(String name) {
        OpenPortal portal = open.remove(name);
        if (portal != null) portal.close();
    }

    /// Closes all portals if the command that has just completed ended their transaction. A
    /// rollback to a savepoint has the same tag as a full one, but leaves the block open.
    void commandCompleted(String tag, TransactionStatus status) {
        if (tag.equals("COMMIT") || (tag.equals("ROLLBACK") && status == TransactionStatus.IDLE))
            closeAll();
    }

    /// Whether any of them can be closed on the event loop.
    boolean closeAtOnce() {
        for (OpenPortal portal : open.values()) if (!portal.closesAtOnce()) return false;
        return true;
    }

    void closeAll() {
        open.values().forEach(OpenPortal::close);
        open.clear();
    }
}
