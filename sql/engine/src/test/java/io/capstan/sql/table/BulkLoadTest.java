package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.store.KvScan;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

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
        return db.store()
                .scan(
                        new KvScan(
                                "sql.capstan", StorageKeys.prefix(1), Bytes.EMPTY, 100_000, null),
                        null)
                .entries()
                .size();
    }
}
