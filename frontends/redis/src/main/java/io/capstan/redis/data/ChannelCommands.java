package io.capstan.redis.data;

import static io.capstan.redis.store.Topic.Kind.CHANNEL;
import static io.capstan.redis.store.Topic.Kind.PATTERN;
import static io.capstan.redis.store.Topic.Kind.SHARDED_CHANNEL;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.command.ScanOptions;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.RespWriter;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Subscriptions;
import io.capstan.redis.store.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The commands of publish and subscribe that run at the shard. A channel counts as a key for
/// grants.
public final class ChannelCommands {
    /// Words: the listener, and then kind, name and number of clients for each changed name. It
    /// answers whether the listener's lease held, and the position of the latest event.
    public static final String LISTEN = "capstan.listen";

    public static final int MAX_CHANNEL_BYTES = 8 << 10;

    private ChannelCommands() {}

    public static List<Command> all() {
        Keys named = Keys.range(2, -1, 1);
        return List.of(
                Command.writes("publish", 3, Keys.FIRST, call -> publish(call, CHANNEL)),
                Command.writes("spublish", 3, Keys.FIRST, call -> publish(call, SHARDED_CHANNEL)),
                Command.reads("pubsub|channels", -2, Keys.ANY, call -> channels(call, CHANNEL)),
                Command.reads(
                        "pubsub|shardchannels",
                        -2,
                        Keys.ANY,
                        call -> channels(call, SHARDED_CHANNEL)),
                Command.reads("pubsub|numsub", -2, named, call -> counts(call, CHANNEL)),
                Command.reads(
                        "pubsub|shardnumsub", -2, named, call -> counts(call, SHARDED_CHANNEL)),
                Command.reads("pubsub|numpat", 2, Keys.ANY, ChannelCommands::patterns),
                Command.frees(LISTEN, -2, Keys.NONE, ChannelCommands::listen)
                        .with(Command.Flag.INTERNAL));
    }

    public static void requireFits(Bytes channel) {
        if (channel.length() > MAX_CHANNEL_BYTES)
            throw RedisError.of("a channel or pattern has at most " + MAX_CHANNEL_BYTES + " bytes");
    }

    private static Reply publish(Call call, Topic.Kind kind) {
        Database database = call.database();
        Bytes channel = call.get(1);
        requireFits(channel);
        if (database.limits() != null
                && channel.length() + call.get(2).length() > RespWriter.MAX_MESSAGE_BYTES)
            throw RedisError.of("a message has at most " + RespWriter.MAX_MESSAGE_BYTES + " bytes");
        database.requireReplyFits(channel.length() + call.get(2).length());
        long receivers = database.subscriptions().subscribers(new Topic(kind, channel));
        if (kind == CHANNEL)
            for (Map.Entry<Bytes, Long> pattern : database.subscriptions().all(PATTERN).entrySet())
                if (ScanOptions.matches(database, pattern.getKey(), channel))
                    receivers += pattern.getValue();
        database.events().publish(new Topic(kind, channel), call.get(2));
        return Reply.of(receivers);
    }

    private static Reply channels(Call call, Topic.Kind kind) {
        if (call.size() > 3) throw RedisError.arity(call.name());
        Set<Bytes> channels = call.database().subscriptions().all(kind).keySet();
        if (call.size() == 3)
            channels.removeIf(name -> !ScanOptions.matches(call.database(), call.get(2), name));
        return new Reply.Array(Reply.bulks(channels));
    }

    private static Reply counts(Call call, Topic.Kind kind) {
        List<Reply> counts = new ArrayList<>();
        for (Bytes channel : call.from(2)) {
            counts.add(Reply.of(channel));
            counts.add(
                    Reply.of(
                            call.database().subscriptions().subscribers(new Topic(kind, channel))));
        }
        return new Reply.Array(counts);
    }

    private static Reply patterns(Call call) {
        return Reply.of(call.database().subscriptions().all(PATTERN).size());
    }

    private static Reply listen(Call call) {
        Subscriptions subscriptions = call.database().subscriptions();
        long listener = call.integer(1);
        boolean hasHeld = subscriptions.renew(listener);
        for (int i = 2; i < call.size(); i += 3)
            subscriptions.set(
                    listener,
                    new Topic(Topic.Kind.withPrefix(call.word(i)), call.get(i + 1)),
                    call.integer(i + 2));
        return Reply.array(Reply.oneIf(hasHeld), Reply.of(call.database().events().position()));
    }
}
