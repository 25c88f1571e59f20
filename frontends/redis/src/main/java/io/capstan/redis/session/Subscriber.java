package io.capstan.redis.session;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.wire.WireWriter;
import io.capstan.redis.cluster.DatabaseTable;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Words;
import io.capstan.redis.data.ChannelCommands;
import io.capstan.redis.pubsub.Channels;
import io.capstan.redis.pubsub.Topic;
import io.capstan.redis.resp.Glob;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.serving.cluster.Cluster;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// A connection's subscriptions.
final class Subscriber implements Channels.Subscriber {
    /// A client that lags behind its messages by more is disconnected.
    private static final long MAX_UNSENT_BYTES = 32 << 20;

    /// Each message is matched against every pattern, so a connection has at most so many.
    private static final int MAX_PATTERNS = 1_000;

    /// What a subscription takes in memory beside its name.
    private static final int TOPIC_OVERHEAD = 512;

    private static final List<String> ALLOWED_IN_RESP2 =
            List.of(
                    "subscribe",
                    "psubscribe",
                    "unsubscribe",
                    "punsubscribe",
                    "ping",
                    "quit",
                    "reset");

    private final Client client;
    private final Set<Topic> topics = new LinkedHashSet<>();
    private int patterns;
    private long unsentBytes;

    Subscriber(Client client) {
        this.client = client;
    }

    static List<LocalCommand> commands() {
        return List.of(
                LocalCommand.encoding(
                        "subscribe",
                        -2,
                        (client, words) -> client.subscriber.subscribe(words, false)),
                LocalCommand.encoding(
                        "psubscribe",
                        -2,
                        (client, words) -> client.subscriber.subscribe(words, true)),
                LocalCommand.encoding(
                        "unsubscribe",
                        -1,
                        (client, words) -> client.subscriber.unsubscribe(words, false)),
                LocalCommand.encoding(
                        "punsubscribe",
                        -1,
                        (client, words) -> client.subscriber.unsubscribe(words, true)));
    }

    boolean isActive() {
        return !topics.isEmpty();
    }

    int count(boolean ofPatterns) {
        return ofPatterns ? patterns : topics.size() - patterns;
    }

    /// In RESP 2, a client could not tell other replies from messages.
    void requireAllowed(Command command) {
        if (isActive() && !client.isResp3 && !ALLOWED_IN_RESP2.contains(command.name()))
            throw RedisError.of(
                    "Can't execute '"
                            + command.name()
                            + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
    }

    private static List<Topic> named(Words words, boolean arePatterns) {
        return words.from(1).stream().map(name -> new Topic(arePatterns, name.compact())).toList();
    }

    private Promise<Bytes> subscribe(Words words, boolean arePatterns) {
        List<Topic> named = named(words, arePatterns);
        List<Topic> added =
                named.stream().filter(topic -> !topics.contains(topic)).distinct().toList();
        for (Topic topic : added) {
            ChannelCommands.requireFits(topic.name());
            client.require(
                    Privilege.READ,
                    client.database,
                    arePatterns ? Glob.prefixOf(topic.name()) : topic.name());
        }
        if (arePatterns && patterns + added.size() > MAX_PATTERNS)
            throw RedisError.of("a connection subscribes to at most " + MAX_PATTERNS + " patterns");
        if (!client.connection.reserve(creditFor(added))) throw RedisError.noMemory();
        Channels channels = client.shared.channels;
        channels.count(added, 1);
        return channels.settle(added, client.database)
                .map(_ -> confirm(words.word(0), named, true))
                .recover(
                        RedisError.class,
                        error -> {
                            drop(added);
                            throw error;
                        });
    }

    /// It ends the subscriptions even if the cluster does not answer.
    private Promise<Bytes> unsubscribe(Words words, boolean arePatterns) {
        List<Topic> named =
                words.size() > 1
                        ? named(words, arePatterns)
                        : topics.stream()
                                .filter(topic -> topic.isPattern() == arePatterns)
                                .toList();
        List<Topic> ended = named.stream().filter(topics::contains).distinct().toList();
        if (named.isEmpty()) return Promise.of(confirmation(words.word(0), Reply.NULL));
        if (ended.isEmpty()) return Promise.of(confirm(words.word(0), named, false));
        client.connection.release(creditFor(ended));
        client.shared.channels.count(ended, -1);
        return client.shared
                .within(
                        Cluster.DEADLINE,
                        client.shared.channels.settle(ended, client.database),
                        Promise.Nothing.NOTHING)
                .map(_ -> confirm(words.word(0), named, false));
    }

    private Bytes confirm(String command, List<Topic> named, boolean begins) {
        WireWriter out = new WireWriter();
        for (Topic topic : named) {
            if (begins) client.shared.channels.add(topic, this);
            else client.shared.channels.remove(topic, this);
            boolean hasChanged = begins ? topics.add(topic) : topics.remove(topic);
            if (hasChanged && topic.isPattern()) patterns += begins ? 1 : -1;
            out.raw(confirmation(command, Reply.of(topic.name())));
        }
        return out.take();
    }

    private Bytes confirmation(String command, Reply name) {
        return client.encode(
                new Reply.Push(List.of(Reply.of(command), name, Reply.of(topics.size()))));
    }

    private static int creditFor(Collection<Topic> topics) {
        return topics.stream().mapToInt(topic -> TOPIC_OVERHEAD + topic.name().length()).sum();
    }

    private void drop(Collection<Topic> ended) {
        client.connection.release(creditFor(ended));
        if (!ended.isEmpty()) client.shared.channels.leave(this, ended);
    }

    /// Ends all subscriptions at once.
    void leave() {
        drop(List.copyOf(topics));
        topics.clear();
        patterns = 0;
    }

    @Override
    public void deliver(DatabaseTable source, Bytes channel, List<Reply> parts) {
        if (client.isEnding || !client.has(new Grant(Privilege.READ, source.name(), channel)))
            return;
        Bytes message = client.encode(new Reply.Push(parts));
        unsentBytes = client.connection.isWritable() ? 0 : unsentBytes + message.length();
        if (unsentBytes > MAX_UNSENT_BYTES) client.end();
        else client.connection.write(message);
    }

    @Override
    public void disconnect() {
        client.end();
    }
}
