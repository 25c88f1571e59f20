package io.capstan.sqlstore;

import io.capstan.client.net.CapstanClient;
import io.capstan.core.id.TableId;
import io.capstan.sql.notification.Inbox;
import io.capstan.sql.store.KvSubscription;
import io.capstan.sql.store.WaitLimit;
import java.util.HashMap;
import java.util.Map;

/// The [NotificationFeed]s of a node: one for each database in which a session listens. Many
/// threads call it at once.
final class NotificationFeeds {
    private final CapstanClient client;
    private final Map<TableId, NotificationFeed> open = new HashMap<>();

    NotificationFeeds(CapstanClient client) {
        this.client = client;
    }

    KvSubscription subscribe(String keyspace, Inbox inbox, WaitLimit limit) {
        // The name may belong to another table than when its feed began.
        TableId table = client.table(keyspace).id();
        NotificationFeed feed = join(table, inbox);
        try {
            feed.awaitOpen(keyspace, limit);
        } catch (RuntimeException failure) {
            leave(table, feed, inbox);
            throw failure;
        }
        return () -> leave(table, feed, inbox);
    }

    private synchronized NotificationFeed join(TableId table, Inbox inbox) {
        NotificationFeed feed = open.get(table);
        while (feed == null || !feed.add(inbox)) {
            feed = new NotificationFeed(client);
            open.put(table, feed);
        }
        return feed;
    }

    private void leave(TableId table, NotificationFeed feed, Inbox inbox) {
        if (!feed.remove(inbox)) return;
        synchronized (this) {
            open.remove(table, feed);
        }
    }
}
