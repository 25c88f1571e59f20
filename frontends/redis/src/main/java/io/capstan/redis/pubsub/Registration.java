package io.capstan.redis.pubsub;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.redis.cluster.DatabaseLink;
import io.capstan.redis.data.ChannelCommands;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Subscriptions;
import io.capstan.redis.store.Topic;
import io.capstan.serving.access.Users;
import io.capstan.serving.cluster.GatewayLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Keeps one database's [Subscriptions] equal to those of this node. One request is under way at a
/// time, so an older count never replaces a newer one.
final class Registration {
    private static final Duration RENEWAL = Duration.ofMillis(Subscriptions.LEASE_MILLIS / 3);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /// A request takes no further topic once it has so many, or so many bytes.
    private static final int MAX_TOPICS = 1024;

    private static final int MAX_BYTES = 32 << 10;

    /// If more ended subscriptions wait for a database that does not answer, the node registers
    /// anew, and lets its old entries lapse.
    private static final int MAX_UNSENT_ENDS = 16_384;

    private final GatewayLoop loop;
    private final DatabaseLink link;
    private final Map<Topic, Integer> counts;
    private final Set<Topic> changed = new LinkedHashSet<>();
    private List<Promise<Long>> waiting = new ArrayList<>();
    private Runnable cancelTimer = () -> {};
    private long listener;
    private boolean isSending;

    /// `counts` has the node's clients for each topic.
    Registration(GatewayLoop loop, DatabaseLink link, Map<Topic, Integer> counts) {
        this.loop = loop;
        this.link = link;
        listener = loop.randomLong();
        this.counts = counts;
    }

    /// Stores the counts of these topics. Gives the position of an event that includes all messages
    /// which were acknowledged before the call. It fails with a [RedisError], and goes on trying.
    Promise<Long> update(Collection<Topic> topics) {
        Promise<Long> position = new Promise<>();
        changed.addAll(topics);
        waiting.add(position);
        if (!isSending) send();
        return position;
    }

    private void send() {
        cancelTimer.run();
        List<Topic> topics = new ArrayList<>();
        List<Bytes> words =
                new ArrayList<>(
                        List.of(Texts.bytes(ChannelCommands.LISTEN), Numbers.print(listener)));
        int bytes = 0;
        for (Iterator<Topic> rest = changed.iterator();
                rest.hasNext() && topics.size() < MAX_TOPICS && bytes < MAX_BYTES;
                rest.remove()) {
            Topic topic = rest.next();
            topics.add(topic);
            bytes += topic.name().length();
            words.add(Texts.bytes(topic.kind().prefix()));
            words.add(topic.name());
            words.add(Numbers.print((long) counts.getOrDefault(topic, 0)));
        }
        int served = changed.isEmpty() ? waiting.size() : 0;
        isSending = true;
        link.submitter()
                .call(Users.ANYONE, Database.Mode.COMMAND, words)
                .whenDone(
                        reply -> stored(((Reply.Array) reply).items(), served),
                        RedisError.class,
                        error -> failed(topics, error));
    }

    private void stored(List<Reply> reply, int served) {
        if (reply.getFirst().equals(Reply.of(0))) changed.addAll(counts.keySet());
        List<Promise<Long>> done = take(served);
        isSending = false;
        if (!changed.isEmpty() || !waiting.isEmpty()) send();
        else sendAfter(RENEWAL);
        for (Promise<Long> each : done) each.complete(((Reply.Int) reply.getLast()).value());
    }

    private void failed(List<Topic> topics, RedisError error) {
        changed.addAll(topics);
        if (changed.size() > counts.size() + MAX_UNSENT_ENDS) {
            listener = loop.randomLong();
            changed.clear();
        }
        isSending = false;
        sendAfter(RETRY_DELAY);
        for (Promise<Long> each : take(waiting.size())) each.fail(error);
    }

    private List<Promise<Long>> take(int count) {
        List<Promise<Long>> taken = waiting.subList(0, count);
        waiting = new ArrayList<>(waiting.subList(count, waiting.size()));
        return taken;
    }

    /// A dropped table is not created again for this.
    private void sendAfter(Duration delay) {
        if (counts.isEmpty() && changed.isEmpty()) return;
        cancelTimer =
                loop.schedule(
                        delay,
                        () -> {
                            if (link.exists()) send();
                            else changed.clear();
                        });
    }
}
