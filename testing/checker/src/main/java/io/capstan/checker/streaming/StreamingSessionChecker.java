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
/// [KnownVersions] then, or omit it if a session has at most one open operation.
///
/// A read without a value and a version counts as older than all versions. It is a violation if its
/// session knew any version, unless the key may have been deleted ([#mayBeDeleted]); then it is
/// only counted.
///
/// Memory: two numbers for each pair of session and key, up to [#MAX_PAIRS]; operations of further
/// pairs are only counted ([#untracked]). Deterministic.
public final class StreamingSessionChecker {
    /// Maximum number of pairs of session and key, about a hundred bytes each.
    public static final int MAX_PAIRS = 1 << 20;

    /// Older than every version: the state of a key before the first write.
    public static final long NO_VERSION = Long.MIN_VALUE;

    private final EnumSet<SessionGuarantee> guarantees;
    private final Map<SessionKey, KnownVersions> knownVersions = new LinkedHashMap<>();
    private final Map<Value, Boolean> deleted = new LinkedHashMap<>();
    private long untracked;
    private long unjudged;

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

    /// @param guarantees the guarantees to check, unless an operation names others
    public StreamingSessionChecker(EnumSet<SessionGuarantee> guarantees) {
        this.guarantees = guarantees.clone();
    }

    /// Checks all four guarantees.
    public StreamingSessionChecker() {
        this(EnumSet.allOf(SessionGuarantee.class));
    }

    /// What a session currently knows about a key.
    public KnownVersions knownVersions(long session, Value key) {
        return knownVersions.getOrDefault(new SessionKey(session, key), KnownVersions.NONE);
    }

    /// A deletion of the key was requested, whatever its outcome.
    public void mayBeDeleted(Value key) {
        deleted.put(key, true);
    }

    /// A session's write or deletion was acknowledged with this version.
    public Optional<GuaranteeViolation> writeAcknowledged(long session, Value key, long version) {
        return writeAcknowledged(session, key, version, knownVersions(session, key), guarantees);
    }

    /// The same, compared with what the session knew at the invocation.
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
    public Optional<GuaranteeViolation> read(long session, Value key, long version) {
        return read(session, key, version, knownVersions(session, key), guarantees);
    }

    /// The same, compared with what the session knew at the invocation.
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

    /// A session's read found no value and no version.
    public Optional<GuaranteeViolation> readNothing(long session, Value key) {
        return readNothing(session, key, knownVersions(session, key), guarantees);
    }

    /// The same, compared with what the session knew at the invocation.
    public Optional<GuaranteeViolation> readNothing(
            long session, Value key, KnownVersions before, EnumSet<SessionGuarantee> held) {
        if (deleted.containsKey(key)) {
            unjudged++;
            return Optional.empty();
        }
        return read(session, key, NO_VERSION, before, held);
    }

    private void remember(long session, Value key, KnownVersions standing) {
        SessionKey pair = new SessionKey(session, key);
        if (standing.equals(KnownVersions.NONE)) {
            return;
        }
        if (knownVersions.size() < MAX_PAIRS || knownVersions.containsKey(pair)) {
            knownVersions.put(pair, standing);
        } else {
            untracked++;
        }
    }

    /// The number of operations of pairs beyond [#MAX_PAIRS]; later operations are not compared
    /// with them.
    public long untracked() {
        return untracked;
    }

    /// The number of reads without a value that were not checked, because the key may have been
    /// deleted.
    public long unjudgedReads() {
        return unjudged;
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
