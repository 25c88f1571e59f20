package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.core.random.Randomness;
import io.capstan.sql.error.SqlState;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Inserts and moves the available children of a few parents, while these are deleted. Some come
/// back, but most are followed by one with another key, so that an orphan stays one.
///
/// Laws at rest
/// 1. Every child has its parent.
/// 2. Without a lost disk or a restore, no sweep has met an orphan of a consistent parent.
/// 3. Without a lost disk, a child is gone only if it was deleted, or a parent from which deletions
///    cascade.
public final class Families implements ConstraintProgram {
    private record Key(String child, String column, String parent, boolean cascades) {}

    private static final Key RESTRICT = new Key("children", "kept_by", "parents", false);
    private static final List<Key> KEYS =
            List.of(
                    RESTRICT,
                    new Key("children", "owned_by", "parents", true),
                    new Key("children", "lent_by", "parents", false),
                    new Key("files", "folder", "folders", true));

    private record Child(long id, Key key, Effect insert, List<Long> parents) {}

    private final SqlRun run;

    /// For each key, the ids of its two present parents.
    private final List<List<Long>> parentIds = new ArrayList<>();

    private final List<Child> children = new ArrayList<>();

    /// Parents and children, also if the outcome is unknown.
    private final Set<Long> deleted = new TreeSet<>();

    private boolean wasRestored;

