package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.ProcessCluster;
import io.capstan.acceptance.process.SqlLogin;
import io.capstan.acceptance.process.SqlSession;
import java.util.List;
import java.util.function.Function;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeAll;

/// SQL sessions in a secure cluster are found and ended from other nodes, and get their stored
/// settings.
final class SessionsIT extends LiveFixture {
    private static final String LOCK_FIRST_ROW =
            "begin; update stock set note = 'mine' where id = 1";

    private SqlLogin root;
    private SqlLogin bob;

    @BeforeAll
    void createUsers() {
        cluster.useCertificates();
        found(3);
        root = n1.sql();
        bob = root.as("bob");
        root.run(
                "create table stock (id int primary key, note text); insert into stock values (1), (2)");
        for (String user : List.of("ann", "bob")) {
            root.run(
                    "create user %1$s password '%2$s'; grant all on stock to %1$s"
                            .formatted(user, ProcessCluster.PASSWORD));
            for (ClusterNode node : cluster.members())
                await(node.sql().as(user), "show is_superuser", "off");
        }
    }

    private static void await(SqlLogin login, String query, String rows) {
        within(60, () -> assertThat(login.run(query)).as(query).isEqualTo(rows));
    }

    private static SqlSession open(String name, ClusterNode node, String user) {
        return node.sql().as(user).with("ApplicationName", name).open();
    }

    private static String about(String name, String columns) {
        return "select "
                + columns
                + " from pg_stat_activity where application_name = '"
                + name
                + "'";
    }

    private void awaitSettings(String database, String values) {
        await(
                n3.sql().as("ann").in(database),
                "select current_setting('lock_timeout'), current_setting('work_mem'), current_setting('statement_timeout')",
                values);
    }

    @Step(1)
    void aWaitingSessionShowsItsBlockerAndIsCancelledByItsUser() {
        SqlSession holder = open("first", n2, "ann");
        holder.run("begin", "update stock set note = 'mine' where id = 1");
        await(root, about("first", "node, state, left(query, 6)"), "n2|idle in transaction|update");
        var waiter =
                inBackground(
                        () -> open("waiter", n3, "bob").fails("delete from stock where id = 1"));
        await(
                root,
                about("waiter", "node, wait_event_type, pg_blocking_pids(pid)"),
                "n3|Lock|{" + root.run(about("first", "pid")) + "}");
        await(
                root,
                "select relation::regclass, mode from pg_locks where not granted",
                "stock|ExclusiveLock");
        await(bob, about("waiter", "pg_cancel_backend(pid)"), "t");
        waiter.join().startsWith("57014");
        holder.close();
    }

    @Step(2)
    void onlyThoseWhoMaySeeAndEndASession() {
        SqlSession lunch = open("lunch", n2, "ann");
        lunch.run(LOCK_FIRST_ROW);
        await(bob, about("lunch", "usename, state, query"), "ann|null|<insufficient privilege>");
        bob.fails(about("lunch", "pg_terminate_backend(pid)")).contains("belongs to another user");
        await(root, about("lunch", "pg_terminate_backend(pid, 30000)"), "t");
        lunch.fails("commit").startsWith("57P01");
        for (ClusterNode node : List.of(n1, n2))
            within(
                    60,
                    () ->
                            assertThat(node.data().resolve("audit.log"))
                                    .content()
                                    .containsPattern(
                                            "(?m)^(?=.*\"root\").*done: terminate session"));
    }

    @Step(3)
    void aKilledClientLosesItsLocksWhateverItDoes() {
        try (SqlSession holder = root.open()) {
            holder.run("begin; delete from stock where id = 2");
            killDuring("sleeps", session -> session.run("select pg_sleep(600)"));
            killDuring(
                    "counts",
                    session -> session.run("select count(*) from generate_series(1, 1e12::int8)"));
            killDuring("waits", session -> session.run("delete from stock where id = 2"));
            killDuring(
                    "copies",
                    session ->
                            session.copyIn(
                                    "copy stock from stdin csv",
                                    2_000_000,
                                    n -> (n + 2) + ",text"));
        }
    }

    private void killDuring(String name, Function<SqlSession, Object> work) {
        SqlSession session = open(name, n2, "ann");
        session.run(LOCK_FIRST_ROW);
        var _ = inBackground(() -> work.apply(session));
        await(
                root,
                about(name, "state, now() - query_start > '1s' and query !~ '^(begin|update)'"),
                "active|t");
        session.abort();
        await(
                n3.sql().as("bob"),
                "set lock_timeout = '5s'; select id from stock where id = 1 for update",
                "1");
    }

