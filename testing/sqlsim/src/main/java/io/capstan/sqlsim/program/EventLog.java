package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import java.util.List;

/// Inserts into a table without a unique key, which needs no read, while the table is rewritten and
/// indexed.
///
/// Law: an acknowledged event is in the table and in its index, once.
public final class EventLog implements Program {
    private static final double SCHEMA_CHANGES = 0.15;

    private final NumberedWrites events = new NumberedWrites("event");

    @Override
    public List<String> schema() {
        return List.of("CREATE TABLE events (id bigint, value bigint)");
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        if (random.chance(SCHEMA_CHANGES)) {
            attempt.execute(
                    random.pick(
                            List.of(
                                    "ALTER TABLE events ALTER value TYPE bigint USING value + 0",
                                    "CREATE INDEX IF NOT EXISTS events_value ON events (value)",
                                    "DROP INDEX IF EXISTS events_value")));
            return;
        }
        if (random.chance(0.25)) attempt.begin();
        attempt.execute("INSERT INTO events VALUES ($1, 0)", events.add(attempt));
        attempt.markOnCommit(SqlMark.EVENT_LOGGED);
    }

    @Override
    public void audit(SqlAudit audit) {
        events.check(audit, audit.rows("events").keySet());
    }
}
