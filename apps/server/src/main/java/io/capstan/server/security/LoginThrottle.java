package io.capstan.server.security;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;

/// Limits how fast passwords can be guessed. Failures count per address, so that nobody can lock a
/// user out from elsewhere. Not thread-safe.
final class LoginThrottle {
    /// After this many failures within [#WINDOW], no password is checked for the rest of it.
    static final int MAX_PER_USER_AND_ADDRESS = 5;

    static final int MAX_PER_ADDRESS = 50;
    static final Duration WINDOW = Duration.ofSeconds(30);

    /// Beyond it the oldest count is forgotten.
    private static final int MAX_COUNTS = 10_000;

    private record Failures(int count, long windowEndNanos) {}

    private final LinkedHashMap<String, Failures> failures = new LinkedHashMap<>();

    boolean blocks(Caller caller, long nowNanos) {
        while (!failures.isEmpty()
                && nowNanos - failures.firstEntry().getValue().windowEndNanos() >= 0)
            failures.pollFirstEntry();
        return count(caller.address()) >= MAX_PER_ADDRESS
                || count(userKey(caller)) >= MAX_PER_USER_AND_ADDRESS;
    }

    void failed(Caller caller, long nowNanos) {
        for (String key : List.of(caller.address(), userKey(caller)))
            failures.merge(
                    key,
                    new Failures(1, nowNanos + WINDOW.toNanos()),
                    (known, _) -> new Failures(known.count() + 1, known.windowEndNanos()));
        while (failures.size() > MAX_COUNTS) failures.pollFirstEntry();
    }

    private int count(String key) {
        Failures known = failures.get(key);
        return known == null ? 0 : known.count();
    }

    private static String userKey(Caller caller) {
        return caller.address() + " " + caller.user();
    }
}