    public Families(SqlRun run) {
        this.run = run;
        for (long id = 0; id < KEYS.size(); id++)
            parentIds.add(new ArrayList<>(List.of(id, id + KEYS.size())));
    }

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE parents (id bigint PRIMARY KEY)"
                        + (run.random().chance(0.3) ? " WITH (shards = 2)" : ""),
                "CREATE TABLE children (id bigint PRIMARY KEY, kept_by bigint REFERENCES parents ON DELETE RESTRICT,"
                        + " owned_by bigint REFERENCES parents ON DELETE CASCADE, lent_by bigint REFERENCES parents ON DELETE SET NULL) WITH ("
                        + options()
                        + ")",
                "CREATE TABLE folders (id bigint PRIMARY KEY) WITH (" + AVAILABLE + "1)",
                "CREATE TABLE files (id bigint PRIMARY KEY, folder bigint REFERENCES folders ON DELETE CASCADE) WITH ("
                        + AVAILABLE
                        + "1)",
                "INSERT INTO parents SELECT generate_series(0, 7)",
                "INSERT INTO folders TABLE parents");
    }

    @Override
    public List<String> tables() {
        return List.of("children", "folders", "files");
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = run.random();
        int turn = run.hotIndex(KEYS.size());
        Key key = KEYS.get(turn);
        List<Long> ids = parentIds.get(turn);
        int place = random.chance(0.8) ? 0 : 1;
        long parent = ids.get(place);
        if (random.chance(0.25)) {
            long next = random.chance(0.25) ? parent : run.nextNumber();
            attempt.onOutcome(outcome -> {
                if (outcome != OperationOutcome.FAIL) ids.set(place, next);
            });
            replaceParent(attempt, key, parent, next);
        } else if (random.chance(0.05)) insertParent(attempt, key, parent);
        else writeChild(attempt, key, parent);
    }

    private static void insertParent(SqlAttempt attempt, Key key, long id) {
        attempt.execute("INSERT INTO " + key.parent + " VALUES ($1) ON CONFLICT DO NOTHING", id);
    }

    private void replaceParent(SqlAttempt attempt, Key key, long id, long next) {
        attempt.begin();
        if (key.equals(RESTRICT)) attempt.allow(SqlState.FOREIGN_KEY_VIOLATION);
        if (run.random().chance(key.equals(RESTRICT) ? 0.8 : 0.1))
            delete(attempt, key.child, key.column, id);
        delete(attempt, key.parent, "id", id);
        insertParent(attempt, key, next);
        if (run.random().chance(0.2)) insertChild(attempt, key, next);
        attempt.pause();
        if (run.random().chance(0.1)) attempt.rollBackAtEnd();
        attempt.markOnCommit(Mark.PARENT_REMOVED);
    }

    private void delete(SqlAttempt attempt, String table, String column, long value) {
        List<Long> ids =
                attempt.execute(
                                "DELETE FROM " + table + " WHERE " + column + " = $1 RETURNING id",
                                value)
                        .numbers();
        attempt.onOutcome(outcome -> {
            if (outcome != OperationOutcome.FAIL) deleted.addAll(ids);
        });
    }

    private void writeChild(SqlAttempt attempt, Key key, long parent) {
        Randomness random = run.random();
        if (random.chance(0.7)) attempt.begin();
        // Most never move, since that would mend an orphan.
        List<Child> latest =
                children.reversed().stream()
                        .filter(child ->
                                child.key.equals(key)
                                        && child.id % 3 == 0
                                        && child.insert.isPossible())
                        .limit(2)
                        .toList();
        if (latest.isEmpty() || random.chance(0.7)) insertChild(attempt, key, parent);
        else move(attempt, random.pick(latest), parent);
        if (attempt.connection().isInBlock() && random.chance(0.3))
            insertParent(attempt, RESTRICT, run.nextNumber());
        attempt.markOnCommit(Mark.CHILD_WRITTEN);
        if (!attempt.connection().isInBlock()) return;
        // A whole deletion of the parent fits in.
        if (random.chance(0.4)) attempt.connection().process().sleep(random.between(400, 1_200));
        attempt.commitSlowly();
    }

    private void insertChild(SqlAttempt attempt, Key key, long parent) {
        long id = run.nextNumber();
        children.add(new Child(id, key, Effect.of(attempt, id), new ArrayList<>(List.of(parent))));
        attempt.allow(SqlState.FOREIGN_KEY_VIOLATION);
        attempt.execute(
                "INSERT INTO " + key.child + " (id, " + key.column + ") VALUES ($1, $2)",
                id,
                parent);
    }

    private static void move(SqlAttempt attempt, Child child, long parent) {
        child.parents.add(parent);
        attempt.allow(SqlState.FOREIGN_KEY_VIOLATION);
        attempt.execute(
                "UPDATE " + child.key.child + " SET " + child.key.column + " = $2 WHERE id = $1",
                child.id,
                parent);
    }

    @Override
    public void restored(SqlConnection connection) {
        wasRestored = true;
        children.clear();
    }

    @Override
    public void checkAtRest(SqlConnection connection) {
        for (Key key : KEYS) {
            var orphans =
                    connection
                            .execute(
                                    "SELECT * FROM "
                                            + key.child
                                            + " WHERE "
                                            + key.column
                                            + " IS NOT NULL AND "
                                            + key.column
                                            + " NOT IN (TABLE "
                                            + key.parent
                                            + ")")
                            .rows();
            run.requireConstraint(
                    orphans.isEmpty(), () -> key.child + " has the orphans " + orphans);
        }
        if (!ConstraintProgram.conflicts(connection, "files", "orphaned").isEmpty())
            run.mark(Mark.ORPHAN_REMOVED);
        if (run.mayHaveLostDisk()) return;
        var removed = ConstraintProgram.conflicts(connection, "children", "orphaned");
        run.requireConstraint(
                removed.isEmpty() || wasRestored,
                () -> "children of consistent parents were orphans: " + removed);
        List<Long> present =
                connection
                        .execute("SELECT id FROM children UNION ALL SELECT id FROM files")
                        .numbers();
        for (Child child : children)
            run.requireConstraint(
                    present.contains(child.id) ? child.insert.isPossible() : mayBeAbsent(child),
                    () -> child + (present.contains(child.id) ? " was refused" : " has vanished"));
    }

    private boolean mayBeAbsent(Child child) {
        return !child.insert.isAcknowledged()
                || deleted.contains(child.id)
                || (child.key.cascades && child.parents.stream().anyMatch(deleted::contains));
    }
}
