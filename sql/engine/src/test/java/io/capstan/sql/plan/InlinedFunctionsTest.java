package io.capstan.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A function needs its rights only when a row reaches its call, also if it could be inlined.
class InlinedFunctionsTest {
    private final TestDatabase db = new TestDatabase();

    @BeforeEach
    void createFunctions() {
        db.execute("create role ann");
        db.execute(
                """
                create table items (id int primary key);
                create table secrets (id int primary key, code int);
                insert into items values (1);
                insert into secrets values (1, 1);
                grant select (id) on items, secrets to ann;
                create schema closed;
                create function closed.one() returns int stable language plpgsql as 'begin return 1; end';
                create function revoked(int) returns bool stable language sql as 'select $1 = 1';
                create function nested(int) returns bool stable language sql as 'select revoked($1)';
                create function in_closed() returns setof int stable language sql as 'select closed.one()';
                create function codes() returns setof int stable language sql as 'select code from secrets';
                create function ids() returns setof int stable begin atomic select id from items; end;
                revoke execute on function revoked, ids from public
                """);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "revoked(id)",
                "nested(id)",
                "exists (select from in_closed() c where c = id)",
                "exists (select from codes() c where c = id)",
                "exists (select from ids() i where i = id)"
            })
    void onlyACallThatIsReachedIsRefused(String call) {
        String query = "select id from items where id = $1 or " + call;
        db.execute("prepare q (int) as " + query);
        assertThat(db.rows("execute q (2)")).containsExactly("1");
        db.execute("set role ann");
        assertThat(db.rows("execute q (1)")).containsExactly("1");
        assertThat(db.rows(query.replace("$1", "1"))).containsExactly("1");
        assertThat(db.outcome("execute q (2)")).isEqualTo("42501");
    }

    @Test
    void aPlanInlinesAgainForARoleWithTheRights() {
        db.execute("set role ann; prepare q as select id from items where revoked(id)");
        assertThat(db.rows("explain execute q").getFirst()).startsWith("Seq Scan");
        assertThat(db.rows("reset role; explain execute q").getFirst()).startsWith("Key Lookup");
    }

    @ParameterizedTest
    @ValueSource(strings = {"revoked(1)", "exists (select from codes())", "raises()"})
    void aProgramForTheShardsDoesNotFailForACallThatNoRowReaches(String call) {
        db.store().scanInParts();
        db.execute(
                "create function raises() returns bool stable language plpgsql as 'begin raise ''no''; end'");
        db.execute("set capstan.pushdown = always; set role ann");
        assertThat(db.rows("select id from items where id = 1 or " + call)).containsExactly("1");
        assertThat(db.outcome("select id from items where id = 2 or " + call))
                .isIn("42501", "P0001");
    }

    @Test
    void aPolicyMayCallAFunctionThatReadsItsTable() {
        db.execute(
                """
                grant execute on function ids to ann;
                alter table items enable row level security;
                create policy own on items using (id = 1 or exists (select from ids() i where i = -id))
                """);
        assertThat(db.rows("set role ann; select id from items")).containsExactly("1");
    }
}
