package io.capstan.sqlsim.program;

import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlState;
import java.util.List;

/// One session after another begins a new era, and changes the policies of row-level security to
/// it. Sessions on other nodes, which are no superusers, read the era and insert rows.
///
/// Laws
/// 1. No row of an era commits if its statement began after the next era was acknowledged.
/// 2. A reader sees exactly the row of the era, so rows and policies are those of one snapshot, and
///    its cast never meets the hidden row.
final class Permits implements Program {
    /// A predefined role, because a role of the cluster would outlast a restore.
    private static final String CLERK = "pg_monitor";

    private long acknowledgedEra;

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE eras (id bigint PRIMARY KEY, era bigint, note text)",
                "INSERT INTO eras VALUES (1, 0, '1'), (2, -1, 'hidden')",
                "CREATE TABLE permits (id bigint PRIMARY KEY, era bigint)",
                "GRANT USAGE ON SCHEMA public TO " + CLERK,
                "GRANT SELECT, INSERT ON eras, permits TO " + CLERK,
                "ALTER TABLE eras ENABLE ROW LEVEL SECURITY",
                "ALTER TABLE permits ENABLE ROW LEVEL SECURITY",
                "CREATE POLICY present ON eras USING (era = 0)",
                "CREATE POLICY present ON permits WITH CHECK (era = 0)");
    }

    @Override
    public void run(SqlAttempt attempt) {
        attempt.begin();
        if (attempt.run.random().chance(0.25)) {
            beginEra(attempt);
            return;
        }
        attempt.execute("SET LOCAL ROLE " + CLERK);
        if (attempt.run.random().chance(0.3)) read(attempt);
        else insert(attempt);
    }

    private void beginEra(SqlAttempt attempt) {
        long era =
                attempt.executeOnOneRow("UPDATE eras SET era = era + 1 WHERE id = 1 RETURNING era")
                        .numbers()
                        .getFirst();
        attempt.execute("ALTER POLICY present ON eras USING (era = " + era + ")");
        attempt.execute("ALTER POLICY present ON permits WITH CHECK (era = " + era + ")");
        attempt.onCommit(() -> acknowledgedEra = Math.max(acknowledgedEra, era));
        attempt.markOnCommit(ObjectPrograms.Mark.POLICY_CHANGED);
    }

    private static void read(SqlAttempt attempt) {
        attempt.executeOnOneRow("SELECT era FROM eras WHERE note::bigint > 0");
    }

    private void insert(SqlAttempt attempt) {
        long known = acknowledgedEra;
        long era = known - attempt.run.random().below(2);
        attempt.allow(SqlState.INSUFFICIENT_PRIVILEGE);
        attempt.execute("INSERT INTO permits VALUES ($1, $2)", attempt.run.nextNumber(), era);
        attempt.markOnCommit(ObjectPrograms.Mark.POLICY_PASSED);
        if (era < known)
            attempt.onCommit(() ->
                    attempt.run.report(
                            ViolationCollector.CONSTRAINT,
                            "session "
                                    + attempt.connection().number()
                                    + " has inserted a row of era "
                                    + era
                                    + " in era "
                                    + known));
    }

    @Override
    public void audit(SqlAudit audit) {}
}
