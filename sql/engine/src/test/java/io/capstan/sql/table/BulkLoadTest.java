package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Loads that are larger than a transaction, and the removal of storage that nothing uses.
class BulkLoadTest {
    private static final String LOAD = "insert into t select generate_series(1, 4300)";

    private final TestDatabase db = new TestDatabase();

    @BeforeEach
    void createTable() {
        db.store().limitTransactionsTo(4200);
        db.execute("create table t (a int); insert into t values (0)");
    }

    @Test
    void aTruncatedTableAndItsKeysCanOutgrowATransaction() {
        db.execute("begin; truncate t; " + LOAD);
        db.connect().execute("vacuum");
        assertThat(db.connect().rows("table t")).containsExactly("0");
        db.execute("alter table t add primary key (a); create index on t (a); commit; vacuum");
        assertThat(db.rows("select count(*) from t where a > 0")).containsExactly("4300");
        assertThat(storedRows()).isEqualTo(2 * 4300);
    }

    @Test
    void indexesOfAllKindsAreFilledFromTheStoredRows() {
        db.execute("alter table t add dropped int, add b text default 'b'; truncate t; " + LOAD);
        db.execute("alter table t drop dropped, add c int default 3");
        db.execute("update t set b = repeat('x', 2000000) where a = 4100");
        db.execute("create index on t (c, a desc); create unique index on t (a)");
        db.execute("create index on t (md5(b)) where a % 2 = 0");
        db.execute("create index on t using gin ((array[a, -a]))");
        assertThat(db.rows("check table t")).isEmpty();
        db.execute("update t set c = 4 where a < 9; reindex table t");
        assertThat(db.rows("check table t")).isEmpty();
        db.execute("set enable_seqscan = off");
        assertThat(db.rows("select count(*) from t where c = 3")).containsExactly("4292");
    }

    @Test
    void aDuplicateInALaterBatchIsFound() {
        assertThat(db.outcome("truncate t; " + LOAD + " % 4200; create unique index on t (a)"))
                .isEqualTo("23505");
    }

    @Test
    void aLoadFindsDuplicatesInAnyOrderAndAcrossStatements() {
        String begin = "create table u (a int primary key, b int unique); insert into u ";
        String rows = "select i, 5000 - i from generate_series(1, 4300) i";
        assertThat(detail(begin + rows + " union all values (7, 0)")).contains("(a)=(7)");
        assertThat(detail(begin + rows + " union all values (0, 800)")).contains("(b)=(800)");
        String more = "; insert into u select -i, 4998 + i from generate_series(1, 4300) i";
        assertThat(detail(begin + rows + more)).contains("(b)=(4999)");
    }

    @Test
    void aNewPrimaryKeyKeepsStoredValuesAndWritesChunksAnew() {
        db.execute("alter table t add dropped int, add b text not null default 'b'");
        db.execute("truncate t; " + LOAD);
        db.execute("alter table t drop dropped, add c int default 3");
        db.execute("update t set b = repeat('x', 2000000) where a = 4100");
        String query = "select a, md5(b), c, case when a <> 4100 then xmin end from t order by a";
        List<String> before = db.rows(query);
        db.execute("alter table t add primary key (c, a)");
        db.execute("vacuum");
        assertThat(db.rows(query)).isEqualTo(before);
    }

    @Test
    void aNewPrimaryKeyChecksAllRowsAndFillsTheIndexes() {
        db.execute("alter table t add b int, add c int default 1; truncate t; " + LOAD);
        db.execute("update t set b = 7, c = null where a = 4300");
        String addKey = "alter table t add primary key (a)";
        assertThat(db.outcome("insert into t values (null); " + addKey)).isEqualTo("23502");
        assertThat(db.outcome(addKey + ", alter c set not null")).isEqualTo("23502");
        assertThat(db.outcome(addKey + ", add check (b < 7)")).isEqualTo("23514");
        assertThat(detail("insert into t values (9); " + addKey)).contains("(a)=(9)");
        db.execute("create unique index on t (b); " + addKey);
        assertThat(db.rows("select a from t where b = 7")).containsExactly("4300");
    }

