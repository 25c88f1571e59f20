package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A tenant's UPDATE in batches fails halfway. Its role may be renamed and replaced. Then several
/// roles and tenants repeat the statement, with and without the run's name, and its owner finishes
/// it.
///
/// Laws
/// 1. Without the name everybody is refused, and with it all but the owner with its settings.
/// 2. Only the owner and administrators see the run, and only these how many rows it has read.
/// 3. In the end it has changed each row of its tenant once, and no other.
final class RepeatedBatches {
    static final List<String> SCHEMA =
            List.of(
                    "CREATE TABLE shares (id bigint PRIMARY KEY, value text)",
                    "INSERT INTO shares SELECT generate_series(1, 8), ''",
                    "GRANT USAGE ON SCHEMA public TO PUBLIC",
                    "GRANT SELECT, UPDATE ON shares TO PUBLIC",
                    "ALTER TABLE shares ENABLE ROW LEVEL SECURITY",
                    "CREATE POLICY own ON shares USING (id % 2 = current_setting('app.tenant')::int)");

    private static final String ADMINISTRATOR = "NONE";
    private static final int TENANT = 1;

    /// The statement fails at the row that `application_name` names, which no run remembers.
    private static final int FAILING_ROW = 7;

    private final SqlRun run;
    private final SqlConnection sql;
    private final long number;
    private final String update;
    private String owner;

    private RepeatedBatches(SqlRun run, SqlConnection sql) {
        this.run = run;
        this.sql = sql;
        number = run.nextNumber();
        owner = "tenant" + number;
        update =
                "UPDATE shares SET value = value || ' "
                        + number
                        + "' || left('', 1 / (id::int - current_setting('application_name')::int))";
    }

    /// It uses a session of its own, since a failure would leave its role and settings behind.
    static void run(SqlAttempt attempt) {
        SqlConnection sql = attempt.run.connect(attempt.connection().process(), "capstan");
        try {
            new RepeatedBatches(attempt.run, sql).play();
        } finally {
            if (sql.process().isAlive()) sql.close();
        }
    }

    private void play() {
        Randomness random = run.random();
        String name = interrupt(random.nextBoolean() ? "" : "job" + number);
        List<String> roles = new ArrayList<>(List.of(ADMINISTRATOR, "pg_monitor", owner));
        if (random.nextBoolean()) {
            replaceOwner();
            roles.add(owner);
        }
        for (int i = 0; i < 3; i++)
            repeat(random.pick(roles), random.below(2), random.nextBoolean() ? name : "");
        become(owner, TENANT, name);
        sql.execute(update);
        sql.execute("RESET ROLE");
        String marked = " FROM shares, string_to_table(value, ' ') mark WHERE mark = '" + number;
        List<Long> changed = sql.execute("SELECT id" + marked + "' ORDER BY id").numbers();
        require(changed.equals(List.of(1L, 3L, 5L, 7L)), "has changed the rows " + changed);
        run.mark(BatchedUpdates.Mark.BATCH_RUN_REPEATED_BY_OTHERS);
    }

    /// Returns the name of the run.
    private String interrupt(String name) {
        sql.execute("CREATE ROLE " + owner);
        sql.execute("SET capstan.batch_rows = " + run.random().between(1, 4));
        sql.execute("SET application_name = '" + FAILING_ROW + "'");
        become(owner, TENANT, name);
        requireFailure(SqlState.DIVISION_BY_ZERO, "its owner");
        sql.execute("SET application_name = '0'");
        return shown("name").orElseThrow();
    }

    private void replaceOwner() {
        String former = owner;
        owner = "renamed" + number;
        sql.execute("RESET ROLE");
        sql.execute("ALTER ROLE " + former + " RENAME TO " + owner);
        sql.execute("CREATE ROLE " + former);
    }

    private void repeat(String role, int tenant, String name) {
        become(role, tenant, name);
        boolean isAdministrator = role.equals(ADMINISTRATOR);
        boolean maySee = isAdministrator || role.equals(owner);
        Optional<String> counts = shown("coalesce(rows_read, batches) IS NOT NULL");
        require(
                counts.equals(Optional.of(Boolean.toString(isAdministrator)).filter(_ -> maySee)),
                "is shown to " + role + " as " + counts);
        if (name.isEmpty()) requireFailure(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, role);
        else if (!maySee) requireFailure(SqlState.INSUFFICIENT_PRIVILEGE, role);
        else if (isAdministrator || tenant != TENANT)
            requireFailure(SqlState.DUPLICATE_OBJECT, role);
    }

    private void become(String role, int tenant, String name) {
        sql.execute("SET ROLE " + role);
        sql.execute("SET app.tenant = " + tenant);
        sql.execute("SET capstan.batch_name = '" + name + "'");
    }

    private Optional<String> shown(String expression) {
        String ofUpdate = " FROM capstan_batch_runs WHERE query LIKE '%'' " + number + "''%'";
        return sql.execute("SELECT " + expression + ofUpdate).rows().stream()
                .map(List::getFirst)
                .findFirst();
    }

    private void requireFailure(SqlState state, String who) {
        try {
            sql.execute(update);
            require(false, "has let " + who + " run its statement");
        } catch (SqlException failure) {
            if (failure.state() != state) throw failure;
        }
    }

    private void require(boolean holds, String fault) {
        if (!holds) run.report(ViolationCollector.ISOLATION, "the run of " + owner + " " + fault);
    }
}
