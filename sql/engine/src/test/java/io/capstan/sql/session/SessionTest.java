package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.sql.api.Portal;
import io.capstan.sql.store.KvException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Retries, round trips, portals, COPY and limits.
class SessionTest {
    private static final String INCREMENT = "update t set n = n + 1 where id = 1 returning n";

    private final TestDatabase db = new TestDatabase();

    @BeforeEach
    void createTable() {
        db.execute(
                "create table t (id int primary key, n int default 0); insert into t values (1)");
    }

    @Test
    void statementsByKeyCostOneRoundTripAndCommitsAnother() {
        assertThat(roundTrips("begin; select 1; commit")).isZero();
        assertThat(roundTrips("select n from t where id = 1")).isEqualTo(1);
        assertThat(roundTrips(INCREMENT)).isEqualTo(2);
        assertThat(roundTrips("insert into t select generate_series(2, 100)")).isEqualTo(2);
    }

    @Test
    void aStatementInAutocommitModeIsRepeatedAfterAConflict() {
        failNextCommit(KvException.Kind.SERIALIZATION);
        assertThat(db.rows(INCREMENT)).containsExactly("1");
    }

    @Test
    void aTransactionOfSeveralStatementsIsNotRepeated() {
        failNextCommit(KvException.Kind.SERIALIZATION);
        assertThat(db.outcome(INCREMENT + ";" + INCREMENT)).isEqualTo("40001");
        assertThat(db.rows("table t")).containsExactly("1|0");
    }

    @Test
    void aLocalCommitProtocolHoldsForOneTransaction() {
        db.execute("set capstan.commit = '2pc'");
        db.execute("begin;" + INCREMENT + "; set local capstan.commit = '3PC'; commit");
        assertThat(db.store().lastCommitProtocol).isEqualTo(CommitProtocol.THREE_PHASE);
        db.execute(INCREMENT);
        assertThat(db.store().lastCommitProtocol).isEqualTo(CommitProtocol.TWO_PHASE);
        assertThat(db.outcome("set capstan.commit = '4pc'")).isEqualTo("22023");
    }

    @Test
    void anUnknownCommitIsNeverRepeated() {
        failNextCommit(KvException.Kind.UNKNOWN_COMMIT);
        assertThat(db.outcome(INCREMENT)).isEqualTo("08007");
    }

    @Test
    void anUnknownReservationOfASequenceIsNotTheClientsProblem() {
        db.execute("create sequence s");
        failNextCommit(KvException.Kind.UNKNOWN_COMMIT);
        assertThat(db.outcome("select nextval('s')")).isEqualTo("SELECT 1");
    }

    @Test
    void copyMovesRowsInBothDirections() {
        db.connect().execute("alter table t alter n set default 7");
        db.client().copyIn.add(Bytes.utf8("2\n3\n"));
        assertThat(db.outcome("copy t (id) from stdin")).isEqualTo("COPY 2");
        assertThat(db.outcome("copy t to stdout csv")).isEqualTo("COPY 3");
        assertThat(db.client().copyOut).hasToString("1,0\n2,7\n3,7\n");
    }

    @Test
    void aCopyIsNotRepeatedWithoutItsData() {
        db.client().copyIn.add(Bytes.utf8("2\n"));
        failNextCommit(KvException.Kind.SERIALIZATION);
        assertThat(db.outcome("copy t (id) from stdin")).isEqualTo("40001");
    }

    @Test
    void aSuspendedPortalKeepsTheRowsOfItsOwnStatement() {
        db.execute("begin");
        Portal portal = db.prepare("select 0 union all select id from t").bind(new Object[0]);
        assertThat(portal.next()).containsExactly(0L);
        db.execute("delete from t");
        assertThat(portal.next()).containsExactly(1L);
    }

    @Test
    void aCursorBeyondTheMemoryLimitFailsOnlyItsOwnReader() {
        db.execute("set capstan.statement_memory = '64kB'; begin");
        db.execute("declare c cursor for select generate_series(1, 1000000); " + INCREMENT);
        assertThat(db.outcome("move all in c")).isEqualTo("53200");
    }

    @Test
    void timeoutsAndCancelRequestsEndAStatement() {
        assertThat(db.error("set statement_timeout = 5; select pg_sleep(60)"))
                .hasMessageContaining("timeout");
        db.client().cancelled = true;
        assertThat(db.error("select pg_sleep(60)")).hasMessageContaining("user request");
    }

    @Test
    void theClientLearnsOfASettingAndOfItsRollback() {
        db.execute("begin; set time zone 'Asia/Tokyo'");
        assertThat(db.client().parameters).containsEntry("TimeZone", "Asia/Tokyo");
        db.execute("rollback");
        assertThat(db.client().parameters).containsEntry("TimeZone", "UTC");
    }

    @Test
    void aTransactionHasOneConsistencyLevel() {
        assertThat(db.rows("set capstan.consistency = 'bounded(5s)'; show capstan.consistency"))
                .containsExactly("bounded(5s)");
        assertThat(db.outcome("set capstan.consistency = 'fast'")).isEqualTo("22023");
        assertThat(
                        db.outcome(
                                "set transaction isolation level repeatable read; table t; set capstan.consistency = 'linearizable'"))
                .isEqualTo("25001");
    }

    @Test
    void explainRunsAStatementOnlyWithAnalyze() {
        assertThat(db.rows("explain (costs off) " + INCREMENT)).first().isEqualTo("Update on t");
        db.execute("explain analyze " + INCREMENT);
        assertThat(db.rows("table t")).containsExactly("1|1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "set xmloption = document",
                "create temp table u () with (replicas = 5)",
                "create index on t using brin (n int4_bloom_ops)",
                "alter table t set (replicas = 5), add m int"
            })
    void whatIsNotSupportedIsRefused(String sql) {
        assertThat(db.outcome(sql)).isEqualTo("0A000");
    }

    private long roundTrips(String sql) {
        long before = db.store().roundTrips();
        db.execute(sql);
        return db.store().roundTrips() - before;
    }

    private void failNextCommit(KvException.Kind kind) {
        db.store()
                .beforeNextCommit(() -> {
                    throw new KvException(kind, "injected");
                });
    }
}
