package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlState;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Converts two tables from policy to policy, while other sessions write them through all nodes.
///
/// Laws, whenever both have transactions, as they do at the end
/// 1. Every acknowledged insert, update and deletion has taken effect, and no refused one.
/// 2. A transaction has written all its tables or none.
/// 3. No value of the sequence was given out twice, and the indexes match the rows.
public final class ConvertedTables implements Program {
    /// What a campaign must have done at least once.
    public enum Mark implements CoverageMark {
        TRANSACTIONS_GIVEN_UP,
        TRANSACTIONS_REGAINED,
        WRITTEN_DURING_CONVERSION
    }

    private static final List<String> TABLES = List.of("carts", "wishes");
    private static final List<String> WITH_TRANSACTIONS =
            List.of(
                    "'raft', partitioning = 'range'",
                    "'paxos', partitioning = 'hash', shards = 2",
                    "'raft', partitioning = 'directory'");
    private static final List<String> WITHOUT_TRANSACTIONS =
            List.of(
                    "'multi_primary'",
                    "'quorum'",
                    "'quorum', write_quorum = 'one'",
                    "'quorum', sloppy = on");
    private static final int WRITES_PER_SESSION = 6;
    private static final int MAX_MILLIS_BETWEEN_WRITES = 150;

    private final NumberedWrites inserts = new NumberedWrites("the insert of");
    private final NumberedWrites changes = new NumberedWrites("the change");

    /// By the id of a cart: the number of its only later change.
    private final Map<Long, Long> deletions = new TreeMap<>();

    private final Map<Long, List<String>> tablesById = new TreeMap<>();
    private final List<Long> unchanged = new ArrayList<>();
    private final Set<String> withoutTransactions = new TreeSet<>();
    private int runningConversions;

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE carts (id bigint PRIMARY KEY, value bigint DEFAULT 0, ticket serial)",
                "CREATE INDEX ON carts (value)",
                "CREATE TABLE wishes (id bigint PRIMARY KEY, value bigint DEFAULT 0)",
                "CREATE TABLE orders (id bigint PRIMARY KEY, value bigint DEFAULT 0)");
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = attempt.run.random();

        if (random.chance(runningConversions == 0 ? 0.7 : 0.03)) {
            convert(attempt, random.chance(0.7) ? "carts" : "wishes");
            return;
        }
        for (int i = 0; i < WRITES_PER_SESSION; i++) {
            attempt.connection().process().sleep(random.below(MAX_MILLIS_BETWEEN_WRITES));
            if (SqlAttempt.run(attempt.run, attempt.connection(), this::write)
                    != OperationOutcome.OK) return;
            if (runningConversions > 0) attempt.run.mark(Mark.WRITTEN_DURING_CONVERSION);
        }
    }

    private void convert(SqlAttempt attempt, String table) {
        Randomness random = attempt.run.random();
        boolean getsTransactions = random.chance(withoutTransactions.contains(table) ? 0.7 : 0.2);
        runningConversions++;
        attempt.onOutcome(_ -> runningConversions--);
        // A new cluster raises its version only after a while, and not every policy has indexes.
        attempt.allow(SqlState.FEATURE_NOT_SUPPORTED);
        attempt.execute(
                alter(
                        table,
                        getsTransactions
                                ? random.pick(WITH_TRANSACTIONS)
                                : random.pick(WITHOUT_TRANSACTIONS)
                                        + ", shards = "
                                        + random.between(1, 2)));
        if (getsTransactions && withoutTransactions.remove(table))
            attempt.run.mark(Mark.TRANSACTIONS_REGAINED);
        if (!getsTransactions && withoutTransactions.add(table))
            attempt.run.mark(Mark.TRANSACTIONS_GIVEN_UP);
    }

    private static String alter(String table, String policy) {
        return "ALTER TABLE " + table + " SET (replication = " + policy + ")";
    }

    /// Not every policy allows every transaction.
    private void write(SqlAttempt attempt) {
        attempt.allow(SqlState.FEATURE_NOT_SUPPORTED);
        if (unchanged.isEmpty() || attempt.run.random().chance(0.7)) insert(attempt);
        else change(attempt, unchanged.remove(attempt.run.random().below(unchanged.size())));
    }

    private void insert(SqlAttempt attempt) {
        long id = inserts.add(attempt);
        List<String> others =
                Stream.of("wishes", "orders")
                        .filter(_ -> attempt.run.random().chance(0.3))
                        .toList();
        tablesById.put(id, others);
        if (!others.isEmpty() || !attempt.run.isReadCommitted())
            attempt.execute("BEGIN ISOLATION LEVEL READ COMMITTED");
        for (String table : others) attempt.execute("INSERT INTO " + table + " VALUES ($1)", id);
        attempt.execute("INSERT INTO carts VALUES ($1)", id);
        if (!others.isEmpty()) attempt.pause();
        attempt.onCommit(() -> unchanged.add(id));
    }

    /// The last writer wins by its clock, and a replica may not have the row yet.
    private void change(SqlAttempt attempt, long id) {
        attempt.connection().process().sleep(2 * attempt.run.clockErrorMillis());
        long number = changes.add(attempt);
        boolean deletes = attempt.run.random().nextBoolean();
        if (deletes) deletions.put(id, number);
        if (!attempt.run.isReadCommitted()) attempt.execute("BEGIN ISOLATION LEVEL READ COMMITTED");
        SqlConnection.Answer answer =
                deletes
                        ? attempt.execute("DELETE FROM carts WHERE id = $1", id)
                        : attempt.execute("UPDATE carts SET value = $2 WHERE id = $1", id, number);
        if (answer.count() == 0) attempt.rollBackAtEnd();
    }

    /// The first statements succeed only if no fence has stayed.
    @Override
    public List<String> lastStatements() {
        return Stream.concat(
                        TABLES.stream().map(table -> "SELECT FROM " + table),
                        TABLES.stream().map(table -> alter(table, "'raft'")))
                .toList();
    }

    @Override
    public void audit(SqlAudit audit) {
        if (audit.query("SELECT FROM pg_class WHERE reloptions::text ~ 'quorum|multi_primary'")
                        .count()
                > 0) return;
        SortedMap<Long, String> carts = audit.rows("carts");
        Set<Long> inserted = new TreeSet<>(carts.keySet());
        List<Long> changed =
                new ArrayList<>(
                        carts.values().stream()
                                .map(Long::valueOf)
                                .filter(value -> value != 0)
                                .toList());
        deletions.forEach((id, number) -> {
            if (inserts.mustBeSeen(id, audit) && inserted.add(id)) changed.add(number);
        });
        inserts.check(audit, inserted);
        if (audit.isLinearizable()) changes.check(audit, changed);
        for (String table : List.of("wishes", "orders"))
            auditAtomicity(audit, table, carts.keySet());
        List<Long> repeated =
                audit.query("SELECT ticket FROM carts GROUP BY 1 HAVING count(*) > 1").numbers();
        audit.require(
                repeated.isEmpty(),
                ViolationCollector.CONSTRAINT,
                () -> "the sequence has repeated " + repeated);
    }

    private void auditAtomicity(SqlAudit audit, String table, Set<Long> carts) {
        Set<Long> found = audit.rows(table).keySet();
        tablesById.forEach((id, tables) ->
                audit.require(
                        !tables.contains(table)
                                || deletions.containsKey(id)
                                || found.contains(id) == carts.contains(id),
                        ViolationCollector.LOST_WRITE,
                        () -> "only one of carts and " + table + " has row " + id));
    }
}
