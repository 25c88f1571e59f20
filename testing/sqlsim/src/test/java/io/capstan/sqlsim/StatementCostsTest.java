package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.ReadExtra;
import io.capstan.core.request.TransactionQuery;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What the common statements cost: requests, log entries, and a thread of the pool.
class StatementCostsTest extends SimulatedSqlCases {
    private static final String COSTS =
            """
            1 0 loop: select v from t where id = #
            1 0 loop: select v from t where email = 'e#'
            1 0 loop: select v from t where k = #
            1 0 loop: select v from t where id >= # order by id limit 10
            1 0 loop: select v from t order by id limit 10
            1 0 loop: select distinct v from t where id between # and # + 99 order by v
            2 1 loop: update t set v = v + 1 where id = #
            1 1 loop: insert into t values (1000 + #, 'new#', 1, 1)
            1 1 loop: insert into named (v) values (#) returning id
            2 1 loop: insert into numbered (v) values (#) returning id
            4 1 loop: begin; update t set v = 1 where id = #; select v from t where id = #; \
            update numbered set v = 1 where id = 1; update numbered set v = 1 where id = 2; \
            insert into history values (#); commit
            5 1 loop: begin isolation level repeatable read; update t set v = 1 where id = #; \
            update t set v = 1 where id = 200 + #; commit
            """;

    private int requests;
    private int entries;
    private int tickets;

    @Override
    void sentBySql(NodeOperation operation) {
        if (operation instanceof CommitRequest) entries++;
        if (operation instanceof TransactionQuery.Read read
                && read.extra().orElse(null) instanceof ReadExtra.TakeTickets(int count))
            tickets += count;
        if (operation instanceof CommitRequest
                || operation instanceof TransactionQuery.FindFreshTime
                || (operation instanceof TransactionQuery.Read && !locksTable(operation)))
            requests++;
    }

    @Test
    @Tag("slow")
    void commonStatementsSendFewRequestsAndNeedNoThread() {
        SqlConnection session = connect(1);
        run(
                session,
                "create table t (id int primary key, email text unique, k int, v int)",
                "create index on t (k)",
                "create table named (id uuid primary key default gen_random_uuid(), v int)",
                "create table numbered (id bigserial primary key, v int)",
                "create table history (v int)",
                "insert into t select i, 'e' || i, i / 5, i from generate_series(1, 500) i",
                "analyze t");
        for (int i = 0; i < 130; i++) run(session, "insert into numbered (v) values (0)");
        assertThat(
                        COSTS.lines()
                                .map(line -> line.substring(line.indexOf(": ") + 2))
                                .map(sql -> cost(session, sql) + ": " + sql))
                .containsExactlyElementsOf(COSTS.lines().toList());
    }

    @Test
    void aDumpReadsTheSystemTablesWithoutRequests() {
        SqlConnection session = connect(1);
        run(
                session,
                "create table t (id int)",
                "begin isolation level repeatable read, read only",
                "select 1 from pg_class",
                "lock t in access share mode");
        run(connect(2), "create table later (id int)");
        requests = 0;
        assertThat(run(session, "select count(*) from pg_tables where tablename in ('t', 'later')"))
                .containsExactly(1L);
        assertThat(requests).isZero();
    }

    @Test
    void aSlowBlockSendsOneRequestForEachLock() {
        SqlConnection session = connect(1);
        run(
                session,
                "create table t (id int primary key, v int)",
                "insert into t values (1), (2)",
                "begin",
                "update t set v = 1 where id = 1");
        pass(1);
        requests = 0;
        run(session, "update t set v = 1 where id = 2");
        assertThat(requests).isEqualTo(1);
    }

    @Test
    void aFailedCheckOfTheCatalogKeepsTheEarlierLocks() {
        SqlConnection session = connect(1);
        SqlConnection other = connect(2);
        run(
                session,
                "create table t (id int primary key, v int)",
                "insert into t values (1), (2)",
                "begin",
                "update t set v = 1 where id = 1");
        pass(1);
        run(other, "create table unrelated ()");
        run(session, "update t set v = 1 where id = 2");
        assertThat(run(other, "select id from t for update skip locked")).isEmpty();
        assertThat(run(session, "commit", "select sum(v) from t")).containsExactly(2L);
    }

    @Test
    void aShortSequenceTakesNoTickets() {
        SqlConnection session = connect(1);
        run(
                session,
                "create sequence few maxvalue 100",
                "create sequence many",
                "select nextval('few')");
        assertThat(tickets).isZero();
        run(session, "select nextval('many')");
        assertThat(tickets).isPositive();
    }

    /// That of the second run.
    private String cost(SqlConnection session, String script) {
        boolean onLoop = true;
        for (String number : List.of("1", "2")) {
            requests = 0;
            entries = 0;
            String[] statements = script.replace("#", number).split("; ", -1);
            long before = session.completedOnLoop();
            for (String sql : statements) on(session.process(), () -> session.execute(sql));
            onLoop = session.completedOnLoop() == before + statements.length;
        }
        return requests + " " + entries + (onLoop ? " loop" : " thread");
    }
}
