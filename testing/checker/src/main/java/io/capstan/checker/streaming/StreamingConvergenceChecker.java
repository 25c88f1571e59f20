package io.capstan.checker.streaming;

import io.capstan.checker.history.Value;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// Checks convergence one read at a time: after all writes and repairs have ended, every read of a
/// key must return the same value, no older than any acknowledged write.
///
/// Report each acknowledged write during the run, and each final read from every replica after it.
/// Memory: one version and one value for each key. Deterministic.
public final class StreamingConvergenceChecker {
    private static final String GUARANTEE = "convergence";

    private final Map<Value, Long> newest = new LinkedHashMap<>();
    private final Map<Value, FinalRead> found = new LinkedHashMap<>();

    private record FinalRead(long reader, Value value) {}

    /// A write or deletion was acknowledged with this version.
    public void writeAcknowledged(Value key, long version) {
        newest.merge(key, version, Math::max);
    }

    /// A final read found this version and value; for a deletion, its version and nil.
    public Optional<GuaranteeViolation> read(long reader, Value key, long version, Value value) {
        long known = newest.getOrDefault(key, StreamingSessionChecker.NO_VERSION);
        if (version < known) {
            String story =
                    "at the end reader "
                            + reader
                            + " finds "
                            + value
                            + (version == StreamingSessionChecker.NO_VERSION
                                    ? ""
                                    : " of version " + version)
                            + ", although version "
                            + known
                            + " was acknowledged.";
            return Optional.of(new GuaranteeViolation(GUARANTEE, key, known, story));
        }
        return read(reader, key, value);
    }

    /// A final read found no value, and no deletion of the key was ever requested.
    public Optional<GuaranteeViolation> readNothing(long reader, Value key) {
        return read(reader, key, StreamingSessionChecker.NO_VERSION, Value.nil());
    }

    /// A final read found this: a value, nil, or a [Value.SetValue] of siblings. It is only
    /// compared with the other final reads.
    public Optional<GuaranteeViolation> read(long reader, Value key, Value value) {
        FinalRead first = found.computeIfAbsent(key, k -> new FinalRead(reader, value));
        if (first.value.equals(value)) {
            return Optional.empty();
        }
        String story =
                "at the end reader "
                        + reader
                        + " finds "
                        + value
                        + ", but reader "
                        + first.reader
                        + " found "
                        + first.value
                        + ".";
        return Optional.of(
                new GuaranteeViolation(GUARANTEE, key, StreamingSessionChecker.NO_VERSION, story));
    }
}
