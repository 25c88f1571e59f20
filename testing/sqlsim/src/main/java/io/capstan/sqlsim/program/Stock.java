package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.core.random.Randomness;
import io.capstan.sql.error.SqlState;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Sells and restocks a few goods whose counters have a lower bound. The last two also get
/// recounts: by an assignment, and as a new row.
///
/// Laws
/// 1. The acknowledged sales since a recount never exceed what it has found and what may have come
///    since.
/// 2. A sale fails with 23514 only if too little may be left.
/// 3. At rest all shares are free, unless a lost disk or a restore has frozen them. After a recount
///    the rest can be sold, and no more.
public final class Stock implements ConstraintProgram {
    private static final int GOODS = 4;

    /// It starts with more and gets no deliveries, whose loss would hide that of a sale.
    private static final int PLENTIFUL = 0;

    private static final int PLENTIFUL_PIECES = 90;
    private static final long ASSIGNED = 2;
    private static final long REPLACED = 3;
    private static final int FIRST_PIECES = 9;

    private record Ledger(
            long id, List<Effect> recounts, List<Effect> deliveries, List<Effect> sales) {}

    private final SqlRun run;
    private final List<Ledger> goods = new ArrayList<>();
    private boolean wasRestored;

    public Stock(SqlRun run) {
        this.run = run;
        for (int id = 0; id < GOODS; id++)
            goods.add(newLedger(id, id == PLENTIFUL ? PLENTIFUL_PIECES : FIRST_PIECES));
    }

