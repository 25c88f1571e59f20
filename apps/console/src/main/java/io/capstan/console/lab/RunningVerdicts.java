package io.capstan.console.lab;

import io.capstan.checker.linearizability.Cancellation;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.console.table.AcknowledgedWrites;
import io.capstan.console.table.TableGuarantees;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.request.NodeOutcome;
import io.capstan.recording.judge.ExpectedGuarantees;
import io.capstan.recording.judge.RunVerdict;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.RunHistory;
import io.capstan.recording.operation.WorkloadRequests;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;

/// Records the operations on one table, and judges them at every level with the checkers of
/// `capstan verify`. Thread-safe.
///
/// To bound memory and time, operations are divided into rounds. Each round has new keys, so it is
/// a complete history by itself. A round is dropped once all its operations have ended and were
/// judged. Only the first violation of each level is kept.
final class RunningVerdicts {
    private static final int ROUND_OPERATIONS = 480;
    private static final CheckLimits LIMITS =
            new CheckLimits(1_000_000, 16 << 20, Cancellation.never());

    /// An operation that has begun.
    record Started(Round round, int number, ClientOperation operation) {}

    /// A history with keys of its own.
    static final class Round {
        private final String prefix =
                "lab/" + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt()) + "/";
        private final RunHistory history = new RunHistory();
        private final Map<String, AcknowledgedWrites> writesByKey = new TreeMap<>();
        private int begun;
        private int ended;
        private boolean closed;
    }

    private final TableEntry table;
    private final Guarantees guarantees;
    private final ArrayDeque<Round> rounds = new ArrayDeque<>();
    private final Map<Consistency, RunVerdict> verdicts = new LinkedHashMap<>();
    private final long originNanos = System.nanoTime();
    private long succeeded;
    private long judged;

    RunningVerdicts(TableEntry table) {
        this.table = table;
        guarantees = TableGuarantees.guarantees(table);
    }

    /// The time of the history, in nanoseconds.
    long now() {
        return System.nanoTime() - originNanos;
    }

    /// Records the start of a get, or of a put with a new value. `owner` names the key.
    synchronized Started begin(int client, long process, ClientOperation.Kind kind, String owner) {
        if (rounds.isEmpty() || rounds.getLast().closed) rounds.add(new Round());
        Round round = rounds.getLast();
        round.closed = ++round.begun == ROUND_OPERATIONS;
        Optional<String> value =
                kind == ClientOperation.Kind.PUT
                        ? Optional.of("v" + round.begun)
                        : Optional.empty();
        var operation =
                new ClientOperation(
                        client,
                        process,
                        kind,
                        table.name(),
                        round.prefix + owner,
                        Optional.empty(),
                        value,
                        table.policy().consistency(),
                        now());
        return new Started(round, round.history.begin(operation), operation);
    }

    /// Records the outcome. Returns the staleness of a successful read in nanoseconds, otherwise 0.
    synchronized long end(Started started, NodeOutcome outcome) {
        ClientOperation operation = started.operation();
        Round round = started.round();
        round.history.end(
                started.number(), WorkloadRequests.applyOutcome(operation, outcome, now()), 1);
        round.ended++;
        if (operation.result() != ClientOperation.Result.OK) return 0;
        succeeded++;
        AcknowledgedWrites writes =
                round.writesByKey.computeIfAbsent(operation.key(), _ -> new AcknowledgedWrites());
        if (operation.isRead())
            return writes.stalenessNanos(operation.stamp(), operation.invokedNanos());
        writes.add(operation.stamp(), operation.completedNanos());
        return 0;
    }

    /// Later operations use new keys.
    synchronized void closeRound() {
        rounds.forEach(round -> round.closed = true);
    }

    /// Brings the verdicts up to date. Operations under way count as having an unknown outcome.
    synchronized void judge() {
        if (succeeded > 0) rounds.forEach(this::judge);
        rounds.removeIf(round -> round.closed && round.ended == round.begun);
        judged = succeeded;
    }

    /// Goes from strong to weak levels. One that follows from a valid stronger one needs no check.
    private void judge(Round round) {
        List<Consistency> valid = new ArrayList<>();
        for (Consistency level : TableGuarantees.levels(table)) {
            if (verdicts.get(level) instanceof RunVerdict.Violated) continue;
            RunVerdict found =
                    valid.stream().anyMatch(stronger -> stronger.isAtLeast(level))
                            ? new RunVerdict.Valid("a stronger level holds")
                            : new ExpectedGuarantees(guarantees, level)
                                    .check(round.history, LIMITS);
            if (found instanceof RunVerdict.Valid) {
                valid.add(level);
                verdicts.putIfAbsent(level, found);
            } else {
                verdicts.put(level, found);
            }
        }
    }

    /// By level; empty until an operation has succeeded and was judged.
    synchronized Map<Consistency, RunVerdict> verdicts() {
        return new LinkedHashMap<>(verdicts);
    }

    /// The number of successful operations that the verdicts cover.
    synchronized long judged() {
        return judged;
    }

    synchronized int operationsInMemory() {
        return rounds.stream().mapToInt(round -> round.begun).sum();
    }
}
