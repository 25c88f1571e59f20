package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.Query;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What becomes of concurrent writes to one row of an available table.
class MergedRowsTest extends AvailableCases {
    private boolean hasScanned;

    @Override
    void sentBySql(NodeOperation operation) {
        hasScanned |= operation instanceof Query.Scan;
    }

    @Test
    void anIndexFindsARowThatChangesDuringTheScan() {
        create("a int", "", "create index on t (a)", "insert into t values (1, 1)");
        String query = "select a from t where a between 1 and 5";
        run(here, query);
        hasScanned = false;
        List<List<String>> found = new ArrayList<>();
        here.process().startThread(0, () -> found.addAll(here.execute(query).rows()), () -> {});
        world.runUntil(() -> hasScanned, SECOND_NANOS);
        here.process().pause(SECOND_NANOS / 2);
        run(there, "update t set a = 2 where id = 1");
        pass(2);
        assertThat(found).containsExactly(List.of("2"));
    }

    @Test
    void onlyChangedColumnsAndThoseTiedToThemAreWritten() {
        create(
                "a int, b int, low int, high int, span int generated always as (high - low) stored, check (low < high)",
                ", updates = changed",
                "insert into t values (1, 0, 0, 0, 9)");
        apart("update t set a = 1, b = 0, low = 7", "update t set a = 0, b = 2, high = 3");
        assertEverywhere("table t", "1|1|2|0|3|3");
    }

    @Test
    void anAssignmentOfFewColumnsCountsAlthoughTheyHadTheirValues() {
        create(
                "a int, b int, c int",
                "",
                "create index on t (a)",
                "insert into t values (1, 0, 0, 0)");
        apart("update t set a = 1, b = 1", "update t set a = 0, b = coalesce(null, b)");
        assertEverywhere("select * from t where a = 0", "1|0|1|0");
    }

    @Test
    void anAssignedColumnIsWrittenWhateverItsValueSeemedToBe() {
        create("amount int, currency text", "", "insert into t values (1, 10, 'EUR')");
        apart(
                "update t set amount = 2000, currency = 'JPY'",
                "update t set amount = 12, currency = 'EUR'");
        assertEverywhere("table t", "1|12|EUR");
    }

    @Test
    void underEarlierRulesATableComparesWholeRowsUntilItGetsTheOption() {
        run(here, "alter database capstan set capstan.earlier_rules = on");
        create("a int, b int", "", "insert into t values (1, 0, 0)");
        apart("update t set a = 1, b = 0", "update t set a = 0, b = 2");
        assertEverywhere("table t", "1|1|2");
        assertFails("22023", "alter table t set (updates = sometimes)");
        assertFails("22023", "create table u (id int) with (updates = changed)");
        run(here, "alter table t set (updates = assigned)");
        apart("update t set a = 3, b = 2", "update t set a = 1, b = 4");
        assertEverywhere("table t", "1|1|4");
    }

    @Test
    void aConditionalInsertLeavesWhatItWouldNotHaveWritten() {
        create("a int default 9, b int default 9", "", "create index on t (a)");
        apart(
                "insert into t values (1, 1, 1), (2, 1, 1); insert into t values (3, 1, 1) on conflict do nothing; update t set a = 2",
                "insert into t values (1), (3) on conflict do nothing; insert into t (id, b) values (2, 5) on conflict (id) do update set b = excluded.b");
        assertEverywhere("select * from t where a = 2 order by id", "1|2|1 2|2|5 3|2|1");
    }

    @Test
    void aConditionalInsertTakesNothingFromADeletedRow() {
        create("a int", "", "insert into t values (1, 0)");
        apart("delete from t", "update t set a = 1");
        run(here, "insert into t values (1, 2) on conflict do nothing");
        assertThat(rows(here, "table t")).isEqualTo("1|2");
    }

    @Test
    void assigningACounterReplacesTheIncrementsThatItHasRead() {
        create(
                "n int",
                ", counters = n",
                "insert into t select generate_series(1, 4), 4",
                "update t set n = n + 6");
        String both =
                "update t set n = (select 0) where id = 1; update t set n = (select t.n + 1) where id = 3; update t set (n) = (select t.n + 1) where id = 4; merge into t using (select 5 as k) s on id = k when matched then update set n = n + 1 when not matched then insert values (k, 1); ";
        apart(
                both + "update t set n = n + 1 where id = 2",
                both + "update t set n = 0 where id = 2");
        assertEverywhere("select n from t order by id", "0 1 12 12 2");
    }

    @Test
    void aDeletionWinsOverUpdatesAndANewRowBeginsAfresh() {
        create(
                "a int not null, n int, s int[]",
                ", counters = n, sets = s",
                "insert into t select g, 0, 5, '{1}' from generate_series(1, 2) g");
        apart(
                "delete from t; insert into t values (2, 7, 0)",
                "update t set a = 1, s = s || 2 where id = 1; update t set n = n + 1");
        assertEverywhere("table t", "2|7|0|null");
        run(there, "insert into t values (1, 8, 0, '{3}')", "update t set n = n + 1");
        assertThat(rows(there, "select t::text from t order by id"))
                .isEqualTo("(1,8,1,{3}) (2,7,1,)");
    }

    @Test
    void countersAndSetsKeepTheChangesOfBothSides() {
        create(
                "n bigint, s text[]",
                ", counters = 'n', sets = 's'",
                "insert into t values (1, 10, '{b,a,b}'), (2, null, null)");
        String both =
                "update t set n = coalesce(n, 0) + 1; insert into t values (3, 1) on conflict (id) do update set n = t.n + 1; insert into t values (4, 100); ";
        apart(
                both + "update t set s = array_remove(s, 'a') || '{c}' where id < 3",
                both + "update t set s = s || '{d}' where id < 3");
        assertEverywhere(
                "select id, n, s::text from t order by id",
                "1|12|{b,c,d} 2|2|{c,d} 3|2|null 4|100|null");
        assertFails("22004", "update t set n = null");
    }

