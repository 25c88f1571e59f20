package io.capstan.redis.data.string;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.data.ExpiryCommands;
import io.capstan.redis.data.Sums;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Notifications;
import io.capstan.redis.store.Type;
import io.capstan.redis.store.Value;
import java.util.ArrayList;
import java.util.List;

/// The commands on whole strings, on their ranges, and on the numbers in them.
public final class StringCommands {
    /// No number is longer.
    private static final int MAX_NUMBER_BYTES = StringValue.CHUNK_BYTES;

    private static final Keys PAIRS = Keys.range(1, -1, 2);

    private StringCommands() {}

    public static List<Command> all() {
        return List.of(
                Command.reads("get", 2, Keys.FIRST, StringCommands::get),
                Command.reads("mget", -2, Keys.ALL, StringCommands::getAll),
                Command.frees("getdel", 2, Keys.FIRST, StringCommands::getAndDelete),
                Command.frees("getex", -2, Keys.FIRST, StringCommands::getAndExpire),
                Command.writes("getset", 3, Keys.FIRST, StringCommands::getAndSet),
                Command.writes("set", -3, Keys.FIRST, StringCommands::set),
                Command.writes("setnx", 3, Keys.FIRST, call -> Reply.oneIf(setAll(call, false))),
                Command.writes("setex", 4, Keys.FIRST, call -> setExpiring(call, 1000)),
                Command.writes("psetex", 4, Keys.FIRST, call -> setExpiring(call, 1)),
                Command.writes(
                        "mset", -3, PAIRS, call -> setAll(call, true) ? Reply.OK : Reply.NULL),
                Command.writes("msetnx", -3, PAIRS, call -> Reply.oneIf(setAll(call, false))),
                Command.reads("strlen", 2, Keys.FIRST, call -> Reply.of(open(call).length())),
                Command.reads("getrange", 4, Keys.FIRST, StringCommands::getRange),
                Command.reads("substr", 4, Keys.FIRST, StringCommands::getRange),
                Command.writes("setrange", 4, Keys.FIRST, StringCommands::setRange),
                Command.writes("append", 3, Keys.FIRST, StringCommands::append),
                Command.writes("incr", 2, Keys.FIRST, call -> add(call, 1)),
                Command.writes("decr", 2, Keys.FIRST, call -> add(call, -1)),
                Command.writes("incrby", 3, Keys.FIRST, call -> add(call, call.integer(2))),
                Command.writes("decrby", 3, Keys.FIRST, StringCommands::subtract),
                Command.writes("incrbyfloat", 3, Keys.FIRST, StringCommands::addDecimal));
    }

    private static StringValue open(Call call) {
        return StringValue.open(call.database(), call.get(1));
    }

    private static Reply get(Call call) {
        StringValue string = StringValue.find(call.database(), call.get(1));
        return string == null ? Reply.NULL : Reply.of(string.read());
    }

    private static Reply getAll(Call call) {
        List<Reply> values = new ArrayList<>();
        long bytes = 0;
        for (Bytes key : call.from(1)) {
            Value value = call.database().find(key);
            Bytes content =
                    value == null || value.type() != Type.STRING
                            ? null
                            : new StringValue(call.database(), value).read();
            bytes += content == null ? 0 : content.length();
            call.database().requireReplyFits(bytes);
            values.add(Reply.of(content));
        }
        return new Reply.Array(values);
    }

    private static Reply getAndDelete(Call call) {
        Reply old = get(call);
        call.database().delete(call.get(1));
        return old;
    }

    private static Reply getAndExpire(Call call) {
        SetOptions options = new SetOptions(call, false);
        long atMillis = options.atMillis(call);
        Value value = call.database().find(call.get(1), Type.STRING);
        if (value == null) return Reply.NULL;
        Reply content = get(call);
        if (atMillis != Value.NEVER) ExpiryCommands.expireAt(call.database(), value, atMillis);
        else if (options.expiry.equals("persist")) ExpiryCommands.persist(call.database(), value);
        return content;
    }

    private static Reply getAndSet(Call call) {
        Reply old = get(call);
        store(call.database(), call.get(1), call.get(2), Value.NEVER);
        return old;
    }

