package io.capstan.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A statement that needs too much memory, time or planning fails, and a modest one does not.
class StatementLimitsTest {
    private static final String ENDLESS = " generate_series(1, 1000000000000) g ";

    private final TestDatabase db = new TestDatabase();

    @BeforeEach
    void limitMemory() {
        db.execute("set capstan.statement_memory = '1MB'");
    }

    @Test
    void everythingThatHoldsRowsCountsThem() {
        assertOutOfMemory("select g from" + ENDLESS + "order by g");
        assertOutOfMemory("select g from" + ENDLESS + "group by g");
        assertOutOfMemory("select count(distinct g) from" + ENDLESS);
        assertOutOfMemory("select array_agg(g) from" + ENDLESS);
        assertOutOfMemory("select rank() over () from" + ENDLESS);
        assertOutOfMemory("select 0 in (select g from" + ENDLESS + ")");
        assertOutOfMemory("select 0 except select g from" + ENDLESS);
        assertOutOfMemory("select from (select 0 x) s left join" + ENDLESS + "on g = x");
        assertOutOfMemory(
                "with recursive r as (select 1 union all table r) select count(*) from r");
        assertOutOfMemory(
                "select cardinality(array[" + "repeat('x', 100000), ".repeat(50) + "''])");
    }

    @Test
    void aTableThatIsTooLargeToHashCanStillBeJoined() {
        var db = new TestDatabase(new FilesInMemory());
        db.execute("create table t (n int, pad text); set capstan.statement_memory = '9MB'");
        db.execute("insert into t select g, repeat('x', 10000) from generate_series(1, 150) g");
        db.execute("set capstan.statement_memory = '1MB'");
        assertThat(db.rows("select count(pad) from generate_series(0, 3) g left join t on n = g"))
                .containsExactly("3");
    }

    @Test
    void aSortWithALimitHoldsFewRows() {
        assertThat(db.rows("select g from generate_series(1, 50000) g order by g desc limit 1"))
                .containsExactly("50000");
    }

    @Test
    void aRepeatedSubqueryReusesItsMemory() {
        assertThat(
                        db.rows(
                                "select sum((select count(distinct i) from generate_series(g, g +"
                                        + " 99) i)) from generate_series(1, 300) g"))
                .containsExactly("30000");
    }

    @Test
    void rowsAreComputedOnDemand() {
        assertThat(db.rows("select distinct g / 2 from" + ENDLESS + "limit 2"))
                .containsExactly("0", "1");
    }

    @Test
    void aDeadlineStopsAQueryThatReturnsNoRows() {
        db.execute("set statement_timeout = 20");
        assertThat(db.outcome("select from" + ENDLESS + "where g < 0")).isEqualTo("57014");
    }

    @Test
    void nestedOperandsDoNotGrowExponentially() {
        assertThat(
                        db.rows(
                                "select "
                                        + "(".repeat(60)
                                        + "true"
                                        + " between false and true)".repeat(60)))
                .containsExactly("t");
    }

    @Test
    void nestedJoinsArePlannedInBoundedTime() {
        db.execute("create table t (id int primary key); insert into t values (1)");
        String query =
                "select a.id from t a join (".repeat(25) + "table t" + ") b using (id)".repeat(25);
        assertThat(db.rows(query)).containsExactly("1");
    }

    @Test
    void tooManyTablesAreRefused() {
        assertThat(db.outcome("select 1" + ", (select 1 from abs(1))".repeat(1001)))
                .isEqualTo("54001");
    }

    private void assertOutOfMemory(String sql) {
        assertThat(db.outcome(sql)).as(sql).isEqualTo("53200");
    }

    @Test
    void aLongAmountIsRefusedAtOnce() {
        TestDatabase session = new TestDatabase();

        assertThat(session.outcome("select pg_size_bytes('1 a' || repeat(' ', 300000) || 'b')"))
                .isEqualTo("22023");
        assertThat(
                        session.outcome(
                                "select set_config('work_mem', repeat('1', 12000) || '!', true)"))
                .isEqualTo("22023");
    }
}
