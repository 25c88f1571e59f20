package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Looks rows up by their indexes while they change, and inserts rows with given and generated
/// keys. Each team has two members with the same score. After a split, only one lies in the shard
/// of the indexes.
///
/// Laws
/// 1. A lookup shows every commit that was acknowledged before it began, and no part of one.
/// 2. Of the inserts with one unique key, at most one succeeds.
/// 3. A generated key is new, and above all that were given out before it was asked for.
public final class Members implements Program {
    /// What a campaign of it must have done at least once.
    public enum Mark implements CoverageMark {
        LOOKUP_ON_LOOP,
        INSERT_ON_LOOP,
        DUPLICATE_REFUSED,
        KEY_FROM_RESERVE
    }

    private static final int TEAMS = 2;
    private static final long SECOND_MEMBER = 1_000;
    private static final int STATEMENTS_PER_SESSION = 5;

    /// Enough for a sequence to be logged ahead. Until then a session generates more keys.
    private static final int FIRST_KEYS = 140;

    private static final int FIRST_KEYS_PER_SESSION = 25;

    /// With slow links, all first keys would take longer than creating the tables may.
    private static final int KEYS_WITH_SCHEMA = 40;

    private static final List<String> LOOKUPS =
            List.of(
                    "SELECT score FROM members WHERE id = $1 + 1000",
                    "SELECT score FROM members WHERE team = $1",
                    "SELECT score FROM members WHERE badge = $1 + 1000",
                    "SELECT score FROM members WHERE badge IN ($1, $1 + 1000)",
                    "SELECT score FROM members WHERE id >= $1 + 1000 ORDER BY id LIMIT 1");

    private final long[] scores = new long[TEAMS];
    private final Set<Long> claimed = new TreeSet<>();
    private final TreeSet<Long> keys = new TreeSet<>(List.of(0L));
    private final NumberedWrites claims = new NumberedWrites("claim");
    private boolean hasSplit;

    @Override
    public List<String> schema() {
        List<String> schema =
                new ArrayList<>(
                        List.of(
                                "CREATE TABLE members (id bigint PRIMARY KEY, badge bigint UNIQUE, team bigint, score int)",
                                "CREATE INDEX ON members (team)",
                                "INSERT INTO members SELECT i, i, i % 1000, 0 FROM unnest(ARRAY[0, 1, 1000, 1001]) i",
                                "CREATE TABLE claims (id bigint PRIMARY KEY, name bigint UNIQUE, value bigint)",
                                "CREATE TABLE passes (id bigserial PRIMARY KEY, code uuid UNIQUE DEFAULT gen_random_uuid())"));
        schema.addAll(Collections.nCopies(KEYS_WITH_SCHEMA, "SELECT nextval('passes_id_seq')"));
        return schema;
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        if (attempt.run.reshards() && !hasSplit) {
            hasSplit = true;
            attempt.execute("ALTER TABLE members SPLIT AT VALUES (" + SECOND_MEMBER + ")");
        }
        int kind = random.below(5);
        if (kind == 0) claim(attempt);
        else if (kind == 1) generateKeys(attempt);
        else
            for (int i = 0; i < STATEMENTS_PER_SESSION; i++) {
                if (kind == 2) score(attempt, random.below(TEAMS));
                else lookUp(attempt, random.below(TEAMS));
            }
    }

    private void score(SqlAttempt attempt, int team) {
        String sql = "UPDATE members SET score = score + 1 WHERE team = $1 RETURNING score";
        long score = attempt.execute(sql, (long) team).numbers().getFirst();
        scores[team] = Math.max(scores[team], score);
    }

    private void lookUp(SqlAttempt attempt, int team) {
        long due = scores[team];
        String sql = attempt.run.random().pick(LOOKUPS);
        List<Long> found = execute(attempt, Mark.LOOKUP_ON_LOOP, sql, (long) team);
        if (new TreeSet<>(found).size() != 1 || found.getFirst() < due)
            attempt.run.report(
                    ViolationCollector.ISOLATION,
                    "team " + team + " had the score " + due + ", but " + sql + " gave " + found);
    }

    /// The contested key is the primary one or the other.
    private void claim(SqlAttempt attempt) {
        long key = -attempt.run.random().below(claimed.size() + 2L);
        long number = claims.add(attempt);
        attempt.allow(SqlState.UNIQUE_VIOLATION);
        try {
            var _ =
                    execute(
                            attempt,
                            Mark.INSERT_ON_LOOP,
                            key % 2 == 0
                                    ? "INSERT INTO claims VALUES ($1, $2, $2)"
                                    : "INSERT INTO claims VALUES ($2, $1, $2)",
                            key,
                            number);
        } catch (SqlException failure) {
            if (failure.state() == SqlState.UNIQUE_VIOLATION)
                attempt.run.mark(Mark.DUPLICATE_REFUSED);
            throw failure;
        }
        if (!claimed.add(key))
            attempt.run.report(
                    ViolationCollector.CONSTRAINT, "the key " + key + " was inserted twice");
    }

    private void generateKeys(SqlAttempt attempt) {
        for (int i = 0; i < FIRST_KEYS_PER_SESSION && keys.last() < FIRST_KEYS; i++)
            generate(attempt, "SELECT nextval('passes_id_seq')");
        if (keys.last() < FIRST_KEYS) return;

        for (int i = 0; i < STATEMENTS_PER_SESSION; i++)
            generate(
                    attempt,
                    attempt.run.random().chance(0.02)
                            ? "INSERT INTO passes VALUES (DEFAULT), (DEFAULT) RETURNING id"
                            : "INSERT INTO passes DEFAULT VALUES RETURNING id");
    }

    private void generate(SqlAttempt attempt, String sql) {
        long highest = keys.last();
        for (long key : execute(attempt, Mark.KEY_FROM_RESERVE, sql))
            if (!keys.add(key) || key <= highest)
                attempt.run.report(
                        ViolationCollector.SEQUENCE,
                        sql + " gave " + key + " again, or after " + highest);
    }

    private static List<Long> execute(
            SqlAttempt attempt, Mark onLoop, String sql, Object... parameters) {
        long before = attempt.connection().completedOnLoop();
        List<Long> numbers = attempt.execute(sql, parameters).numbers();
        if (attempt.connection().completedOnLoop() > before) attempt.run.mark(onLoop);
        return numbers;
    }

    @Override
    public void audit(SqlAudit audit) {
        claims.check(audit, audit.rows("claims").values().stream().map(Long::valueOf).toList());
    }
}
