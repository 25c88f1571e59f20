package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Another session drops what a temporary object uses. PostgreSQL would refuse that without
/// CASCADE.
class LostTemporaryObjectsTest {
    private final TestDatabase one = new TestDatabase();
    private final TestDatabase two = one.connect();

    @Test
    void aTableDoesNotSilentlyTakeThePlaceOfAView() {
        one.execute(
                "create table t as select 1 n; create table v as select 2 n; create temp view v as table t");
        two.execute("drop table t");
        assertThat(one.outcome("table v")).isEqualTo("42704");
        assertThat(one.rows("table v")).containsExactly("2");
    }

    @Test
    void aWriteDoesNotSilentlyDoWithoutItsTrigger() {
        one.execute(
                "create function f() returns trigger language plpgsql as 'begin return null; end'; create table u ()");
        one.execute(
                "create temp table t (n int); create trigger g before insert on t for each row execute function f()");
        two.execute("drop function f");
        assertThat(one.outcome("table u")).isEqualTo("SELECT 0");
        assertThat(one.outcome("insert into t values (1)")).isEqualTo("42704");
    }

    @Test
    void theSessionsOwnDropIsNoSurprise() {
        one.execute(
                "create table t as select 1 n; create table v as select 2 n; create temp view v as table t");
        one.execute("drop table t cascade");
        assertThat(one.rows("table v")).containsExactly("2");
    }
}