    private static Reply set(Call call) {
        Database database = call.database();
        SetOptions options = new SetOptions(call, true);
        long atMillis = options.atMillis(call);
        Reply reply = options.returnsOld ? get(call) : Reply.OK;
        Value old = database.find(call.get(1));
        if (options.condition.equals(old == null ? "xx" : "nx"))
            return options.returnsOld ? reply : Reply.NULL;
        if (old != null && options.expiry.equals("keepttl")) replace(call, call.get(2), "set");
        else store(database, call.get(1), call.get(2), atMillis);
        return reply;
    }

    private static Reply setExpiring(Call call, int unitMillis) {
        long atMillis = SetOptions.atMillis(call, 2, unitMillis, true);
        store(call.database(), call.get(1), call.get(3), atMillis);
        return Reply.OK;
    }

    private static void store(Database database, Bytes key, Bytes content, long atMillis) {
        if (atMillis != Value.NEVER && atMillis <= database.nowMillis()) {
            database.expire(key);
            return;
        }
        Value value = StringValue.create(database, key, content).value();
        value.setExpiry(atMillis);
        database.save(value, "set");
        if (atMillis != Value.NEVER)
            database.notifications().send(Notifications.GENERIC, "expire", key);
    }

    /// The key keeps its expiry.
    static void replace(Call call, Bytes content, String event) {
        Value old = call.database().find(call.get(1));
        Value value = StringValue.create(call.database(), call.get(1), content).value();
        if (old != null) value.setExpiry(old.expiresAtMillis());
        call.database().save(value, event);
    }

    private static boolean setAll(Call call, boolean replaces) {
        if (call.size() % 2 == 0) throw RedisError.arity(call.name());
        for (Bytes key : PAIRS.in(call.from(0))) {
            Database.requireFits(key);
            if (!replaces && call.database().find(key) != null) return false;
        }
        for (int i = 1; i < call.size(); i += 2)
            store(call.database(), call.get(i), call.get(i + 1), Value.NEVER);
        return true;
    }

    private static Reply getRange(Call call) {
        long first = call.integer(2);
        long last = call.integer(3);
        StringValue string = open(call);
        int length = string.length();
        long from = first < 0 ? Math.max(0, length + first) : first;
        long until = Math.min(last < 0 ? Math.max(0, length + last) : last, length - 1) + 1;
        if (from >= until || (first < 0 && last < 0 && first > last)) return Reply.of(Bytes.EMPTY);
        call.database().requireReplyFits(until - from);
        return Reply.of(string.read((int) from, (int) until));
    }

    private static Reply setRange(Call call) {
        long offset = call.integer(2);
        if (offset < 0) throw RedisError.of("offset is out of range");
        StringValue string = open(call);
        if (call.get(3).isEmpty()) return Reply.of(string.length());
        string.write(offset, call.get(3));
        call.database().save(string.value(), "setrange");
        return Reply.of(string.length());
    }

    private static Reply append(Call call) {
        StringValue string = open(call);
        string.write(string.length(), call.get(2));
        call.database().save(string.value(), "append");
        return Reply.of(string.length());
    }

    private static Bytes number(Call call) {
        StringValue string = StringValue.find(call.database(), call.get(1));
        if (string == null) return Numbers.print(0);
        return string.length() > MAX_NUMBER_BYTES ? Bytes.EMPTY : string.read();
    }

    private static Reply subtract(Call call) {
        if (call.integer(2) == Long.MIN_VALUE) throw RedisError.of("decrement would overflow");
        return add(call, -call.integer(2));
    }

    private static Reply add(Call call, long amount) {
        long sum =
                Sums.of(
                        Numbers.integer(number(call)).orElseThrow(RedisError::notAnInteger),
                        amount);
        replace(call, Numbers.print(sum), "incrby");
        return Reply.of(sum);
    }

    private static Reply addDecimal(Call call) {
        Bytes sum = Sums.ofDecimals(number(call), call.get(2));
        replace(call, sum, "incrbyfloat");
        return Reply.of(sum);
    }
}
