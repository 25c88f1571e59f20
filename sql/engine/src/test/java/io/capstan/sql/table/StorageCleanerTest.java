package io.capstan.sql.table;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.CatalogRestore;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.MemoryKvDatabase;
import io.capstan.sql.store.WaitLimit;
import io.capstan.sql.table.cleaner.StorageCleaner;
import io.capstan.sql.table.transaction.CatalogCache;
import io.capstan.sql.table.transaction.Database;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A cleaner that is overtaken by a restore.
class StorageCleanerTest {
    private static final String KEYSPACE = "sql.capstan";

    private final TestDatabase db = new TestDatabase();
    private final MemoryKvDatabase store = db.store();

    /// The cleaner's commits are its claim, then for table and index the rows and the record.
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void restoredRowsSurviveADelayedCleaner(int commitsBeforeRestore) {
        db.execute("create table t (a int primary key, b int unique); insert into t values (1, 2)");
        List<KvPage.Entry> saved = rows();
        db.execute("drop table t");
        restoreAfter(commitsBeforeRestore, saved);
        db.execute("vacuum");
        assertThat(db.connect().rows("select a from t where b = 2")).containsExactly("1");
    }

    /// A page of wide rows is full long before it has many.
    @ParameterizedTest
    @CsvSource({"10, 0", "4000, 1"})
    void fewRowsAreClearedAsARangeOnlyIfTheyAreWide(int width, int ranges) {
        db.execute(
                "create table t as select repeat('x', " + width + ") from generate_series(1, 200)");
        db.execute("drop table t");
        db.execute("vacuum");
        assertThat(store.shards().askedToClear).hasSize(ranges);
    }

    @Test
    void aLoadThatHasLostItsLockHoldsOffTheBackgroundCleanerUntilItCommits() {
        db.execute("create table t (a int primary key)");
        db.execute("begin; truncate t; insert into t select generate_series(1, 10000)");
        store.loseLocks();
        long now = System.currentTimeMillis() * 1000;
        assertThat(cleanAt(now)).isFalse();
        assertThat(db.outcome("commit")).isEqualTo("COMMIT");
        assertThat(cleanAt(now)).isTrue();
        assertThat(db.rows("select count(*) from t")).containsExactly("10000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit", "rollback"})
    void rowsThatALoadWritesAfterACleanerHasOvertakenItAreRemovedToo(String end) {
        db.execute("create table t (a int primary key); create schema s");
        // After this statement, only the commit looks for a newer catalog.
        db.execute("begin; drop schema s");
        db.execute("truncate t; insert into t select generate_series(1, 10000)");
        store.loseLocks();
        db.connect().execute("vacuum");
        db.execute("insert into t select generate_series(10001, 20000)");
        assertThat(db.outcome(end)).isNotEqualTo("COMMIT");
        db.execute("vacuum");
        assertThat(rows().stream().filter(row -> row.key().intAt(0) != 0).count()).isZero();
    }

    @Test
    void anEqualRecordThatARestoreBringsBackIsClaimedAnew() {
        db.execute("create table t (a int primary key); insert into t values (1); drop table t");
        restoreAfter(2, rows());
        db.execute("vacuum");
        assertThat(rows()).allMatch(row -> row.key().intAt(0) == 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"drop table q", "truncate q"})
    void aDelayedCleanerDoesNotReachALaterKeyspaceOfTheSameName(String mistake) {
        db.execute(
                "create table q (a int primary key) with (replication = quorum, conflict = lww)");
        db.execute("insert into q values (1)");
        String name = store.keyspaces().getLast().name();
        var all = new KvScan(name, Bytes.EMPTY, Bytes.EMPTY, 100, null);
        KvPage.Entry row = store.scan(all, null).entries().getFirst();
        db.execute(mistake);
        store.beforeNextPinnedChange(() -> {
            store.dropKeyspace(name);
            store.createKeyspace(name, Map.of("replication", "quorum", "conflict", "lww"));
            store.put(name, row.key(), row.value(), null);
            rows().stream()
                    .filter(found -> found.key().startsWith(StorageKeys.GARBAGE))
                    .forEach(found -> store.delete(KEYSPACE, found.key(), null));
        });
        db.execute("vacuum");
        assertThat(store.scan(all, null).entries()).containsExactly(row);
    }

