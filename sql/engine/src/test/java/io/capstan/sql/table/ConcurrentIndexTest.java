package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Indexes that are built and dropped while writers go on.
class ConcurrentIndexTest {
    private static final String INDEXES =
            "select indexrelid::regclass, indisvalid from pg_index"
                    + " where indrelid = 't'::regclass and not indisprimary order by indexrelid";

    private final TestDatabase db = new TestDatabase();
    private final TestDatabase writer = db.connect();

    @BeforeEach
    void createTable() {
        db.execute("create table t (k int primary key, v int)");
        db.execute("insert into t select i, i from generate_series(1, 9) i");
    }

    /// Returns once the statement waits for the open transaction of `writer`.
    private CompletableFuture<String> waiting(String sql) {
        TestDatabase builder = db.connect();
        var outcome =
                CompletableFuture.supplyAsync(
                        () -> builder.outcome(sql), task -> Thread.ofPlatform().start(task));
        String progress = "select from pg_stat_progress_create_index where lockers_total > 0";
        while (db.rows(progress).isEmpty()) {
            assertThat(outcome).isNotDone();
            LockSupport.parkNanos(1_000_000);
        }
        return outcome;
    }

    @Test
    void writersFromBeforeAndDuringABuildCommitAndAreIndexed() {
        writer.execute("begin; insert into t values (10, 10); delete from t where k = 1");
        var build = waiting("create unique index concurrently i on t (v)");
        assertThat(db.rows(INDEXES)).containsExactly("i|f");
        assertThat(db.rows("explain select k from t where v = 3").toString()).doesNotContain(" i ");
        db.execute("update t set v = 20 where k = 2");
        assertThat(db.outcome("insert into t values (11, 3)")).isEqualTo("23505");
        assertThat(db.outcome("insert into t values (11, 3) on conflict do nothing"))
                .isEqualTo("INSERT 0 0");
        writer.execute("update t set v = 30 where k = 3; commit");
        assertThat(build.join()).isEqualTo("CREATE INDEX");
        assertThat(db.rows(INDEXES)).containsExactly("i|t");
        assertThat(db.rows("check table t")).isEmpty();
    }

    @Test
    void aDuplicateOfAnEarlierWriterLeavesAnInvalidIndexThatReindexCompletes() {
        writer.execute("begin; insert into t values (10, 1); delete from t where k = 2");
        var build = waiting("create unique index concurrently i on t (v) where k > 0");
        writer.execute("commit");
        assertThat(build.join()).isEqualTo("23505");
        assertThat(db.rows(INDEXES)).containsExactly("i|f");
        db.execute("insert into t values (11, 2)"); // the entry of row 2 is stale
        db.execute("delete from t where k = 10"); // the entry belongs to row 1
        assertThat(db.outcome("insert into t values (12, 1)")).isEqualTo("23505");
        db.execute("reindex index concurrently i");
        assertThat(db.rows(INDEXES)).containsExactly("i|t");
        assertThat(db.rows("check table t")).isEmpty();
    }

    @Test
    void aDuplicateInTheSnapshotLeavesNothing() {
        assertThat(db.error("create unique index concurrently on t ((v / 9)) where k > 6").detail())
                .isEqualTo("Key ((v / 9))=(0) is duplicated.");
        assertThat(db.rows(INDEXES)).isEmpty();
    }

    @Test
    void aWriterThatTheBuildCannotSeeDoesNotCommitAfterIt() {
        var unseen = db.connectUnlisted();
        unseen.execute("begin; insert into t values (10, 10)");
        db.execute("create index concurrently on t (v)");
        assertThat(unseen.outcome("commit")).isEqualTo("40001");
    }

    @Test
    void aTableLockKeepsOutTheWritersOfBothDefinitions() {
        writer.execute("begin; insert into t values (10, 10)");
        db.execute("set lock_timeout = 1");
        assertThat(db.outcome("create index concurrently i on t (v)")).isEqualTo("55P03");
        db.store().loseLocks();
        db.execute("begin; lock table t in share mode; commit");
        assertThat(writer.outcome("commit")).isEqualTo("40001");
        db.execute("drop index concurrently i");
        assertThat(db.rows(INDEXES)).isEmpty();
    }

    @Test
    void reindexKeepsConstraintsAndDropRespectsThem() {
        db.execute("alter table t add constraint u unique (v); create unique index i on t (k, v)");
        db.execute(
                "create table c (k int, v int references t (v), foreign key (k, v) references t (k, v))");
        db.execute("insert into c values (1, 1)");
        db.execute("reindex (concurrently) table t");
        assertThat(db.rows(INDEXES)).containsExactly("u|t", "i|t");
        assertThat(db.outcome("delete from t")).isEqualTo("23503");
        assertThat(db.outcome("drop index concurrently u")).isEqualTo("2BP01");
        assertThat(db.outcome("drop index concurrently i")).isEqualTo("2BP01");
        assertThat(db.rows("vacuum; check database")).isEmpty();
    }

    @Test
    void theStatementsAreRefusedWherePostgresRefusesThem() {
        db.execute("create index i on t (v)");
        for (String sql :
                List.of(
                        "create index concurrently on t (v)",
                        "drop index concurrently i",
                        "reindex table concurrently t")) {
            assertThat(db.connect().outcome("begin; " + sql)).isEqualTo("25001");
            assertThat(db.outcome("delete from t; " + sql)).isEqualTo("25001");
        }
        assertThat(db.outcome("drop index concurrently i cascade")).isEqualTo("0A000");
        assertThat(db.outcome("drop index concurrently i, j")).isEqualTo("0A000");
        assertThat(db.outcome("drop index concurrently j")).isEqualTo("42704");
        assertThat(db.outcome("drop index concurrently if exists j")).isEqualTo("DROP INDEX");
        assertThat(db.outcome("create index concurrently if not exists i on t (k)"))
                .isEqualTo("CREATE INDEX");
    }

    @Test
    void aCopyShowsItsProgress() {
        db.execute(
                "copy (select command, type, tuples_processed from pg_stat_progress_copy) to stdout");
        assertThat(db.client().copyOut).hasToString("COPY TO\tPIPE\t0\n");
        assertThat(db.rows("table pg_stat_progress_copy")).isEmpty();
    }
}
