package io.capstan.redis.data.stream;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The commands on the entries of streams, and the list of all commands on streams.
public final class StreamCommands {
    private StreamCommands() {}

    public static List<Command> all() {
        List<Command> entries =
                List.of(
                        Command.writes("xadd", -5, Keys.FIRST, StreamCommands::add),
                        Command.reads("xlen", 2, Keys.FIRST, StreamCommands::length),
                        Command.reads("xrange", -4, Keys.FIRST, call -> range(call, false)),
                        Command.reads("xrevrange", -4, Keys.FIRST, call -> range(call, true)),
                        Command.frees("xdel", -3, Keys.FIRST, StreamCommands::delete),
                        Command.frees("xtrim", -4, Keys.FIRST, StreamCommands::trim),
                        Command.writes("xsetid", -3, Keys.FIRST, StreamCommands::setId));
        return Stream.of(
                        entries,
                        ReadCommands.all(),
                        GroupCommands.all(),
                        PendingCommands.all(),
                        InfoCommands.all())
                .flatMap(List::stream)
                .toList();
    }

    private static @Nullable StreamValue find(Call call) {
        return StreamValue.find(call.database(), call.get(1));
    }

    private static Reply add(Call call) {
        TrimOptions options = new TrimOptions(call, true);
        String word = options.end < call.size() ? call.word(options.end) : "*";
        boolean picksSequence = word.endsWith("-*");
        StreamId given =
                word.equals("*")
                        ? null
                        : StreamId.parse(
                                picksSequence
                                        ? Texts.bytes(word.substring(0, word.length() - 1) + "0")
                                        : call.get(options.end));
        options.check(true);
        List<Bytes> fields = call.from(options.end + 1);
        if (fields.isEmpty() || fields.size() % 2 != 0) throw RedisError.arity("xadd");
        if (StreamId.MIN.equals(given) && !picksSequence)
            throw RedisError.of("The ID specified in XADD must be greater than 0-0");
        StreamValue stream = find(call);
        if (stream == null && !options.mayCreate) return Reply.NULL;
        if (stream == null) stream = StreamValue.create(call.database(), call.get(1));
        StreamId id = nextId(stream, given, picksSequence);
        stream.add(id, fields);
        long trimmed = options.trim(stream.entries);
        stream.save();
        stream.announce("xadd");
        if (trimmed > 0) stream.announce("xtrim");
        return id.reply();
    }

    private static StreamId nextId(
            StreamValue stream, @Nullable StreamId given, boolean picksSequence) {
        StreamId last = stream.lastId;
        if (last.equals(StreamId.MAX))
            throw RedisError.of(
                    "The stream has exhausted the last possible ID, unable to add more items");
        StreamId id = given == null ? new StreamId(stream.nowMillis(), 0) : given;
        if (id.isAfter(last)) return id;
        if (given == null
                || (picksSequence
                        && last.next().millis() == id.millis()
                        && last.millis() == id.millis())) return last.next();
        throw RedisError.of(
                "The ID specified in XADD is equal or smaller than the target stream top item");
    }

    private static Reply length(Call call) {
        StreamValue stream = find(call);
        return Reply.of(stream == null ? 0 : stream.entries.size());
    }

    private static Reply range(Call call, boolean backward) {
        StreamId first = StreamId.parseStart(call.get(backward ? 3 : 2));
        StreamId last = StreamId.parseEnd(call.get(backward ? 2 : 3));
        long count = Long.MAX_VALUE;
        for (int at = 4; at < call.size(); at += 2) {
            if (!call.word(at).equals("count")) throw RedisError.syntax();
            count = call.integer(at + 1);
        }
        StreamValue stream = find(call);
        if (stream == null) return Reply.array();
        if (count <= 0) return Reply.NULL_ARRAY;
        return stream.entries(stream.entries.range(first, last, backward, count));
    }

    private static Reply delete(Call call) {
        StreamValue stream = find(call);
        if (stream == null) return Reply.of(0);
        long deleted = 0;
        for (StreamId id : call.from(2).stream().map(StreamId::parse).toList()) {
            if (!stream.entries.remove(id.bytes())) continue;
            if (id.isAfter(stream.maxDeletedId)) stream.maxDeletedId = id;
            deleted++;
        }
        return removed(stream, deleted, "xdel");
    }

    private static Reply trim(Call call) {
        TrimOptions options = new TrimOptions(call, false);
        options.check(false);
        StreamValue stream = find(call);
        return stream == null
                ? Reply.of(0)
                : removed(stream, options.trim(stream.entries), "xtrim");
    }

    private static Reply removed(StreamValue stream, long count, String event) {
        if (count > 0) {
            stream.save();
            stream.announce(event);
        }
        return Reply.of(count);
    }

    private static Reply setId(Call call) {
        StreamId id = StreamId.parse(call.get(2));
        long added = -1;
        StreamId maxDeleted = StreamId.MIN;
        for (int at = 3; at < call.size(); at += 2) {
            if (call.word(at).equals("entriesadded")) {
                added = call.integer(at + 1);
                if (added < 0) throw RedisError.of("entries_added must be positive");
            } else if (call.word(at).equals("maxdeletedid")) {
                maxDeleted = StreamId.parse(call.get(at + 1));
                if (maxDeleted.isAfter(id)) throw smallerThan("the provided max_deleted_entry_id");
            } else {
                throw RedisError.syntax();
            }
        }
        StreamValue stream = StreamValue.require(call.database(), call.get(1));
        if (stream.maxDeletedId.isAfter(id)) throw smallerThan("current max_deleted_entry_id");
        long length = stream.entries.size();
        if (length > 0 && StreamId.of(stream.entries.last()).isAfter(id))
            throw smallerThan("the target stream top item");
        if (added >= 0 && added < length)
            throw RedisError.of(
                    "The entries_added specified in XSETID is smaller than the target stream"
                            + " length");
        stream.lastId = id;
        if (added >= 0) stream.entriesAdded = added;
        if (!maxDeleted.equals(StreamId.MIN)) stream.maxDeletedId = maxDeleted;
        stream.store();
        stream.announce("xsetid");
        return Reply.OK;
    }

    private static RedisError smallerThan(String what) {
        return RedisError.of("The ID specified in XSETID is smaller than " + what);
    }
}
