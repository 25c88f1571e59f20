package io.capstan.server.transaction;

import static io.capstan.core.Bytes.utf8;
import static io.capstan.server.transaction.TransactionCluster.assertRefused;
import static io.capstan.server.transaction.TransactionCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.net.Transactions;
import io.capstan.client.net.WriteBatch;
import io.capstan.client.transaction.LockedRows;
import io.capstan.client.transaction.Savepoint;
import io.capstan.client.transaction.ScanPage;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionActivity;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.core.transaction.WaitPolicy;
import io.capstan.kernel.protocol.ReplicationOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Transactions through the public client, on real nodes.
@Tag("slow")
class TransactionsIT {
    private static TransactionCluster cluster;
    private static CapstanClient client;
    private static Table hashed;
    private static Table ordered;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = new TransactionCluster(folder);
        client = cluster.client;
        hashed = cluster.create("hashed", Map.of("shards", "4"));
        ordered = cluster.create("ordered", Map.of("partitioning", "range", "shards", "1"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void writesInSeveralTablesAppearTogetherAtOneTimestamp() {
        Transaction tx = client.begin();
        for (Bytes key : keys("together", 10)) tx.put(hashed, key, key);
        tx.put(ordered, utf8("together"), utf8("1"));
        assertThat(ordered.get(utf8("together"))).isEmpty();
        HybridTime time = tx.commit();
        for (Bytes key : keys("together", 10))
            assertThat(hashed.get(key)).map(Row::version).contains(time);
        assertThat(ordered.get(utf8("together"))).map(Row::version).contains(time);
        assertThat(client.transactions().resolve(tx.id())).contains(time);
    }

    @Test
    void smallAndLargeBatchesCommitAtOneTimestamp() {
        for (int rows : List.of(1, 16, 17)) {
            HybridTime time = fill(hashed, keys("batch", rows), utf8("1"));
            for (Bytes key : keys("batch", rows))
                assertThat(hashed.get(key)).map(Row::version).contains(time);
        }
    }

    @Test
    void aBatchKeepsTheLastWriteOfAKeyAndNothingIfOneIsInvalid() {
        Bytes key = utf8("twice");
        client.batch().put(hashed, key, utf8("1")).put(hashed, key, utf8("2")).commit();
        WriteBatch invalid = client.batch().delete(hashed, key).put(hashed, Bytes.EMPTY, key);
        assertRefused(ErrorCode.MALFORMED, invalid::commit);
        assertThat(text(hashed.get(key))).isEqualTo("2");
    }

    @Test
    void aCommitFollowsTheClientsEarlierWrites() {
        Bytes key = utf8("follows");
        List<Consumer<Transaction>> beginnings =
                List.of(
                        _ -> {},
                        tx -> tx.getForUpdate(hashed, key),
                        tx -> tx.getForUpdate(ordered, key),
                        tx ->
                                tx.lock(
                                        hashed,
                                        List.of(key),
                                        LockMode.EXCLUSIVE,
                                        WaitPolicy.SKIP_LOCKED));
        assertWritesLast(key, () -> client.batch().put(hashed, key, key).commit());
        for (Consumer<Transaction> beginning : beginnings)
            assertWritesLast(
                    key,
                    () ->
                            client.transact(tx -> {
                                beginning.accept(tx);
                                tx.put(hashed, key, key);
                                return true;
                            }));
    }

    private static void assertWritesLast(Bytes key, Runnable commit) {
        var puts = keys("value", 10).stream().map(value -> hashed.putAsync(key, value)).toList();
        commit.run();
        puts.forEach(put -> put.toCompletableFuture().join());
        assertThat(hashed.get(key)).map(Row::value).contains(key);
    }

    @Test
    void aCommitDoesNotWaitForAWriteThatWaitsForItsLock() {
        Bytes key = utf8("behind");
        Transaction tx = client.begin();
        tx.getForUpdate(hashed, key);
        var put = hashed.putAsync(key, utf8("plain"));
        tx.put(hashed, key, key);
        tx.commit();
        put.toCompletableFuture().join();
        assertThat(text(hashed.get(key))).isEqualTo("plain");
    }

    @Test
    void aProgramMayCommitByItself() {
        Bytes key = utf8("itself");
        for (Function<Transaction, ?> commit :
                List.<Function<Transaction, ?>>of(Transaction::commit, Transaction::commitAsync)) {
            hashed.delete(key);
            client.transact(tx -> {
                tx.put(hashed, key, key);
                return commit.apply(tx);
            });
            assertThat(hashed.get(key)).isPresent();
        }
    }

    @Test
    void aBlockingWriteInACallbackIsNotSent() {
        Bytes key = utf8("callback");
        for (Runnable write :
                List.<Runnable>of(
                        () -> hashed.put(key, key),
                        () -> client.batch().put(hashed, key, key).commit()))
            assertThatThrownBy(CompletableFuture.runAsync(write, client.runtime()::execute)::join)
                    .hasCauseInstanceOf(IllegalStateException.class);
        assertThat(hashed.compareAndSet(key, Optional.empty(), key)).isTrue();
    }

    @Test
    void aResolvedTransactionCannotCommitLater() {
        Transaction tx = client.begin();
        tx.put(hashed, utf8("resolved"), utf8("1"));
        assertThat(client.transactions().resolve(tx.id())).isEmpty();
        assertRefused(ErrorCode.TRANSACTION_ENDED, tx::commit);
        assertThat(hashed.get(utf8("resolved"))).isEmpty();
    }

    @Test
    void scansSeeTheTransactionsOwnWritesPageByPage() {
        for (Table table : List.of(hashed, ordered)) {
            fill(table, keys("own", 6), utf8("old"));
            try (Transaction tx = client.begin()) {
                tx.delete(table, utf8("own1"));
                tx.put(table, utf8("own2a"), utf8("new"));
                tx.put(table, utf8("own9"), utf8("new"));
                tx.put(table, utf8("p"), utf8("outside"));
                List<String> seen = new ArrayList<>();
                Bytes more = Bytes.EMPTY;
                do {
                    ScanPage page = tx.page(table, utf8("own"), utf8("owo"), 2, more);
                    assertThat(page.rows()).hasSizeLessThanOrEqualTo(2);
                    page.rows().forEach(row -> seen.add(row.key().utf8()));
                    more = page.more();
                } while (!more.isEmpty());
                assertThat(seen)
                        .containsExactlyInAnyOrder(
                                "own0", "own2", "own2a", "own3", "own4", "own5", "own9");
            }
        }
    }

    @Test
    void aSavepointUndoesOnlyLaterWrites() {
        Transaction tx = client.begin();
        tx.put(hashed, utf8("saved"), utf8("1"));
        Savepoint first = tx.savepoint();
        tx.put(hashed, utf8("saved"), utf8("2"));
        tx.put(hashed, utf8("undone"), utf8("2"));
        Savepoint second = tx.savepoint();
        tx.rollbackTo(first);
        assertRefused(ErrorCode.MALFORMED, () -> tx.rollbackTo(second));
        tx.commit();
        assertThat(text(hashed.get(utf8("saved")))).isEqualTo("1");
        assertThat(hashed.get(utf8("undone"))).isEmpty();
    }

    @Test
    void contendedIncrementsAllCommitWithinFewRuns() {
        fill(hashed, keys("counter", 3), Bytes.ofLong(0));
        AtomicInteger runs = new AtomicInteger();
        concurrently(
                8,
                _ -> {
                    for (int i = 0; i < 10; i++)
                        client.transact(tx -> {
                            runs.incrementAndGet();
                            tx.getAll(hashed, keys("counter", 3))
                                    .forEach((key, row) ->
                                            tx.put(
                                                    hashed,
                                                    key,
                                                    Bytes.ofLong(row.value().longAt(0) + 1)));
                            return true;
                        });
                });
        for (Bytes key : keys("counter", 3))
            assertThat(hashed.get(key)).map(Row::value).contains(Bytes.ofLong(80));
        assertThat(runs).hasValueLessThan(3 * 80);
    }

    @Test
    void aScanDoesNotStarveAmongWriters() {
        AtomicInteger runs = new AtomicInteger();
        client.transact(tx -> {
            int rows = tx.scanPrefix(ordered, utf8("busy")).size();
            // Each run meets a new row, until its lock keeps the writer waiting.
            CompletableFuture<?> insert =
                    ordered.putAsync(utf8("busy" + runs.incrementAndGet()), utf8("1"))
                            .toCompletableFuture();
            if (runs.get() < 4) insert.join();
            tx.put(hashed, utf8("count"), utf8("" + rows));
            return rows;
        });
        assertThat(runs).hasValue(4);
        assertThat(text(hashed.get(utf8("count")))).isEqualTo("3");
    }

    @Test
    void locksCanBeRefusedOrSkipped() {
        List<Bytes> jobs = keys("job", 3);
        fill(hashed, jobs, utf8("open"));
        try (Transaction one = client.begin();
                Transaction other = client.begin()) {
            one.lock(hashed, jobs.subList(0, 1), LockMode.SHARED, WaitPolicy.WAIT);
            assertRefused(
                    ErrorCode.ROW_LOCKED,
                    () ->
                            other.lock(
                                    hashed,
                                    jobs.subList(0, 1),
                                    LockMode.EXCLUSIVE,
                                    WaitPolicy.NOWAIT));
            LockedRows free = other.lock(hashed, jobs, LockMode.EXCLUSIVE, WaitPolicy.SKIP_LOCKED);
            assertThat(free.skipped()).containsExactly(jobs.getFirst());
            assertThat(free.rows()).containsOnlyKeys(jobs.subList(1, 3));
            assertThat(other.lock(hashed, jobs, LockMode.SHARED, WaitPolicy.NOWAIT).rows())
                    .hasSize(3);
        }
    }

    @Test
    void aWaiterIsListedAndThenSeesWhatTheHolderWrote() {
        Bytes key = utf8("awaited");
        try (Transaction holder = client.begin();
                Transaction waiter = client.begin()) {
            waiter.get(ordered, utf8("unchanged"));
            holder.getForUpdate(hashed, key);
            CompletableFuture<LockedRows> lock = lockLater(waiter, hashed, key);
            assertThat(client.transactions().list().activities())
                    .extracting(Transactions.ShardActivity::activity)
                    .contains(
                            new TransactionActivity(
                                    waiter.id(),
                                    TransactionActivity.State.WAITING,
                                    1,
                                    key,
                                    List.of(holder.id())));
            holder.put(hashed, key, utf8("1"));
            holder.commit();
            assertThat(lock.join().rows()).containsKey(key);
            waiter.commit();
        }
    }

    @Test
    void theYoungestTransactionOfADeadlockIsRolledBack() {
        Bytes key = utf8("deadlock");
        try (Transaction older = client.begin();
                Transaction younger = client.begin()) {
            older.getForUpdate(hashed, key);
            younger.getForUpdate(ordered, key);
            CompletableFuture<LockedRows> lock = lockLater(older, ordered, key);
            assertRefused(ErrorCode.DEADLOCK, () -> younger.getForUpdate(hashed, key));
            lock.join();
            older.commit();
        }
    }

    @Test
    void theLocksOfAClientThatIsGoneExpire() {
        try (CapstanClient gone = cluster.connect()) {
            gone.begin().getForUpdate(gone.table("hashed"), utf8("abandoned"));
        }
        hashed.put(utf8("abandoned"), utf8("1"));
        assertThat(text(hashed.get(utf8("abandoned")))).isEqualTo("1");
    }

    @Test
    void aTransactionEndsAtItsDeadlineAndReleasesItsLocks() {
        Transaction tx =
                client.begin(TransactionOptions.DEFAULT.withDeadline(Duration.ofSeconds(1)));
        tx.getForUpdate(hashed, utf8("late"));
        client.batch().put(hashed, utf8("late"), utf8("other")).commit();
        assertRefused(ErrorCode.EXPIRED, tx::commit);
    }

    @Test
    void aLargeTransactionCommitsInParts() {
        Table large = cluster.create("large", Map.of("shards", "2"));
        int rows = Integer.getInteger("capstan.transaction.rows", 20_000);
        HybridTime time = fill(large, keys("row", rows), Bytes.wrap(new byte[700]));
        List<Row> found =
                client.transact(
                        TransactionOptions.READ_ONLY, tx -> tx.scanPrefix(large, Bytes.EMPTY));
        assertThat(found).hasSize(rows).allMatch(row -> row.version().equals(time));
    }

    @Test
    void aTransactionOverALimitWritesNothing() {
        assertRefused(
                ErrorCode.TRANSACTION_TOO_LARGE,
                () -> fill(hashed, keys("many", TransactionLimits.MAX_ROWS + 1), Bytes.EMPTY));
        assertRefused(
                ErrorCode.TRANSACTION_TOO_LARGE,
                () -> fill(hashed, keys("many", 129), Bytes.wrap(new byte[1 << 20])));
        assertThat(hashed.get(utf8("many0"))).isEmpty();
    }

    @Test
    void quorumTablesAndWritesOfReadOnlyTransactionsAreRefused() {
        Table quorum =
                cluster.create(
                        "carts", Map.of("replication", "quorum", "conflict", "lww", "shards", "1"));
        assertRefused(ErrorCode.NOT_TRANSACTIONAL, () -> client.begin().get(quorum, utf8("k")));
        assertRefused(
                ErrorCode.MALFORMED,
                () -> client.begin(TransactionOptions.READ_ONLY).delete(hashed, utf8("k")));
    }

    @Test
    void aTimeBeyondTheClocksBoundIsRefused() {
        HybridTime future = HybridTime.ofMillis(System.currentTimeMillis() + 30_000);
        Operation read =
                new TransactionQuery.Read(
                        new RowsToRead.Keys(keys("k", 1)),
                        ReadTime.exactly(future),
                        Optional.empty());
        assertThat(
                        client.send(hashed.id(), Consistency.LINEARIZABLE, read)
                                .toCompletableFuture()
                                .join()
                                .outcome())
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.CLOCK_AHEAD));
    }

