package io.capstan.redis.pubsub;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.program.HistoryEpoch;
import io.capstan.redis.cluster.DatabaseEvents;
import io.capstan.redis.cluster.DatabaseLink;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.RespWriter;
import io.capstan.redis.resp.Texts;
import io.capstan.redis.store.Event;
import io.capstan.redis.store.Topic;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.session.SharedMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Delivers the messages of all databases to this node's subscribers.
///
/// Invariants
/// 1. A subscription begins and ends only after this node has passed on the messages that were
///    acknowledged before. So it misses none from its confirmation to its end, and of earlier ones
///    it gets only the [RecentMessages].
/// 2. The messages of one database arrive once, in their order. A subscriber that would miss one is
///    disconnected.
public final class Channels {
    /// A subscription waits only so long for a database that its client has not selected.
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /// Each message is matched against every pattern of every node, so a node takes only so many.
    private static final int MAX_PATTERNS = 4_096;

    private static final int MAX_PATTERN_BYTES = 256 << 10;

    /// What subscribers get. All share its bytes.
    public static final class Message {
        private final Grant needed;
        private final Reply.Push push;
        private final Map<Boolean, SharedMessage> byProtocol = new TreeMap<>();

        Message(String table, Bytes channel, Reply.Push push) {
            needed = new Grant(Privilege.READ, table, channel);
            this.push = push;
        }

        public Grant neededGrant() {
            return needed;
        }

        public SharedMessage encoded(boolean isResp3) {
            return byProtocol.computeIfAbsent(
                    isResp3, _ -> new SharedMessage(RespWriter.encode(push, isResp3)));
        }
    }

    /// A client's connection.
    public interface Subscriber {
        void deliver(Message message);

        void disconnect();
    }

    private final GatewayNode node;
    private final List<Source> sources = new ArrayList<>();
    private final Map<Topic, Set<Subscriber>> channels = new LinkedHashMap<>();
    private final Map<Topic, Set<Subscriber>> patterns = new LinkedHashMap<>();

    /// Also the subscriptions that are about to begin, but not those about to end.
    private final Map<Topic, Integer> counts = new LinkedHashMap<>();

    private int countedPatterns;
    private int countedPatternBytes;

