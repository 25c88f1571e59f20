package io.capstan.redis.store;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// How many clients of each node listen to a channel or pattern, for the answers of `PUBLISH` and
/// `PUBSUB`. Deliveries do not depend on it.
///
/// A *listener* is one process of a gateway. Its entries count while it renews its lease.
public final class Subscriptions {
    public static final long LEASE_MILLIS = 30_000;

    /// One call removes at most so many entries of listeners that have ended.
    private static final int MAX_REMOVED = 4_096;

    private static final Bytes LEASES = Bytes.wrap(new byte[] {0});

    private final Tree tree;
    private final Storage storage;

    Subscriptions(Tree tree, Storage storage) {
        this.tree = tree;
        this.storage = storage;
    }

    /// Renews the lease. False if it had ended; then the listener must set its entries again.
    public boolean renew(long listener) {
        for (Item lease : under(LEASES))
            if (!isLive(lease) && clear(lease.key().longAt(1))) tree.remove(lease.key());
        Bytes until = Bytes.ofLong(storage.nowMillis() + LEASE_MILLIS);
        Bytes old = tree.put(LEASES.concat(Bytes.ofLong(listener)), until);
        return old != null && old.longAt(0) > storage.nowMillis();
    }

    private boolean clear(long listener) {
        Bytes entries = entries(listener);
        long from = tree.rankOf(entries);
        long until = tree.rankOf(entries.prefixEnd());
        long limit = from + storage.rows.scaled(MAX_REMOVED);
        tree.removeRange(from, Math.min(until, limit));
        return until <= limit;
    }

    public void set(long listener, Topic topic, long clients) {
        Bytes key = entries(listener, topic.kind()).concat(topic.name());
        if (clients == 0) tree.remove(key);
        else tree.put(key, Bytes.ofLong(clients));
    }

    /// The clients that have subscribed to exactly this channel.
    public long subscribers(Topic channel) {
        long sum = 0;
        for (long listener : listeners()) {
            Bytes clients = tree.get(entries(listener, channel.kind()).concat(channel.name()));
            if (clients != null) sum += clients.longAt(0);
        }
        return sum;
    }

    /// The names of this kind, each with its number of clients.
    public SortedMap<Bytes, Long> all(Topic.Kind kind) {
        SortedMap<Bytes, Long> all = new TreeMap<>();
        for (long listener : listeners()) {
            Bytes prefix = entries(listener, kind);
            for (Item item : under(prefix))
                all.merge(
                        item.key().slice(prefix.length(), item.key().length()),
                        item.value().longAt(0),
                        Long::sum);
        }
        return all;
    }

    private List<Long> listeners() {
        return under(LEASES).stream().filter(this::isLive).map(it -> it.key().longAt(1)).toList();
    }

    private boolean isLive(Item lease) {
        return lease.value().longAt(0) > storage.nowMillis();
    }

    private List<Item> under(Bytes prefix) {
        return tree.items(tree.rankOf(prefix), tree.rankOf(prefix.prefixEnd()));
    }

    private static Bytes entries(long listener) {
        return new WireWriter(9).u8(1).i64(listener).take();
    }

    private static Bytes entries(long listener, Topic.Kind kind) {
        return new WireWriter(12).raw(entries(listener)).text(kind.prefix()).take();
    }
}
