package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.session.Environment;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// How statistics are collected, kept current, shared and removed.
class StatisticsTest implements Environment {
    private static final long MINUTE_MICROS = 60_000_000;

    private long nowMicros = 1_700_000_000_000_000L;
    private final TestDatabase db = new TestDatabase(this);

    @BeforeEach
    void createTable() {
        db.execute("create table t (id int primary key, kind text, half int)");
        insert(1, 200);
    }

    @Test
    void analyzeFindsNullsDistinctValuesCommonValuesAndBounds() {
        db.execute("analyze");
        assertThat(
                        db.rows(
                                "select attname, null_frac, n_distinct, most_common_vals,"
                                        + " most_common_freqs, histogram_bounds[1], histogram_bounds[101]"
                                        + " from pg_stats"))
                .containsExactly(
                        "id|0|-1|NULL|NULL|1|200",
                        "kind|0|2|{b,a}|{0.75,0.25}|NULL|NULL",
                        "half|0.5|1|{1}|{0.5}|NULL|NULL");
    }

    @Test
    void theJobAnalyzesANewTableAndThenSendsNothing() {
        assertThat(counts(db)).isEqualTo("-1|NULL|0|0");
        assertThat(db.updateStatistics()).isTrue();
        assertThat(counts(db.connect())).isEqualTo("200|0|0|1");
        long before = db.store().roundTrips();
        db.updateStatistics();
        assertThat(db.store().roundTrips() - before).as("the list of databases").isLessThan(2);
    }

    @Test
    void theChangesOfAllNodesAddUpAndWaitForAPause() {
        db.updateStatistics();
        TestDatabase other = db.connect();
        for (TestDatabase node : List.of(db, other)) {
            node.execute("update t set half = 2 where id <= 40");
            assertThat(node.updateStatistics()).isEqualTo(node.equals(db));
        }
        assertThat(counts(db)).isEqualTo("200|80|0|1");
        nowMicros += MINUTE_MICROS;
        assertThat(other.updateStatistics()).isTrue();
        assertThat(counts(db)).isEqualTo("200|0|0|2");
    }

    @Test
    void aTableThatHasDoubledIsAnalyzedAtOnceUnlessThatIsSwitchedOff() {
        db.updateStatistics();
        insert(201, 500);
        db.updateStatistics();
        db.execute("alter table t set (autovacuum_enabled = off)");
        insert(501, 1100);
        db.updateStatistics();
        assertThat(counts(db)).isEqualTo("500|600|0|2");
    }

    @Test
    void whatATransactionFindsInItsOwnRowsIsPublishedOnlyByItsCommit() {
        for (String end : List.of("rollback", "commit")) {
            db.execute("begin; delete from t where id > 10; analyze t");
            assertThat(counts(db)).isEqualTo("10|0|1|0");
            assertThat(counts(db.connect())).isEqualTo("-1|NULL|0|0");
            db.execute(end);
        }
        assertThat(counts(db.connect())).startsWith("10|0|1");
    }

    @Test
    void analyzingDisturbsNoTransaction() {
        TestDatabase other = db.connect();
        other.execute("begin isolation level serializable; update t set half = 3 where id = 1");
        other.execute("select count(*) from pg_stats, pg_class");
        db.execute("begin isolation level serializable; analyze t; insert into t values (0)");
        db.connect().updateStatistics();
        assertThat(other.outcome("commit")).isEqualTo("COMMIT");
        assertThat(db.outcome("commit")).isEqualTo("COMMIT");
    }

    @Test
    void statisticsEndWithTheirRows() {
        db.execute("analyze");
        db.execute("truncate t");
        assertThat(db.rows("select * from pg_stats")).isEmpty();
        db.execute("drop table t");
        db.updateStatistics();
        assertThat(stored("a")).isEmpty();
        assertThat(stored("d")).isEmpty();
    }

    @Test
    void theStoredBytesStayTheSame() {
        db.execute("delete from t where id > 3");
        db.execute("analyze");
        assertThat(stored("a"))
                .containsExactly(
                        "0000400102fa3c41030000000000000000000100060a24181e4000000000000000000000");
        assertThat(stored("d"))
                .containsExactly(
                        "0301170000000004bf8000000003020102020203"
                                + "02190000000002beaaaaab0102623f80000000"
                                + "03173eaaaaab04beaaaaab0102013f2aaaab00");
    }

    private void insert(int first, int last) {
        db.execute(
                "insert into t select g, case when g % 4 = 0 then 'a' else 'b' end, nullif(g % 2, 0)"
                        + " from generate_series("
                        + first
                        + ", "
                        + last
                        + ") g");
    }

    private static String counts(TestDatabase node) {
        return node.rows(
                        "select reltuples, n_mod_since_analyze, analyze_count, autoanalyze_count"
                                + " from pg_class join pg_stat_user_tables on relid = oid")
                .getFirst();
    }

    private List<String> stored(String letter) {
        Bytes prefix = StorageKeys.prefix(0).concat(Bytes.utf8(letter));
        return db.store().scan(KvScan.ofPrefix("sql.capstan", prefix, 10), null).entries().stream()
                .map(KvPage.Entry::value)
                .map(Bytes::hex)
                .toList();
    }

    @Override
    public long unixMicros() {
        return nowMicros;
    }

    @Override
    public long randomLong() {
        return 7;
    }

    @Override
    public void sleep(long millis) {
        nowMicros += millis * 1000;
    }
}
