package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.core.random.Randomness;
import io.capstan.sql.error.SqlState;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Inserts and moves the available children of a few parents, while these are deleted. Some come
/// back, but most are followed by one with another key, so that an orphan stays one.
///
/// Laws at rest
/// 1. Every child has its parent.
/// 2. Without a lost disk or a restore, no sweep has met an orphan of a consistent parent.
/// 3. Without a lost disk, a child is gone only if it was deleted, or a parent from which deletions
///    cascade.
/// 4. Without a lost disk, no sweep has deleted a file that had moved at most once, if its first
///    folder still exists, or the one to which that folder's deletion has moved it.
public final class Families implements ConstraintProgram {
    private record Key(String child, String column, String parent, boolean cascades) {}

    private static final Key RESTRICT = new Key("children", "kept_by", "parents", false);
    private static final Key NO_ACTION = new Key("files", "pinned_in", "folders", false);
    private static final Key FOLDER = new Key("files", "folder", "folders", true);
    private static final List<Key> KEYS =
            List.of(
                    RESTRICT,
                    new Key("children", "owned_by", "parents", true),
                    new Key("children", "lent_by", "parents", false),
                    FOLDER,
                    NO_ACTION,
                    new Key("files", "seen_in", "folders", false));

    private record Child(long id, Key key, Effect insert, List<Long> parents) {}

    private final SqlRun run;

    /// For each key, the ids of its two present parents.
    private final List<List<Long>> parentIds = new ArrayList<>();

    private final List<Child> children = new ArrayList<>();

    /// Parents and children, also if the outcome is unknown.
    private final Set<Long> deleted = new TreeSet<>();

    /// How many transactions have begun to delete each parent.
    private final Map<Long, Integer> deletions = new TreeMap<>();

    /// The files that such a transaction has moved away, with their new folders.
    private final Map<Long, Long> rescued = new TreeMap<>();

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
                "CREATE TABLE files (id bigint PRIMARY KEY, folder bigint REFERENCES folders ON DELETE CASCADE,"
                        + " pinned_in bigint REFERENCES folders, seen_in bigint REFERENCES folders ON DELETE SET NULL) WITH ("
                        + AVAILABLE
                        + "1)",
                "INSERT INTO parents SELECT generate_series(0, " + (2 * KEYS.size() - 1) + ")",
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
        deletions.merge(id, 1, Integer::sum);
        boolean restricts = key.equals(RESTRICT) || key.equals(NO_ACTION);
        if (restricts) attempt.allow(SqlState.FOREIGN_KEY_VIOLATION);
        if (run.random().chance(restricts ? 0.8 : 0.1)) delete(attempt, key.child, key.column, id);
        else if (key.equals(FOLDER) && run.random().chance(0.5)) rescueFiles(attempt, id);
        delete(attempt, key.parent, "id", id);
        insertParent(attempt, key, next);
        if (run.random().chance(0.2)) insertChild(attempt, key, next);
        attempt.pause();
        if (run.random().chance(0.1)) attempt.rollBackAtEnd();
        attempt.markOnCommit(Mark.PARENT_REMOVED);
    }

    private void rescueFiles(SqlAttempt attempt, long folder) {
        long other = parentIds.get(KEYS.indexOf(FOLDER)).getLast();
        if (other == folder) return;
        attempt.allow(SqlState.FOREIGN_KEY_VIOLATION);
        List<Long> ids =
                attempt.execute(
                                "UPDATE files SET folder = $2 WHERE folder = $1 RETURNING id",
                                folder,
                                other)
                        .numbers();
        for (Child child : children) if (ids.contains(child.id)) child.parents.add(other);
        attempt.onOutcome(outcome -> {
            if (outcome == OperationOutcome.OK) ids.forEach(id -> rescued.put(id, other));
        });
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
        if (key.equals(FOLDER) && random.chance(0.3))
            attempt.execute("UPDATE files SET folder = $1 WHERE folder = $1", parent);
        else if (latest.isEmpty() || random.chance(0.7)) insertChild(attempt, key, parent);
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
        var mended = ConstraintProgram.conflicts(connection, "files", "orphaned");
        if (!mended.isEmpty()) run.mark(Mark.ORPHAN_REMOVED);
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
        for (Child child : children)
            run.requireConstraint(
                    present.contains(child.id)
                            || deleted.contains(child.id)
                            || !mended.contains(List.of("(" + child.id + ")"))
                            || !hasPlaceToReturn(child),
                    () -> "a sweep has deleted " + child + ", which had a folder to return to");
    }

    /// A second deletion may have made the file an orphan before the rescue.
    private boolean hasPlaceToReturn(Child child) {
        if (!child.key.equals(FOLDER) || child.parents.size() != 2) return false;
        Long refuge = rescued.get(child.id);
        return !deletions.containsKey(child.parents.getFirst())
                || (refuge != null
                        && !deletions.containsKey(refuge)
                        && deletions.getOrDefault(child.parents.getFirst(), 0) == 1);
    }

    private boolean mayBeAbsent(Child child) {
        return !child.insert.isAcknowledged()
                || deleted.contains(child.id)
                || (child.key.cascades && child.parents.stream().anyMatch(deleted::contains));
    }
}
