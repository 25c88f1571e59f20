package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.store.KvException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BatchedStatementTest {
    private static final String INCREMENT = "update t set n = n + 1";
    private static final String COUNTS = "select n, count(*) from t group by 1 order by 1";
    private static final String RUNS =
            "select finished, batches, rows_read, rows_changed from capstan_batch_runs";

    private final TestDatabase db = new TestDatabase();
    private final TestDatabase other = db.connect();

    private void create(String definition) {
        db.execute(definition);
        db.execute("insert into t (id, n) select i, 0 from generate_series(1, 100) i");
        db.execute("set capstan.batch_rows = 30");
    }

    private void create() {
        create("create table t (id int primary key, n int)");
    }

    private void addTrigger(String event, String body) {
        other.execute(
                "create function f() returns trigger language plpgsql as $$ begin "
                        + body
                        + "; return new; end $$; create trigger f "
                        + event
                        + " execute function f()");
    }

    /// The third batch fails.
    private SqlException interrupt() {
        other.execute("alter table t add constraint c check (id <> 70 or n = 0)");
        SqlException error = db.error(INCREMENT);
        other.execute("alter table t drop constraint c");
        return error;
    }

    private void beforeCommit(int number, Runnable action) {
        db.store().beforeNextCommit(number == 1 ? action : () -> beforeCommit(number - 1, action));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(id int primary key, n int)",
                "(id int, n int)",
                "(id int unique, n int); create index on t (n)",
                "(id int, n int, k text default repeat('k', 5000), primary key (k, id))",
                "(id int primary key with (buckets = 4), n int)",
                "(id int primary key, n int) with (partitioning = 'hash')",
                "(id int primary key, n int) with (partitioning = 'directory')",
                "(id int primary key, n int) partition by range (id); create table a partition of t"
                        + " default; create table b partition of t for values from (5) to (50)",
                "(id int, n int); create table a (m int) inherits (t)"
            })
    void eachRowIsChangedOnceInEveryLayout(String definition) {
        create("create table t " + definition);
        db.store().limitTransactionsTo(99);

        assertThat(db.outcome(INCREMENT + " where n >= 0")).isEqualTo("UPDATE 100");
        assertThat(db.outcome(INCREMENT + " where id > 10 and id <= 90")).isEqualTo("UPDATE 80");
        assertThat(db.outcome(INCREMENT + " where id in (1, 50, 100)")).isEqualTo("UPDATE 3");
        assertThat(db.outcome("delete from t where id = 1")).isEqualTo("DELETE 1");
        assertThat(db.rows(COUNTS)).containsExactly("1|18", "2|80", "3|1");
        assertThat(db.outcome("delete from t")).isEqualTo("DELETE 99");
    }

    @Test
    void aConditionOnTheKeyLimitsTheRowsThatAreRead() {
        create();
        db.execute(INCREMENT + " where id between 41 and 80 and id % 2 = 0");
        assertThat(db.rows(RUNS)).containsExactly("t|2|40|20");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update t set n = n + s.id from s where s.id = t.id",
                "update t set n = n + id where id in (select id from s)",
                "with w as (select id from s) update t set n = n + t.id from w where w.id = t.id",
                "update t set n = n + t.id from s, s r where s.id = t.id and r.id <= s.id",
                "update v set m = m + id"
            })
    void joinsAndViewsWork(String statement) {
        create();
        db.execute("create table s (id int primary key); insert into s values (1), (45), (100)");
        db.execute("create view v as select id, n m from t where id in (select id from s)");
        db.execute("analyze");

        assertThat(db.outcome(statement)).isEqualTo("UPDATE 3");
        assertThat(db.rows(COUNTS)).containsExactly("0|97", "1|1", "45|1", "100|1");
    }

    @Test
    void aBatchLooksUpItsPartnersInALargeTable() {
        create();
        db.execute("create table s (id int primary key)");
        db.execute("insert into s select generate_series(1, 20000); analyze");
        long before = db.store().rowsRead();

        assertThat(db.outcome("delete from t using s where s.id = t.id")).isEqualTo("DELETE 100");
        assertThat(db.store().rowsRead() - before).isLessThan(1_000);
    }

    @Test
    void preparedStatementsRunInBatches() {
        create();
        db.execute(db.prepare("update t set n = n + $1"), 1L);
        db.execute("prepare p (int) as update t set n = n + $1");

        assertThat(db.outcome("execute p(2)")).isEqualTo("UPDATE 100");
        assertThat(db.rows(RUNS)).containsExactly("t|4|100|100", "t|4|100|100");
        assertThat(db.rows(COUNTS)).containsExactly("3|100");
    }

    @Test
    void anErrorSaysHowFarItGotAndAnotherSessionContinues() {
        create();
        SqlException error = interrupt();
        String name = db.rows("select name from capstan_batch_runs").getFirst();

        assertThat(error.code()).isEqualTo("23514");
        assertThat(error.hint()).contains("changed rows: 60", "'" + name + "'");
        assertThat(db.rows(RUNS)).containsExactly("f|2|60|60");
        other.execute("set capstan.batch_rows = 7; set capstan.batch_name = '" + name + "'");
        assertThat(other.outcome(INCREMENT)).isEqualTo("UPDATE 100");
        assertThat(db.rows(COUNTS)).containsExactly("1|100");
    }

    @Test
    void anInterruptedUpdateIsNotBegunAgainByAccident() {
        create();
        interrupt();
        assertThat(db.outcome(INCREMENT)).isEqualTo("55000");
        assertThat(db.rows(COUNTS)).containsExactly("0|40", "1|60");
    }

    @Test
    void anotherTenantIsNeitherToldNorAllowedToContinueARun() {
        create();
        db.execute("set app.tenant = 'a'");
        var _ = interrupt();
        String name = db.rows("select name from capstan_batch_runs").getFirst();

        db.execute("set app.tenant = 'b'");
        assertThat(db.error(INCREMENT).hint()).contains("other settings").doesNotContain(name);
        db.execute("set capstan.batch_name = '" + name + "'");
        assertThat(db.outcome(INCREMENT)).isEqualTo("42710");
        db.execute("set app.tenant = 'a'; set statement_timeout = '1h'");
        assertThat(db.outcome(INCREMENT)).isEqualTo("UPDATE 100");
    }

    @Test
    void loginsThatShareARoleShareNoRunIfAPolicyTellsThemApart() {
        create();
        other.execute(
                """
                create role app; create user ann in role app; create user bob in role app; grant all on t to app;
                alter table t enable row level security; create policy own on t using (session_user <> '')
                """);
        db.execute("set session authorization ann; set role app");
        var _ = interrupt();
        String name = db.rows("select name from capstan_batch_runs").getFirst();

        db.execute("set session authorization bob; set role app");
        assertThat(db.error(INCREMENT).hint()).doesNotContain(name);
        db.execute("set capstan.batch_name = '" + name + "'");
        assertThat(db.outcome(INCREMENT)).isEqualTo("42710");
    }

    private void interruptAsAnn() {
        create();
        other.execute("create role bob; create role ann; grant all on t to public");
        db.execute("set role ann; set capstan.batch_name = 'a'");
        var _ = interrupt();
        db.execute("reset role; reset capstan.batch_name");
    }

    @Test
    void anInterruptedUpdateIsNotBegunAgainUnderAnotherRoleOrName() {
        interruptAsAnn();
        for (String role : List.of("none", "ann", "bob")) {
            db.execute("set role " + role);
            assertThat(db.outcome(INCREMENT)).isEqualTo("55000");
        }
        assertThat(db.error(INCREMENT)).hasMessageNotContaining("60");
        assertThat(db.rows(COUNTS)).containsExactly("0|40", "1|60");
    }

    @Test
    void anAdministratorContinuesTheRunOfAnotherRoleOnlyOnRequest() {
        interruptAsAnn();
        db.execute("set capstan.batch_name = 'a'");

        assertThat(db.outcome(INCREMENT)).isEqualTo("42710");
        db.execute("set capstan.batch_amend = on");
        assertThat(db.outcome(INCREMENT)).isEqualTo("UPDATE 100");
    }

    @Test
    void aRunFollowsItsRenamedRole() {
        interruptAsAnn();
        db.execute("alter role ann rename to anne");
        db.execute("set role anne; set capstan.batch_name = 'a'");

        assertThat(db.rows("select owner from capstan_batch_runs")).containsExactly("anne");
        assertThat(db.outcome(INCREMENT)).isEqualTo("UPDATE 100");
        assertThat(db.rows(COUNTS)).containsExactly("1|100");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alter role ann rename to anne; create role ann",
                "drop role ann; create role ann",
                "drop role ann; alter role bob rename to ann",
                "drop role ann; create role ann; alter role ann rename to x; alter role x rename to ann"
            })
    void aRunDoesNotPassToAnotherRoleOfTheSameName(String statements) {
        interruptAsAnn();
        for (String statement : statements.split("; ", -1)) db.execute(statement);
        db.execute("set role ann; set capstan.batch_name = 'a'");

        assertThat(db.rows(RUNS)).isEmpty();
        assertThat(db.outcome(INCREMENT)).isEqualTo("42501");
    }

    @Test
    void aRunDoesNotCountTheRowsThatAPolicyOrAViewHides() {
        create();
        db.execute("create role r; create view v as select * from t where id > 50");
        db.execute("grant all on v to r; set role r");
        db.execute("update v set n = 1");
        String hidden = "select batches is null, rows_read is null from capstan_batch_runs";
        assertThat(db.rows(hidden)).containsExactly("t|t");

        db.execute("reset role; grant select on t to r; set role r");
        assertThat(db.rows(hidden)).containsExactly("f|f");
        db.execute("reset role; alter table t enable row level security; set role r");
        assertThat(db.rows(hidden)).containsExactly("t|t");
    }

    @Test
    void aFinishedRunIsRepeatedOnlyWithoutAName() {
        create();
        db.execute(INCREMENT);
        db.execute(INCREMENT);
        db.execute("set capstan.batch_name = 'once'");
        db.execute(INCREMENT);

        assertThat(db.outcome(INCREMENT)).isEqualTo("UPDATE 100");
        assertThat(db.notices().getLast().message()).contains("had finished already");
        assertThat(db.rows(COUNTS)).containsExactly("3|100");
    }

    @Test
    void anotherStatementContinuesARunOnlyOnRequest() {
        create();
        db.execute("set capstan.batch_name = 'a'");
        interrupt();

        assertThat(db.outcome("update t set n = 5")).isEqualTo("42710");
        db.execute("set capstan.batch_amend = on");
        assertThat(db.outcome("delete from t")).isEqualTo("42710");
        assertThat(db.outcome("update t set n = 5")).isEqualTo("UPDATE 100");
        assertThat(db.rows(COUNTS)).containsExactly("1|60", "5|40");
    }

    @Test
    void otherParametersMakeAnotherStatement() {
        create();
        db.execute("set capstan.batch_name = 'a'");
        db.execute("prepare p (int[]) as update t set n = $1[1]");
        db.execute("execute p('{1}')");
        assertThat(db.outcome("execute p('{2}')")).isEqualTo("42710");
    }

    @Test
    void aCancelKeepsTheCommittedBatches() {
        create();
        beforeCommit(2, () -> db.client().cancelled = true);
        SqlException error = db.error(INCREMENT);

        assertThat(error.code()).isEqualTo("57014");
        assertThat(error.hint()).contains("changed rows: 30", "To continue");
        assertThat(other.rows(COUNTS)).containsExactly("0|70", "1|30");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SERIALIZATION", "UNKNOWN_COMMIT"})
    void aFailedCommitCostsOnlyItsBatch(KvException.Kind kind) {
        create();
        beforeCommit(
                3,
                () -> {
                    throw new KvException(kind, "failed");
                });
        assertThat(db.outcome(INCREMENT)).isEqualTo("UPDATE 100");
        assertThat(db.rows(COUNTS)).containsExactly("1|100");
    }

    @Test
    void aRunGoesOnAfterARewriteThatKeepsTheKeys() {
        create();
        db.execute("set capstan.batch_name = 'a'");
        interrupt();
        other.execute("alter table t alter n type numeric");

        assertThat(db.outcome(INCREMENT)).isEqualTo("UPDATE 100");
        assertThat(db.rows(COUNTS)).containsExactly("1|100");
    }

    @ParameterizedTest
    @ValueSource(strings = {"datestyle = dmy", "intervalstyle = iso_8601", "search_path = public"})
    void aRunDoesNotGoOnUnderASettingThatChangesItsMeaning(String setting) {
        create();
        db.execute("set capstan.batch_name = 'a'");
        interrupt();
        db.execute("set " + setting);

        assertThat(db.outcome(INCREMENT)).isEqualTo("42710");
    }

    @Test
    void aRunWhoseTableWasTruncatedCanBeEnded() {
        create();
        db.execute("set capstan.batch_name = 'a'");
        interrupt();
        other.execute("truncate t; insert into t values (1, 0)");
        assertThat(db.error(INCREMENT).detail()).contains("WHERE false");

        db.execute("set capstan.batch_amend = on");
        db.execute(INCREMENT + " where false");
        db.execute("reset capstan.batch_name");
        assertThat(db.outcome(INCREMENT)).isEqualTo("UPDATE 1");
    }

    @Test
    void aRunStopsWhenItsTableGetsOtherKeys() {
        create();
        db.execute("set capstan.batch_name = 'a'");
        interrupt();
        other.execute("alter table t alter id type bigint using -id");

        assertThat(db.error(INCREMENT).hint()).contains("rows: 60").doesNotContain("To continue");
        assertThat(db.rows(COUNTS)).containsExactly("0|40", "1|60");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update t set id = id + 1000",
                "update t set n = 1 returning id",
                "update t set n = (select max(n) + 1 from t)",
                "update t set n = highest() + 1",
                "delete from t using v where v.id = t.id + 1",
                "with d as (delete from tree) update t set n = 1",
                "with j as materialized (select random() r) update t set n = r from j",
                "delete from t where id in (select id from tree order by random() limit 5)",
                "update t set n = r from random() r",
                "delete from t using tree tablesample bernoulli (50) where tree.id = t.id",
                "update parts set n = 1",
                "update generated set n = 1",
                "delete from tree",
                "delete from temporary",
                "delete from replaced"
            })
    void whatBatchesCouldGetWrongIsRefused(String statement) {
        create();
        db.execute("create temp table temporary (n int)");
        db.execute(
                """
                create view v as table t;
                create view replaced as table t;
                create function highest() returns int stable language plpgsql
                    as 'begin return (select max(n) from t); end';
                create table parts (n int) partition by list (n);
                create table generated (n int, id int generated always as (n + 1) stored primary key);
                create table tree (id int primary key, parent int references tree)
                """);
        addTrigger("instead of delete on replaced for each row", "null");

        assertThat(db.error(statement)).hasMessageContaining("cannot run in batches");
        assertThat(db.rows(COUNTS)).containsExactly("0|100");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "new.id = new.id + 1000",
                "insert into t values (new.id + 1000, 0)",
                "delete from t where id = 99",
                "insert into s values (new.id + 30)"
            })
    void aTriggerCannotChangeWhatLaterBatchesSee(String body) {
        create();
        db.execute("create table s (id int)");
        addTrigger("before update on t for each row", body);

        assertThat(db.outcome(INCREMENT + " where id not in (select id from s)"))
                .isEqualTo("0A000");
        assertThat(db.rows(COUNTS)).containsExactly("0|100");
    }

    @Test
    void triggersAndForeignKeysActInEachBatch() {
        create();
        db.execute("create table child (id int references t on delete cascade)");
        db.execute("insert into child select id from t; create table log (remaining int)");
        addTrigger("after delete on t", "insert into log select count(*) from t");

        assertThat(db.outcome("delete from t")).isEqualTo("DELETE 100");
        assertThat(db.rows("table child")).isEmpty();
        assertThat(db.rows("table log order by 1")).containsExactly("0", "10", "40", "70");
    }

    @Test
    void aDeferredConstraintIsCheckedWithEachBatch() {
        create();
        db.execute("create table child (id int references t initially deferred)");
        db.execute("insert into child values (40)");

        assertThat(db.outcome("delete from t")).isEqualTo("23503");
        assertThat(db.rows(COUNTS)).containsExactly("0|70");
    }

    @Test
    void aRoleHasOnlyItsOwnRowsAndRuns() {
        create();
        db.execute("set capstan.batch_name = 'a'");
        db.execute(INCREMENT);
        db.execute("create role r; grant select, update on t to r");
        db.execute("alter table t enable row level security; create policy p on t using (id > 50)");
        db.execute("set role r");

        assertThat(db.outcome(INCREMENT)).isEqualTo("42501");
        db.execute("reset capstan.batch_name");
        assertThat(db.outcome("delete from t")).isEqualTo("42501");
        assertThat(db.outcome(INCREMENT)).isEqualTo("UPDATE 50");
        assertThat(db.rows("select owner, relid::regclass from capstan_batch_runs"))
                .containsExactly("r|t");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"begin", "insert into t values (0, 0)", "set local search_path = public"})
    void itCannotJoinAnotherTransaction(String before) {
        create();
        assertThat(db.outcome(before + "; " + INCREMENT)).isEqualTo("25001");
        assertThat(other.rows(COUNTS)).containsExactly("0|100");
    }

    @Test
    void theOldestFinishedRunMakesRoom() {
        create();
        interrupt();
        for (int i = 0; i < 1_000; i++) db.execute("delete from t where id = -" + i);

        assertThat(db.rows("select finished, count(*) from capstan_batch_runs group by 1"))
                .containsExactlyInAnyOrder("f|1", "t|999");
    }

    @Test
    void itNeedsClusterVersion16() {
        var earlier = new TestDatabase();
        earlier.store().setClusterVersion(15);
        earlier.execute("create table t (n int); set capstan.batch_rows = 1");
        assertThat(earlier.outcome(INCREMENT)).isEqualTo("0A000");
    }
}
