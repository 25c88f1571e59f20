package io.capstan.node.host;

import io.capstan.core.Invariant;
import java.util.Map;
import java.util.TreeMap;

/// Says who waits for the sync of each of the node's small files. Each file has a fixed, negative
/// ticket; the log's tickets are positive.
final class FileSyncs {
    private final Map<Long, Runnable> onSuccess = new TreeMap<>();
    private final Map<Long, Runnable> onFailure = new TreeMap<>();

    /// A file that the node cannot do without: it stops if the sync fails.
    FileSyncs required(long ticket, Runnable synced) {
        Invariant.check(
                ticket < 0 && !onSuccess.containsKey(ticket), "ticket %d is not free", ticket);
        onSuccess.put(ticket, synced);
        return this;
    }

    /// A file that only saves work after a restart: the node goes on if the sync fails.
    FileSyncs optional(long ticket, Runnable synced, Runnable failed) {
        onFailure.put(ticket, failed);
        return required(ticket, synced);
    }

    /// Tells the file's owner; returns false if the ticket is not that of a file.
    boolean synced(long ticket) {
        return tell(onSuccess, ticket);
    }

    /// Tells the file's owner; returns false if the ticket is not that of an optional file.
    boolean failed(long ticket) {
        return tell(onFailure, ticket);
    }

    private static boolean tell(Map<Long, Runnable> owners, long ticket) {
        Runnable owner = ticket < 0 ? owners.get(ticket) : null;
        if (owner != null) owner.run();
        return owner != null;
    }
}
