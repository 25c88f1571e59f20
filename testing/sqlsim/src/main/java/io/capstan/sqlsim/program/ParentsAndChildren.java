package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlState;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeSet;

/// Inserts, changes and deletes a few parents and their children, while their unique key and their
/// foreign key are dropped and added again.
///
/// Law: a constraint that a snapshot's catalog lists holds for the snapshot's rows.
public final class ParentsAndChildren implements Program {
    private static final int PARENT_KEYS = 4;
    private static final double SCHEMA_CHANGES = 0.12;
    private static final String UNIQUE_KEY =
            "ALTER TABLE parents ADD CONSTRAINT one_code UNIQUE (value)";
    private static final String FOREIGN_KEY =
            "ALTER TABLE children ADD CONSTRAINT has_parent FOREIGN KEY (value) REFERENCES parents ON UPDATE CASCADE";

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE parents (id bigint PRIMARY KEY, value bigint)",
                "CREATE TABLE children (id bigint PRIMARY KEY, value bigint)",
                UNIQUE_KEY,
                FOREIGN_KEY,
                "INSERT INTO parents VALUES (1, 1), (2, 2)");
    }

    @Override
    public void run(SqlAttempt attempt) {
        attempt.allow(SqlState.UNIQUE_VIOLATION);
        attempt.allow(SqlState.FOREIGN_KEY_VIOLATION);
        if (attempt.run.random().chance(SCHEMA_CHANGES)) changeSchema(attempt);
        else changeRows(attempt);
    }

    private static void changeRows(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        long parent = random.between(1, PARENT_KEYS);
        long other = random.between(1, PARENT_KEYS);
        attempt.begin();
        switch (random.below(6)) {
            case 0 ->
                    attempt.execute(
                            "INSERT INTO parents VALUES ($1, $2) ON CONFLICT DO NOTHING",
                            parent,
                            other);
            case 1 ->
                    attempt.execute(
                            "UPDATE parents SET id = $2, value = $2 WHERE id = $1", parent, other);
            case 2 -> {
                attempt.execute("DELETE FROM children WHERE value = $1", parent);
                attempt.pause();
                attempt.execute("DELETE FROM parents WHERE id = $1", parent);
                attempt.markOnCommit(SqlMark.PARENT_DELETED);
            }
            default -> {
                attempt.execute(
                        "INSERT INTO parents VALUES ($1, $1) ON CONFLICT DO NOTHING", parent);
                attempt.execute(
                        "INSERT INTO children VALUES ($1, $2)", attempt.run.nextNumber(), parent);
                attempt.markOnCommit(SqlMark.CHILD_INSERTED);
            }
        }
        attempt.pause();
    }

    private static void changeSchema(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        switch (random.below(4)) {
            case 0 -> attempt.execute("TRUNCATE parents CASCADE");
            case 1 ->
                    attempt.execute(
                            "ALTER TABLE "
                                    + random.pick(List.of("parents", "children"))
                                    + " ALTER value TYPE bigint USING value + 0");
            case 2 ->
                    addAgain(
                            attempt,
                            "ALTER TABLE parents DROP CONSTRAINT IF EXISTS one_code",
                            "DELETE FROM parents p WHERE EXISTS (SELECT FROM parents q WHERE q.value = p.value AND q.id < p.id)",
                            UNIQUE_KEY);
            default ->
                    addAgain(
                            attempt,
                            "ALTER TABLE children DROP CONSTRAINT IF EXISTS has_parent",
                            "DELETE FROM children WHERE value NOT IN (SELECT id FROM parents)",
                            FOREIGN_KEY
                                    + random.pick(
                                            List.of(
                                                    "",
                                                    " ON DELETE CASCADE",
                                                    " DEFERRABLE INITIALLY DEFERRED")));
        }
    }

    /// Three transactions, so that writers can break the rule just before it is validated.
    private static void addAgain(SqlAttempt attempt, String drop, String repair, String add) {
        attempt.allow(SqlState.DUPLICATE_OBJECT);
        attempt.allow(SqlState.DUPLICATE_TABLE);
        attempt.execute(drop);
        attempt.pause();
        attempt.execute(repair);
        attempt.execute(add);
        attempt.markOnCommit(SqlMark.CONSTRAINT_VALIDATED);
    }

    @Override
    public void audit(SqlAudit audit) {
        List<String> constraints =
                audit
                        .query(
                                "SELECT conname::text FROM pg_constraint WHERE conname IN ('one_code', 'has_parent')")
                        .rows()
                        .stream()
                        .map(List::getFirst)
                        .toList();
        SortedMap<Long, String> parents = audit.rows("parents");
        SortedMap<Long, String> children = audit.rows("children");
        if (constraints.contains("one_code"))
            audit.require(
                    new TreeSet<>(parents.values()).size() == parents.size(),
                    ViolationCollector.CONSTRAINT,
                    () -> "parents share a unique value: " + parents);
        if (constraints.contains("has_parent"))
            audit.require(
                    children.values().stream().map(Long::valueOf).allMatch(parents::containsKey),
                    ViolationCollector.CONSTRAINT,
                    () ->
                            "the children "
                                    + children
                                    + " refer to others than the parents "
                                    + parents);
    }
}
