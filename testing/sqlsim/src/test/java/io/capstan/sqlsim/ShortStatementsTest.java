package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.TransactionQuery;
import io.capstan.sql.error.SqlException;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Statements on the event loop, beside the same statements in a thread.
@Tag("slow")
class ShortStatementsTest extends SimulatedSqlCases {
    private static final String[] SCHEMA = {
        "create table t (id int primary key, n int check (n >= 0), email text unique, twice int generated always as (n * 2) stored)",
        "create table child (id int primary key, parent int references t on delete cascade)",
        "create table late (id int primary key, parent int references t deferrable initially deferred)",
        "create table log (what text, at timestamptz default now())",
        "create table numbered (id serial primary key, name text unique)",
        "insert into t values (1, 10, 'a'), (2, 20, 'b')",
        // A node's first removal asks, on a thread, whether the cluster has locks for keys.
        "delete from t where id = 99"
    };

    /// The first word says where the statement must finish, if it is offered on the loop.
    private static final String SCRIPT =
            """
            loop select n, twice from t where id = 1
            loop select n from t where id = 99
            loop select id from t where email = 'b'
            loop select n from t where email = 'b'
            loop select email from t where n = 20
            loop select email from t where n = 99
            loop select email from t where id >= 1 order by id limit 1
            loop update t set n = n where n = 20 returning email
            thread select 1 / (id - 2), email from t where n = 20
            loop select id, n + 1 from t where id in (1, 2, 3) order by n desc limit 5
            loop update t set n = n + 1 where id = 1 returning n, twice
            loop update t set n = 0 where id = 99
            loop update t set email = email || 'x' where email = 'b' returning id, email
            loop insert into t values (3, 30, 'c'), (4, 40, 'd') returning id
            loop insert into t values (3, 1) on conflict (id) do update set n = t.n + 1 returning n
            thread insert into t values (3, 1) on conflict do nothing
            loop insert into child values (1, 3), (2, 4)
            loop select t.n from child join t on t.id = parent where child.id = 2
            loop delete from child where id = 2
            loop insert into log select 'none' where false
            loop insert into log values ('one')
            loop select n from t where id = 1 for update
            thread insert into t values (1, 1)
            thread insert into t values (5, 1, 'a')
            thread update t set n = -1 where id = 1
            thread update t set n = n / 0 where id = 1
            thread select 1 / (n - 20) from t where id in (1, 2)
            thread select nothing from t where id = 1
            thread insert into child values (7, 99)
            thread insert into late values (7, 99)
            thread delete from t where id = 3
            thread select count(*) from child where parent > 0
            thread select length(repeat(email, 3)) from t where id = 1
            thread select id from t where id = 1 and random() < 2
            thread select 't'::regclass::text from t where id = 1
            thread insert into numbered (name) values ('a') returning id
            thread insert into numbered (name) values ('a')
            thread insert into numbered (name) values ('b') returning id
            loop begin
            loop insert into log values ('two')
            loop update t set n = n + 1 where id = 1
            loop insert into child values (8, 1)
            loop select email from t where n = 12
            loop select email from t where n = 11
            loop select n from t where email = 'a'
            loop select n from t where id = 1
            thread savepoint s
            thread insert into t values (1, 1)
            thread select n from t where id = 1
            thread rollback to s
            loop update t set n = n + 1 where id = 2
            loop commit
            loop begin isolation level serializable
            loop update t set n = 0 where id = 1
            loop rollback
            loop begin read only
            thread update t set n = 0 where id = 1
            loop commit
            loop begin
            loop insert into late values (7, 99)
            thread commit
            thread commit
            thread select what from log order by 1
            thread select * from t order by id
            """;

    private final List<String> requests = new ArrayList<>();
    private int tableLocks;
    private SqlConnection session;
    private SqlConnection other;

    @BeforeEach
    void createTables() {
        session = connect(1);
        other = connect(2);
        run(session, SCHEMA);
    }

    @Override
    void sentBySql(NodeOperation operation) {
        if (operation instanceof CommitRequest) requests.add("commit");
        if (locksTable(operation)) tableLocks++;
        else if (operation instanceof TransactionQuery.Read read)
            requests.add(read.lock().isPresent() ? "lock" : "read");
    }

    @Test
    void bothPathsGiveTheSameAnswersAndErrors() {
        SqlConnection inThread =
                on(
                        session.process(),
                        () -> new SqlConnection(session.process(), "capstan", 3, false, _ -> {}));
        run(inThread, "create schema twin", "set search_path = twin");
        run(inThread, SCHEMA);
        for (SqlConnection each : List.of(session, inThread)) run(each, "create index on t (n)");
        for (String line : SCRIPT.lines().toList()) {
            String sql = line.substring(line.indexOf(' ') + 1);
            long before = session.completedOnLoop();
            assertThat(answer(session, sql)).as(sql).isEqualTo(answer(inThread, sql));
            assertThat(line).startsWith(session.completedOnLoop() > before ? "loop" : "thread");
        }
    }

