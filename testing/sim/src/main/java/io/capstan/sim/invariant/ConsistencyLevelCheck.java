package io.capstan.sim.invariant;

import io.capstan.checker.history.Value;
import io.capstan.checker.session.SessionGuarantee;
import io.capstan.checker.streaming.GuaranteeViolation;
import io.capstan.checker.streaming.StreamingCausalChecker;
import io.capstan.checker.streaming.StreamingSessionChecker;
import io.capstan.checker.streaming.StreamingStalenessChecker;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.ConflictRule;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.HistoryEvents;
import io.capstan.recording.operation.OperationObserver;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;

/// Checks the guarantees of reads below linearizable, as far as each level gives them: a read
/// returns nothing older than what its session wrote or read, nothing older than what that depends
/// on, and nothing staler than its bound. The writes of a session are newer than everything it has
/// seen.
///
/// Versions of a key are ordered by their timestamps. A read that finds neither a value nor a
/// deletion is compared only with versions that can neither have been deleted nor have expired
/// ([AllowedAnomalies]). Tables that keep concurrent values have no such order ([SiblingsCheck]),
/// but their values also carry what their writers had seen.
public final class ConsistencyLevelCheck implements OperationObserver {
    private final ViolationCollector violations;
    private final AllowedAnomalies allowedAnomalies;
    private final Optional<Consistency> claimedLevel;
    private final EnumSet<SessionGuarantee> writeGuarantees =
            EnumSet.noneOf(SessionGuarantee.class);
    private final StreamingSessionChecker sessions = new StreamingSessionChecker();
    private final StreamingCausalChecker causal = new StreamingCausalChecker();
    private final StreamingStalenessChecker bounded = new StreamingStalenessChecker(0);
    private final QuorumOverlap quorumOverlap;

    /// Tables at which no level and no number of replicas finds the newest write for certain.
    private final Set<String> convergingTables = new TreeSet<>();

    private final Set<String> registerTables = new TreeSet<>();

    private boolean converged;
    private final TreeSet<String> siblingTables = new TreeSet<>();
    private final Map<String, TreeMap<Long, ClientOperation>> operationsByVersion = new TreeMap<>();
    private final Map<ClientOperation, RequiredVersions> sessionsAtStart = new LinkedHashMap<>();

    /// What the session of a pending operation knew when it began.
    private record RequiredVersions(StreamingSessionChecker.KnownVersions key, long causal) {
        /// What remains of this if all versions up to `gone` may have been removed.
        RequiredVersions withoutRemoved(long gone) {
            return new RequiredVersions(
                    new StreamingSessionChecker.KnownVersions(
                            withoutRemoved(key.wrote(), gone), withoutRemoved(key.read(), gone)),
                    withoutRemoved(causal, gone));
        }

        private static long withoutRemoved(long version, long gone) {
            return version > gone ? version : StreamingSessionChecker.NO_VERSION;
        }
    }

    /// `claimedLevel`: a level that every read must satisfy in addition to its own.
    public ConsistencyLevelCheck(
            ViolationCollector violations,
            AllowedAnomalies allowedAnomalies,
            Optional<Consistency> claimedLevel) {
        this.violations = violations;
        this.allowedAnomalies = allowedAnomalies;
        this.claimedLevel = claimedLevel;
        quorumOverlap = new QuorumOverlap(allowedAnomalies.removedReplicas());
        writeGuarantees.add(SessionGuarantee.MONOTONIC_WRITES);
        writeGuarantees.add(SessionGuarantee.WRITES_FOLLOW_READS);
    }

    @Override
    public void tableAdded(String table, Guarantees guarantees) {
        TablePolicy policy = guarantees.policy();
        if (policy.has(Trait.REQUEST_QUORUMS)) quorumOverlap.tableAdded(table, guarantees);
        else if (!policy.has(Trait.LINEARIZABLE)) convergingTables.add(table);
        if (policy.quorum().filter(its -> its.conflict() == ConflictRule.SIBLINGS).isPresent())
            siblingTables.add(table);
        if (policy.quorum().filter(QuorumPolicy::conditional).isPresent())
            registerTables.add(table);
    }

    @Override
    public void replicasConverged() {
        converged = true;
    }

    @Override
    public void invoked(ClientOperation operation) {
        Value key = key(operation);
        operation
                .value()
                .ifPresent(word -> causal.writeInvoked(operation.client(), key, Value.of(word)));
        if (siblingTables.contains(operation.table())) return;
        sessionsAtStart.put(
                operation,
                new RequiredVersions(
                        sessions.knownVersions(operation.client(), key),
                        causal.requiredVersion(operation.client(), key)));
    }

    private static Value key(ClientOperation operation) {
        return Value.of(operation.tableAndKey());
    }

    @Override
    public void completed(ClientOperation operation) {
        RequiredVersions before = sessionsAtStart.remove(operation);
        if (operation.result() != ClientOperation.Result.OK) return;
        if (before == null) {
            operation.readValues().forEach(word -> siblingRead(operation, word));
            return;
        }
        Optional<GuaranteeViolation> violation =
                operation.isRead() ? read(operation, before) : wrote(operation, before);
        violation.ifPresent(found -> reportViolation(operation, found));
        if (!mayShowUnchosen(operation))
            versionsOfKey(operation).putIfAbsent(operation.stamp().value(), operation);
    }

    private NavigableMap<Long, ClientOperation> versionsOfKey(ClientOperation operation) {
        return operationsByVersion.computeIfAbsent(operation.tableAndKey(), _ -> new TreeMap<>());
    }

    private boolean mayShowUnchosen(ClientOperation operation) {
        return operation.isRead()
                && registerTables.contains(operation.table())
                && !operation.level().isAtLeast(Consistency.MONOTONIC_READS);
    }

