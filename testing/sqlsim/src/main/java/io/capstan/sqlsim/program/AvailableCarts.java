package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.List;

/// Inserts, updates and deletes a few rows of an available table, which meanwhile gets a second
/// index.
///
/// Laws
/// 1. No reader meets a row that breaks NOT NULL or the CHECK over two columns.
/// 2. Once the faults have healed, each index leads to exactly the rows.
public record AvailableCarts(SqlRun run) implements Program {
    private static final int ROWS = 8;
    private static final int VALUES = 3;
    private static final List<String> WRITES =
            List.of(
                    "INSERT INTO carts VALUES ($1, $2, 0, 2), ($1 + 1, $2, 0, 2) ON CONFLICT (id) DO UPDATE SET owner = $2",
                    "INSERT INTO carts VALUES ($1, $2, $2, $2) ON CONFLICT DO NOTHING",
                    "UPDATE carts SET owner = $2 WHERE id >= $1",
                    "UPDATE carts SET low = $2 WHERE id <= $1 AND high >= $2",
                    "UPDATE carts SET high = $2 WHERE id <= $1 AND low <= $2",
                    "DELETE FROM carts WHERE id <= $1 AND owner = $2");

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE carts (id bigint PRIMARY KEY, owner bigint NOT NULL, low bigint NOT NULL, high bigint NOT NULL, CHECK (low <= high)) WITH (shards = 2, replication = "
                        + (run.mayLoseDisks()
                                ? "quorum"
                                : run.random()
                                        .pick(
                                                List.of(
                                                        "multi_primary",
                                                        "quorum, read_quorum = one, write_quorum = one")))
                        + ")",
                "CREATE INDEX ON carts (owner, high)",
                "INSERT INTO carts SELECT g, 0, 0, 2 FROM generate_series(0, 4) g");
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = run.random();
        boolean inBlock = random.nextBoolean() || !run.isReadCommitted();
        if (inBlock) attempt.execute("BEGIN ISOLATION LEVEL READ COMMITTED");
        for (int left = inBlock ? 2 : 1; left > 0; left--)
            attempt.execute(
                    random.pick(WRITES), (long) random.below(ROWS), (long) random.below(VALUES));
        if (inBlock && random.chance(0.1))
            attempt.execute("CREATE INDEX IF NOT EXISTS carts_low ON carts (low)");
        attempt.pause();
    }

    @Override
    public void audit(SqlAudit audit) {
        var damage = audit.query("CHECK TABLE carts").rows();
        audit.require(
                damage.isEmpty(),
                ViolationCollector.CONSTRAINT,
                () -> "carts is damaged: " + damage);
    }

    @Override
    public void auditHealed(SqlAudit audit) {
        audit.query("SET LOCAL enable_seqscan = off");
        for (String column : List.of("owner", "low")) {
            String query =
                    "SELECT * FROM carts WHERE "
                            + column
                            + " BETWEEN 0 AND 9 ORDER BY "
                            + column
                            + ", id";
            var all = audit.query("SELECT * FROM carts ORDER BY " + column + " + 0, id").rows();
            var indexed = audit.query(query).rows();
            audit.require(
                    indexed.equals(all),
                    ViolationCollector.INDEX,
                    () ->
                            "carts has "
                                    + all
                                    + ", but its index on "
                                    + column
                                    + " leads to "
                                    + indexed);
            if (audit.query("EXPLAIN " + query).toString().contains("carts_low"))
                run.mark(Votes.Mark.MERGED_INDEX_READ);
        }
    }
}
