package io.capstan.sql.store;

import io.capstan.core.Bytes;
import io.capstan.sql.notification.Inbox;
import io.capstan.sql.notification.NotificationBatch;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/// Delivers the notifications of a [MemoryKvDatabase] during their commit.
final class MemoryNotifications {
    private final Map<Inbox, String> keyspaces = new LinkedHashMap<>();

    synchronized KvSubscription subscribe(String keyspace, Inbox inbox) {
        keyspaces.put(inbox, keyspace);
        return () -> remove(inbox);
    }

    private synchronized void remove(Inbox inbox) {
        keyspaces.remove(inbox);
    }

    synchronized void committed(String keyspace, SortedSet<Bytes> keys) {
        if (keyspaces.isEmpty()) return;
        SortedSet<Bytes> pieces = new TreeSet<>(keys);
        pieces.removeIf(key -> !key.startsWith(NotificationBatch.KEY_PREFIX));
        for (NotificationBatch batch : NotificationBatch.read(pieces))
            keyspaces.forEach((inbox, followed) -> {
                if (followed.equals(keyspace)) inbox.add(batch);
            });
    }
}