    @Test
    void aKeyspaceThatARestoreLeftUnusedStaysUntilItsTime() {
        String name = KEYSPACE + ".table_1";
        store.createKeyspace(name, Map.of());
        db.execute("create table t ()");
        publishRestore(rows(), name);
        assertThat(cleanAt(99)).isFalse();
        assertThat(store.pin(name)).isPresent();
        assertThat(cleanAt(100)).isTrue();
        assertThat(store.pin(name)).isEmpty();
    }

    @Test
    void aLateRollbackDoesNotHandARetiredKeyspaceToTheCleaner() {
        db.execute("create table first ()");
        List<KvPage.Entry> saved = rows();
        db.execute("create table t (a int primary key) with (shards = 2)");
        String name = store.keyspaces().getLast().name();
        db.execute("begin; truncate t; insert into t select generate_series(1, 10000)");
        store.loseLocks();
        publishRestore(saved, name);
        db.execute("rollback");
        assertThat(cleanAt(99)).isFalse();
        assertThat(store.pin(name)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"range", "hash"})
    void rowsWhoseGarbageRecordIsLostAreFoundAndRemoved(String partitioning) {
        db.execute("create table t (a int primary key) with (partitioning = " + partitioning + ")");
        db.execute("insert into t values (1), (2)");
        db.execute("truncate t; insert into t values (3); select lo_from_bytea(7, 'a')");
        rows().stream()
                .filter(row -> row.key().startsWith(StorageKeys.GARBAGE))
                .forEach(row -> store.delete(KEYSPACE, row.key(), null));
        long before = rowsOfUsers();
        db.execute("vacuum");
        assertThat(rowsOfUsers()).isEqualTo(before - 2);
        assertThat(db.rows("select a, length(lo_get(7)) from t")).containsExactly("3|1");
    }

    private long rowsOfUsers() {
        return store.keyspaces().stream()
                .flatMap(each ->
                        store
                                .scan(
                                        new KvScan(
                                                each.name(),
                                                StorageKeys.prefix(1),
                                                Bytes.EMPTY,
                                                100,
                                                null),
                                        null)
                                .entries()
                                .stream())
                .count();
    }

    /// The keyspace is retired until the time 100.
    private void publishRestore(List<KvPage.Entry> saved, String retired) {
        CatalogRestore.Writes writes =
                (keyspace, key, value) -> {
                    if (value == null) store.delete(keyspace, key, null);
                    else store.put(keyspace, key, value, null);
                };
        new CatalogRestore(catalogIn(rows()), writes, 0)
                .publish(catalogIn(saved), Map.of(retired, 100L));
    }

    private static StoredCatalog catalogIn(List<KvPage.Entry> rows) {
        return new StoredCatalog(
                KEYSPACE, rows.stream().collect(toMap(KvPage.Entry::key, KvPage.Entry::value)));
    }

    private boolean cleanAt(long micros) {
        WaitLimit unlimited =
                new WaitLimit() {
                    @Override
                    public void check() {}

                    @Override
                    public long lockTimeoutMillis() {
                        return 0;
                    }
                };
        var database = new Database(store, "capstan", new CatalogCache(), unlimited, () -> micros);
        return new StorageCleaner(database).run();
    }

    private void restoreAfter(int commits, List<KvPage.Entry> saved) {
        for (int i = 0; i < commits; i++) store.beforeNextCommit(() -> {});
        store.beforeNextCommit(() -> {
            rows().forEach(row -> store.delete(KEYSPACE, row.key(), null));
            saved.stream()
                    .filter(row -> !row.key().equals(StorageKeys.CLEANER_EPOCH))
                    .forEach(row -> store.put(KEYSPACE, row.key(), row.value(), null));
        });
    }

    private List<KvPage.Entry> rows() {
        return store.scan(new KvScan(KEYSPACE, Bytes.EMPTY, Bytes.EMPTY, 100, null), null)
                .entries();
    }
}