    @Test
    void addingAMemberCountsAlthoughItSeemedToBeThere() {
        create("s numeric[]", ", sets = s", "insert into t values (1, '{1,2,3}')");
        apart("update t set s = '{3.0}'", "update t set s = s || '{1}'");
        assertEverywhere("select s::text from t", "{1,3.0}");
    }

    @Test
    void anUpsertOutlivesAnEarlierDeletionThatItHasNotSeen() {
        create("a int", "", "insert into t values (1, 0), (2, 5)");
        apart(
                "delete from t",
                "insert into t values (1, 5), (2, 5) on conflict (id) do update set a = excluded.a");
        assertEverywhere("select * from t order by id", "1|5 2|5");
    }

    @Test
    void theLaterUpsertHasAllItsValues() {
        create("a int, b int, n int", ", counters = n", "insert into t values (1, 0, 0, 7)");
        String upsert =
                "insert into t select generate_series(1, 2), %s, 7 on conflict (id) do update set a = excluded.a, b = excluded.b, n = excluded.n";
        apart(upsert.replace("%s", "1, 1"), upsert.replace("%s", "0, 2"));
        assertEverywhere("select * from t order by id", "1|0|2|7 2|0|2|7");
    }

    @Test
    void aWriteSupersedesWhatItHasReadWhateverTheClocksSay() {
        run(
                here,
                "create table t (id int primary key, a int) with (replication = quorum, shards = 1)");
        pass(1);
        world.node(1).clock().setOffset(200);
        world.node(2).clock().setOffset(-200);
        run(here, "insert into t values (1, 0), (2, 0), (3, 0)", "delete from t where id = 3");
        run(
                there,
                "update t set a = 1 where id = 1",
                "delete from t where id = 2",
                "insert into t values (3, 3)");
        assertEverywhere("select * from t order by id", "1|1 3|3");
    }

    @Test
    @Tag("slow")
    void indexesFindEachMergedRowOnce() {
        create(
                "a int, b int, j jsonb",
                "",
                "create index on t (a, b)",
                "create index on t using gin (j)",
                "insert into t select g, g, 0, '{}' from generate_series(1, 400) g");
        apart(
                "update t set a = -1, j = '{\"x\": 1}' where id < 3",
                "update t set a = -2 where id = 1; update t set b = 5 where id = 2");
        assertThat(rows(here, "explain select id from t where a = -1 and b = 5"))
                .contains("t_a_b_idx");
        assertEverywhere("select id from t where a = -1 and b = 5", "2");
        assertEverywhere("select id from t where a between -5 and 3 order by a", "1 2 3");
        assertEverywhere("select a from t order by a desc limit 2", "400 399");
        assertEverywhere("select count(*) from t where j @> '{\"x\": 1}'", "2");
        assertEverywhere("select count(*), sum(id) from t", "400|80200");
    }

    @Test
    @Tag("slow")
    void aNewIndexWaitsForTheRowsOfANodeThatIsCutOff() {
        create("a int", "", "insert into t values (1, 7)");
        String query = "select count(*) from t where a = 7";
        apart("insert into t values (2, 7)", "create index on t (a)");
        assertThat(rows(there, "explain " + query)).doesNotContain("t_a_idx");
        run(there, "create index concurrently on t (id)");
        assertThat(rows(there, "explain " + query)).contains("t_a_idx");
        assertEverywhere(query, "2");
    }

    @Test
    void decimalCountersAddUpExactlyWithinTheirTypes() {
        create(
                "money numeric(5,2), wide numeric",
                ", counters = 'money,wide'",
                "insert into t values (1, 10.10, 1e30), (2, 990, 'NaN')");
        apart(
                "update t set money = money + 4.01, wide = wide + 1e30; update t set money = money + 4",
                "update t set money = money + 5.5, wide = wide - 0.001");
        assertEverywhere(
                "select money, wide from t order by id",
                "23.61|1999999999999999999999999999999.999 999.99|NaN");
        assertFails("22003", "update t set wide = wide + 'NaN' where id = 1");
        assertFails("22003", "update t set money = money - 1 where id = 2");
        run(here, "update t set money = 9 where id = 2");
        pass(1);
        apart("update t set money = 0, wide = 1", "update t set money = money - 0.25");
        run(here, "alter table t alter money type numeric(9,3)");
        pass(2);
        assertEverywhere("select money, wide from t order by id", "-0.250|1 -0.250|1");
    }

    @Test
    void aConversionNamesTheRowThatMergedPastTheLimit() {
        create("a text, b text", "", "insert into t values (1)");
        apart("update t set a = repeat('a', 700000)", "update t set b = repeat('b', 700000)");
        assertThatThrownBy(() -> run(here, "alter table t set (replication = raft)"))
                .hasMessageContaining("row (id)=(1)");
        run(here, "update t set a = ''", "alter table t set (replication = raft)");
    }

    @Test
    void aBranchThatDoesNotReadItsColumnAssigns() {
        create(
                "a int, b int, c int",
                ", counters = 'a,b,c'",
                "insert into t values (1, 10, 10, 10), (2, 10, 10, 10)");
        String update =
                "update t set a = case id when 1 then 0 else a + 1 end, b = coalesce(nullif(id, 2), b), c = case when c > 0 then c - 1 end";
        apart(update, update);
        assertEverywhere("select * from t order by id", "1|0|1|8 2|12|10|8");
    }
}
