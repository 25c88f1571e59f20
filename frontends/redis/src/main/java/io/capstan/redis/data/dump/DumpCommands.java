package io.capstan.redis.data.dump;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Notifications;
import io.capstan.redis.store.Value;
import java.util.List;

/// `DUMP` and `RESTORE`, with which tools copy keys between this port and Redis.
public final class DumpCommands {
    private DumpCommands() {}

    public static List<Command> all() {
        return List.of(
                Command.reads("dump", 2, Keys.FIRST, DumpCommands::dump)
                        .with(Command.Flag.NEEDS_LIMITS),
                Command.writes("restore", -4, Keys.FIRST, DumpCommands::restore)
                        .with(Command.Flag.NEEDS_LIMITS));
    }

    private static Reply dump(Call call) {
        Value value = call.database().find(call.get(1));
        if (value == null) return Reply.NULL;
        Bytes payload = new ValueDump(call.database(), value.key()).write(value);
        call.database().spend(payload.length() / 8);
        return Reply.of(payload);
    }

    private static Reply restore(Call call) {
        Database database = call.database();
        Bytes key = call.get(1);
        boolean replaces = false;
        boolean isAbsolute = false;
        for (int i = 4; i < call.size(); i++) {
            switch (call.word(i)) {
                case "replace" -> replaces = true;
                case "absttl" -> isAbsolute = true;
                case "idletime" -> {
                    if (call.integer(++i) < 0)
                        throw RedisError.of("Invalid IDLETIME value, must be >= 0");
                }
                case "freq" -> {
                    if (call.integer(++i) >>> 8 != 0)
                        throw RedisError.of("Invalid FREQ value, must be >= 0 and <= 255");
                }
                default -> throw RedisError.syntax();
            }
        }
        if (!replaces && database.find(key) != null)
            throw new RedisError("BUSYKEY Target key name already exists.");
        long atMillis = expiry(call.integer(2), isAbsolute ? 0 : database.nowMillis());
        database.spend(call.get(3).length() / 8);
        Value value = new ValueDump(database, key).read(call.get(3));
        if (atMillis != Value.NEVER && atMillis <= database.nowMillis()) {
            database.delete(key);
            return Reply.OK;
        }
        value.setExpiry(atMillis);
        database.displace(key);
        database.save(value);
        database.notifications().send(Notifications.GENERIC, "restore", key);
        return Reply.OK;
    }

    private static long expiry(long millis, long fromMillis) {
        if (millis < 0) throw RedisError.of("Invalid TTL value, must be >= 0");
        if (millis > Long.MAX_VALUE - fromMillis)
            throw RedisError.of("invalid expire time in 'restore' command");
        return millis == 0 ? Value.NEVER : fromMillis + millis;
    }
}
