package io.capstan.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.session.TestDatabase;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Statements that hold several times their memory.
class SpillTest {
    private final FilesInMemory files = new FilesInMemory();
    private final TestDatabase db = new TestDatabase(files);

    /// The rows count as 0.7 MB. Keys repeat, and some are null.
    @BeforeEach
    void createRows() {
        db.execute(
                """
                create view v as
                select g id, nullif(g * 7 % 900, 5) k, repeat(g * 11 % 1000 || '.', 50) pad
                from generate_series(1, 1500) g offset 0\
                """);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select id, pad from v order by k desc",
                "select id from v order by pad limit 900 offset 5",
                "select distinct pad || pad from v",
                "select distinct on (pad) id from v order by pad desc, k",
                "select pad, count(*), sum(id), string_agg(id::text, ',') from v group by pad order by pad",
                "select k % 2, count(distinct pad), sum(distinct k) from v group by 1 order by 1",
                "select k / 4, count(distinct pad), md5(string_agg(pad, '' order by -id)) from v group by 1 order by 1",
                "select count(distinct pad), md5(string_agg(distinct md5(pad), '' order by md5(pad))) from v",
                "select a.id, b.id from v a left join v b on a.k = b.k + 100 and a.pad <= b.pad",
                "select g, count(pad) from generate_series(1, 3) g left join v on id / 9999 = g - 2 group by g",
                "select g, count(*) from generate_series(1, 3) g left join v on pad > g::text group by g",
                "select a.id, b.id from v a full join v b on a.k = b.k + 100 and a.pad < b.pad order by 1, 2",
                "select id, (select max(pad) from v b where b.k = a.k) from v a where id < 30",
                "select id from v where (pad, id) in (select pad, k from v)",
                "select id, pad in (select pad from v where id > 700) from v",
                "select id, pad not in (select pad || left('', k) from v where id > 700) from v",
                "select id, id / 2.0 in (select generate_series(1, 20000, 2)) from v",
                "select id, (pad, k) not in (select pad, k + id % 2 from v) from v where id % 5 = 0",
                "select pad from v except all select pad from v where id > 300 order by 1",
                "select pad from v intersect all select pad from v where id > 300 order by 1",
                "select pad from v except select pad from v where id > 600 order by 1",
                "select rank() over w, lag(pad, 700) over w, ntile(7) over w, sum(id) over w from v window w as (order by k)",
                "select max(pad) over (partition by id % 2 order by k groups between 2 preceding and 1 following) from v",
                "select count(pad) over (order by k range between 3 preceding and 2 following) from v",
                "with w as materialized (select * from v) select pad from w union all select pad from w",
                """
                with recursive r as (select 0 n, pad from v union all select n + 1, pad from r where n < 2)
                select n, md5(string_agg(right(pad, 5), '')) from r group by n\
                """,
                """
                select id % 2 = 0, id / 7.0, id * 1e30, 'NaN'::numeric, -0.0::float8, id::real / 3, pad::bytea, pad::char(300),
                    id * interval '1 month 1 day 1 second', md5(pad)::uuid, jsonb_build_object(pad, 1.50), 'é😀' || id,
                    array[[k, -id], [null, 1]], '[2:2]={a}'::text[], row(k, row(pad)), array[]::int[]
                from v order by 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16\
                """,
                "select length(repeat(pad, id % 50)) from v where id < 200 order by repeat(pad, id % 50), id"
            })
    void theRowsAndTheirOrderAreThoseOfARunInMemory(String query) {
        PreparedStatement samePlan = db.prepare(query);
        List<String> expected = db.execute(samePlan).lines();
        assertThat(files.largestFileBytes).isZero();
        db.execute("set capstan.statement_memory = '500kB'");
        assertThat(db.execute(samePlan).lines()).isNotEmpty().isEqualTo(expected);
        assertThat(files.largestFileBytes).isPositive();
        assertThat(files.openFiles).isZero();
    }

    @Test
    void anIndexIsSortedInSeveralPassesAndFindsItsDuplicate() {
        db.execute(
                "create table t as select g id, md5((g % 29999)::text) h from generate_series(1, 30000) g");
        db.execute("set capstan.statement_memory = '300kB'");
        assertThatThrownBy(() -> db.execute("create unique index on t (h)"))
                .hasMessageContaining("could not create unique index");
        db.execute("create index on t (h, id)");
        assertThat(files.largestFileBytes).isPositive();
        assertThat(files.openFiles).isZero();

        db.execute("reset capstan.statement_memory; set enable_seqscan = off");
        assertThat(db.execute("select id from t where h > '' order by h, id").lines())
                .hasSize(30_000)
                .isEqualTo(db.execute("select id from t order by h || '', id").lines());
    }

    @Test
    void aSortWithRoomForTwoRunsMergesThemInSeveralPasses() {
        List<String> expected = db.rows("select id, pad from v order by k / 10");
        db.execute("set capstan.statement_memory = '80kB'");
        assertThat(db.rows("select id, pad from v order by k / 10")).isEqualTo(expected);
    }

    @Test
    void anUpdateChangesEachRowOnceAlthoughItsJoinRepeatsThem() {
        db.execute(
                "create table t (id int primary key, n int); insert into t select generate_series(1, 9000), 0");
        db.execute("set capstan.statement_memory = '300kB'");
        db.execute("update t set n = n + g from generate_series(1, 2) g");
        assertThat(files.largestFileBytes).isPositive();
        assertThat(db.rows("select min(n), max(n) from t")).containsExactly("1|1");
    }

    @Test
    void aSubqueryThatRunsAgainReusesItsBlocks() {
        db.execute("set capstan.statement_memory = '500kB'");
        String query =
                "select (select id from v order by pad || g offset 1499) from generate_series(1, %d) g";
        db.execute(query.formatted(1));
        int once = files.largestFileBytes;
        db.execute(query.formatted(3));
        assertThat(files.largestFileBytes).isEqualTo(once);
    }

    @Test
    void aFullDiskFailsOnlyTheStatement() {
        db.execute("set capstan.statement_memory = '500kB'");
        files.limitBytes = 100 << 10;
        assertThat(db.outcome("select pad from v order by k")).isEqualTo("53100");
        assertThat(files.openFiles).isZero();
        assertThat(db.rows("select count(*) from v")).containsExactly("1500");
    }

    @Test
    void theFileOfAnUnfinishedCursorEndsWithItsSession() {
        db.execute("set capstan.statement_memory = '500kB'; begin");
        db.execute("declare c cursor for select pad from v order by k; fetch c");
        assertThat(files.openFiles).isOne();
        db.session().close();
        assertThat(files.openFiles).isZero();
    }

    @Test
    void anUnderestimatedSubqueryServesLookupsAndFiltersFromTheFile() {
        db.execute("create table keyed (id int8 primary key, n int)");
        db.execute("insert into keyed select g, g from generate_series(1, 3000) g");
        db.execute("set capstan.statement_memory = '500kB'");
        String even = " in (select generate_series(1, 30000) % 9000 * 2)";
        assertThat(db.rows("select count(*) from keyed where n not" + even))
                .containsExactly("1500");
        assertThat(db.rows("select id from keyed where id" + even + " order by id limit 2"))
                .containsExactly("2", "4");
        assertThat(db.outcome("delete from keyed where id" + even)).isEqualTo("DELETE 1500");
    }
}
