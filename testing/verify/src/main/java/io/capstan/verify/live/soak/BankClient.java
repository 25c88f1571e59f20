package io.capstan.verify.live.soak;

import io.capstan.verify.live.wire.SqlSession;
import java.util.Map;
import java.util.SplittableRandom;

/// SQL's common statements on a large table. A deposit changes an account, counts itself in the
/// client's own row, and leaves a receipt, which a later deposit deletes.
final class BankClient implements LoadClient {
    private static final int KEPT_RECEIPTS = 100;

    private final RotatingSession<SqlSession> session;
    private final int number;
    private final int accounts;
    private final SplittableRandom random;
    private long acknowledged;
    private long unanswered;

    BankClient(RotatingSession<SqlSession> session, int number, int accounts) {
        this.session = session;
        this.number = number;
        this.accounts = accounts;
        random = new SplittableRandom(number);
    }

    /// All but the table `accounts`.
    static void createTables(SqlSession sql, int clients) {
        sql.update("CREATE TABLE tellers (id int PRIMARY KEY, deposits bigint, total bigint)");
        sql.update("INSERT INTO tellers SELECT generate_series(0, ?), 0, 0", clients - 1);
        sql.update(
                "CREATE TABLE receipts (id bigserial PRIMARY KEY, teller int, deposit bigint, at timestamptz DEFAULT now())");
        sql.update("CREATE INDEX ON receipts (teller, deposit)");
    }

    @Override
    public void disconnect() {
        session.close();
    }

    @Override
    public void step() {
        SqlSession sql = session.get();
        int account = 1 + random.nextInt(accounts);
        switch (random.nextInt(8)) {
            case 0, 1, 2 -> deposit(sql, account);
            case 3 ->
                    require(
                            sql.query(
                                                    "SELECT id, note FROM accounts WHERE id >= ? ORDER BY id LIMIT 10",
                                                    account)
                                            .size()
                                    == Math.min(10, accounts - account + 1),
                            "accounts are missing from " + account);
            case 4 ->
                    require(
                            acknowledged == 0
                                    || sql.query(
                                                            "SELECT id, at FROM receipts WHERE teller = ? AND deposit >= ?",
                                                            number,
                                                            acknowledged)
                                                    .size()
                                            > 0,
                            "the last receipt is missing");
            default ->
                    require(
                            sql.query("SELECT id, balance FROM accounts WHERE id = ?", account)
                                            .size()
                                    == 1,
                            "account " + account + " is missing");
        }
    }

    private void deposit(SqlSession sql, int account) {
        int amount = 1 + random.nextInt(1_000);
        sql.update("BEGIN");
        sql.update("UPDATE accounts SET balance = balance + ? WHERE id = ?", amount, account);
        long deposit =
                onlyNumber(
                        sql.query(
                                "UPDATE tellers SET deposits = deposits + 1, total = total + ? WHERE id = ? RETURNING deposits",
                                amount,
                                number));
        checkCount(deposit - 1);
        sql.update("INSERT INTO receipts (teller, deposit) VALUES (?, ?)", number, deposit);
        sql.update(
                "DELETE FROM receipts WHERE teller = ? AND deposit = ?",
                number,
                deposit - KEPT_RECEIPTS);
        unanswered++;
        sql.update("COMMIT");
        unanswered = 0;
        acknowledged = deposit;
    }

    @Override
    public void verify() {
        checkCount(
                onlyNumber(
                        session.get().query("SELECT deposits FROM tellers WHERE id = ?", number)));
    }

    /// Reads every account.
    static void verifyTotals(SqlSession sql, int accounts) {
        Map<String, String> expected =
                sql.query("SELECT ?::int, sum(total) FROM tellers", accounts);
        Map<String, String> found = sql.query("SELECT count(*), sum(balance) FROM accounts");
        require(
                found.equals(expected),
                "the number and sum of the accounts are " + found + ", not " + expected);
    }

    private void checkCount(long stored) {
        require(
                stored >= acknowledged && stored <= acknowledged + unanswered,
                "teller "
                        + number
                        + " has "
                        + stored
                        + " deposits, but "
                        + acknowledged
                        + " were acknowledged");
    }

    private static long onlyNumber(Map<String, String> rows) {
        require(rows.size() == 1, "a teller has the rows " + rows);
        return Long.parseLong(rows.values().iterator().next());
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) throw new WrongAnswer(otherwise);
    }
}
