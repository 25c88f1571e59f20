package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Appends unique numbers to plain arrays in available tables, so a value shows all writes that its
/// writer has seen. Meanwhile rows are deleted, and migrations copy the table.
///
/// Laws, once the faults have healed
/// 1. Each acknowledged number is in its row, was seen by a deletion, or is in a conflict, unless
///    the row has discarded conflicts. No refused number is anywhere.
/// 2. No conflict of a multi-primary table has lost a value that the winner has seen.
/// 3. Writers of a quorum table that take turns by a lock on a consistent row lose nothing.
public final class Trails implements Program {
    /// What a campaign must have done at least once.
    public enum Mark implements CoverageMark {
        PAIR_CONFLICTED,
        LOSS_RECORDED,
        TABLE_MIGRATED
    }

    private static final int ROWS = 4;

    /// The only row of `turns`.
    private static final long LOCKED_ROW = -1;

    private record Append(long row, OperationOutcome outcome) {}

    private final SqlRun run;
    private final Map<Long, Append> appends = new TreeMap<>();
    private final Set<Long> deleted = new TreeSet<>();

    public Trails(SqlRun run) {
        this.run = run;
    }

    @Override
    public List<String> schema() {
        String columns =
                " (id bigint PRIMARY KEY, trail bigint[]) WITH (updates = assigned, shards = 1, replication = ";
        return List.of(
                "CREATE TABLE trails" + columns + run.availableReplication() + ")",
                "CREATE TABLE turns" + columns + "quorum)",
                "CREATE TABLE turnstile (id int PRIMARY KEY, passed int)",
                "INSERT INTO turnstile VALUES (1, 0)");
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = run.random();
        attempt.execute("BEGIN ISOLATION LEVEL READ COMMITTED");
        if (random.chance(0.06)) migrate(attempt);
        else if (random.chance(0.3)) takeTurn(attempt);
        else if (random.chance(0.15)) delete(attempt, random.below(ROWS));
        else append(attempt, "trails", random.below(ROWS));
        attempt.pause();
    }

    private void migrate(SqlAttempt attempt) {
        // A new keyspace needs as many nodes as it has replicas.
        attempt.allow(SqlState.FEATURE_NOT_SUPPORTED);
        attempt.execute("SET LOCAL statement_timeout = '8s'");
        if (run.random().nextBoolean()) append(attempt, "trails", 0);
        attempt.execute("ALTER TABLE trails ADD CHECK (cardinality(trail) > 0)");
        if (run.random().chance(0.2)) attempt.rollBackAtEnd();
        attempt.markOnCommit(Mark.TABLE_MIGRATED);
    }

    private void takeTurn(SqlAttempt attempt) {
        attempt.execute(
                run.random().nextBoolean()
                        ? "SELECT FROM turnstile WHERE id = 1 FOR UPDATE"
                        : "UPDATE turnstile SET passed = passed + 1 WHERE id = 1");
        append(attempt, "turns", LOCKED_ROW);
    }

    private void append(SqlAttempt attempt, String table, long row) {
        long number = run.nextNumber();
        attempt.onOutcome(outcome -> appends.put(number, new Append(row, outcome)));
        attempt.execute(
                "INSERT INTO "
                        + table
                        + " AS t VALUES ($1, ARRAY[$2::bigint]) ON CONFLICT (id) DO UPDATE SET trail = t.trail || excluded.trail",
                row,
                number);
    }

    private void delete(SqlAttempt attempt, long row) {
        List<Long> seen =
                attempt.execute(
                                "WITH gone AS (DELETE FROM trails WHERE id = $1 RETURNING trail) SELECT unnest(trail) FROM gone",
                                row)
                        .numbers();
        attempt.onOutcome(outcome -> {
            if (outcome != OperationOutcome.FAIL) deleted.addAll(seen);
        });
    }

    @Override
    public void audit(SqlAudit audit) {}

    @Override
    public void auditHealed(SqlAudit audit) {
        String conflicts =
                " FROM (SELECT key, kind, btrim(lost, chr(39))::bigint[] AS lost, btrim(kept, chr(39))::bigint[] AS kept FROM capstan_conflicts('trails')) c";
        Set<Long> known = new TreeSet<>(audit.query("SELECT unnest(lost)" + conflicts).numbers());
        if (!known.isEmpty()) run.mark(Mark.LOSS_RECORDED);
        known.addAll(deleted);
        known.addAll(
                audit.query("SELECT unnest(trail) FROM (TABLE trails UNION ALL TABLE turns) t")
                        .numbers());
        List<Long> fullRows =
                audit.query("SELECT btrim(key, '()')" + conflicts + " WHERE kind = 'discarded'")
                        .numbers();
        appends.forEach((number, append) ->
                audit.require(
                        known.contains(number)
                                ? append.outcome != OperationOutcome.FAIL
                                : append.outcome != OperationOutcome.OK
                                        || fullRows.contains(append.row),
                        ViolationCollector.LOST_WRITE,
                        () ->
                                number
                                        + (known.contains(number) ? " is there" : " has vanished")
                                        + " after "
                                        + append));
        var needless = audit.query("SELECT c::text" + conflicts + " WHERE kept @> lost").rows();
        audit.require(
                needless.isEmpty() || run.mayLoseDisks(),
                ViolationCollector.LOST_WRITE,
                () -> "writers that saw each other have conflicts: " + needless);
    }
}
