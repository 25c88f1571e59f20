package io.capstan.verify.live.wire;

import io.capstan.core.policy.AccessMode;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// Strings in Redis's database 0. A mode other than the default is a command, such as `READONLY`.
record RedisSession(RespConnection redis, String mode) implements WireSession {
    /// An absent key is compared as the empty string, which is no value of a run.
    private static final String COMPARE_AND_SET =
            "if (redis.call('GET', KEYS[1]) or '') ~= ARGV[1] then return 0 end redis.call('SET', KEYS[1], ARGV[2]) return 1";

    RedisSession {
        try {
            if (!mode.equals(AccessMode.DEFAULT)) redis.call(mode);
        } catch (WireFailure e) {
            redis.close();
            throw new WireFailure(false, "cannot connect: " + e.getMessage());
        }
    }

    /// The first command creates it.
    @Override
    public void createTable(SortedMap<String, String> options) {
        put("verify", "created");
    }

    @Override
    public Optional<String> get(String key) {
        return redis.call("GET", key);
    }

    @Override
    public void put(String key, String value) {
        redis.call("SET", key, value);
    }

    @Override
    public boolean delete(String key) {
        return isOne(redis.call("DEL", key));
    }

    @Override
    public boolean compareAndSet(String key, Optional<String> expected, String value) {
        return isOne(redis.call("EVAL", COMPARE_AND_SET, "1", key, expected.orElse(""), value));
    }

    @Override
    public void putAll(List<String> keys, String value) {
        redis.call("MULTI");
        for (String key : keys) put(key, value);
        if (redis.call("EXEC").isEmpty()) throw new WireFailure(false, "EXEC was aborted");
    }

    private static boolean isOne(Optional<String> reply) {
        return reply.equals(Optional.of("1"));
    }

    @Override
    public void close() {
        redis.close();
    }
}