    @Step(4)
    void endingTheHolderOfATableLockLetsWritersGoOn() {
        open("migration", n2, "root").run("begin; lock stock");
        await(
                bob,
                "select mode from pg_locks where relation = 'stock'::regclass",
                "AccessExclusiveLock");
        var writer =
                inBackground(() -> open("writer", n3, "bob").run("insert into stock values (3)"));
        await(
                root,
                about("writer", "wait_event, pg_blocking_pids(pid)"),
                "relation|{" + root.run(about("migration", "pid")) + "}");
        await(root, about("migration", "pg_terminate_backend(pid)"), "t");
        await(bob, "select max(id) from stock", "3");
        writer.join();
    }

    @Step(5)
    void aUserStoresOnlyHerOwnSettings() {
        root.run(
                "create database shop",
                "alter database shop set lock_timeout = '1s'; alter role ann in database shop set work_mem = '2MB'");
        SqlLogin ann = n2.sql().as("ann");
        ann.run("alter role ann set statement_timeout = '3min'");
        ann.fails("alter role bob set jit = on").contains("permission denied");
        ann.fails("alter database shop set jit = on").contains("must be owner");
        awaitSettings("shop", "1s|2MB|3min");
    }

    @Step(6)
    void settingsVanishWithTheirRoleAndReturnFromABackup() {
        n1.succeeds("backup create", file("backups"));
        n1.succeeds("user drop ann");
        await(root, "select count(*) from pg_db_role_setting", "1");
        root.run("drop database shop");
        n1.succeeds("backup restore --users", file("backups"));
        awaitSettings("capstan", "0|4MB|0");
        n1.succeeds("backup restore --replace", file("backups"));
        awaitSettings("shop", "1s|2MB|3min");
    }

    @Step(7)
    void settingsFollowARenamedDatabase() {
        root.run("alter database shop set lock_timeout = '2s'");
        awaitSettings("shop", "2s|2MB|3min");
        n1.succeeds("backup restore --table sql.shop --rename sql.shop=sql.copy", file("backups"));
        root.run("alter database shop rename to old", "alter database copy rename to shop");
        awaitSettings("shop", "1s|2MB|3min");
        awaitSettings("old", "2s|2MB|3min");
    }

    @Step(8)
    void aSilentNodeIsNamed() {
        n3.pause();
        within(
                60,
                () ->
                        assertThat(root.open().noticesOf("select count(*) from pg_stat_activity"))
                                .startsWith("node n3 does not answer"));
    }

    @Step(9)
    void whatMayTakeARightAwayNamesTheSilentNode() {
        root.run(
                "create schema own; create domain own.code as int",
                "alter database capstan set capstan.earlier_rules = on");
        var checks = new SoftAssertions();
        for (String statement :
                List.of(
                        "create view notes as select note from stock",
                        "create function allowed() returns bool return true",
                        "create policy by_function on stock using (allowed())",
                        "create temp view mine as select 1; drop view mine",
                        "alter table stock no force row level security"))
            checks.assertThat(root.open().noticesOf(statement)).as(statement).isEmpty();
        for (String statement :
                List.of(
                        "revoke all on stock from bob",
                        "alter table stock enable row level security",
                        "alter table stock enable row level security -- once more",
                        "create policy few on stock as restrictive using (id < 2)",
                        "alter policy few on stock using (id < 1)",
                        "drop policy few on stock",
                        "create or replace function allowed() returns bool return false",
                        "drop function allowed cascade",
                        "create or replace view notes as select note from stock where id = 1",
                        "alter view notes set (security_invoker = true)",
                        "drop view notes",
                        "alter database capstan set capstan.earlier_rules = off",
                        "alter table stock owner to ann",
                        "alter schema own owner to ann",
                        "alter domain own.code owner to ann"))
            checks.assertThat(root.open().noticesOf(statement))
                    .as(statement)
                    .contains("node n3 does not answer", "the earlier rights apply there");
        checks.assertAll();
    }

    @Step(10)
    void settingsNeedNoMajority() {
        kill(n2);
        await(root.as("ann").in("shop"), "show lock_timeout", "1s");
        await(root.as("ann").in("shop"), "show statement_timeout", "3min");
    }
}