    @Test
    void theStatementsOfBenchmarksAndMappersRunOnTheLoop() {
        run(
                session,
                "create type mood as enum ('good', 'bad')",
                "create table a (id serial primary key, k int default 0, c char(9), name varchar(20) collate \"C\" unique, price numeric(9, 2), doc jsonb, tags text[], m mood, u uuid default gen_random_uuid(), at timestamp)",
                "create index on a (k)",
                "create table parts (id int primary key, n int) partition by hash (id)",
                "create table part partition of parts for values with (modulus 1, remainder 0)",
                "insert into a (name) values ('a'), ('b')",
                "insert into parts values (1, 1)");
        String statements =
                """
                select 1
                select version(), current_user, current_setting('timezone')
                select c from a where id = 1
                update a set k = k + -5 where id = 1
                update a set c = 'x' where id = 1
                insert into log values ('a', current_timestamp)
                delete from a where id = 2
                insert into a (id, k, c, u) values (2, 1, 'x', null) returning id
                update parts set n = n + 1 where id = 1
                select n from parts where id = 1
                select 1 as one from a where name = 'a' and id <> 2 limit 1
                select count(*), max(k) from a where id = 1
                select distinct k from a where id = any ('{1,2}') order by k limit 21 offset 0
                select a.k, t.n from a left join t on t.id = a.k where a.id in (1, 2)
                select a.k from a join t on t.id = a.id where a.id = 1 for update of a
                select doc ->> 'a', tags[1], lower(name) from a where id = 1 and at is null
                select k from a where (id = 1 or id = 2) and m = 'good' and k between 1 and 9
                update a set price = coalesce(price, 0) * 1.5, at = now() where id = 1 and k = -5
                update a set k = case when id = 1 then 2 else 3 end where id in (1, 2)
                update a set doc = '{}', tags = array['a'], m = 'bad', k = default where id = 1
                insert into t values (1, 1) on conflict (id) do update set n = excluded.n
                """;
        for (String start : List.of("select 1", "begin")) {
            run(session, start);
            assertThat(statements.lines().filter(sql -> !runsOnLoop(sql))).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "raise notice 'a'",
                "for i in 1..2 loop end loop",
                "execute 'select 1'",
                "notify a",
                "begin exception when others then end",
                "new.n := nextval('numbered_id_seq')",
                "new.n := length(set_config('a.b', 'c', false))"
            })
    void aTriggerLeavesTheLoopWhenItReachesWhatIsNotReplayable(String statement) {
        useTrigger("if new.n = 0 then " + statement + "; end if");
        assertThat(runsOnLoop("update t set n = 1 where id = 1")).isTrue();
        assertThat(runsOnLoop("update t set n = 0 where id = 1")).isFalse();
    }

    private boolean runsOnLoop(String sql) {
        long before = session.completedOnLoop();
        on(session.process(), () -> session.execute(sql));
        return session.completedOnLoop() > before;
    }

    @Test
    void statementsSendOnlyTheRequestsThatTheyNeed() {
        run(session, "insert into log values ('first')");
        assertThat(requestsOf("select n from t where id = 1")).containsExactly("read");
        assertThat(requestsOf("update t set n = 1 where id = 1")).containsExactly("read", "commit");
        assertThat(requestsOf("insert into log values ('a')")).containsExactly("commit");
        run(
                session,
                "begin",
                "update t set n = 2 where id = 1",
                "insert into log values ('a')",
                "commit");
        assertThat(requestsOf("begin")).isEmpty();
        assertThat(requestsOf("update t set n = 2 where id = 1")).containsExactly("lock");
        assertThat(requestsOf("insert into log values ('b')")).isEmpty();
        assertThat(requestsOf("select n from t where id = 1")).isEmpty();
        assertThat(requestsOf("commit")).containsExactly("commit");
    }

    @Test
    void aNodeLocksATableOnceForManyBlocks() {
        tableLocks = 0;
        for (int i = 0; i < 100; i++)
            run(session, "begin", "update t set n = 2 where id = 1", "commit");
        assertThat(tableLocks).isBetween(1, 5);
    }