    @Test
    void aPrimaryKeyOnTheAscendingFirstColumnKeepsTheLoadedRows() {
        db.execute("create table u as select i as a, -i as b from generate_series(-9, 4300) i");
        db.execute("create unique index on u (b); alter table u add c text, alter a type bigint");
        db.execute("update u set c = repeat('x', 2000000) where a = 7; delete from u where a = 8");
        assertThat(db.outcome("alter table u add primary key (a), add check (b < 9)"))
                .isEqualTo("23514");
        assertThat(db.outcome("alter table u add primary key (a), alter c set not null"))
                .isEqualTo("23502");

        assertThat(keepsRows("alter table u add primary key (a), add unique (b, a)")).isTrue();

        assertThat(db.rows("select length(c) from u where a = 7")).containsExactly("2000000");
        assertThat(db.rows("select a from u where b = 3")).containsExactly("-3");
        assertThat(db.outcome("insert into u values (9)")).isEqualTo("23505");
        db.execute("insert into u values (8); update u set a = 5000 where a = 1");
        assertThat(db.rows("check table u")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update t set a = 5000 where a = 4299",
                "insert into t values (5000)",
                "truncate t; " + LOAD + " union all values (0)",
                "truncate t; " + LOAD + " * -1"
            })
    void itCopiesThemIfOneLiesUnderAnotherKey(String change) {
        db.execute("truncate t; " + LOAD);
        db.execute(change);
        List<String> rows = db.rows("select a from t order by a");

        assertThat(keepsRows("alter table t add primary key (a)")).isFalse();

        assertThat(db.rows("table t")).isEqualTo(rows);
    }

    @Test
    void itFindsDuplicatesAndNullsThatUpdatesHaveMade() {
        db.execute("truncate t; " + LOAD);
        String addKey = " where a = 4299; alter table t add primary key (a)";
        assertThat(db.outcome("update t set a = 1" + addKey)).isEqualTo("23505");
        assertThat(db.outcome("update t set a = null" + addKey)).isEqualTo("23502");
    }

    @Test
    void withoutAKeyLoadedRowsKeepTheirOrderAndTheirDuplicates() {
        db.execute("truncate t; " + LOAD + " union all values (4300), (null), (4301); " + LOAD);
        db.execute("insert into t values (-1)");
        assertThat(db.rows("select coalesce(a, 0) from t offset 4299 limit 5"))
                .containsExactly("4300", "4300", "0", "4301", "1");
        assertThat(db.rows("select a from t offset 8602")).containsExactly("4300", "-1");
    }

    @Test
    void partitionsWithTheSameLoadedIdsCanExchangeRows() {
        db.execute("create table p (a int, b int) partition by list (b)");
        for (int b = 1; b <= 2; b++) {
            db.execute(
                    "create table p%d as select generate_series(1, 4300) a, %d b".formatted(b, b));
            db.execute("alter table p attach partition p%d for values in (%d)".formatted(b, b));
        }
        db.execute("update p set b = 2 where a = 7; delete from p where a = 8 and b = 1");
        assertThat(db.rows("select b from p where a in (7, 8)")).containsExactly("2", "2", "2");
    }

    private boolean keepsRows(String change) {
        db.execute("vacuum");
        List<Bytes> before = storedKeys();
        db.execute(change);
        db.execute("vacuum");
        return new TreeSet<>(storedKeys()).containsAll(before);
    }

    private String detail(String sql) {
        return String.valueOf(
                catchThrowableOfType(SqlException.class, () -> db.execute(sql)).detail());
    }

    @Test
    void aLoadThatOthersCouldSeeOrASavepointCouldUndoStaysInTheTransaction() {
        assertThat(db.outcome(LOAD)).isEqualTo("54000");
        assertThat(db.outcome("begin; truncate t; savepoint s; " + LOAD)).isEqualTo("54000");
    }

    @Test
    void aLoadWhoseRowsWereRemovedAsAbandonedDoesNotCommit() {
        db.execute("begin; truncate t; " + LOAD);
        db.store().loseLocks();
        db.connect().execute("vacuum");
        assertThat(db.outcome("commit")).isEqualTo("40001");
        assertThat(storedRows()).isEqualTo(1);
    }

    @Test
    void theKeyspacesOfDroppedAndAbortedTablesAreRemoved() {
        db.execute("begin; create table aborted () with (shards = 2); rollback");
        db.execute("create table dropped () with (replicas = 1)");
        db.execute("drop table dropped, t");
        db.execute("vacuum");
        assertThat(db.store().keyspaces()).hasSize(1);
        assertThat(storedRows()).isZero();
    }

    private int storedRows() {
        return storedKeys().size();
    }

    private List<Bytes> storedKeys() {
        return db
                .store()
                .scan(
                        new KvScan(
                                "sql.capstan", StorageKeys.prefix(1), Bytes.EMPTY, 100_000, null),
                        null)
                .entries()
                .stream()
                .map(KvPage.Entry::key)
                .toList();
    }
}
