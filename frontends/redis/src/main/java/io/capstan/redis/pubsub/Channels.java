package io.capstan.redis.pubsub;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import io.capstan.kernel.program.HistoryEpoch;
import io.capstan.redis.cluster.DatabaseLink;
import io.capstan.redis.cluster.DatabaseTable;
import io.capstan.redis.cluster.EventFollower;
import io.capstan.redis.resp.Glob;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.store.Event;
import io.capstan.serving.GatewayNode;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Delivers the messages of all databases to this node's subscribers.
///
/// Invariants
/// 1. A subscription begins and ends only after this node has passed on the messages that were
///    acknowledged before. So it gets none from before, and misses none until its end.
/// 2. The messages of one database arrive once, in their order. A subscriber that would miss one is
///    disconnected.
public final class Channels {
    /// A subscription waits only so long for a database that its client has not selected.
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /// A client's connection.
    public interface Subscriber {
        /// `parts` are the items of the message.
        void deliver(DatabaseTable source, Bytes channel, List<Reply> parts);

        void disconnect();
    }

    private final GatewayNode node;
    private final List<Source> sources = new ArrayList<>();
    private final Map<Bytes, Set<Subscriber>> channels = new LinkedHashMap<>();
    private final Map<Bytes, Set<Subscriber>> patterns = new LinkedHashMap<>();

    /// Also the subscriptions that are about to begin, but not those about to end.
    private final Map<Topic, Integer> counts = new LinkedHashMap<>();

    public Channels(GatewayNode node, List<DatabaseLink> links) {
        this.node = node;
        long listener = node.loop().randomLong();
        for (DatabaseLink link : links) {
            sources.add(new Source(link, new Registration(node.loop(), link, listener, counts)));
            link.events().add(sources.getLast());
        }
    }

    /// Looks for new databases from now on.
    public void start() {
        node.view().onChange(() -> sources.forEach(Source::noticeTable));
        sources.forEach(Source::noticeTable);
    }

    /// Counts subscriptions that begin (`change` is 1) or end (-1). Then call [#settle].
    public void count(Collection<Topic> topics, int change) {
        for (Topic topic : topics)
            counts.merge(topic, change, (was, more) -> was + more == 0 ? null : was + more);
    }

    /// Tells all databases the counts of these topics, and ends once their earlier messages have
    /// been delivered. It fails with a [RedisError] if the selected one does not answer.
    public Promise<Promise.Nothing> settle(Collection<Topic> topics, DatabaseLink selected) {
        List<Promise<Promise.Nothing>> steps = new ArrayList<>();
        for (Source source : sources)
            if (source.link.equals(selected)) steps.add(source.settle(topics));
            else if (source.link.exists()) steps.add(source.settleOrGoOn(topics));
        return Promise.all(steps, step -> step).map(_ -> Promise.Nothing.NOTHING);
    }

    /// For a client that has left, and so waits for nothing.
    public void leave(Subscriber subscriber, Collection<Topic> topics) {
        for (Topic topic : topics) remove(topic, subscriber);
        count(topics, -1);
        for (Source source : sources)
            if (source.link.exists()) source.registration.update(topics).whenDone(_ -> {}, _ -> {});
    }

    public void add(Topic topic, Subscriber subscriber) {
        subscribersBy(topic)
                .computeIfAbsent(topic.name(), _ -> new LinkedHashSet<>())
                .add(subscriber);
    }

    public void remove(Topic topic, Subscriber subscriber) {
        subscribersBy(topic)
                .computeIfPresent(
                        topic.name(),
                        (_, all) -> all.remove(subscriber) && all.isEmpty() ? null : all);
    }

    private Map<Bytes, Set<Subscriber>> subscribersBy(Topic topic) {
        return topic.isPattern() ? patterns : channels;
    }

    /// One database as a source of messages.
    private final class Source implements EventFollower.Listener {
        final DatabaseLink link;
        final Registration registration;
        private @Nullable TableId table;

        Source(DatabaseLink link, Registration registration) {
            this.link = link;
            this.registration = registration;
        }

        /// All messages of a new table are later than the subscriptions that there are.
        void noticeTable() {
            TableId found = link.table().entry().map(TableEntry::id).orElse(null);
            if (found != null && !found.equals(table) && needsEvents()) {
                link.events().followAfter(0);
                registration.update(counts.keySet()).whenDone(_ -> {}, _ -> {});
            }
            table = found;
        }

        Promise<Promise.Nothing> settle(Collection<Topic> topics) {
            noticeTable();
            return registration.update(topics).then(link.events()::reach);
        }

        /// Without an answer it follows from the present time, since positions follow the clock.
        Promise<Promise.Nothing> settleOrGoOn(Collection<Topic> topics) {
            long now = HistoryEpoch.firstNumber(node.view().time());
            Promise<Promise.Nothing> over = new Promise<>();
            Runnable goOn =
                    () -> {
                        link.events().followAfter(now);
                        over.complete(Promise.Nothing.NOTHING);
                    };
            Runnable cancel = node.loop().schedule(PATIENCE, goOn);
            settle(topics).always(cancel).always(goOn);
            return over;
        }

        @Override
        public boolean needsEvents() {
            return !counts.isEmpty() || !channels.isEmpty() || !patterns.isEmpty();
        }

        @Override
        public void received(Event event) {
            if (!event.isMessage()) return;
            Reply channel = Reply.of(event.name());
            Reply message = Reply.of(event.payload());
            Set<Subscriber> exact = channels.get(event.name());
            if (exact != null)
                deliver(exact, event, List.of(Reply.of("message"), channel, message));
            patterns.forEach((pattern, subscribers) -> {
                if (Glob.matches(pattern, event.name(), _ -> {}))
                    deliver(
                            subscribers,
                            event,
                            List.of(Reply.of("pmessage"), Reply.of(pattern), channel, message));
            });
        }

        private void deliver(Set<Subscriber> subscribers, Event event, List<Reply> parts) {
            for (Subscriber each : subscribers) each.deliver(link.table(), event.name(), parts);
        }

        @Override
        public void eventsWereLost() {
            for (Set<Subscriber> all : channels.values()) all.forEach(Subscriber::disconnect);
            for (Set<Subscriber> all : patterns.values()) all.forEach(Subscriber::disconnect);
        }
    }
}
