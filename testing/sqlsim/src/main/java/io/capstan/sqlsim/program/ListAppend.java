package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationSpan;
import io.capstan.checker.history.Value;
import io.capstan.checker.transaction.Step;
import io.capstan.checker.transaction.Transaction;
import io.capstan.core.random.Randomness;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Reads lists and appends unique numbers to them. The history is checked for the anomalies that
/// its isolation level forbids.
///
/// The first list is special: its writers take no row lock while they read it, and exclude each
/// other with an advisory lock alone.
public final class ListAppend implements Program {
    private static final long GUARDED_LIST = 0;
    private static final int OTHER_LISTS = 2;
    private static final double GUARDED_APPENDS = 0.25;
    private static final double UNDONE_APPENDS = 0.15;
    private static final String APPEND = "UPDATE lists SET value = value || $1 WHERE id = $2";
    private static final MigratedTable LISTS = new MigratedTable("lists", "text");

    private final NumberedWrites appends = new NumberedWrites("append");

    @Override
    public List<String> schema() {
        return LISTS.schema("SELECT generate_series(0, " + OTHER_LISTS + "), ':'");
    }

    @Override
    public List<MigratedTable> migratedTables() {
        return List.of(LISTS);
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        if (random.chance(GUARDED_APPENDS)) {
            appendUnderAdvisoryLock(attempt);
            return;
        }
        List<Step> steps = recordedSteps(attempt);
        int count = 1 + random.below(4);
        if (count > 1) attempt.begin();
        for (int i = 0; i < count; i++) {
            long list = random.between(1, OTHER_LISTS);
            if (random.nextBoolean()) steps.add(readStep(list, read(attempt, list)));
            else append(attempt, list, steps);
            if (count > 1 && random.chance(UNDONE_APPENDS)) appendAndUndo(attempt, list);
            if (count > 1) attempt.pause();
        }
    }

    private static List<Step> recordedSteps(SqlAttempt attempt) {
        List<Step> steps = new ArrayList<>();
        long startNanos = attempt.run.nowNanos();
        attempt.onOutcome(outcome ->
                attempt.run.record(
                        new Transaction(
                                OperationSpan.of(
                                        attempt.connection().number(),
                                        outcome,
                                        startNanos,
                                        attempt.run.nowNanos()),
                                steps)));
        return steps;
    }

    private void append(SqlAttempt attempt, long list, List<Step> steps) {
        long number = appends.add(attempt);
        steps.add(Step.append(Value.of(list), Value.of(number)));
        attempt.executeOnOneRow(APPEND, " " + number, list);
        attempt.markOnCommit(SqlMark.APPEND);
    }

    private void appendAndUndo(SqlAttempt attempt, long list) {
        attempt.execute("SAVEPOINT undone");
        attempt.executeOnOneRow(APPEND, " " + appends.addUndone(attempt), list);
        attempt.execute("ROLLBACK TO undone");
    }

    /// The lock belongs to the transaction, or to the session while two transactions run.
    private void appendUnderAdvisoryLock(SqlAttempt attempt) {
        attempt.markOnCommit(SqlMark.APPEND_UNDER_ADVISORY_LOCK);
        boolean inTransaction = attempt.run.random().nextBoolean();
        if (inTransaction) attempt.begin();
        attempt.execute(
                inTransaction ? "SELECT pg_advisory_xact_lock(1)" : "SELECT pg_advisory_lock(1)");
        String before = read(attempt, GUARDED_LIST);
        attempt.pause();
        attempt.executeOnOneRow(
                "UPDATE lists SET value = $1 WHERE id = $2",
                before + " " + appends.add(attempt),
                GUARDED_LIST);
    }

    private static String read(SqlAttempt attempt, long list) {
        return attempt.executeOnOneRow("SELECT value FROM lists WHERE id = $1", list)
                .rows()
                .getFirst()
                .getFirst();
    }

    private static Step readStep(long list, String text) {
        return Step.read(
                Value.of(list), Value.vector(numbers(text).map(Value::of).toArray(Value[]::new)));
    }

    private static Stream<Long> numbers(String list) {
        return Stream.of(list.split(" ", -1)).skip(1).map(Long::valueOf);
    }

    @Override
    public void audit(SqlAudit audit) {
        appends.check(
                audit,
                audit.rows(LISTS.name()).values().stream().flatMap(ListAppend::numbers).toList());
    }
}