    private Ledger newLedger(long id, long pieces) {
        return new Ledger(
                id,
                new ArrayList<>(List.of(Effect.known(run, pieces))),
                new ArrayList<>(),
                new ArrayList<>());
    }

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE stock (id bigint PRIMARY KEY, pieces bigint CHECK (pieces >= 0)) WITH ("
                        + options()
                        + ")",
                goods.stream()
                        .map(good -> "(" + good.id + ", " + good.recounts.getFirst().value + ")")
                        .collect(Collectors.joining(", ", "INSERT INTO stock VALUES ", "")),
                "CREATE TABLE receipts (id bigint PRIMARY KEY)");
    }

    @Override
    public List<String> tables() {
        return List.of("stock");
    }

    @Override
    public String options() {
        return AVAILABLE + "2, counters = pieces";
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = run.random();
        Ledger good = goods.get(run.hotIndex(GOODS));
        if (good.id >= ASSIGNED && random.chance(0.12))
            recount(attempt, good, random.below(FIRST_PIECES));
        else if (good.id != PLENTIFUL && random.chance(0.25))
            change(attempt, good, good.deliveries, "pieces + $2", random.between(2, 8));
        else if (random.nextBoolean()) sell(attempt, good, random.between(1, 4));
        else
            sellBasket(
                    attempt,
                    goods.stream()
                            .filter(each -> each.id == good.id || random.chance(0.25))
                            .toList());
    }

    private void recount(SqlAttempt attempt, Ledger good, long pieces) {
        attempt.markOnCommit(Mark.COUNTER_ASSIGNED);
        if (good.id == ASSIGNED) {
            change(attempt, good, good.recounts, "$2", pieces);
            return;
        }
        attempt.begin();
        good.recounts.add(Effect.of(attempt, pieces));
        if (attempt.execute("DELETE FROM stock WHERE id = $1", good.id).count() == 0)
            attempt.rollBackAtEnd();
        else attempt.execute("INSERT INTO stock VALUES ($1, $2)", good.id, pieces);
    }

    private void change(
            SqlAttempt attempt, Ledger good, List<Effect> effects, String expression, long pieces) {
        var effect = Effect.of(attempt, pieces);
        effects.add(effect);
        attempt.onCommit(() -> requireSupply(good));
        if (attempt.execute(
                                "UPDATE stock SET pieces = " + expression + " WHERE id = $1",
                                good.id,
                                pieces)
                        .count()
                == 0) effect.cancel();
    }

    private void sell(SqlAttempt attempt, Ledger good, long pieces) {
        unlessSoldOut(
                attempt,
                List.of(good),
                () -> change(attempt, good, good.sales, "pieces - $2", pieces));
    }

    private void sellBasket(SqlAttempt attempt, List<Ledger> basket) {
        unlessSoldOut(
                attempt,
                basket,
                () -> {
                    attempt.begin();
                    for (Ledger good : basket)
                        change(
                                attempt,
                                good,
                                good.sales,
                                "pieces - $2",
                                run.random().between(1, 3));
                    if (run.random().nextBoolean())
                        attempt.execute("INSERT INTO receipts VALUES ($1)", run.nextNumber());
                    attempt.commitSlowly();
                });
    }

    private void unlessSoldOut(SqlAttempt attempt, List<Ledger> basket, Runnable sale) {
        var start = new Effect(run, 0);
        attempt.markOnCommit(Mark.SOLD);
        attempt.allowIf(
                SqlState.CHECK_VIOLATION,
                () -> {
                    run.mark(Mark.SOLD_OUT);
                    return basket.stream().anyMatch(good -> leastLeft(good, start) < 0);
                },
                sale);
    }

    private static long sum(List<Effect> effects, Predicate<Effect> counts) {
        return effects.stream()
                .filter(Effect::isPossible)
                .filter(counts)
                .mapToLong(effect -> effect.value)
                .sum();
    }

    /// After all open sales. A delivery can vanish with a disk, or go to a row that was replaced.
    private long leastLeft(Ledger good, Effect reader) {
        boolean keepsDeliveries = good.id != REPLACED && !run.mayHaveLostDisk();
        return Effect.visibleTo(reader, good.recounts).stream()
                .mapToLong(recount ->
                        recount.value
                                + sum(
                                        good.deliveries,
                                        delivery ->
                                                keepsDeliveries
                                                        && recount.precedes(delivery)
                                                        && delivery.precedes(reader))
                                - sum(good.sales, sale -> !sale.precedes(recount)))
                .min()
                .orElseThrow();
    }

    private void requireSupply(Ledger good) {
        for (Effect recount : good.recounts) {
            long supply =
                    sum(good.recounts, other -> !other.precedes(recount))
                            + sum(good.deliveries, delivery -> !delivery.precedes(recount));
            long sold = sum(good.sales, sale -> sale.isAcknowledged() && recount.precedes(sale));
            run.requireConstraint(
                    sold <= supply,
                    () ->
                            sold
                                    + " of "
                                    + supply
                                    + " pieces of good "
                                    + good.id
                                    + " were sold since it had "
                                    + recount);
        }
    }

    /// Nothing that an available table has brought back may be sold before a recount.
    @Override
    public void restored(SqlConnection connection) {
        wasRestored = true;
        boolean isFrozen = ConstraintProgram.isAvailable(connection, "stock");
        goods.replaceAll(good -> newLedger(good.id, isFrozen ? 0 : pieces(connection, good)));
    }

    private static long pieces(SqlConnection connection, Ledger good) {
        return connection
                .execute("SELECT pieces FROM stock WHERE id = $1", good.id)
                .numbers()
                .getFirst();
    }

    @Override
    public void checkAtRest(SqlConnection connection) {
        if (ConstraintProgram.isAvailable(connection, "stock")) checkShares(connection);
        for (Ledger good : goods) {
            long rest = pieces(connection, good);
            run.requireConstraint(
                    rest >= leastLeft(good, new Effect(run, 0))
                            && (rest >= 0 || run.mayHaveLostDisk()),
                    () -> "only " + rest + " pieces of good " + good.id + " are left");
            sellAtRest(connection, good, rest);
            run.requireConstraint(
                    SqlAttempt.run(run, connection, attempt -> sell(attempt, good, 1))
                            != OperationOutcome.OK,
                    () -> "good " + good.id + " was sold beyond its rest");
        }
    }

    private void sellAtRest(SqlConnection connection, Ledger good, long pieces) {
        if (pieces > 0)
            SqlAttempt.commit(
                    run,
                    connection,
                    attempt -> change(attempt, good, good.sales, "pieces - $2", pieces));
    }

    private void checkShares(SqlConnection connection) {
        var shares =
                connection
                        .execute(
                                "SELECT state, key, node, amount FROM capstan_shares('stock') WHERE state <> 'free'"
                                        + (wasRestored || run.mayHaveLostDisk()
                                                ? ""
                                                : " OR amount < 0"))
                        .rows();
        if (shares.isEmpty()) return;
        run.requireConstraint(
                (wasRestored || run.mayHaveLostDisk())
                        && shares.stream().allMatch(share -> share.getFirst().equals("frozen")),
                () -> "shares are not free: " + shares);
        run.mark(wasRestored ? Mark.FROZEN_BY_RESTORE : Mark.FROZEN_BY_LOST_DISK);
        // The recount will accept lost sales, so what is free must pass the first law before.
        for (Ledger good : goods) {
            long free =
                    connection
                            .execute(
                                    "SELECT sum(amount) FROM capstan_shares('stock') WHERE state = 'free' AND key = $1",
                                    "(" + good.id + ")")
                            .numbers()
                            .getFirst();
            sellAtRest(connection, good, Math.min(free, pieces(connection, good)));
        }
        goods.replaceAll(good -> newLedger(good.id, pieces(connection, good)));
        connection.execute("SELECT capstan_recount('stock')");
    }
}
