package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.error.Notice;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The sessions `admin`, `a` and `b` have the process ids 1, 2 and 3.
class ActivityTest {
    private final TestDatabase admin = new TestDatabase();
    private final TestDatabase a = admin.connect();
    private final TestDatabase b = admin.connect();

    @BeforeEach
    void createTable() {
        admin.execute("create table t (id int primary key, n int); insert into t values (1, 0)");
    }

    private String of(int pid, String columns) {
        return admin.rows("select " + columns + " from pg_stat_activity where pid = " + pid)
                .getFirst();
    }

    @Test
    void theStateFollowsTheTransaction() {
        String columns = "state, query, xact_start is null, wait_event";
        assertThat(of(2, columns)).isEqualTo("idle||t|ClientRead");
        a.execute("begin");
        assertThat(of(2, columns)).isEqualTo("idle in transaction|begin|f|ClientRead");
        a.error("nonsense");
        assertThat(of(2, columns)).isEqualTo("idle in transaction (aborted)|nonsense|f|ClientRead");
        a.execute("rollback");
        assertThat(of(2, columns)).isEqualTo("idle|rollback|t|ClientRead");
        assertThat(of(1, "state, wait_event")).isEqualTo("active|NULL");
    }

    @Test
    void aPreparedStatementShowsItsOwnText() {
        PreparedStatement statement = a.prepare("select 1");
        a.execute("set application_name = billing");
        a.execute(statement);
        assertThat(of(2, "application_name, query")).isEqualTo("billing|select 1");
    }

    @Test
    void passwordsAndTheRestOfLongQueriesAreNotShown() {
        a.error("alter user bob with password 'secret'");
        b.execute("select '" + "x".repeat(5000) + "'");
        assertThat(of(2, "query")).isEqualTo("alter user bob with password <hidden>");
        assertThat(of(3, "length(query)")).isEqualTo("1023");
    }

    @Test
    void aWaiterShowsTheLockAndItsHolder() {
        a.execute("begin; update t set n = 1");
        CompletableFuture<String> update = b.blockedOutcome("update t set n = 2");
        assertThat(of(3, "wait_event_type, wait_event, pg_blocking_pids(pid)"))
                .isEqualTo("Lock|tuple|{2}");
        assertThat(
                        admin.rows(
                                """
                                select w.pid, h.pid, w.relation::regclass, w.mode from pg_locks w
                                join pg_locks h using (locktype, relation, page, tuple)
                                where h.granted and not w.granted and w.waitstart is not null
                                """))
                .containsExactly("3|2|t|ExclusiveLock");
        a.execute("commit");
        assertThat(update.join()).isEqualTo("UPDATE 1");
        assertThat(admin.rows("select * from pg_locks")).isEmpty();
    }

    @Test
    void ofManyLockedRowsThoseWithWaitersAreAlwaysShown() {
        admin.execute("insert into t select g, 0 from generate_series(2, 5000) g");
        a.execute("begin; update t set n = 1");
        CompletableFuture<String> delete = b.blockedOutcome("delete from t where id = 4000");
        assertThat(admin.rows("select count(*) from pg_locks where pid = 2 and locktype = 'tuple'"))
                .containsExactly("101");
        assertThat(of(3, "pg_blocking_pids(pid)")).isEqualTo("{2}");
        a.execute("rollback");
        assertThat(delete.join()).isEqualTo("DELETE 1");
    }

    @Test
    void advisoryLocksShowTheirKeysAsInPostgres() {
        a.execute("select pg_advisory_lock(4294967298), pg_advisory_lock(-1, 7)");
        CompletableFuture<String> lock = b.blockedOutcome("select pg_advisory_lock(-1, 7)");
        assertThat(
                        admin.rows(
                                "select pid, locktype, classid, objid, objsubid, granted from"
                                        + " pg_locks"))
                .containsExactly(
                        "2|advisory|1|2|1|t",
                        "2|advisory|4294967295|7|2|t",
                        "3|advisory|4294967295|7|2|f");
        a.session().close();
        assertThat(lock.join()).isEqualTo("SELECT 1");
    }

    @Test
    void aWriterShowsTheTableLockThatItWaitsFor() {
        a.execute("begin; lock t");
        CompletableFuture<String> insert = b.blockedOutcome("insert into t values (2)");
        assertThat(of(3, "wait_event, pg_blocking_pids(pid)")).isEqualTo("relation|{2}");
        assertThat(admin.rows("select pid, relation::regclass, mode, granted from pg_locks"))
                .containsExactly("2|t|AccessExclusiveLock|t", "3|t|RowExclusiveLock|f");
        a.execute("commit");
        assertThat(insert.join()).isEqualTo("INSERT 0 1");
    }

    @Test
    void everyHolderOfAConflictingModeIsABlocker() {
        a.execute("begin; lock t in share mode");
        admin.execute("begin; lock t in access share mode");
        CompletableFuture<String> lock = b.blockedOutcome("begin; lock t");
        assertThat(of(3, "pg_blocking_pids(pid)")).isEqualTo("{1,2}");
        a.execute("commit");
        admin.execute("commit");
        assertThat(lock.join()).isEqualTo("LOCK TABLE");
    }

    @Test
    void anOpenSchemaChangeBlocksTheNextOne() {
        a.execute("begin; create table u (id int)");
        CompletableFuture<String> create = b.blockedOutcome("drop schema public cascade");
        assertThat(of(3, "wait_event, pg_blocking_pids(pid)")).isEqualTo("object|{2}");
        a.execute("commit");
        assertThat(create.join()).isEqualTo("DROP SCHEMA");
    }

    @Test
    void cancellingEndsOnlyTheRunningStatement() {
        a.execute("begin; update t set n = 1");
        CompletableFuture<String> update = b.blockedOutcome("update t set n = 2");
        assertThat(admin.rows("select pg_cancel_backend(3), pg_cancel_backend(2)"))
                .containsExactly("t|t");
        assertThat(update.join()).isEqualTo("57014");
        assertThat(a.outcome("select pg_sleep(0.001); commit")).isEqualTo("COMMIT");
        assertThat(b.rows("select n from t")).containsExactly("1");
    }

    @Test
    void aTerminatedSessionCommitsNothingMore() {
        a.execute("begin; update t set n = 1");
        assertThat(admin.rows("select pg_terminate_backend(2)")).containsExactly("t");
        assertThat(a.outcome("commit")).isEqualTo("57P01");
        assertThat(b.rows("select n from t")).containsExactly("0");
    }

    @Test
    void aSessionCanStopItself() {
        assertThat(a.outcome("select pg_cancel_backend(pg_backend_pid())")).isEqualTo("57014");
        assertThat(a.outcome("select pg_terminate_backend(pg_backend_pid())")).isEqualTo("57P01");
    }

    @Test
    void aSessionThatIsGoneOrDoesNotEndInTimeIsAWarning() {
        a.session().close();
        assertThat(admin.rows("select pg_terminate_backend(2), pg_terminate_backend(3, 1)"))
                .containsExactly("f|f");
        assertThat(admin.notices())
                .extracting(Notice::message)
                .containsExactly(
                        "PID 2 is not a PostgreSQL backend process",
                        "backend with PID 3 did not terminate within 1 milliseconds");
    }
}
