package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Blocks vote for rows of two available tables: they add one to a counter, and their number to a
/// set. Some also insert into a table with isolation, and some lose their node during COMMIT.
///
/// Laws, once the faults have healed
/// 1. A block's number is in all its places or in none: in all if it was acknowledged, in none if
///    it was refused.
/// 2. Each counter is the size of its set. So an acknowledged increment counts once, and an unknown
///    one at most once.
public final class Votes implements Program {
    /// What a run should have met.
    public enum Mark implements CoverageMark {
        BATCH_COMMITTED,
        MIXED_BLOCK_COMMITTED,
        KILLED_AT_COMMIT,
        UNKNOWN_BLOCK_TOOK_EFFECT,
        MERGED_INDEX_READ
    }

    private static final List<String> TABLES = List.of("posts", "photos");
    private static final String BALLOTS = "ballots";
    private static final int ROWS = 4;

    private record Block(Set<String> places, OperationOutcome outcome) {}

    private final SqlRun run;
    private final Map<Long, Block> blocks = new TreeMap<>();

    public Votes(SqlRun run) {
        this.run = run;
    }

    @Override
    public List<String> schema() {
        String columns =
                " (id bigint PRIMARY KEY, likes bigint, voters bigint[]) WITH (counters = likes, sets = voters, replication =  ";

        return List.of(
                "CREATE TABLE posts" + columns + run.availableReplication() + ", shards = 2)",
                "CREATE TABLE photos" + columns + "quorum, shards = 1)",
                "CREATE TABLE ballots (id bigint PRIMARY KEY)");
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = run.random();
        long number = run.nextNumber();
        Set<String> places = new TreeSet<>();
        attempt.onOutcome(outcome -> blocks.put(number, new Block(places, outcome)));
        if (run.isReadCommitted() && random.chance(0.2)) {
            vote(attempt, number, places);
            return;
        }
        attempt.execute("BEGIN ISOLATION LEVEL READ COMMITTED");
        for (int left = 1 + random.below(3); left > 0; left--) vote(attempt, number, places);
        if (random.chance(0.2)) {
            attempt.execute("SAVEPOINT s");
            vote(attempt, number, new TreeSet<>(places));
            attempt.execute("ROLLBACK TO s");
        }
        if (random.chance(0.3) && places.add(BALLOTS))
            attempt.execute("INSERT INTO ballots VALUES ($1)", number);
        if (places.size() > 1)
            attempt.markOnCommit(
                    places.contains(BALLOTS) ? Mark.MIXED_BLOCK_COMMITTED : Mark.BATCH_COMMITTED);
        attempt.pause();
        if (random.chance(0.05)) attempt.rollBackAtEnd();
        else if (random.chance(0.2))
            run.killSoon(
                    attempt.connection().process(),
                    () -> !blocks.containsKey(number),
                    Mark.KILLED_AT_COMMIT);
    }

    private void vote(SqlAttempt attempt, long number, Set<String> places) {
        String table = run.random().pick(TABLES);
        long id = run.random().below(ROWS);
        if (places.add(table + " " + id))
            attempt.execute(
                    "INSERT INTO "
                            + table
                            + " AS t VALUES ($1, 1, ARRAY[$2::bigint]) ON CONFLICT (id) DO UPDATE SET likes = t.likes + 1, voters = t.voters || excluded.voters",
                    id,
                    number);
    }

    @Override
    public void audit(SqlAudit audit) {
        placesOfNumbers(audit)
                .forEach((number, found) -> {
                    Block block = blocks.get(number);
                    audit.require(
                            block == null
                                    || (block.outcome != OperationOutcome.FAIL
                                            && block.places.containsAll(found)),
                            ViolationCollector.LOST_WRITE,
                            () -> number + " is in " + found + " after " + block);
                });
    }

    @Override
    public void auditHealed(SqlAudit audit) {
        Map<Long, Set<String>> present = placesOfNumbers(audit);
        blocks.forEach((number, block) -> {
            Set<String> found = present.getOrDefault(number, Set.of());
            audit.require(
                    found.isEmpty()
                            ? block.outcome != OperationOutcome.OK
                            : found.equals(block.places),
                    ViolationCollector.LOST_WRITE,
                    () -> number + " is in " + found + " after " + block);
            if (block.outcome == OperationOutcome.INFO && !found.isEmpty())
                run.mark(Mark.UNKNOWN_BLOCK_TOOK_EFFECT);
        });
        for (String table : TABLES) {
            var wrong =
                    audit.query(
                                    "SELECT t::text FROM "
                                            + table
                                            + " t WHERE likes IS DISTINCT FROM cardinality(voters)")
                            .rows();
            audit.require(
                    wrong.isEmpty(),
                    ViolationCollector.LOST_WRITE,
                    () -> table + " has miscounted: " + wrong);
        }
    }

    private static Map<Long, Set<String>> placesOfNumbers(SqlAudit audit) {
        String query =
                "SELECT id, 'ballots' FROM ballots"
                        + TABLES.stream()
                                .map(table ->
                                        " UNION ALL SELECT unnest(voters), '"
                                                + table
                                                + " ' || id FROM "
                                                + table)
                                .collect(Collectors.joining());
        Map<Long, Set<String>> places = new TreeMap<>();
        for (List<String> row : audit.query(query).rows())
            places.computeIfAbsent(Long.valueOf(row.getFirst()), _ -> new TreeSet<>())
                    .add(row.getLast());
        return places;
    }
}
