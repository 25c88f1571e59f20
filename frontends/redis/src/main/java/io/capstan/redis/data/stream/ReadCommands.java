package io.capstan.redis.data.stream;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import io.capstan.redis.store.Item;
import io.capstan.redis.store.Type;
import io.capstan.redis.store.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One call of `XREAD` or `XREADGROUP`.
public final class ReadCommands {
    /// The `COUNT` for a read whose reply was too long. It shrinks by the factor until the reply
    /// fits.
    private static final long FIRST_REDUCED_COUNT = 16_384;

    private static final int REDUCTION_FACTOR = 8;

    /// A stream to read after an id. In a group, [StreamId#MAX] asks for new entries.
    private record Source(Bytes key, @Nullable StreamValue stream, StreamId after) {}

    private final Call call;
    private final boolean isForGroup;
    private long count = Long.MAX_VALUE;
    private long timeoutMillis = -1;
    private boolean needsAcknowledgement = true;
    private @Nullable Bytes groupName;
    private Bytes consumer = Bytes.EMPTY;

    private ReadCommands(Call call, boolean isForGroup) {
        this.call = call;
        this.isForGroup = isForGroup;
    }

    static List<Command> all() {
        Keys keys = Keys.found(ReadCommands::keys);
        return List.of(
                Command.reads("xread", -4, keys, call -> new ReadCommands(call, false).run())
                        .with(Command.Flag.BLOCKS),
                Command.frees("xreadgroup", -7, keys, call -> new ReadCommands(call, true).run())
                        .with(Command.Flag.BLOCKS));
    }

    /// Skips operands, because a group may be named `streams`.
    private static List<Bytes> keys(List<Bytes> words) {
        for (int at = 1; at < words.size(); at += 1 + operands(words.get(at)))
            if (Texts.word(words.get(at)).equals("streams"))
                return words.subList(at + 1, at + 1 + (words.size() - at - 1) / 2);
        return List.of();
    }

    /// Empty unless the command reads more than one new entry of each stream. The last `COUNT`
    /// holds.
    public static Optional<List<Bytes>> withSmallerCount(List<Bytes> words) {
        String name = Texts.word(words.getFirst());
        int streams = keys(words).size();
        boolean readsNew =
                name.equals("xread")
                        || (name.equals("xreadgroup")
                                && words.subList(words.size() - streams, words.size()).stream()
                                        .allMatch(id -> Texts.word(id).equals(">")));
        int end = words.size() - 2 * streams - 1;
        if (!readsNew || streams == 0 || !Texts.word(words.get(end)).equals("streams"))
            return Optional.empty();
        long count = Long.MAX_VALUE;
        for (int at = 1; at < end; at += 1 + operands(words.get(at)))
            if (Texts.word(words.get(at)).equals("count")
                    && Texts.word(words.get(at + 1)).matches("[1-9]\\d{0,17}"))
                count = Long.parseLong(Texts.word(words.get(at + 1)));
        if (count == 1) return Optional.empty();
        List<Bytes> smaller = new ArrayList<>(words);
        smaller.addAll(
                end,
                List.of(
                        Texts.bytes("count"),
                        Texts.bytes(
                                Long.toString(
                                        Math.clamp(
                                                count / REDUCTION_FACTOR,
                                                1,
                                                FIRST_REDUCED_COUNT)))));
        return Optional.of(smaller);
    }

    private static int operands(Bytes option) {
        return switch (Texts.word(option)) {
            case "group" -> 2;
            case "noack" -> 0;
            default -> 1;
        };
    }

    private Reply run() {
        int firstKey = readOptions();
        int streams = (call.size() - firstKey) / 2;
        List<Source> sources = new ArrayList<>();
        for (int at = firstKey; at < firstKey + streams; at++)
            sources.add(source(call.get(at), call.get(at + streams)));
        List<Reply> found = new ArrayList<>();
        for (Source source : sources) {
            Reply entries = groupName == null ? read(source) : read(source, group(source.key));
            if (entries == null) continue;
            if (call.isResp3()) found.addAll(List.of(Reply.of(source.key), entries));
            else found.add(Reply.array(Reply.of(source.key), entries));
        }
        if (!found.isEmpty())
            return call.isResp3() ? new Reply.MapOf(found) : new Reply.Array(found);
        if (timeoutMillis < 0) return Reply.NULL_ARRAY;
        List<Bytes> retry = new ArrayList<>(call.from(0));
        for (int i = 0; i < streams && !isForGroup; i++)
            retry.set(firstKey + streams + i, Texts.bytes(sources.get(i).after.toString()));
        return call.await(timeoutMillis, retry);
    }

