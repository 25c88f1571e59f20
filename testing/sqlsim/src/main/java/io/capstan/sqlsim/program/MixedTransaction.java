package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// One random transaction that mixes writes to the new table `trial` with changes of its
/// definition, its publication and its reader's rights. Like PostgreSQL, it notes at each write
/// what a subscriber must get. [MixedCommits] compares that with a slot.
final class MixedTransaction {
    static final String READER = "trial_reader";

    private enum Step {
        INSERT,
        UPDATE,
        DELETE,
        TRUNCATE,
        CHANGE_MEMBERSHIP,
        CHANGE_PUBLISH,
        CHANGE_IDENTITY,
        CHANGE_RIGHT,
        DROP_COLUMN,
        REWRITE,
        CONVERT_KEY
    }

    private static final int ROWS = 3;
    private static final int MAX_STEPS = 6;

    /// The `value` of each `id`, in the table before the transaction.
    final SortedMap<Long, String> rowsBefore = new TreeMap<>();

    /// The same at a subscriber after it.
    final SortedMap<Long, String> expected = new TreeMap<>();

    /// The rows that it has updated or deleted while the column `tag` was in the replica identity.
    final Set<Long> identifiedByTag = new TreeSet<>();

    final List<String> statements = new ArrayList<>();

    private final SqlAttempt attempt;
    private final Randomness random;
    private final boolean isPartitioned;
    private boolean isPublished;
    private boolean publishesTruncations = true;
    private boolean isIdentityFull;
    private boolean isGranted;
    private boolean wasGranted;
    private boolean hasTag = true;
    private boolean isTruncated;

    MixedTransaction(SqlAttempt attempt) {
        this.attempt = attempt;
        random = attempt.run.random();
        isPartitioned = random.chance(0.3);
    }

    void createTable() {
        execute(
                "CREATE TABLE trial (id bigint PRIMARY KEY, value bigint, note text, tag text DEFAULT 'secret')"
                        + (isPartitioned ? " PARTITION BY RANGE (id)" : ""));
        if (isPartitioned) execute("CREATE TABLE trial_part PARTITION OF trial DEFAULT");
        execute("INSERT INTO trial SELECT generate_series(1, " + ROWS + "), 0");
        for (long id = 1; id <= ROWS; id++) rowsBefore.put(id, "0");
        expected.putAll(rowsBefore);
        execute("CREATE PUBLICATION trial WITH (publish_via_partition_root)");
        if (random.chance(0.85)) changeMembership();
        if (random.chance(0.3)) changePublish();
        if (random.nextBoolean()) changeIdentity();
        if (random.nextBoolean()) changeRight();
        wasGranted = isGranted;
    }

    /// Each transaction uses only a few kinds of steps, so that it often undoes a change.
    void run() {
        List<Step> writes = List.of(Step.INSERT, Step.UPDATE, Step.DELETE, Step.TRUNCATE);
        List<Step> changes = Stream.of(Step.values()).filter(s -> !writes.contains(s)).toList();
        List<Step> chosen = List.of(random.pick(changes), random.pick(changes), Step.DROP_COLUMN);
        statements.add("BEGIN");
        for (long left = random.between(2, MAX_STEPS); left > 0; left--)
            take(random.pick(random.chance(0.35) ? writes : chosen));
        if (!isPublished && random.chance(0.8)) changeMembership();
    }

    private void take(Step step) {
        String oneRow = " WHERE id % 100 = " + random.between(1, ROWS);
        long number = attempt.run.nextNumber();
        String value = Long.toString(number);
        switch (step) {
            case INSERT ->
                    write(
                            "INSERT INTO trial VALUES (" + 100 * number + ", " + value + ")",
                            id -> expected.put(id, value));
            case UPDATE ->
                    changeRow(
                            "UPDATE trial SET value = " + value + oneRow,
                            id -> expected.replace(id, value));
            case DELETE -> changeRow("DELETE FROM trial" + oneRow, expected::remove);
            case TRUNCATE -> truncate();
            case CHANGE_MEMBERSHIP -> changeMembership();
            case CHANGE_PUBLISH -> changePublish();
            case CHANGE_IDENTITY -> changeIdentity();
            case CHANGE_RIGHT -> changeRight();
            case DROP_COLUMN -> {
                execute("ALTER TABLE trial DROP IF EXISTS tag");
                hasTag = false;
            }
            case REWRITE -> {
                execute("ALTER TABLE trial ALTER note TYPE text USING note || ''");
                if (!isPublished && !isTruncated)
                    execute("ALTER TABLE trial ALTER value TYPE bigint USING -1");
            }
            case CONVERT_KEY -> {
                // After a truncation, a slot sends the rows as they are in the end.
                if (!isPartitioned && !isTruncated)
                    execute("ALTER TABLE trial ALTER id TYPE bigint USING id + 100");
            }
        }
    }

    private void write(String statement, Consumer<Long> atSubscriber) {
        statements.add(statement);
        List<Long> ids = attempt.execute(statement + " RETURNING id").numbers();
        if (isPublished) ids.forEach(atSubscriber);
    }

    private void changeRow(String statement, Consumer<Long> atSubscriber) {
        write(
                statement,
                atSubscriber.andThen(id -> {
                    if (isIdentityFull && hasTag) identifiedByTag.add(id);
                }));
    }

    private void truncate() {
        execute("TRUNCATE " + (isPartitioned && random.nextBoolean() ? "trial_part" : "trial"));
        isTruncated = true;
        if (isPublished && publishesTruncations) expected.clear();
    }

    private void changeMembership() {
        isPublished = !isPublished;
        execute("ALTER PUBLICATION trial " + (isPublished ? "ADD" : "DROP") + " TABLE trial");
    }

    private void changePublish() {
        publishesTruncations = !publishesTruncations;
        execute(
                "ALTER PUBLICATION trial SET (publish = 'insert, update, delete"
                        + (publishesTruncations ? ", truncate')" : "')"));
    }

    private void changeIdentity() {
        isIdentityFull = !isIdentityFull;
        String identity = " REPLICA IDENTITY " + (isIdentityFull ? "FULL" : "DEFAULT");
        execute("ALTER TABLE trial" + identity);
        if (isPartitioned) execute("ALTER TABLE trial_part" + identity);
    }

    private void changeRight() {
        isGranted = !isGranted;
        execute((isGranted ? "GRANT SELECT ON trial TO " : "REVOKE ALL ON trial FROM ") + READER);
    }

    private void execute(String statement) {
        statements.add(statement);
        attempt.execute(statement);
    }

    boolean hasDroppedTag() {
        return !hasTag;
    }

    /// Whether the reader had its right before the transaction.
    boolean wasGranted() {
        return wasGranted;
    }
}
