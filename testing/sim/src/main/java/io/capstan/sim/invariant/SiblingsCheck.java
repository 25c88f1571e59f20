package io.capstan.sim.invariant;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.version.ConflictRule;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.OperationObserver;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Checks tables that keep concurrent values. A read finds every value that it must know, unless a
/// write that had seen the value may have replaced it. It does not find values that were certainly
/// replaced.
///
/// What a read must know depends on its level (its session, or a bound in time). It also includes
/// everything that was acknowledged before it began, if its replicas overlap those of every write.
/// A causal read must know the whole causal past of its session, across rows and tables.
public final class SiblingsCheck implements OperationObserver {
    private final ViolationCollector violations;
    private final AllowedAnomalies allowedAnomalies;
    private final QuorumOverlap quorumOverlap;
    private boolean converged;
    private final CausalPast causalPast = new CausalPast();
    private final Map<String, Guarantees> guaranteesByTable = new TreeMap<>();
    private final Map<String, KeyHistory> historiesByKey = new TreeMap<>();
    private final Map<ClientOperation, ExpectedValues> expectedByRead = new LinkedHashMap<>();

    /// What a pending read must find, each value with the reason, and what it must not find.
    private record ExpectedValues(Map<String, String> required, TreeSet<String> replaced) {}

    /// The completed operations on one key, in order.
    private static final class KeyHistory {
        final List<ClientOperation> writes = new ArrayList<>();
        final List<ClientOperation> reads = new ArrayList<>();

        /// Writes that have taken effect or may still do so.
        final List<ClientOperation> replacingWrites = new ArrayList<>();

        boolean mayBeReplaced(String word) {
            return replacingWrites.stream()
                    .anyMatch(write -> write.replacedValues().contains(word));
        }
    }

    public SiblingsCheck(ViolationCollector violations, AllowedAnomalies allowedAnomalies) {
        this.violations = violations;
        this.allowedAnomalies = allowedAnomalies;
        quorumOverlap = new QuorumOverlap(allowedAnomalies.removedReplicas());
    }

    @Override
    public void tableAdded(String table, Guarantees guarantees) {
        if (guarantees
                .policy()
                .quorum()
                .filter(q -> q.conflict() == ConflictRule.SIBLINGS)
                .isPresent()) guaranteesByTable.put(table, guarantees);
    }

    @Override
    public void replicasConverged() {
        converged = true;
    }

    @Override
    public void invoked(ClientOperation operation) {
        causalPast.invoked(operation);
        if (!guaranteesByTable.containsKey(operation.table())) return;
        KeyHistory values = historyOf(operation);
        if (operation.isRead()) {
            expectedByRead.put(operation, expectedValues(operation, values));
            return;
        }
        if (!operation.replacedValues().isEmpty()) values.replacingWrites.add(operation);
    }

    private KeyHistory historyOf(ClientOperation operation) {
        return historiesByKey.computeIfAbsent(operation.tableAndKey(), place -> new KeyHistory());
    }

    private ExpectedValues expectedValues(ClientOperation read, KeyHistory values) {
        Guarantees promised = Objects.requireNonNull(guaranteesByTable.get(read.table()));
        Predicate<ClientOperation> meets = metBy(read, promised);
        ExpectedValues found = new ExpectedValues(new TreeMap<>(), new TreeSet<>());
        addWritten(values, meets, "had been acknowledged, and R + W > N", found);
        for (ClientOperation write : values.writes)
            if (meets.test(write)) found.replaced.addAll(write.replacedValues());
        addRead(values, meets, "had been read before, and R + R > N", found);
        addRequiredByLevel(read, values, found);
        return found;
    }

    /// The operations whose replicas this read is certain to meet.
    private Predicate<ClientOperation> metBy(ClientOperation read, Guarantees promised) {
        if (!promised.policy().has(Trait.REQUEST_QUORUMS)) return _ -> converged;
        int met = quorumOverlap.holdersMetByRead(promised, read);
        return other -> QuorumOverlap.guaranteedHolders(promised, other) >= met;
    }

    private void addRequiredByLevel(ClientOperation read, KeyHistory values, ExpectedValues found) {
        Predicate<ClientOperation> mine = other -> other.client() == read.client();
        switch (read.level()) {
            case Consistency.Linearizable _, Consistency.Eventual _ -> {}
            case Consistency.ReadYourWrites _ ->
                    addWritten(values, mine, "its session had written", found);
            case Consistency.MonotonicReads _ ->
                    addRead(values, mine, "its session had read", found);
            case Consistency.Causal _ -> {
                for (String word : causalPast.of(read.client(), read.tableAndKey()))
                    found.required.put(
                            word, "its session had seen, directly or through other values");
            }
            case Consistency.Bounded(var staleness) -> {
                long bound = read.invokedNanos() - staleness.toNanos();
                addWritten(
                        values,
                        write -> write.completedNanos() <= bound,
                        "had been acknowledged before the bound",
                        found);
            }
        }
    }

    private static void addWritten(
            KeyHistory values, Predicate<ClientOperation> which, String why, ExpectedValues found) {
        for (ClientOperation write : values.writes)
            if (which.test(write)) write.value().ifPresent(word -> found.required.put(word, why));
    }

    private static void addRead(
            KeyHistory values, Predicate<ClientOperation> which, String why, ExpectedValues found) {
        for (ClientOperation read : values.reads)
            if (which.test(read))
                for (String word : read.readValues()) found.required.put(word, why);
    }

    @Override
    public void completed(ClientOperation operation) {
        causalPast.completed(operation);
        if (!guaranteesByTable.containsKey(operation.table())) return;
        KeyHistory values = historyOf(operation);
        ExpectedValues owed = expectedByRead.remove(operation);
        switch (operation.result()) {
            case OK -> {
                if (owed != null) checkRead(operation, values, owed);
                (operation.isRead() ? values.reads : values.writes).add(operation);
            }
            case MISMATCH, REFUSED -> values.replacingWrites.remove(operation);
            case UNKNOWN, PENDING -> {}
        }
    }

    private void checkRead(ClientOperation read, KeyHistory values, ExpectedValues owed) {
        for (String word : read.readValues())
            if (owed.replaced.contains(word) && !allowedAnomalies.hasSeveralDots(word))
                reportViolation(
                        read,
                        "It found " + word + ", which a write that had seen it had replaced.");
        owed.required.forEach((word, why) -> {
            if (!read.readValues().contains(word) && !values.mayBeReplaced(word))
                reportViolation(
                        read,
                        "It misses "
                                + word
                                + ", which "
                                + why
                                + "; no write that had seen it replaced it.");
        });
    }

    private void reportViolation(ClientOperation read, String why) {
        violations.report(ViolationCollector.LEVELS, read + "\n" + why);
    }
}
