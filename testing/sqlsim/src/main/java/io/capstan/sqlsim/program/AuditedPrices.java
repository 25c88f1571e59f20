package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.List;
import java.util.stream.Stream;

/// Changes prices, while a migration replaces the trigger that writes their history. Each version
/// of it marks its entries with a number of its own, and the migration marks the older ones. Two
/// more triggers count the changes, one of them at the commit and only for even ids, so that the
/// others can change on the event loop.
///
/// Laws: every committed change has one entry, the entries of a price form a chain, both counts are
/// theirs, and all entries have the same mark.
final class AuditedPrices implements Program {
    private static final int PRICES = 4;
    private static final String VERSIONS = "SELECT DISTINCT version FROM history";
    private static final String STILL_FIRED =
            "a replaced trigger has still fired: the history has the versions ";
    private static final String EVENT =
            " AFTER UPDATE ON prices FOR EACH ROW EXECUTE FUNCTION write_history";

    private final NumberedWrites changes = new NumberedWrites("change of a price");

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE prices (id bigint PRIMARY KEY, value bigint, changes bigint DEFAULT 0)",
                "INSERT INTO prices SELECT n, n FROM generate_series(1, " + PRICES + ") n",
                "CREATE TABLE history (id bigint PRIMARY KEY, value bigint, price bigint, version bigint)",
                "CREATE TABLE counts (id bigint PRIMARY KEY, value bigint)",
                "INSERT INTO counts SELECT id, 0 FROM prices",
                function("next_change", "NEW.changes := OLD.changes + 1"),
                function("count_change", "UPDATE counts SET value = value + 1 WHERE id = NEW.id"),
                function(
                        "write_history",
                        "INSERT INTO history VALUES (NEW.value, OLD.value, NEW.id, TG_ARGV[0]::bigint)"),
                "CREATE TRIGGER numbered BEFORE UPDATE ON prices FOR EACH ROW EXECUTE FUNCTION next_change()",
                "CREATE CONSTRAINT TRIGGER counted AFTER UPDATE ON prices INITIALLY DEFERRED FOR EACH ROW WHEN (NEW.id % 2 = 0) EXECUTE FUNCTION count_change()",
                "CREATE TRIGGER audited" + EVENT + "(0)");
    }

    private static String function(String name, String statement) {
        return "CREATE FUNCTION "
                + name
                + "() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN "
                + statement
                + "; RETURN NEW; END'";
    }

    @Override
    public void run(SqlAttempt attempt) {
        if (attempt.run.random().chance(0.2)) replaceTrigger(attempt);
        else change(attempt);
    }

    private void change(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        if (random.chance(0.3)) {
            setPrice(attempt, changes.add(attempt));
            return;
        }
        attempt.begin();
        if (random.chance(0.3)) {
            attempt.execute("SAVEPOINT first");
            setPrice(attempt, changes.addUndone(attempt));
            attempt.execute("ROLLBACK TO first");
            attempt.markOnCommit(ObjectPrograms.Mark.TRIGGER_UNDONE);
        }
        if (random.chance(0.3)) setAllPrices(attempt);
        else setPrice(attempt, changes.add(attempt));
        attempt.pause();
    }

    /// The trigger's inserts are then written together.
    private void setAllPrices(SqlAttempt attempt) {
        attempt.execute(
                "UPDATE prices SET value = (ARRAY"
                        + Stream.generate(() -> changes.add(attempt)).limit(PRICES).toList()
                        + ")[id]");
        attempt.markOnCommit(ObjectPrograms.Mark.TRIGGER_INSERTED_BATCH);
    }

    private static void setPrice(SqlAttempt attempt, long value) {
        long onLoop = attempt.connection().completedOnLoop();
        attempt.executeOnOneRow(
                "UPDATE prices SET value = $1 WHERE id = $2",
                value,
                attempt.run.random().between(1, PRICES));
        attempt.markOnCommit(ObjectPrograms.Mark.TRIGGER_FIRED);
        if (attempt.connection().completedOnLoop() > onLoop)
            attempt.markOnCommit(ObjectPrograms.Mark.TRIGGER_RAN_ON_LOOP);
    }

    /// Like an application that backfills what the old trigger has not done, it relies on seeing
    /// all of the old trigger's entries.
    private static void replaceTrigger(SqlAttempt attempt) {
        long version = attempt.run.nextNumber();
        attempt.execute("BEGIN ISOLATION LEVEL READ COMMITTED");
        boolean drops = attempt.run.random().nextBoolean();
        if (drops) attempt.execute("DROP TRIGGER audited ON prices");
        attempt.execute(
                "CREATE "
                        + (drops ? "" : "OR REPLACE ")
                        + "TRIGGER audited"
                        + EVENT
                        + "("
                        + version
                        + ")");
        // Otherwise the update would hide what the last replacement has missed.
        List<Long> versions = attempt.execute(VERSIONS).numbers();
        attempt.onCommit(() ->
                attempt.run.requireConstraint(versions.size() <= 1, () -> STILL_FIRED + versions));
        attempt.execute("UPDATE history SET version = $1", version);
        attempt.pause();
        attempt.markOnCommit(ObjectPrograms.Mark.TRIGGER_REPLACED);
    }

    @Override
    public void audit(SqlAudit audit) {
        changes.check(audit, audit.rows("history").keySet());
        requireNone(
                audit,
                "prices whose history is no chain from their first value to their present one",
                """
                SELECT id, value FROM (SELECT id, value FROM prices UNION ALL SELECT price, value FROM history) ends
                EXCEPT ALL SELECT * FROM (SELECT id, id FROM prices UNION ALL SELECT price, id FROM history) starts\
                """);
        requireNone(
                audit,
                "prices whose changes were miscounted",
                """
                SELECT * FROM prices JOIN counts USING (id)
                WHERE (id % 2 = 0 AND changes <> counts.value) OR changes <> (SELECT count(*) FROM history WHERE price = prices.id)\
                """);
        List<Long> versions = audit.query(VERSIONS).numbers();
        audit.require(
                versions.size() <= 1, ViolationCollector.CONSTRAINT, () -> STILL_FIRED + versions);
    }

    private static void requireNone(SqlAudit audit, String what, String query) {
        List<List<String>> found = audit.query(query).rows();
        audit.require(
                found.isEmpty(),
                ViolationCollector.LOST_WRITE,
                () -> "there are " + what + ": " + found);
    }
}
