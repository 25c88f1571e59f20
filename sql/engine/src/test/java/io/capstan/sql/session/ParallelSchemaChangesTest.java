package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Two open transactions that both change the schema.
class ParallelSchemaChangesTest {
    private final TestDatabase one = new TestDatabase();
    private final TestDatabase two = one.connect();

    @BeforeEach
    void createTables() {
        one.execute(
                "create table t (id int primary key, v int); insert into t values (1, 10); create table u (v int); insert into u values (1)");
        one.execute(
                "create materialized view m as select v from t; create table p (a int) partition by list (a); create sequence s");
        one.execute(
                "create table r (a int, b int); create function all_r() returns setof r language sql as 'table r'");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create table c as table t",
                "refresh materialized view m",
                "create index on t (v)",
                "alter table t add w serial",
                "drop table t cascade",
                "grant select on t to public",
                "create policy p on t using (v > 0)",
                "create function g() returns int return 1",
                "create type e as enum ()"
            })
    void changesOfUnrelatedTablesDoNotWait(String change) {
        one.execute("begin; " + change + "; savepoint s; create table undone ()");
        two.execute(
                "set lock_timeout = 5; create table x (n serial); truncate u; alter table u add w int; insert into u values (2, 3)");
        assertThat(one.rows("table u")).containsExactly("2|3");
        one.execute("rollback to s; create table kept ()");
        two.execute("create index on x (n)");
        one.execute("commit");
        assertThat(two.rows("table kept; table x; check database")).isEmpty();
        assertThat(two.outcome("table undone")).isEqualTo("42P01");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "create table c ()| create table c ()| 42P07",
                "create table c ()| create table if not exists c as table t| CREATE TABLE AS",
                "create index i on t (v)| create index i on u (v)| 42P07",
                "alter table u add w int| alter table u add x int; select w, x from u| SELECT 1",
                "alter table u add w int| create index on u (v)| CREATE INDEX",
                "truncate u| insert into u values (5); table u| SELECT 1",
                "create view w as table u| drop table u| 2BP01",
                "drop table u| create view w as table u| 42P01",
                "create view w as select b from ALL_R ()| alter table r drop b| 2BP01",
                "alter table r drop b| create view w as select b from all_r()| 42703",
                "create table c (r u)| drop table u| 2BP01",
                "create table c (id int references t)| truncate t| 0A000",
                "refresh materialized view m| refresh materialized view m| REFRESH MATERIALIZED VIEW",
                "alter sequence s restart 5| alter sequence s increment 2| ALTER SEQUENCE",
                "create table a partition of p for values in (1)| create table b partition of p for values in (1)| 42P17",
                "create table a partition of p for values in (1)| alter table p add b int; select b from a| SELECT 0"
            })
    void aRelatedChangeWaitsAndThenSeesTheFirst(String first, String second, String outcome) {
        one.execute("begin; " + first);
        two.execute("begin; create table earlier ()");
        var waiting = two.blockedOutcome(second);
        one.execute("commit");
        assertThat(waiting.join()).isEqualTo(outcome);
        two.execute("commit");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "create table c ()| create table c ()",
                "create view w as table u| drop table u",
                "create table c (n int default 1 + nextval('s'))| drop sequence s",
                "create table c as select generate_series(1, 5000)| vacuum"
            })
    void aChangeThatHasLostItsLocksIsNotMergedWithAConflictingOne(String first, String second) {
        one.execute("begin; " + first);
        one.store().loseLocks();
        two.execute(second);
        assertThat(one.outcome("commit")).isEqualTo("40001");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "grant select on z to public| insert into u values (5)| INSERT 0 1",
                "create function g() returns int return 1| alter table u add d int| ALTER TABLE",
                "create schema n| create policy p on u using (v > 0)| CREATE POLICY"
            })
    void aChangeOfAnotherKindDoesNotHoldUpACommit(String change, String then, String outcome) {
        one.execute("begin; alter table u add c int");
        two.execute("begin; create table z (); " + change);
        var waiting = two.blockedOutcome(then);
        one.execute("commit");
        assertThat(waiting.join()).isEqualTo(outcome);
        two.execute("commit; select c from u, z");
    }

    @Test
    void aNewColumnGetsTheLabelThatWasAddedBesideIt() {
        one.execute("create type e as enum ('a')");
        one.execute("begin; alter table u add c e default 'a'");
        two.execute("create table z (); alter type e add value 'b' before 'a'");
        one.execute("commit; insert into u values (2, 'b')");
        assertThat(two.rows("select c from u order by c")).containsExactly("b", "a");
    }

    @Test
    void aNewLabelReachesAChangedTableThatHasItsType() {
        one.execute("create type e as enum ('a'); alter table u add c e");
        one.execute("begin; alter table u add d int");
        two.execute("begin; create table z ()");
        two.execute("alter type e add value 'b'");
        one.execute("commit");
        two.execute("commit; insert into u values (2, 'b', 3)");
        assertThat(one.rows("select c from u where d = 3")).containsExactly("b");
    }

    @Test
    void theNameOfASchemaIsLocked() {
        one.execute("begin; create table y (); create schema n");
        two.execute("begin; create table z ()");
        var waiting = two.blockedOutcome("create schema if not exists n");
        one.execute("commit");
        assertThat(waiting.join()).isEqualTo("CREATE SCHEMA");
        two.execute("commit; table y; table z");
    }

    @Test
    void aSchemaWhoseLockWasLostIsNotMergedWithItsNamesake() {
        one.execute("begin; create table y (); create schema n");
        one.store().loseLocks();
        one.connect().execute("begin; create table bystander ()");
        two.execute("create table z (); create schema n");
        two.execute("create table later ()");
        assertThat(one.outcome("commit")).isEqualTo("40001");
    }
}
