package io.capstan.sqlsim.program;

import java.util.List;

/// Transactions of [Bookkeeping] that are right under READ COMMITTED because of a lock, an order of
/// rows, or an assignment that often changes nothing.
///
/// Every serial order keeps these laws
/// 1. A bill counts as paid only if its last item was paid for.
/// 2. No seat is given out twice, whichever way its client locked the hall before it looked.
/// 3. The two members of a queue are served in turns.
/// 4. No wallet is overdrawn, though its client looks only after it has taken the money.
///
/// All sides use the same bill, queue and wallet for some seconds. Then they move on, so that no
/// later transaction repairs a wrong row.
final class CheckedWrites {
    private static final int ROWS = 100;

    private CheckedWrites() {}

    static List<String> schema() {
        String numbers = "generate_series(0, " + (ROWS - 1) + ")";
        return List.of(
                "CREATE TABLE bills (id int PRIMARY KEY, item bigint, is_paid bool, paid_item bigint)",
                "INSERT INTO bills SELECT " + numbers + ", 0, false, 0",
                "CREATE TABLE halls (id int PRIMARY KEY, taken bigint)",
                "INSERT INTO halls VALUES (1, 0)",
                "CREATE FUNCTION locked_hall() RETURNS halls LANGUAGE sql AS 'SELECT * FROM halls FOR UPDATE'",
                "CREATE TABLE queues (id int, member int, turn bigint, PRIMARY KEY (id, member))",
                "INSERT INTO queues SELECT id, member, member FROM "
                        + numbers
                        + " id, generate_series(0, 1) member",
                "CREATE TABLE wallets (id int PRIMARY KEY, cash bigint)",
                "INSERT INTO wallets SELECT " + numbers + ", 1");
    }

    static void charge(SqlAttempt attempt, long period, long item) {
        attempt.executeOnOneRow(
                "UPDATE bills SET item = $1, is_paid = false WHERE id = $2", item, period % ROWS);
    }

    static void pay(SqlAttempt attempt, long period) {
        attempt.executeOnOneRow(
                "UPDATE bills SET is_paid = true, paid_item = item WHERE id = $1", period % ROWS);
    }

    /// Returns the seat.
    static String takeSeat(SqlAttempt attempt, boolean locksInRoutine) {
        if (!locksInRoutine) attempt.execute("SELECT id FROM halls FOR UPDATE");
        String query = "SELECT taken, id FROM " + (locksInRoutine ? "locked_hall()" : "halls");
        String seat = attempt.execute(query).rows().getFirst().getFirst();
        attempt.executeOnOneRow("UPDATE halls SET taken = taken + 1");
        return seat;
    }

    /// A query that waits for a lock may return its rows out of order, so the lock comes first.
    static void serve(SqlAttempt attempt, long period) {
        long queue = period % ROWS;
        attempt.execute("SELECT id FROM queues WHERE id = $1 AND member = 0 FOR UPDATE", queue);
        List<Long> members =
                attempt.execute("SELECT member FROM queues WHERE id = $1 ORDER BY turn", queue)
                        .numbers();
        attempt.executeOnOneRow(
                "UPDATE queues SET turn = turn + 2 WHERE id = $1 AND member = $2",
                queue,
                members.getFirst());
    }

    static void withdraw(SqlAttempt attempt, long period) {
        long wallet = period % ROWS;
        attempt.executeOnOneRow("UPDATE wallets SET cash = cash - 1 WHERE id = $1", wallet);
        List<String> row =
                attempt.execute("SELECT cash, id FROM wallets WHERE id = $1", wallet)
                        .rows()
                        .getFirst();
        if (Long.parseLong(row.getFirst()) < 0) attempt.rollBackAtEnd();
    }

    static void audit(SqlAudit audit) {
        Bookkeeping.requireNone(
                audit,
                "these bills count as paid, but their last item is not",
                "SELECT * FROM bills WHERE is_paid AND paid_item <> item");
        Bookkeeping.requireNone(
                audit,
                "these seats were given twice",
                "SELECT detail FROM entries WHERE kind = 'seat' GROUP BY 1 HAVING count(*) > 1");
        Bookkeeping.requireNone(
                audit,
                "these queues have served a member out of turn",
                "SELECT id, min(turn), max(turn) FROM queues GROUP BY 1 HAVING max(turn) - min(turn) <> 1");
        Bookkeeping.requireNone(
                audit, "these wallets are overdrawn", "SELECT * FROM wallets WHERE cash < 0");
    }
}