    public Channels(GatewayNode node, List<DatabaseLink> links) {
        this.node = node;
        for (DatabaseLink link : links) {
            sources.add(new Source(link, new Registration(node.loop(), link, counts)));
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
        for (Topic topic : topics) {
            int before = counts.size();
            counts.merge(topic, change, (was, more) -> was + more == 0 ? null : was + more);
            int growth = topic.kind() == Topic.Kind.PATTERN ? counts.size() - before : 0;
            countedPatterns += growth;
            countedPatternBytes += growth * topic.name().length();
        }
    }

    public void requireRoomFor(List<Topic> wanted) {
        List<Topic> added =
                wanted.stream().filter(pattern -> !counts.containsKey(pattern)).toList();
        long bytes = added.stream().mapToLong(pattern -> pattern.name().length()).sum();
        if (countedPatterns + added.size() > MAX_PATTERNS
                || countedPatternBytes + bytes > MAX_PATTERN_BYTES)
            throw RedisError.of(
                    "the clients of a node subscribe to at most "
                            + MAX_PATTERNS
                            + " different patterns with "
                            + MAX_PATTERN_BYTES
                            + " bytes");
    }

    /// Tells all databases the counts of these topics, and ends once their earlier messages have
    /// been delivered. It fails with a [RedisError] if the selected one does not answer.
    public Promise<Promise.Nothing> settle(
            Collection<Topic> topics, DatabaseLink selected, HybridTime arrival) {
        List<Promise<Promise.Nothing>> steps = new ArrayList<>();
        for (Source source : sources)
            if (source.link.equals(selected)) steps.add(source.settle(topics, arrival));
            else if (source.link.exists()) steps.add(source.settleOrGoOn(topics, arrival));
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
        subscribersBy(topic).computeIfAbsent(topic, _ -> new LinkedHashSet<>()).add(subscriber);
    }

    /// Passes the [RecentMessages] of a topic that has just been added.
    public void replay(Topic topic, HybridTime after, Consumer<Message> subscriber) {
        for (Source source : sources)
            for (Event event : source.recent.after(after))
                if (topic.covers(event)) subscriber.accept(source.messageFor(topic, event));
    }

    public void remove(Topic topic, Subscriber subscriber) {
        subscribersBy(topic)
                .computeIfPresent(
                        topic, (_, all) -> all.remove(subscriber) && all.isEmpty() ? null : all);
    }

    private Map<Topic, Set<Subscriber>> subscribersBy(Topic topic) {
        return topic.kind() == Topic.Kind.PATTERN ? patterns : channels;
    }

    /// One database as a source of messages.
    private final class Source implements DatabaseEvents.Listener {
        final DatabaseLink link;
        final Registration registration;
        final RecentMessages recent = new RecentMessages();
        private @Nullable TableId table;

        Source(DatabaseLink link, Registration registration) {
            this.link = link;
            this.registration = registration;
        }

        /// All messages of a new table are later than the subscriptions that there are.
        void noticeTable() {
            TableId found = link.table().entry().map(TableEntry::id).orElse(null);
            if (found != null && !found.equals(table) && needsEvents()) {
                link.events().follower().followAfter(0);
                registration.update(counts.keySet()).whenDone(_ -> {}, _ -> {});
            }
            table = found;
        }

        Promise<Promise.Nothing> settle(Collection<Topic> topics, HybridTime arrival) {
            noticeTable();
            return registration
                    .update(topics)
                    .then(position -> {
                        link.events()
                                .follower()
                                .followAfter(Math.min(position, positionBefore(arrival)));
                        return link.events().follower().reach(position);
                    });
        }

        /// Positions follow the clock.
        private static long positionBefore(HybridTime time) {
            return HistoryEpoch.firstNumber(time) - 1;
        }

        Promise<Promise.Nothing> settleOrGoOn(Collection<Topic> topics, HybridTime arrival) {
            Promise<Promise.Nothing> over = new Promise<>();
            Runnable goOn =
                    () -> {
                        link.events().follower().followAfter(positionBefore(arrival));
                        over.complete(Promise.Nothing.NOTHING);
                    };
            Runnable cancel = node.loop().schedule(PATIENCE, goOn);
            settle(topics, arrival).always(cancel).always(goOn);
            return over;
        }

        @Override
        public boolean needsEvents() {
            return !counts.isEmpty() || !channels.isEmpty() || !patterns.isEmpty();
        }

        @Override
        public void received(Event event) {
            Topic.Kind kind = event.channel();
            if (kind == null) return;
            recent.add(event);
            Topic exact = new Topic(kind, event.name());
            deliver(exact, channels.getOrDefault(exact, Collections.emptySet()), event);
            patterns.forEach((pattern, subscribers) -> deliver(pattern, subscribers, event));
        }

        private void deliver(Topic topic, Set<Subscriber> subscribers, Event event) {
            if (subscribers.isEmpty() || !topic.covers(event)) return;
            Message message = messageFor(topic, event);
            for (Subscriber each : subscribers) each.deliver(message);
        }

        Message messageFor(Topic topic, Event event) {
            List<Bytes> parts =
                    new ArrayList<>(
                            List.of(
                                    Texts.bytes(topic.kind().prefix() + "message"),
                                    event.name(),
                                    event.payload()));
            if (topic.kind() == Topic.Kind.PATTERN) parts.add(1, topic.name());
            return new Message(
                    link.table().name(), event.name(), new Reply.Push(Reply.bulks(parts)));
        }

        @Override
        public void eventsWereLost() {
            for (Set<Subscriber> all : channels.values()) all.forEach(Subscriber::disconnect);
            for (Set<Subscriber> all : patterns.values()) all.forEach(Subscriber::disconnect);
        }
    }
}
