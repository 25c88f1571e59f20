package io.capstan.redis.data.string;

import io.capstan.redis.command.Call;
import io.capstan.redis.data.ExpiryCommands;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.store.Value;
import java.util.List;

/// The options of `SET` and `GETEX`.
final class SetOptions {
    private static final List<String> TIMES = List.of("ex", "px", "exat", "pxat");

    /// `nx`, `xx`, or empty.
    String condition = "";

    /// One of [#TIMES], `keepttl`, `persist`, or empty.
    String expiry = "";

    boolean returnsOld;

    private int timeAt;

    SetOptions(Call call, boolean isSet) {
        for (int i = isSet ? 3 : 2; i < call.size(); i++) {
            String option = call.word(i);
            if (isSet && option.equals("get")) returnsOld = true;
            else if (isSet && (option.equals("nx") || option.equals("xx")))
                condition = only(condition, option);
            else if (TIMES.contains(option) || option.equals(isSet ? "keepttl" : "persist"))
                expiry = only(expiry, option);
            else throw RedisError.syntax();
            if (TIMES.contains(option)) timeAt = ++i;
        }
        if (timeAt == call.size()) throw RedisError.syntax();
    }

    private static String only(String earlier, String option) {
        if (!earlier.isEmpty() && !earlier.equals(option)) throw RedisError.syntax();
        return option;
    }

    /// [Value#NEVER] if no time is given.
    long atMillis(Call call) {
        return timeAt == 0
                ? Value.NEVER
                : atMillis(call, timeAt, expiry.startsWith("e") ? 1000 : 1, !expiry.endsWith("at"));
    }

    static long atMillis(Call call, int at, int unitMillis, boolean isRelative) {
        long amount = call.integer(at);
        if (amount <= 0) throw ExpiryCommands.invalidTime(call);
        return ExpiryCommands.timeOf(call, amount, unitMillis, isRelative);
    }
}
