package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The writes of one kind, each of which leaves a unique number in the database, and what their
/// clients were told.
///
/// Law: an acknowledged number is there, a refused one is not, and none is there twice.
final class NumberedWrites {
    private record Acknowledgement(SqlProcess process, long session, long nanos) {}

    private final String kind;
    private final Map<Long, Acknowledgement> acknowledged = new TreeMap<>();
    private final Set<Long> refused = new TreeSet<>();

    NumberedWrites(String kind) {
        this.kind = kind;
    }

    /// The number for a write of this transaction.
    long add(SqlAttempt attempt) {
        long number = attempt.run.nextNumber();
        SqlConnection connection = attempt.connection();
        attempt.onOutcome(outcome -> {
            if (outcome == OperationOutcome.FAIL) refused.add(number);
            if (outcome == OperationOutcome.OK)
                acknowledged.put(
                        number,
                        new Acknowledgement(
                                connection.process(), connection.number(), attempt.run.nowNanos()));
        });
        return number;
    }

    /// The number for a write that the transaction will undo itself.
    long addUndone(SqlAttempt attempt) {
        long number = attempt.run.nextNumber();
        refused.add(number);
        return number;
    }

    boolean mustBeSeen(long number, SqlAudit audit) {
        Acknowledgement heard = acknowledged.get(number);
        return heard != null && audit.mustSee(heard.process(), heard.nanos());
    }

    void check(SqlAudit audit, Collection<Long> found) {
        Set<Long> present = new TreeSet<>();
        for (long number : found) {
            audit.require(
                    present.add(number),
                    ViolationCollector.ISOLATION,
                    () -> kind + " " + number + " took effect twice");
            audit.require(
                    !refused.contains(number),
                    ViolationCollector.ISOLATION,
                    () ->
                            kind
                                    + " "
                                    + number
                                    + " took effect, although it had failed or was undone");
        }
        acknowledged.forEach((number, heard) ->
                audit.require(
                        present.contains(number) || !audit.mustSee(heard.process(), heard.nanos()),
                        ViolationCollector.LOST_WRITE,
                        () ->
                                kind
                                        + " "
                                        + number
                                        + " is gone, which session "
                                        + heard.session()
                                        + " had committed at "
                                        + heard.nanos() / 1_000_000
                                        + " ms"));
    }
}
