package io.capstan.checker.streaming;

import io.capstan.checker.history.Value;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// Checks causal consistency over all keys, one operation at a time. The store must report every
/// version, and every value must be written only once.
///
/// For each session and key it keeps the oldest version that the session may still read. That is
/// the newest version that it wrote or read, or on which a value that it read depends, directly or
/// through other values. Report each write when it is *invoked* ([#writeInvoked]), because others
/// may read it before it is acknowledged, and every completion. A read must find what its session
/// knew at the invocation: call [#requiredVersion] then.
///
/// Memory: one number for each pair of session and key, and for each pair of write and key. Beyond
/// [#MAX_KEYS] keys and [#MAX_WRITES] writes, dependencies are not tracked. Deterministic.
///
/// Ahamad et al., "Causal Memory: Definitions, Implementation, and Programming" (1995), section 2.
public final class StreamingCausalChecker {
    /// Maximum number of keys.
    public static final int MAX_KEYS = 256;

    /// Maximum number of writes whose dependencies are kept; the oldest is dropped first.
    public static final int MAX_WRITES = 1 << 14;

    private static final String GUARANTEE = "causal consistency";

    private final Map<Value, Boolean> keys = new LinkedHashMap<>();
    private final Map<Long, Map<Value, Long>> known = new LinkedHashMap<>();
    private final Map<WrittenValue, Map<Value, Long>> dependencies = new LinkedHashMap<>();

    private record WrittenValue(Value key, Value value) {}

    /// The version of the key that the session must find now, or a newer one;
    /// [StreamingSessionChecker#NO_VERSION] if it knows none.
    public long requiredVersion(long session, Value key) {
        return of(session).getOrDefault(key, StreamingSessionChecker.NO_VERSION);
    }

    private Map<Value, Long> of(long session) {
        return known.computeIfAbsent(session, s -> new LinkedHashMap<>());
    }

    /// A session invokes a write of this value.
    public void writeInvoked(long session, Value key, Value value) {
        dependencies.put(new WrittenValue(key, value), new LinkedHashMap<>(of(session)));
        if (dependencies.size() > MAX_WRITES)
            dependencies.remove(dependencies.keySet().iterator().next());
    }

    /// A session's write or deletion was acknowledged with this version.
    public void writeAcknowledged(long session, Value key, long version) {
        learn(of(session), key, version);
    }

    /// A session's read found this value and version. It must not be older than `standing`; pass
    /// [StreamingSessionChecker#NO_VERSION] if any version is allowed.
    public Optional<GuaranteeViolation> read(
            long session, Value key, Value value, long version, long standing) {
        Map<Value, Long> mine = of(session);
        learn(mine, key, version);
        dependencies
                .getOrDefault(new WrittenValue(key, value), new LinkedHashMap<>())
                .forEach((other, least) -> learn(mine, other, least));
        if (version >= standing) return Optional.empty();
        String story =
                "session "
                        + session
                        + " read "
                        + (version == StreamingSessionChecker.NO_VERSION
                                ? "nothing"
                                : "version " + version)
                        + ", although what it had seen before depends on version "
                        + standing
                        + ".";
        return Optional.of(new GuaranteeViolation(GUARANTEE, key, standing, story));
    }

    private void learn(Map<Value, Long> mine, Value key, long version) {
        if (version == StreamingSessionChecker.NO_VERSION) return;
        if (keys.size() >= MAX_KEYS && !keys.containsKey(key)) return;
        keys.put(key, true);
        mine.merge(key, version, Math::max);
    }
}