    /// Returns the position of the first key.
    private int readOptions() {
        int at = 1;
        for (; !call.word(at).equals("streams"); at++) {
            switch (call.word(at)) {
                case "block" -> timeoutMillis = timeoutMillis(++at);
                case "count" -> {
                    long given = call.integer(++at);
                    count = given > 0 ? given : Long.MAX_VALUE;
                }
                case "group" -> {
                    groupName = call.get(++at);
                    consumer = call.get(++at);
                    requireGroupCommand("GROUP");
                }
                case "noack" -> {
                    needsAcknowledgement = false;
                    requireGroupCommand("NOACK");
                }
                default -> throw RedisError.syntax();
            }
        }
        int rest = call.size() - at - 1;
        if (rest == 0) throw RedisError.syntax();
        if (rest % 2 != 0)
            throw RedisError.of(
                    String.format(
                            Locale.ROOT,
                            "Unbalanced '%s' list of streams: for each stream key an ID or '%s' must be"
                                    + " specified.",
                            call.name(),
                            isForGroup ? ">" : "$"));
        if (isForGroup && groupName == null)
            throw RedisError.of("Missing GROUP option for XREADGROUP");
        return at + 1;
    }

    private long timeoutMillis(int at) {
        long millis = call.integer(at, Long.MIN_VALUE, "timeout is not an integer or out of range");
        if (millis < 0) throw RedisError.of("timeout is negative");
        if (millis > Long.MAX_VALUE - call.database().nowMillis())
            throw RedisError.of("timeout is out of range");
        return millis;
    }

    private void requireGroupCommand(String option) {
        if (!isForGroup)
            throw RedisError.of(
                    "The "
                            + option
                            + " option is only supported by XREADGROUP. You called XREAD instead.");
    }

    private Group group(Bytes key) {
        Bytes name = Objects.requireNonNull(groupName);
        return Group.require(call.database(), key, name, " in XREADGROUP with GROUP option");
    }

    private @Nullable StreamValue stream(Bytes key) {
        if (isForGroup) return group(key).stream;
        Value value = call.database().find(key);
        if (call.origin() == Call.Origin.RETRY && value != null && value.type() != Type.STREAM)
            return null;
        return StreamValue.find(call.database(), key);
    }

    private Source source(Bytes key, Bytes id) {
        StreamValue stream = stream(key);
        String word = Texts.quoted(id);
        if (isForGroup && (word.equals("$") || word.equals("+")))
            throw RedisError.of(
                    String.format(
                            Locale.ROOT,
                            "The %s ID is meaningless in the context of XREADGROUP: you want to read the"
                                    + " history of this consumer by specifying a proper ID, or use the > ID to"
                                    + " get new messages. The %s ID would just return an empty result set.",
                            word,
                            word));
        if (!isForGroup && word.equals(">"))
            throw RedisError.of(
                    "The > ID can be specified only when calling XREADGROUP using the GROUP"
                            + " <group> <consumer> option.");
        StreamId after =
                switch (word) {
                    case ">" -> StreamId.MAX;
                    case "$" -> stream == null ? StreamId.MIN : stream.lastId;
                    case "+" ->
                            stream == null || stream.lastId.equals(StreamId.MIN)
                                    ? StreamId.MIN
                                    : stream.lastId.previous();
                    default -> StreamId.parse(id);
                };
        return new Source(key, stream, after);
    }

    private @Nullable Reply read(Source source) {
        StreamValue stream = source.stream;
        if (stream == null) return null;
        List<Item> items = stream.entries.after(source.after, count);
        return items.isEmpty() ? null : stream.entries(items);
    }

    /// `group` is read anew, because the command may name a stream twice.
    private @Nullable Reply read(Source source, Group group) {
        Reply entries =
                source.after.equals(StreamId.MAX) ? readNew(group) : readAgain(group, source.after);
        group.stream.store();
        return entries;
    }

    private @Nullable Reply readNew(Group group) {
        List<Item> items = group.stream.entries.after(group.lastId, count);
        group.see(consumer, needsAcknowledgement && !items.isEmpty());
        if (items.isEmpty()) return null;
        for (Item item : items) {
            group.advance(StreamId.of(item));
            if (needsAcknowledgement)
                group.record(
                        new Group.Delivery(group.lastId, consumer, group.stream.nowMillis(), 1));
        }
        group.write();
        return group.stream.entries(items);
    }

    private Reply readAgain(Group group, StreamId after) {
        List<Reply> entries = new ArrayList<>();
        for (Item item : group.pendingOf(group.see(consumer, false)).after(after, count)) {
            StreamId id = StreamId.of(item);
            entries.add(group.stream.entry(id));
            if (group.stream.has(id))
                group.record(group.delivery(item).repeated(consumer, group.stream.nowMillis()));
        }
        return new Reply.Array(entries);
    }
}
