package io.capstan.checker.streaming;

import io.capstan.checker.history.Value;
import io.capstan.checker.session.SessionGuarantee;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// Checks the session guarantees one operation at a time, for stores that report every version.
///
/// A version is a number that is larger for newer versions of the same key, such as a hybrid
/// timestamp. Report each acknowledged write and each answered read in the order of the answers.
/// The result is a [GuaranteeViolation] if the operation's version is older than the guarantees
/// allow. An operation depends on what its session knew when it was *invoked*: take the
/// [KnownVersions] then.
///
/// A read that found neither a value nor a version has [#NO_VERSION], which is older than all
/// versions.
///
/// Memory: two numbers for each pair of session and key, up to [#MAX_PAIRS]; operations of further
/// pairs are not remembered. Deterministic.
public final class StreamingSessionChecker {
    /// Maximum number of pairs of session and key, about a hundred bytes each.
    public static final int MAX_PAIRS = 1 << 20;

    /// Older than every version: the state of a key before the first write.
    public static final long NO_VERSION = Long.MIN_VALUE;

    private final Map<SessionKey, KnownVersions> knownVersions = new LinkedHashMap<>();

    private record SessionKey(long session, Value key) {}

    /// What a session knows about a key: the newest version that it wrote and the newest that it
    /// read, [#NO_VERSION] for none.
    public record KnownVersions(long wrote, long read) {
        private static final KnownVersions NONE = new KnownVersions(NO_VERSION, NO_VERSION);

        private KnownVersions wrote(long version) {
            return new KnownVersions(Math.max(wrote, version), read);
        }

        private KnownVersions read(long version) {
            return new KnownVersions(wrote, Math.max(read, version));
        }
    }

    /// What a session currently knows about a key.
    public KnownVersions knownVersions(long session, Value key) {
        return knownVersions.getOrDefault(new SessionKey(session, key), KnownVersions.NONE);
    }

    /// A session's write or deletion was acknowledged with this version. `before`: what the session
    /// knew at the invocation; `held`: the guarantees to check.
    public Optional<GuaranteeViolation> writeAcknowledged(
            long session,
            Value key,
            long version,
            KnownVersions before,
            EnumSet<SessionGuarantee> held) {
        remember(session, key, knownVersions(session, key).wrote(version));
        CheckedOperation action = new CheckedOperation(session, key, "wrote", version);
        return action.check(SessionGuarantee.MONOTONIC_WRITES, held, before.wrote)
                .or(() -> action.check(SessionGuarantee.WRITES_FOLLOW_READS, held, before.read));
    }

    /// A session's read found this version, of a value or of a deletion.
    public Optional<GuaranteeViolation> read(
            long session,
            Value key,
            long version,
            KnownVersions before,
            EnumSet<SessionGuarantee> held) {
        remember(session, key, knownVersions(session, key).read(version));
        CheckedOperation action = new CheckedOperation(session, key, "read", version);
        return action.check(SessionGuarantee.READ_YOUR_WRITES, held, before.wrote)
                .or(() -> action.check(SessionGuarantee.MONOTONIC_READS, held, before.read));
    }

    private void remember(long session, Value key, KnownVersions standing) {
        SessionKey pair = new SessionKey(session, key);
        if (standing.equals(KnownVersions.NONE)) {
            return;
        }
        if (knownVersions.size() < MAX_PAIRS || knownVersions.containsKey(pair)) {
            knownVersions.put(pair, standing);
        }
    }

    /// An operation with the version that it wrote or read.
    private record CheckedOperation(long session, Value key, String verb, long version) {
        /// @param known the operation's version must not be older than this one
        Optional<GuaranteeViolation> check(
                SessionGuarantee guarantee, EnumSet<SessionGuarantee> held, long known) {
            if (!held.contains(guarantee) || version >= known) {
                return Optional.empty();
            }
            boolean byWrite =
                    guarantee == SessionGuarantee.READ_YOUR_WRITES
                            || guarantee == SessionGuarantee.MONOTONIC_WRITES;
            String story =
                    "session "
                            + session
                            + " "
                            + verb
                            + (version == NO_VERSION ? " nothing" : " version " + version)
                            + ", although it had "
                            + (byWrite ? "written" : "read")
                            + " version "
                            + known
                            + " before.";
            return Optional.of(new GuaranteeViolation(guarantee.description(), key, known, story));
        }
    }
}
