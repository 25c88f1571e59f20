package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Moves money between accounts, and records each transfer in a second table. The application
/// computes the new balances, so under READ COMMITTED only its row or table locks prevent lost
/// updates.
///
/// Law: every balance is the sum of the recorded transfers.
public final class Bank implements Program {
    private static final int ACCOUNT_COUNT = 5;
    private static final double TRANSFERS_WITH_TABLE_LOCK = 0.15;
    private static final MigratedTable ACCOUNTS = new MigratedTable("accounts", "bigint");
    private static final MigratedTable TRANSFERS = new MigratedTable("transfers", "text");

    private final NumberedWrites transfers = new NumberedWrites("transfer");

    @Override
    public List<String> schema() {
        return Stream.concat(
                        ACCOUNTS
                                .schema("SELECT generate_series(1, " + ACCOUNT_COUNT + "), 0")
                                .stream(),
                        TRANSFERS.schema("SELECT 0, '' WHERE false").stream())
                .toList();
    }

    @Override
    public List<MigratedTable> migratedTables() {
        return List.of(ACCOUNTS, TRANSFERS);
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        long from = random.between(1, ACCOUNT_COUNT - 1);
        long to = random.between(from + 1, ACCOUNT_COUNT);
        long amount = random.between(-9, 9);
        attempt.begin();
        boolean locksTable = random.chance(TRANSFERS_WITH_TABLE_LOCK);
        if (locksTable) lockTable(attempt);
        String lock = attempt.run.isReadCommitted() && !locksTable ? " FOR UPDATE" : "";
        long fromBalance = balance(attempt, from, lock);
        long toBalance = balance(attempt, to, lock);
        attempt.pause();
        attempt.executeOnOneRow(
                "UPDATE accounts SET value = $1 WHERE id = $2", fromBalance - amount, from);
        attempt.executeOnOneRow(
                "UPDATE accounts SET value = $1 WHERE id = $2", toBalance + amount, to);
        attempt.execute(
                "INSERT INTO transfers (id, value) VALUES ($1, $2)",
                transfers.add(attempt),
                from + " " + to + " " + amount);
        attempt.markOnCommit(SqlMark.TRANSFER);
    }

    private static void lockTable(SqlAttempt attempt) {
        String mode =
                attempt.run
                        .random()
                        .pick(
                                List.of(
                                        "SHARE",
                                        "SHARE ROW EXCLUSIVE",
                                        "EXCLUSIVE",
                                        "ACCESS EXCLUSIVE"));
        attempt.execute("LOCK TABLE accounts IN " + mode + " MODE");
        attempt.markOnCommit(SqlMark.TRANSFER_UNDER_TABLE_LOCK);
    }

    private static long balance(SqlAttempt attempt, long account, String lock) {
        return attempt.executeOnOneRow("SELECT value FROM accounts WHERE id = $1" + lock, account)
                .numbers()
                .getFirst();
    }

    @Override
    public void audit(SqlAudit audit) {
        SortedMap<Long, String> recorded = audit.rows(TRANSFERS.name());
        transfers.check(audit, recorded.keySet());
        Map<Long, Long> sums = new TreeMap<>();
        for (long account = 1; account <= ACCOUNT_COUNT; account++) sums.put(account, 0L);
        for (String transfer : recorded.values()) {
            List<Long> fields = Stream.of(transfer.split(" ", -1)).map(Long::valueOf).toList();
            sums.merge(fields.get(0), -fields.get(2), Long::sum);
            sums.merge(fields.get(1), fields.get(2), Long::sum);
        }
        String balances = audit.rows(ACCOUNTS.name()).toString();
        audit.require(
                balances.equals(sums.toString()),
                ViolationCollector.LOST_WRITE,
                () -> "the balances are " + balances + ", but the transfers add up to " + sums);
    }
}
