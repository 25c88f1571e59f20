package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Writes only through functions and a trigger, whose tables are migrated meanwhile. The calling
/// statement names none of these tables, so it cannot notice their change by itself.
///
/// Law: each committed visit is recorded, and counted once.
final class CountedVisits implements Program {
    private static final MigratedTable VISITS = new MigratedTable("visits", "text");
    private static final MigratedTable TOTALS = new MigratedTable("totals", "bigint");
    private static final List<String> ROUTINES =
            List.of(
                    "CREATE FUNCTION count_visit(n bigint) RETURNS void LANGUAGE sql AS 'UPDATE totals SET value = value + 1 WHERE id = n % 3'",
                    "CREATE FUNCTION visit(n bigint) RETURNS int LANGUAGE plpgsql AS $$BEGIN INSERT INTO visits (id, value) VALUES (n, '1'); PERFORM count_visit(n); RETURN 1; END$$",
                    "CREATE FUNCTION on_arrival() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN PERFORM visit(NEW.id); RETURN NEW; END$$",
                    "CREATE TABLE arrivals (id bigint PRIMARY KEY)",
                    "CREATE TRIGGER arrived AFTER INSERT ON arrivals FOR EACH ROW EXECUTE FUNCTION on_arrival()");

    private final NumberedWrites visits = new NumberedWrites("visit");

    @Override
    public List<String> schema() {
        return Stream.of(
                        VISITS.schema("SELECT 0, '' WHERE false"),
                        TOTALS.schema("SELECT generate_series(0, 2), 0"),
                        ROUTINES)
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public List<MigratedTable> migratedTables() {
        return List.of(VISITS, TOTALS);
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        if (random.nextBoolean()) attempt.begin();
        attempt.pause();
        attempt.execute(
                random.pick(List.of("SELECT visit($1)", "INSERT INTO arrivals VALUES ($1)")),
                visits.add(attempt));
        attempt.markOnCommit(ObjectPrograms.Mark.ROUTINE_WROTE);
    }

    @Override
    public void audit(SqlAudit audit) {
        Set<Long> recorded = audit.rows(VISITS.name()).keySet();
        visits.check(audit, recorded);
        long counted = audit.rows(TOTALS.name()).values().stream().mapToLong(Long::parseLong).sum();
        audit.require(
                counted == recorded.size(),
                ViolationCollector.LOST_WRITE,
                () -> counted + " visits are counted, but these are recorded: " + recorded);
    }
}
