package io.capstan.postgres;

import io.capstan.sql.api.TransactionStatus;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The open portals of a connection. They outlive a Sync, but not their transaction.
final class Portals {
    /// One more named portal is the error 54000.
    static final int MAX_PORTALS = 256;

    /// The most parameter bytes that a named portal may bring the total to; beyond it, 54000.
    static final int MAX_TOTAL_BYTES = LargeBody.MAX_MESSAGE_BYTES;

    private final Map<String, OpenPortal> named = new LinkedHashMap<>();

    /// Nearly all statements use this one, and so need no map.
    private @Nullable OpenPortal unnamed;

    /// Makes sure that a portal of this name and size can be added.
    void makeRoom(String name, int sizeBytes) {
        if (name.isEmpty()) {
            close(name);
            return;
        }
        if (contains(name)) throw duplicate(name);
        long totalBytes =
                sizeBytes + named.values().stream().mapToLong(OpenPortal::sizeBytes).sum();
        if (unnamed != null) totalBytes += unnamed.sizeBytes();
        if (named.size() + (unnamed == null ? 0 : 1) >= MAX_PORTALS || totalBytes > MAX_TOTAL_BYTES)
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
        if (name.isEmpty()) unnamed = portal;
        else named.put(name, portal);
    }

    boolean contains(String name) {
        return find(name) != null;
    }

    @Nullable OpenPortal find(String name) {
        return name.isEmpty() ? unnamed : named.get(name);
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
        OpenPortal portal = name.isEmpty() ? unnamed : named.remove(name);
        if (name.isEmpty()) unnamed = null;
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
        return (unnamed == null || unnamed.closesAtOnce())
                && (named.isEmpty() || named.values().stream().allMatch(OpenPortal::closesAtOnce));
    }

    void closeAll() {
        close("");
        if (named.isEmpty()) return;
        named.values().forEach(OpenPortal::close);
        named.clear();
    }
}
