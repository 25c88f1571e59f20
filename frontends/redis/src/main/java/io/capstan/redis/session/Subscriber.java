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

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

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

    /// A command whose `topics` have been counted. `confirm` makes it take effect, and gives its
    /// reply.
    private record Change(boolean begins, List<Topic> topics, Supplier<Bytes> confirm) {}

    private final Client client;
    private final Set<Topic> topics = new LinkedHashSet<>();
    private int patterns;
    private long unsentBytes;

    Subscriber(Client client) {
        this.client = client;
    }

    static List<LocalCommand> commands() {
        return List.of(
                command("subscribe", -2),
                command("psubscribe", -2),
                command("unsubscribe", -1),
                command("punsubscribe", -1));
    }

    private static LocalCommand command(String name, int arity) {
        return LocalCommand.encoding(
                name,
                arity,
                (client, words) -> client.subscriber.run(List.of(words)).map(List::getFirst));
    }

    /// Whether several such commands may be given to [#run] at once.
    static boolean isJoinable(@Nullable Command command) {
        return command != null && List.of("subscribe", "unsubscribe").contains(command.name());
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

    /// Runs the first commands together, as far as they name different topics, and gives their
    /// replies. Celery subscribes to a task's result and sends the task without waiting. If each
    /// subscription of a long pipeline took its own way to the leader, the results would come
    /// first.
    Promise<List<Bytes>> run(Iterable<Words> commands) {
        List<Change> changes = new ArrayList<>();
        Set<Topic> seen = new LinkedHashSet<>();
        for (Words words : commands) {
            List<Topic> named = named(words);
            if (!changes.isEmpty()
                    && (words.size() == 1 || named.stream().anyMatch(seen::contains))) break;
            seen.addAll(named);
            changes.add(prepare(words.word(0), named));
        }
        return settle(changes)
                .map(_ -> changes.stream().map(change -> change.confirm.get()).toList())
                .recover(
                        RedisError.class,
                        error ->
                                Promise.of(
                                        changes.stream()
                                                .map(each -> failed(each, error))
                                                .toList()));
    }

    private List<Topic> named(Words words) {
        boolean arePatterns = words.word(0).startsWith("p");
        if (words.size() == 1)
            return topics.stream().filter(topic -> topic.isPattern() == arePatterns).toList();
        return words.from(1).stream().map(name -> new Topic(arePatterns, name.compact())).toList();
    }

    private Change prepare(String command, List<Topic> named) {
        try {
            return command.endsWith("unsubscribe")
                    ? unsubscribe(command, named)
                    : subscribe(command, named);
        } catch (RedisError error) {
            return new Change(false, List.of(), () -> client.encode(error.reply()));
        }
    }

    private Change subscribe(String command, List<Topic> named) {
        List<Topic> added =
                named.stream().filter(topic -> !topics.contains(topic)).distinct().toList();
        for (Topic topic : added) {
            ChannelCommands.requireFits(topic.name());
            client.require(
                    Privilege.READ,
                    client.database,
                    topic.isPattern() ? Glob.prefixOf(topic.name()) : topic.name());
        }
        if (named.getFirst().isPattern() && patterns + added.size() > MAX_PATTERNS)
            throw RedisError.of("a connection subscribes to at most " + MAX_PATTERNS + " patterns");
        if (!client.connection.reserve(creditFor(added))) throw RedisError.noMemory();
        client.shared.channels.count(added, 1);
        return new Change(true, added, () -> confirm(command, named, true));
    }

    private Change unsubscribe(String command, List<Topic> named) {
        List<Topic> ended = named.stream().filter(topics::contains).distinct().toList();
        client.connection.release(creditFor(ended));
        client.shared.channels.count(ended, -1);
        return new Change(
                false,
                ended,
                () ->
                        named.isEmpty()
                                ? confirmation(command, Reply.NULL)
                                : confirm(command, named, false));
    }

    private Promise<Promise.Nothing> settle(List<Change> changes) {
        List<Topic> changed = changes.stream().flatMap(change -> change.topics.stream()).toList();
        boolean begins = changes.stream().anyMatch(Change::begins);
        if (!begins && changed.isEmpty()) return Promise.done();
        Promise<Promise.Nothing> settled = client.shared.channels.settle(changed, client.database);
        return begins
                ? settled
                : client.shared.within(Cluster.DEADLINE, settled, Promise.Nothing.NOTHING);
    }

    /// Subscriptions end even if the cluster does not answer.
    private Bytes failed(Change change, RedisError error) {
        if (!change.begins) return change.confirm.get();
        drop(change.topics);
        return client.encode(error.reply());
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