    @Test
    void aTriggerThatOnlyComputesAndInsertsRunsOnTheLoop() {
        useTrigger("insert into revisions values (old.id, old.n); new.n := new.n + 100");
        long before = session.completedOnLoop();
        assertThat(requestsOf("update t set n = 1 where id = 1"))
                .containsExactly("read", "read", "commit");
        assertThat(session.completedOnLoop()).isGreaterThan(before);
        assertThat(answer(session, "select * from revisions order by id"))
                .isEqualTo("[[1, 10], [2, 20]]");
        run(session, "update t set n = 1 where id = 1");
        assertThat(answer(session, "update t set n = 1 where id = 1")).startsWith("23505");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "insert into revisions values (old.id, old.n); return null",
                "insert into revisions select id, n from t where id = old.id"
            })
    void aTriggerThatReadsOrSkipsItsRowWaitsForTheRowsHolder(String body) {
        useTrigger(body);
        run(other, "begin", "select n from t where id = 1 for update");
        var _ = start(session, "update t set n = 1 where id = 1");
        run(
                other,
                "set session_replication_role = replica",
                "update t set n = 11 where id = 1",
                "commit");
        pass(1);
        assertThat(run(other, "select n from revisions where id = 1")).containsExactly(11L);
    }

    @Test
    void aTriggerSendsNoRequestToChangeARowAgain() {
        useTrigger("update numbered set id = id where id = 1");
        run(
                session,
                "insert into numbered values (1)",
                "insert into t select generate_series(3, 100)");
        assertThat(requestsOf("update t set n = 1")).hasSizeLessThan(10);
    }

    @Test
    void aTriggerOnTheLoopFollowsItsNewDefinition() {
        useTrigger("new.n := 1");
        run(other, triggerFunction("new.n := 2"));
        assertThat(run(session, "update t set n = 0 where id = 1 returning n")).containsExactly(2L);
    }

    /// Its first call compiles it, on a thread.
    private void useTrigger(String body) {
        run(
                session,
                "create table revisions (id int, n int, primary key (id, n))",
                triggerFunction(body),
                "create trigger changed before update on t for each row execute function changed()",
                "update t set n = 0 where id = 2");
    }

    private static String triggerFunction(String body) {
        return "create or replace function changed() returns trigger language plpgsql as $$begin "
                + body
                + "; return new; end$$";
    }

    @Test
    void aStatementThatWaitsSeesWhatTheHolderHasChanged() {
        run(
                other,
                "begin",
                "update t set email = 'new' where id = 1",
                "update t set n = 21 where id = 2");
        run(session, "begin");
        List<String> answer = start(session, "update t set n = 0 where email = 'a'");
        SqlConnection alone = connect(3);
        List<String> counted = start(alone, "update t set n = n + 1 where id = 2 returning n");
        assertThat(run(other, "select count(*) from t where n = 0")).containsExactly(0L);
        run(other, "commit");
        pass(1);
        assertThat(answer).containsExactly("0");
        assertThat(counted).containsExactly("[[22]]");
    }

    @Test
    void timeoutsEndAWaitOnTheLoopAndASchemaChangeIsFollowed() {
        run(other, "begin", "update t set n = 11 where id = 1");
        for (String timeout : List.of("lock", "statement")) {
            String expected = timeout.equals("lock") ? "55P03" : "57014";
            run(session, "reset all", "set " + timeout + "_timeout = 200");
            assertThat(answer(session, "update t set n = 0 where id = 1")).startsWith(expected);
            run(session, "begin", "savepoint s");
            assertThat(answer(session, "update t set n = 0 where id = 1")).startsWith(expected);
            assertThat(run(session, "rollback to s", "select n from t where id = 1"))
                    .containsExactly(10L);
            run(session, "commit");
        }
        run(session, "insert into log values ('lost')");
        run(other, "commit", "truncate log", "alter table t alter n set default 7");
        run(session, "insert into log values ('kept')");
        run(other, "alter table t alter n set default 8");
        assertThat(run(session, "begin", "insert into t (id) values (9) returning n"))
                .containsExactly(8L);
        assertThat(answer(session, "select what from log")).isEqualTo("[[kept]]");
    }

    private List<String> requestsOf(String sql) {
        requests.clear();
        run(session, sql);
        return List.copyOf(requests);
    }

    /// The answer arrives in the list.
    private List<String> start(SqlConnection connection, String sql) {
        List<String> answer = new ArrayList<>();
        connection.process().startThread(0, () -> answer.add(execute(connection, sql)), () -> {});
        pass(1);
        assertThat(answer).isEmpty();
        return answer;
    }

    private String answer(SqlConnection connection, String sql) {
        return on(connection.process(), () -> execute(connection, sql));
    }

    private static String execute(SqlConnection connection, String sql) {
        try {
            return connection.execute(sql).toString();
        } catch (SqlException error) {
            return error.state().code() + " " + error.getMessage();
        }
    }
}