    /// A proposal that may never be chosen binds no later read. It counts as the newest version up
    /// to it that is known to be chosen.
    private long versionRead(ClientOperation read) {
        long found = read.stamp().value();
        Long version =
                mayShowUnchosen(read) ? versionsOfKey(read).floorKey(found) : Long.valueOf(found);
        return version == null || version == HybridTime.ZERO.value()
                ? StreamingSessionChecker.NO_VERSION
                : version;
    }

    /// One of several concurrent values, which have no version to compare.
    private void siblingRead(ClientOperation read, String word) {
        long none = StreamingSessionChecker.NO_VERSION;
        causal.read(read.client(), key(read), Value.of(word), none, none);
    }

    private Optional<GuaranteeViolation> wrote(ClientOperation operation, RequiredVersions before) {
        Value key = key(operation);
        long version = operation.stamp().value();
        causal.writeAcknowledged(operation.client(), key, version);
        bounded.writeAcknowledged(key, version, operation.completedNanos());
        quorumOverlap.writeCompleted(operation);
        return sessions.writeAcknowledged(
                operation.client(), key, version, before.key, writeGuarantees);
    }

    private Optional<GuaranteeViolation> read(ClientOperation operation, RequiredVersions before) {
        boolean nothing = operation.stamp().equals(HybridTime.ZERO);
        long version = versionRead(operation);
        long gone =
                nothing
                        ? allowedAnomalies.newestPossiblyRemoved(operation)
                        : StreamingSessionChecker.NO_VERSION;
        RequiredVersions owed = withoutLost(operation, before.withoutRemoved(gone));
        return checkLevel(operation.level(), operation, version, owed)
                .or(() ->
                        claimedLevel.flatMap(level -> checkLevel(level, operation, version, owed)))
                .or(() -> checkFinalRead(operation, version))
                .filter(violation -> violation.expectedVersion() > gone)
                .or(() -> quorumOverlap.checkRead(operation, version, gone));
    }

    /// A failover may have lost a version. If the session itself has seen it, it must have been
    /// told.
    private RequiredVersions withoutLost(ClientOperation read, RequiredVersions owed) {
        Failovers failovers = allowedAnomalies.failovers();
        long none = StreamingSessionChecker.NO_VERSION;
        LongUnaryOperator own =
                version ->
                        failovers.mayHaveLost(read, version) && failovers.wasTold(read, version)
                                ? none
                                : version;
        return new RequiredVersions(
                new StreamingSessionChecker.KnownVersions(
                        own.applyAsLong(owed.key.wrote()), own.applyAsLong(owed.key.read())),
                failovers.mayHaveLost(read, owed.causal) ? none : owed.causal);
    }

    private Optional<GuaranteeViolation> checkFinalRead(ClientOperation read, long version) {
        if (!converged || !convergingTables.contains(read.table())) return Optional.empty();
        return checkStaleness(read, version, Duration.ZERO)
                .map(violation -> violation.withGuarantee("convergence"));
    }

    private Optional<GuaranteeViolation> checkStaleness(
            ClientOperation read, long version, Duration bound) {
        return bounded.read(read.client(), key(read), version, read.invokedNanos(), bound.toNanos())
                .filter(missed ->
                        !allowedAnomalies.failovers().mayHaveLost(read, missed.expectedVersion()));
    }

    /// Checks a read against one level.
    private Optional<GuaranteeViolation> checkLevel(
            Consistency level, ClientOperation read, long version, RequiredVersions before) {
        Value key = key(read);
        EnumSet<SessionGuarantee> held = EnumSet.noneOf(SessionGuarantee.class);
        long depends = StreamingSessionChecker.NO_VERSION;
        Optional<Duration> bound = Optional.empty();
        switch (level) {
            case Consistency.Linearizable _, Consistency.Eventual _ -> {}
            case Consistency.ReadYourWrites _ -> held.add(SessionGuarantee.READ_YOUR_WRITES);
            case Consistency.MonotonicReads _ -> held.add(SessionGuarantee.MONOTONIC_READS);
            case Consistency.Causal _ -> {
                held.add(SessionGuarantee.READ_YOUR_WRITES);
                held.add(SessionGuarantee.MONOTONIC_READS);
                depends = before.causal;
            }
            case Consistency.Bounded(var staleness) -> bound = Optional.of(staleness);
        }
        Value found = HistoryEvents.value(read.readValue());
        Optional<GuaranteeViolation> session =
                sessions.read(read.client(), key, version, before.key, held);
        Optional<GuaranteeViolation> chain =
                causal.read(read.client(), key, found, version, depends);
        if (session.isPresent() || chain.isPresent()) return session.or(() -> chain);
        return bound.flatMap(most -> checkStaleness(read, version, most))
                .map(violation -> violation.withGuarantee(level.toString()));
    }

    /// Reports the operation together with the one that it contradicts.
    private void reportViolation(ClientOperation operation, GuaranteeViolation violation) {
        ClientOperation missed = versionsOfKey(operation).get(violation.expectedVersion());
        String other =
                missed == null
                        ? "a version of " + new HybridTime(violation.expectedVersion())
                        : missed + ", which ended at " + seconds(missed.completedNanos());
        violations.report(
                ViolationCollector.LEVELS,
                operation
                        + ", begun at "
                        + seconds(operation.invokedNanos())
                        + "\nIt is older than "
                        + other
                        + ".\nThat breaks "
                        + violation.guarantee()
                        + ".");
    }

    private static String seconds(long nanos) {
        return String.format(java.util.Locale.ROOT, "%.3f s", nanos / 1e9);
    }
}
