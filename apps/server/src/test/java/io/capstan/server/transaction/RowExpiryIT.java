package io.capstan.server.transaction;

import static io.capstan.core.Bytes.utf8;
import static io.capstan.server.transaction.TransactionCluster.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.core.Bytes;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Rows with their own expiry through the public client, on real nodes.
@Tag("slow")
class RowExpiryIT {
    private static final Bytes KEY = utf8("k");
    private static final Bytes OTHER = utf8("other");
    private static final Bytes VALUE = utf8("v");
    private static final Duration LONG = Duration.ofHours(1);
    private static final Duration SHORT = Duration.ofMillis(600);

    private static TransactionCluster cluster;
    private static CapstanClient client;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = new TransactionCluster(folder);
        client = cluster.client;
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Table create(String name, String options) {
        Map<String, String> all = new TreeMap<>(Map.of("shards", "2"));
        for (String option : options.split(" ", -1)) {
            String[] pair = option.split("=", 2);
            all.put(pair[0], pair[1]);
        }
        return cluster.create(name, all);
    }

    /// Waits until the clock has passed the row's expiry. It does not poll the row, because reads
    /// and writes would help an idle table to notice the time.
    private static void awaitExpiry(Table table) {
        long expiryMillis = table.get(KEY).map(row -> row.expiry().millis()).orElse(0L);
        assertThat(expiryMillis).isLessThan(System.currentTimeMillis() + LONG.toMillis() / 2);
        while (System.currentTimeMillis() <= expiryMillis) LockSupport.parkUntil(expiryMillis + 1);
    }

    @ParameterizedTest
    @CsvSource({
        "raft, replication=raft",
        "weak, consistency=causal",
        "lww, replication=quorum conflict=lww",
        "ttl, replication=quorum conflict=lww ttl=1h",
        "siblings, replication=quorum conflict=siblings",
        "linearizable, replication=quorum conflict=lww consistency=linearizable",
        "conditional, replication=quorum conflict=lww conditional=on"
    })
    void aRowExpiresOnAnIdleTable(String name, String options) {
        Table table = create(name, options);
        table.put(OTHER, VALUE, LONG);
        table.put(KEY, VALUE, SHORT);
        awaitExpiry(table);
        assertThat(table.get(KEY)).isEmpty();
        List<Row> rows = new ArrayList<>();
        table.scan(Bytes.EMPTY, Bytes.EMPTY, rows::add);
        assertThat(rows).containsExactly(table.get(OTHER).orElseThrow()).allMatch(Row::expires);
        table.put(KEY, VALUE);
        assertThat(table.get(KEY)).map(Row::expires).contains(false);
    }

    @ParameterizedTest
    @CsvSource({
        "lease1, replication=raft",
        "lease2, replication=quorum conflict=lww conditional=on"
    })
    void aConditionFindsAnExpiredRowAbsent(String name, String options) {
        Table table = create(name, options);
        table.put(KEY, VALUE, LONG);
        assertThat(table.compareAndSet(KEY, Optional.empty(), VALUE)).isFalse();
        assertThat(table.get(KEY)).map(Row::expires).contains(true);
        assertThat(table.withTtl(SHORT).compareAndSet(KEY, Optional.of(VALUE), VALUE)).isTrue();
        awaitExpiry(table);
        assertThat(table.compareAndSet(KEY, Optional.empty(), VALUE)).isTrue();
    }

    @Test
    void aWriteReplacesExpiredSiblingsButNoLiveOnes() {
        Table table = create("pile", "replication=quorum conflict=siblings");
        Table expired = table.withExpiry(new Expiry.At(HybridTime.ofMillis(1)));
        for (int i = 0; i < 40; i++) expired.put(KEY, VALUE);
        table.put(KEY, VALUE);
        expired.put(KEY, KEY);
        table.put(KEY, OTHER);
        assertThat(table.siblings(KEY).values()).containsExactlyInAnyOrder(VALUE, OTHER);
    }

    @Test
    void theTtlCountsFromTheCommitAndALockKeepsIt() {
        Table one = create("one", "shards=1");
        Table two = create("two", "shards=1");
        HybridTime time =
                client.batch().put(one, KEY, VALUE, LONG).put(two, KEY, VALUE, LONG).commit();
        client.transact(tx -> tx.getForUpdate(one, KEY));
        for (Table table : List.of(one, two))
            assertThat(table.get(KEY)).map(Row::expiry).contains(time.plusMillis(LONG.toMillis()));
        assertRefused(ErrorCode.MALFORMED, () -> one.put(KEY, VALUE, Duration.ZERO));
    }

    @Test
    void aRowThatExpiresStaysInTheSnapshotAndFailsTheCommit() {
        Table table = create("conflict", "shards=1");
        table.put(KEY, VALUE, Duration.ofSeconds(3));
        Transaction tx = client.begin();
        assertThat(tx.get(table, KEY)).isPresent();
        awaitExpiry(table);
        assertThat(table.get(KEY)).isEmpty();
        assertThat(tx.get(table, KEY)).isPresent();
        tx.put(table, OTHER, VALUE, LONG);
        assertRefused(ErrorCode.TRANSACTION_CONFLICT, tx::commit);
    }
}
