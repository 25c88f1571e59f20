package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.format.Feature;
import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.error.Notice;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a script for PostgreSQL cannot show: other nodes, logins, the past, and work at the shards.
class PrivilegesTest {
    private final TestDatabase owner = new TestDatabase();
    private final TestDatabase ann = owner.connect();

    @BeforeEach
    void createNotes() {
        owner.execute(
                """
                create role ann login; create schema app; grant usage on schema app to ann;
                create table app.notes (id serial primary key, author text, body text) partition by range (id);
                create table app.first partition of app.notes default;
                insert into app.notes (author, body) values ('ann', '1'), ('bob', 'secret');
                grant all on app.notes, app.notes_id_seq to ann\
                """);
        ann.execute("set role ann");
    }

    private void hideOthers(String condition) {
        owner.execute(
                "alter table app.notes enable row level security; create policy own on app.notes using ("
                        + condition
                        + ")");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "revoke insert on app.notes from ann",
                "revoke usage on schema app from ann",
                "revoke all on app.notes_id_seq from ann",
                "alter table app.notes enable row level security"
            })
    void aWriterOnAnotherNodeNoticesThatItHasLostARight(String change) {
        PreparedStatement insert = ann.prepare("insert into app.notes (author) values ('ann')");
        ann.execute(insert);
        owner.execute(change);
        assertThatThrownBy(() -> ann.execute(insert))
                .hasMessageMatching("permission denied.*|.*row-level security.*");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "revoke readers from bob; set role bob",
                "revoke select on app.notes from readers; set role bob",
                "create role eve; grant usage on schema app to eve; set role eve"
            })
    void aPlanThatHasRunIsRefusedOnceItsRightsAreOthers(String change) {
        owner.execute(
                "create role readers; create role bob in role readers; grant usage on schema app to bob; grant select on app.notes to readers");
        PreparedStatement query = owner.prepare("select body from app.notes where id = 1");
        owner.execute(query);
        owner.execute("set role bob");
        owner.execute(query);
        owner.execute("reset role; " + change);
        assertThatThrownBy(() -> owner.execute(query)).hasMessageContaining("permission denied");
    }

    @Test
    void aPlanLosesThePrivilegesOfTheDatabasesOwnerWithTheDatabase() {
        owner.execute("create table ledger (id int); grant select on ledger to pg_database_owner");
        owner.execute("alter database capstan owner to ann");
        PreparedStatement query = ann.prepare("table ledger");
        ann.execute(query);
        ann.execute(query);
        owner.execute("alter database capstan owner to capstan");
        assertThatThrownBy(() -> ann.execute(query)).hasMessageContaining("permission denied");
    }

    @Test
    void aGrantLeavesOpenWritersAloneAndARevocationDoesNot() {
        ann.execute("begin; insert into app.notes default values");
        owner.execute("grant select on app.notes to public; grant usage on schema app to public");
        assertThat(ann.outcome("commit")).isEqualTo("COMMIT");
        ann.execute("begin; insert into app.notes default values");
        owner.execute("revoke insert on app.notes from ann");
        assertThat(ann.outcome("commit")).isEqualTo("40001");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "author = 'ann'",
                "author = current_user",
                "author in (select current_user::text)"
            })
    void theShardsRunNoCastOnAHiddenRow(String policy) {
        hideOthers(policy);
        ann.execute("set capstan.pushdown = always");
        assertThat(ann.rows("select id from app.notes where body::int > 0")).containsExactly("1");
        assertThat(ann.rows("select sum(body::int), count(*) from app.notes"))
                .containsExactly("1|1");
        assertThat(ann.rows("select distinct body::int from app.notes order by 1 limit 1"))
                .containsExactly("1");
    }

    @Test
    void aPlainComparisonStillUsesTheKey() {
        hideOthers("author = current_user");
        assertThat(String.join("\n", ann.rows("explain select * from app.notes where id = 1")))
                .contains("first_pkey");
    }

    @Test
    void aRowThatIsHiddenWhileItsWriterWaitsIsLeftAlone() {
        hideOthers("author = current_user");
        owner.execute("begin; update app.notes set author = 'bob', body = 'secret' where id = 1");
        var update = ann.blockedOutcome("update app.notes set body = '2' where body::int = 1");
        owner.execute("commit");
        assertThat(update.join()).isEqualTo("UPDATE 0");
    }

    @Test
    void todaysRightsApplyToThePast() {
        owner.execute(
                "create view app.shown as select body from app.first; grant select on app.shown to ann");
        owner.execute("select pg_sleep(0.003)");
        String then = " as of system time '" + owner.rows("select now()").getFirst() + "'";
        owner.execute(
                "select pg_sleep(0.003); create or replace view app.shown as select ''::text body");
        hideOthers("author in (select current_user::text from pg_namespace)");
        owner.execute("alter database capstan set capstan.earlier_rules = on");
        assertThat(ann.rows("select body from app.notes" + then)).containsExactly("1");
        assertThat(ann.outcome("select * from app.shown" + then)).isEqualTo("42501");
        assertThat(ann.rows("begin" + then + "; select body from app.notes")).containsExactly("1");
        assertThat(ann.outcome("table app.shown")).isEqualTo("42501");
    }

    @Test
    void whatCannotApplyPoliciesIsRefused() {
        hideOthers("true");
        assertThat(ann.outcome("copy app.notes from stdin")).isEqualTo("0A000");
        assertThat(ann.outcome("check table app.notes")).isEqualTo("42501");
    }

    @Test
    void anErrorShowsNoValuesThatTheUserCannotRead() {
        owner.execute(
                "alter table app.notes add check (author <> ''); revoke select on app.notes from ann");
        assertThat(ann.error("update app.notes set author = ''").detail()).isNull();
    }

    @Test
    void anIndexIsBuiltWithTheRightsOfTheTablesOwner() {
        owner.execute("grant create on schema app to ann");
        ann.execute(
                """
                create function app.who(int) returns int immutable language plpgsql as $$ begin raise notice '%', current_user; return 1; end $$;
                create table app.mine as select 1 n; create index on app.mine (app.who(n))\
                """);
        owner.execute("reindex table app.mine");
        owner.execute("check table app.mine");
        assertThat(owner.notices())
                .extracting(Notice::message)
                .contains("ann")
                .doesNotContain("capstan");
    }

    @Test
    void aLoginWithTheNameOfARoleHasItsRights() {
        owner.execute("create role team; revoke connect on database postgres from public");
        assertThatThrownBy(() -> logIn("team", "capstan"))
                .hasMessageContaining("not permitted to log in");
        assertThatThrownBy(() -> logIn("ann", "postgres"))
                .hasMessageContaining("permission denied for database");
        logIn("ann", "capstan");
        logIn("anybody", "postgres");
    }

    private void logIn(String user, String database) {
        owner.engine()
                .open(new OpenSessionRequest(user, database, Map.of(), 99), new TestClient())
                .close();
    }

    @Test
    void theOwnerOfADatabaseMayCreateInIt() {
        owner.execute("create database shop owner ann");
        TestDatabase shop = owner.connect("shop");
        shop.execute("set role ann; create table items (n int); create schema more");
        assertThat(owner.error("drop role ann").detail())
                .contains("owner of database shop", "2 objects in database shop");
    }

    @Test
    void nothingIsStoredBelowClusterVersion12() {
        var old = new TestDatabase();
        old.store().setClusterVersion(Feature.SQL_OBJECTS.since() - 1);
        old.execute("create table t (n int); alter table t owner to current_user");
        for (String sql :
                List.of(
                        "create role r",
                        "grant select on t to public",
                        "alter table t enable row level security",
                        "create policy p on t using (true)"))
            assertThat(old.outcome(sql)).as(sql).isEqualTo("0A000");
    }
}