    @Test
    void aStaleTransactionReadsThePast() {
        hashed.put(utf8("recent"), utf8("1"));
        assertThat(
                        client.begin(
                                        TransactionOptions.DEFAULT.withStaleness(
                                                Duration.ofMinutes(5)))
                                .get(hashed, utf8("recent")))
                .isEmpty();
    }

    @Test
    void commitWaitAnswersAfterTheTimestampHasPassedOnEveryClock() {
        Transaction tx = client.begin(TransactionOptions.DEFAULT.withCommitWait());
        tx.put(hashed, utf8("waited"), utf8("1"));
        assertThat(tx.commit().millis())
                .isLessThan(
                        System.currentTimeMillis()
                                - ReplicationOptions.DEFAULT.maxClockErrorMillis());
    }

    private static CompletableFuture<LockedRows> lockLater(Transaction tx, Table table, Bytes key) {
        return tx.lockAsync(table, List.of(key), LockMode.EXCLUSIVE, WaitPolicy.WAIT)
                .toCompletableFuture();
    }

    private static HybridTime fill(Table table, List<Bytes> keys, Bytes value) {
        WriteBatch batch = client.batch();
        keys.forEach(key -> batch.put(table, key, value));
        return batch.commit();
    }

    private static List<Bytes> keys(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> utf8(prefix + i)).toList();
    }

    private static void concurrently(int threads, IntConsumer work) {
        IntStream.range(0, threads)
                .mapToObj(i ->
                        CompletableFuture.runAsync(
                                () -> work.accept(i), Thread::startVirtualThread))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
