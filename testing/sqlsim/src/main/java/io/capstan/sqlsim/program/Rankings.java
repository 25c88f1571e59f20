package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlState;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/// Changes the ranks of a few players. A deferrable key keeps them unique, so a transaction may
/// pass through states with equal ranks.
///
/// Laws: no committed state has a rank twice, and a swap of locked ranks meets no duplicate.
final class Rankings implements Program {
    private static final int PLAYERS = 4;
    private static final int RANKS = 6;

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE players (id bigint PRIMARY KEY, value bigint UNIQUE DEFERRABLE INITIALLY DEFERRED)",
                "INSERT INTO players SELECT n, n FROM generate_series(1, " + PLAYERS + ") n");
    }

    @Override
    public void run(SqlAttempt attempt) {
        attempt.begin();
        if (attempt.run.random().chance(0.3)) swap(attempt);
        else claim(attempt);
    }

    private static void swap(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        long first = random.between(1, PLAYERS - 1);
        long second = random.between(first + 1, PLAYERS);
        long firstRank = lockRank(attempt, first);
        setRank(attempt, first, lockRank(attempt, second));
        attempt.pause();
        setRank(attempt, second, firstRank);
        attempt.markOnCommit(ObjectPrograms.Mark.KEYS_SWAPPED);
    }

    /// Sessions that run together all want the lowest free rank.
    private static void claim(SqlAttempt attempt) {
        attempt.allow(SqlState.UNIQUE_VIOLATION);
        Randomness random = attempt.run.random();
        List<Long> taken = attempt.execute("SELECT value FROM players").numbers();
        if (taken.stream().distinct().count() < PLAYERS)
            attempt.run.report(
                    ViolationCollector.CONSTRAINT,
                    "session " + attempt.connection().number() + " found the ranks " + taken);
        long free =
                LongStream.rangeClosed(1, RANKS)
                        .filter(rank -> !taken.contains(rank))
                        .findFirst()
                        .orElseThrow();
        setRank(attempt, random.between(1, PLAYERS), free);
        if (random.nextBoolean()) attempt.execute("SET CONSTRAINTS ALL IMMEDIATE");
        attempt.pause();
    }

    private static long lockRank(SqlAttempt attempt, long player) {
        return attempt.executeOnOneRow("SELECT value FROM players WHERE id = $1 FOR UPDATE", player)
                .numbers()
                .getFirst();
    }

    private static void setRank(SqlAttempt attempt, long player, long rank) {
        attempt.executeOnOneRow("UPDATE players SET value = $1 WHERE id = $2", rank, player);
    }

    @Override
    public void audit(SqlAudit audit) {
        SortedMap<Long, String> ranks = audit.rows("players");
        audit.require(
                new TreeSet<>(ranks.values()).size() == PLAYERS,
                ViolationCollector.CONSTRAINT,
                () -> "the players have the ranks " + ranks);
    }
}
