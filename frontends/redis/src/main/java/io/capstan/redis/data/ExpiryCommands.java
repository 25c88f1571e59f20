package io.capstan.redis.data;

import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Notifications;
import io.capstan.redis.store.Value;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The commands that set, read and remove the expiry of a key.
public final class ExpiryCommands {
    private ExpiryCommands() {}

    public static List<Command> all() {
        return List.of(
                Command.frees("expire", -3, Keys.FIRST, call -> expire(call, 1000, true)),
                Command.frees("pexpire", -3, Keys.FIRST, call -> expire(call, 1, true)),
                Command.frees("expireat", -3, Keys.FIRST, call -> expire(call, 1000, false)),
                Command.frees("pexpireat", -3, Keys.FIRST, call -> expire(call, 1, false)),
                Command.reads("ttl", 2, Keys.FIRST, call -> read(call, 1000, true)),
                Command.reads("pttl", 2, Keys.FIRST, call -> read(call, 1, true)),
                Command.reads("expiretime", 2, Keys.FIRST, call -> read(call, 1000, false)),
                Command.reads("pexpiretime", 2, Keys.FIRST, call -> read(call, 1, false)),
                Command.frees("persist", 2, Keys.FIRST, ExpiryCommands::persist));
    }

    /// The time in milliseconds that `amount` means.
    public static long timeOf(Call call, long amount, int unitMillis, boolean isRelative) {
        try {
            long millis = Math.multiplyExact(amount, unitMillis);
            return isRelative ? Math.addExact(millis, call.database().nowMillis()) : millis;
        } catch (ArithmeticException _) {
            throw invalidTime(call);
        }
    }

    public static RedisError invalidTime(Call call) {
        return RedisError.of("invalid expire time in '" + call.name() + "' command");
    }

    /// A time that has passed deletes the key.
    public static void expireAt(Database database, Value value, long atMillis) {
        if (atMillis <= database.nowMillis()) {
            database.expire(value.key());
            return;
        }
        value.setExpiry(atMillis);
        database.save(value);
        database.notifications().send(Notifications.GENERIC, "expire", value.key());
    }

    /// Tells whether the value had an expiry.
    public static boolean persist(Database database, Value value) {
        if (value.expiresAtMillis() == Value.NEVER) return false;
        value.setExpiry(Value.NEVER);
        database.save(value);
        database.notifications().send(Notifications.GENERIC, "persist", value.key());
        return true;
    }

    private static Reply persist(Call call) {
        Value value = call.database().find(call.get(1));
        return Reply.oneIf(value != null && persist(call.database(), value));
    }

    private static Reply expire(Call call, int unitMillis, boolean isRelative) {
        Set<String> conditions = conditions(call);
        long atMillis = timeOf(call, call.integer(2), unitMillis, isRelative);
        Value value = call.database().find(call.get(1));
        if (value == null) return Reply.of(0);
        boolean expires = value.expiresAtMillis() != Value.NEVER;
        if (conditions.contains(expires ? "nx" : "xx")
                || (conditions.contains("gt") && (!expires || atMillis <= value.expiresAtMillis()))
                || (conditions.contains("lt") && expires && atMillis >= value.expiresAtMillis()))
            return Reply.of(0);
        expireAt(call.database(), value, atMillis);
        return Reply.of(1);
    }

    private static Set<String> conditions(Call call) {
        Set<String> given = new TreeSet<>();
        for (int i = 3; i < call.size(); i++) {
            if (!List.of("nx", "xx", "gt", "lt").contains(call.word(i)))
                throw RedisError.of("Unsupported option " + Texts.quoted(call.get(i)));
            given.add(call.word(i));
        }
        if (given.contains("nx") && given.size() > 1)
            throw RedisError.of("NX and XX, GT or LT options at the same time are not compatible");
        if (given.contains("gt") && given.contains("lt"))
            throw RedisError.of("GT and LT options at the same time are not compatible");
        return given;
    }

    private static Reply read(Call call, int unitMillis, boolean isRelative) {
        Value value = call.database().find(call.get(1));
        if (value == null) return Reply.of(-2);
        if (value.expiresAtMillis() == Value.NEVER) return Reply.of(-1);
        long millis = value.expiresAtMillis() - (isRelative ? call.database().nowMillis() : 0);
        return Reply.of(Long.divideUnsigned(millis + unitMillis / 2, unitMillis));
    }
}
