package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Takes values from a sequence in all the ways there are, while its cache and its table change.
///
/// Law: no client gets a value that any client got before, even in a transaction that failed. As in
/// PostgreSQL, only the values after an ALTER SEQUENCE are rolled back with it.
public final class SequenceValues implements Program {
    private static final double SCHEMA_CHANGES = 0.1;

    private final Set<Long> taken = new TreeSet<>();
    private final NumberedWrites tickets = new NumberedWrites("ticket");

    @Override
    public List<String> schema() {
        return List.of("CREATE TABLE tickets (id bigserial PRIMARY KEY, value bigint UNIQUE)");
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        boolean inBlock = random.nextBoolean();
        if (inBlock) attempt.begin();
        if (inBlock && random.chance(0.3)) attempt.rollBackAtEnd();
        boolean altersSequence = false;
        if (random.chance(SCHEMA_CHANGES)) {
            String change =
                    random.pick(
                            List.of(
                                    "ALTER SEQUENCE tickets_id_seq CACHE " + random.between(1, 5),
                                    "ALTER SEQUENCE tickets_id_seq INCREMENT "
                                            + random.between(1, 3),
                                    "ALTER TABLE tickets ALTER value TYPE bigint USING value + 0"));
            attempt.execute(change);
            altersSequence = change.startsWith("ALTER SEQUENCE");
            if (!inBlock) return;
        }
        SqlConnection.Answer values =
                random.nextBoolean()
                        ? attempt.execute(
                                "INSERT INTO tickets (value) VALUES ($1) RETURNING id",
                                tickets.add(attempt))
                        : attempt.execute(
                                "SELECT nextval('tickets_id_seq') FROM generate_series(1, $1)",
                                random.between(1, 4));
        if (altersSequence) attempt.onCommit(() -> take(values, attempt));
        else take(values, attempt);
        if (inBlock) attempt.pause();
        attempt.markOnCommit(SqlMark.SEQUENCE_USED);
    }

    private void take(SqlConnection.Answer values, SqlAttempt attempt) {
        for (long value : values.numbers())
            if (!taken.add(value))
                attempt.run.report(
                        ViolationCollector.SEQUENCE,
                        "session "
                                + attempt.connection().number()
                                + " got "
                                + value
                                + " from a sequence that had given it out before");
    }

    @Override
    public void audit(SqlAudit audit) {
        tickets.check(audit, audit.rows("tickets").values().stream().map(Long::valueOf).toList());
    }
}
