package io.capstan.verify.live;

import io.capstan.core.policy.AccessMode;
import io.capstan.core.policy.FrontendCard;
import io.capstan.core.random.Randomness;
import io.capstan.verify.live.wire.SqlSession;
import io.capstan.verify.live.wire.WireFailure;
import io.capstan.verify.plan.RunSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Transfers between the same few accounts on both sides of one cut, in a database of their own
/// with `on_partition = 'continue'`. After the replay:
///
/// 1. The sum is right, and no account is below zero.
/// 2. Every acknowledged transfer is applied once or held, and no refused one is either.
final class SideTransfers {
    private static final String DATABASE = "sides";
    private static final int ACCOUNTS = 8;
    private static final int FIRST_BALANCE = 100;

    /// Large enough that accounts run empty, so that the replay must hold some transfers.
    private static final int MAX_AMOUNT = 40;

    private static final long PAUSE_MILLIS = 100;

    private enum Answer {
        COMMITTED,
        TENTATIVE,
        UNKNOWN
    }

    private final LiveCluster cluster;
    private final Map<Long, Answer> answers = new ConcurrentHashMap<>();
    private final AtomicLong lastNumber = new AtomicLong();
    private final CountDownLatch over = new CountDownLatch(1);
    private final List<Future<?>> work = new ArrayList<>();

    SideTransfers(LiveCluster cluster) {
        this.cluster = cluster;
    }

    private SqlSession connect(int node, String database) {
        return new SqlSession(
                cluster.sqlAddress(node),
                database,
                AccessMode.DEFAULT,
                RunSettings.MAX_SERVICE_BOUND);
    }

    private void execute(String database, String... statements) {
        try (SqlSession session = connect(1, database)) {
            for (String sql : statements) session.execute(sql);
        }
    }

    /// Returns once every node's snapshot has the accounts.
    void start(ExecutorService workers, long seed) throws InterruptedException {
        execute("capstan", "DROP DATABASE IF EXISTS " + DATABASE, "CREATE DATABASE " + DATABASE);
        execute(
                DATABASE,
                "CREATE TABLE accounts AS SELECT generate_series(1, %d) AS id, %d AS balance"
                        .formatted(ACCOUNTS, FIRST_BALANCE),
                "ALTER TABLE accounts ADD PRIMARY KEY (id)",
                "CREATE TABLE transfers (id serial PRIMARY KEY, number bigint, payer int, payee int, amount int)",
                "ALTER DATABASE " + DATABASE + " SET capstan.on_partition = 'continue'");
        for (int node : cluster.numbers())
            work.add(
                    workers.submit(
                            FaultRun.callable(() ->
                                    work(node, new Randomness(seed).stream("sides " + node)))));
        Thread.sleep(Duration.ofSeconds(2));
    }

    private void work(int node, Randomness random) throws InterruptedException {
        while (!over.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
            long number = 0;
            try (SqlSession session = connect(node, DATABASE)) {
                do {
                    number = lastNumber.incrementAndGet();
                    transfer(session, number, random);
                } while (!over.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS));
            } catch (WireFailure failure) {
                if (failure.isUnknown()) answers.put(number, Answer.UNKNOWN);
            }
        }
    }

    private void transfer(SqlSession session, long number, Randomness random) {
        int payer = 1 + random.below(ACCOUNTS);
        int payee = 1 + (payer + random.below(ACCOUNTS - 1)) % ACCOUNTS;
        int amount = 1 + random.below(MAX_AMOUNT);
        String change =
                "UPDATE accounts SET balance = balance + ? WHERE id = ? AND balance + ? >= 0";
        session.<Optional<Answer>>transact(
                        FrontendCard.SQL_ISOLATION,
                        _ -> {
                            if (session.update(change, -amount, payer, -amount) == 0)
                                return Optional.empty();
                            session.update(change, amount, payee, amount);
                            session.update(
                                    "INSERT INTO transfers VALUES (DEFAULT, ?, ?, ?, ?)",
                                    number,
                                    payer,
                                    payee,
                                    amount);
                            boolean isTentative =
                                    session.firstValue("SELECT capstan_is_tentative()").equals("t");
                            return Optional.of(isTentative ? Answer.TENTATIVE : Answer.COMMITTED);
                        })
                .ifPresent(answer -> answers.put(number, answer));
    }

    void stop() {
        over.countDown();
    }

    /// Call it after the cut. Returns a note on what happened, and drops the database.
    String judge(Duration patience, Consumer<String> losses) throws InterruptedException {
        stop();
        FaultRun.await(work);
        awaitReplay(patience);
        String note;
        try (SqlSession session = connect(1, DATABASE)) {
            session.query(
                            """
                            SELECT a.id, balance FROM accounts a WHERE balance < 0 OR balance <> ? + (
                                SELECT coalesce(sum(CASE a.id WHEN payee THEN amount ELSE -amount END), 0)
                                FROM transfers WHERE a.id IN (payer, payee))\
                            """,
                            FIRST_BALANCE)
                    .forEach((id, balance) ->
                            losses.accept(
                                    "account "
                                            + id
                                            + " has "
                                            + balance
                                            + ", which its transfers do not allow"));
            note =
                    judgeNumbers(
                            session.query("SELECT id, number FROM transfers").values(),
                            session.query(
                                            "SELECT id, after FROM capstan_tentative, capstan_held_rows(id) WHERE column_name = 'number'")
                                    .values(),
                            losses);
        }
        execute("capstan", "DROP DATABASE " + DATABASE + " WITH (FORCE)");
        return note;
    }

    /// The setting can be removed only once every side has replayed all that it has.
    private void awaitReplay(Duration patience) throws InterruptedException {
        for (long end = System.nanoTime() + patience.toNanos(); ; Thread.sleep(5 * PAUSE_MILLIS)) {
            try {
                execute(DATABASE, "ALTER DATABASE " + DATABASE + " RESET capstan.on_partition");
                return;
            } catch (WireFailure failure) {
                if (System.nanoTime() > end) throw failure;
            }
        }
    }

    private String judgeNumbers(
            Collection<String> applied, Collection<String> held, Consumer<String> losses) {
        for (long number = 1; number <= lastNumber.get(); number++) {
            Answer answer = answers.get(number);
            int effects = Collections.frequency(applied, Long.toString(number));
            int holds = Collections.frequency(held, Long.toString(number));
            boolean isRight =
                    switch (answer) {
                        case null -> effects + holds == 0;
                        case COMMITTED -> effects == 1 && holds == 0;
                        case TENTATIVE -> effects + holds == 1;
                        case UNKNOWN -> effects + holds <= 1;
                    };
            if (!isRight)
                losses.accept(
                        "transfer %d (%s) is applied %d times, and held %d times"
                                .formatted(
                                        number,
                                        answer == null ? "refused" : answer,
                                        effects,
                                        holds));
        }
        return "with on_partition = 'continue', %d transfers committed with a majority and %d tentatively, of which %d are held"
                .formatted(
                        Collections.frequency(answers.values(), Answer.COMMITTED),
                        Collections.frequency(answers.values(), Answer.TENTATIVE),
                        held.size());
    }
}
