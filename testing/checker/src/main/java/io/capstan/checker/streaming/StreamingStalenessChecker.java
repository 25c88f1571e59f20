package io.capstan.checker.streaming;

import io.capstan.checker.history.Value;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// Checks bounded staleness one operation at a time, for stores that report every version: a read
/// must not be older than any write acknowledged before its invocation minus the bound and the
/// clock error.
///
/// Report acknowledgements in the order of their times. Report reads when they are answered; they
/// may have been invoked long before. Memory: for each key, the latest [#MAX_VERSIONS]
/// acknowledgements that raised its newest version, for up to [#MAX_KEYS] keys. Reads that reach
/// further back are not checked; writes of further keys are not remembered. Deterministic.
public final class StreamingStalenessChecker {
    /// Acknowledgements remembered for each key.
    public static final int MAX_VERSIONS = 4096;

    /// Maximum number of keys.
    public static final int MAX_KEYS = 1 << 16;

    private final long clockErrorNanos;
    private final Map<Value, Deque<AcknowledgedVersion>> acknowledged = new LinkedHashMap<>();

    /// From this time on a read could find this version.
    private record AcknowledgedVersion(long nanos, long version) {}

    /// @param clockErrorNanos added to every bound: the largest difference between the clocks by
    ///   which the system measures staleness
    public StreamingStalenessChecker(long clockErrorNanos) {
        this.clockErrorNanos = clockErrorNanos;
    }

    /// A write or deletion was acknowledged at this time with this version.
    public void writeAcknowledged(Value key, long version, long nanos) {
        if (acknowledged.size() >= MAX_KEYS && !acknowledged.containsKey(key)) {
            return;
        }
        Deque<AcknowledgedVersion> known =
                acknowledged.computeIfAbsent(key, k -> new ArrayDeque<>());
        if (known.isEmpty() || known.getLast().version < version) {
            known.addLast(new AcknowledgedVersion(nanos, version));
        }
        if (known.size() > MAX_VERSIONS) {
            known.removeFirst();
        }
    }

    /// A read invoked at this time found this version.
    public Optional<GuaranteeViolation> read(
            long session, Value key, long version, long invokedNanos, long boundNanos) {
        Optional<AcknowledgedVersion> floor =
                requiredVersion(key, invokedNanos - boundNanos - clockErrorNanos);
        return floor.filter(step -> version < step.version)
                .map(step -> violation(session, key, version, invokedNanos, boundNanos, step));
    }

    /// The newest version acknowledged before this time.
    private Optional<AcknowledgedVersion> requiredVersion(Value key, long nanos) {
        Deque<AcknowledgedVersion> known = acknowledged.getOrDefault(key, new ArrayDeque<>());
        for (Iterator<AcknowledgedVersion> latest = known.descendingIterator();
                latest.hasNext(); ) {
            AcknowledgedVersion step = latest.next();
            if (step.nanos < nanos) return Optional.of(step);
        }
        return Optional.empty();
    }

    private static GuaranteeViolation violation(
            long session,
            Value key,
            long version,
            long invoked,
            long bound,
            AcknowledgedVersion missed) {
        String story =
                "session "
                        + session
                        + " read "
                        + (version == StreamingSessionChecker.NO_VERSION
                                ? "nothing"
                                : "version " + version)
                        + ", although version "
                        + missed.version
                        + " had been acknowledged "
                        + (invoked - missed.nanos)
                        + " ns before the read began.";
        return new GuaranteeViolation(
                "a staleness of at most " + bound + " ns", key, missed.version, story);
    }
}
