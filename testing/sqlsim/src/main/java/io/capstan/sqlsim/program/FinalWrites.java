package io.capstan.sqlsim.program;

import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Mixes tentative commits with final ones: those just before a cut, those of a regional table, and
/// those of available tables. Each client deletes its tokens once they are older than a side needs
/// to go on alone.
///
/// Laws
/// 1. An acknowledged deletion takes effect or is held, even if the side's base lacks the token.
/// 2. The first node always finds the tokens of its regional table.
/// 3. No available row copies or references a row that is held.
public final class FinalWrites implements SideProgram {
    private static final long LIFETIME_NANOS = 14_000_000_000L;
    private static final String REGIONAL = "regional_tokens";

    private record Token(String table, long id, int place, long bornNanos) {
        String deletion() {
            return "DELETE FROM " + table + " WHERE id = " + id;
        }
    }

    private final SqlRun run;
    private final List<Token> living = new ArrayList<>();
    private final List<Token> deleted = new ArrayList<>();

    public FinalWrites(SqlRun run) {
        this.run = run;
    }

    @Override
    public String database() {
        return "capstan";
    }

    @Override
    public List<String> schema() {
        String create = "CREATE TABLE IF NOT EXISTS ";
        String available = " WITH (replication = multi_primary, shards = 1)";
        return List.of(
                create + "tokens (id bigint PRIMARY KEY)",
                create
                        + REGIONAL
                        + " (id bigint PRIMARY KEY) WITH (placement = 'zone=z1', replicas = 1)",
                create + "makers (id bigint PRIMARY KEY, name bigint UNIQUE)",
                create + "copies (id bigint PRIMARY KEY, maker bigint)" + available,
                create
                        + "reviews (id bigint PRIMARY KEY, maker bigint REFERENCES makers)"
                        + available);
    }

    @Override
    public void run(SqlAttempt attempt, int place) {
        for (Token token : living)
            if (token.place == place && run.nowNanos() - token.bornNanos > LIFETIME_NANOS) {
                delete(attempt, token);
                return;
            }
        long id = run.nextNumber();
        if (run.random().chance(0.3)) {
            useMakers(attempt, id);
            return;
        }
        String table = place == 1 && run.random().nextBoolean() ? REGIONAL : "tokens";
        attempt.onCommit(() -> living.add(new Token(table, id, place, run.nowNanos())));
        begin(attempt);
        attempt.execute("INSERT INTO " + table + " VALUES ($1)", id);
    }

    /// Only at this level does a region work alone.
    private static void begin(SqlAttempt attempt) {
        attempt.execute("BEGIN ISOLATION LEVEL READ COMMITTED");
    }

    private void delete(SqlAttempt attempt, Token token) {
        living.remove(token);
        attempt.onCommit(() -> deleted.add(token));
        begin(attempt);
        if (token.table.equals(REGIONAL)) attempt.executeOnOneRow(token.deletion());
        else attempt.execute(token.deletion());
    }

    /// All sides want the same name for some seconds.
    private void useMakers(SqlAttempt attempt, long id) {
        begin(attempt);
        if (run.random().nextBoolean())
            attempt.execute(
                    "INSERT INTO makers VALUES ($1, $2) ON CONFLICT DO NOTHING",
                    id,
                    run.nowNanos() / LIFETIME_NANOS);
        else {
            attempt.allow(SqlState.FOREIGN_KEY_VIOLATION);
            attempt.execute(
                    "INSERT INTO "
                            + run.random().pick(List.of("copies", "reviews"))
                            + " SELECT $1, max(id) FROM makers",
                    id);
        }
    }

    @Override
    public List<String> cleanUp() {
        return List.of("DROP TABLE IF EXISTS copies, reviews");
    }

    @Override
    public void audit(SqlAttempt attempt) {
        Set<String> held = new TreeSet<>();
        for (List<String> row :
                attempt.execute(
                                "SELECT statement FROM capstan_tentative, capstan_held_statements(id)")
                        .rows()) held.add(row.getFirst());
        var audit = new SqlAudit(attempt, false);
        List<Long> left = audit.query("TABLE tokens UNION ALL TABLE " + REGIONAL).numbers();
        for (Token token : deleted)
            audit.require(
                    !left.contains(token.id) || held.contains(token.deletion()),
                    ViolationCollector.LOST_WRITE,
                    () -> "this is neither applied nor held: " + token.deletion());
        List<Long> missing =
                audit.query(
                                "SELECT maker FROM (TABLE copies UNION ALL TABLE reviews) children"
                                        + " WHERE maker > 0 EXCEPT SELECT id FROM makers")
                        .numbers();
        audit.require(
                missing.isEmpty(),
                ViolationCollector.CONSTRAINT,
                () -> "available rows name these makers, which do not exist: " + missing);
    }
}
