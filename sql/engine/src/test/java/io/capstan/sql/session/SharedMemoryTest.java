package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.kernel.memory.NodeMemory;
import io.capstan.sql.api.Portal;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.memory.SqlMemory;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SharedMemoryTest {
    private static final long LIMIT_BYTES = 16 << 20;

    /// About 8 MB of rows: one fits beside the reserve, two do not.
    private static final String ROWS =
            "select i, repeat('x', 1000) x from generate_series(1, 4000) i";

    private static final String SORTED = "select i, x from (" + ROWS + " offset 0) r order by -i";

    private record Limited(SqlMemory memory) implements Environment {
        @Override
        public long unixMicros() {
            return 1;
        }

        @Override
        public long randomLong() {
            return 1;
        }

        @Override
        public void sleep(long millis) {}
    }

    private final NodeMemory memory = new NodeMemory(LIMIT_BYTES, new AtomicLong()::addAndGet);
    private final TestDatabase holder = new TestDatabase(new Limited(new SqlMemory(memory)));
    private final TestDatabase other = holder.connect();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "begin; declare c cursor for SORTED | close c",
                "begin; declare c cursor for SORTED | commit",
                "begin; declare c cursor for SORTED | move all in c",
                "begin; declare c cursor for SORTED; select 1 | rollback",
                "begin; declare c cursor for ROWS; select 1 | select 1 / 0",
                "declare c cursor with hold for ROWS | discard all",
                "begin; insert into t select i, repeat(x, 2) from (ROWS) r | commit",
                "begin; savepoint s; insert into t select i, repeat(x, 2) from (ROWS) r | rollback to s"
            })
    void whatOneSessionHoldsIsMissingForAnotherUntilItIsReleased(String hold, String release) {
        holder.execute("create table t (i int primary key, x text)");
        holder.execute(hold.replace("SORTED", SORTED).replace("ROWS", ROWS));
        assertThat(other.outcome(SORTED)).isEqualTo("53200");
        if (!holder.outcome(release).matches("[A-Z].*")) holder.execute("rollback");
        assertThat(memory.usedBytes()).isZero();
        assertThat(other.outcome(SORTED)).isEqualTo("SELECT 4000");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select distinct x || x || i from (ROWS) r",
                "select count(*) from (ROWS) r group by x || i",
                "select length(string_agg(x, '')) from (ROWS) r",
                "select rank() over (order by x) from (ROWS) r",
                "select count(*) from (ROWS) a full join (ROWS) b on a.i = b.i and a.x = b.x",
                "select count(*) from (ROWS intersect ROWS) r",
                "with m as materialized (ROWS) select count(x) from m",
                "select jsonb_agg(g) is null from generate_series(1, 100000) g",
                "select repeat('x', 4000000)",
                "select length(repeat('x', 4000000))"
            })
    void everyKindOfWorkCountsAndARefusalLeavesNothingBehind(String work) {
        holder.execute("begin; declare c cursor for " + SORTED);
        long heldBytes = memory.usedBytes();
        SqlException refusal = other.error(work.replace("ROWS", ROWS));
        assertThat(refusal.state()).isEqualTo(SqlState.OUT_OF_MEMORY);
        assertThat(refusal).hasMessageContaining("sql.memory");
        assertThat(memory.usedBytes()).isEqualTo(heldBytes);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select ('[' || repeat('1,', 200000) || 'invalid')::jsonb",
                "select ('{' || repeat('1,', 200000) || 'invalid')::int[]",
                "select string_to_array(repeat('a', 1100000), null)",
                "select replace(repeat('a', 5000), 'a', repeat('b', 5000))"
            })
    void aValueOfManyElementsIsRefusedBeforeItIsBuilt(String failsOnceBuilt) {
        assertThat(other.error(failsOnceBuilt)).hasMessageContaining("sql.memory");
    }

    @Test
    void aSuspendedPortalHoldsItsRowsUntilItIsClosed() {
        holder.execute("begin");
        Portal portal = holder.prepare(ROWS).bind(new Object[0]);
        var _ = portal.next();
        holder.execute("select 1");
        assertThat(other.outcome(SORTED)).isEqualTo("53200");
        portal.close();
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void parametersCountWhileTheirPortalIsOpen() {
        PreparedStatement echo = holder.prepare("select $1::text");
        Object[] large = {"x".repeat(4_000_000)};
        Portal first = echo.bind(large);
        assertThatThrownBy(() -> echo.bind(large)).hasMessageContaining("sql.memory");
        first.close();
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void preparedStatementsFillTheBudgetAndTheSessionCanStillDropThem() {
        String query = " as select '" + "x".repeat(500_000) + "'";
        int count = 0;
        while (count < 20 && holder.outcome("prepare p" + count + query).equals("PREPARE")) count++;
        assertThat(count).isBetween(4, 8);
        holder.execute(holder.prepare("deallocate all"));
        assertThat(memory.usedBytes()).isZero();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "prepare q (int, int) as QUERY | execute | deallocate q",
                "create function q(int, int) returns int8 language sql as $$ QUERY $$ | select | create table other (); select q(1, 1)"
            })
    void variantsOfAPlanCountUntilTheirStatementIsGone(String define, String run, String drop) {
        holder.execute(define.replace("QUERY", queryWithVariants()));
        holder.execute(run + " q(1, 1)");
        long firstBytes = memory.usedBytes();
        holder.execute(run + " q(null, 1); " + run + " q(1, null)");
        assertThat(memory.usedBytes()).isGreaterThan(firstBytes + 400_000);
        holder.execute(drop);
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void variantsGiveWayInsteadOfFillingTheBudget() {
        String query = queryWithVariants();
        for (int i = 0; i < 20; i++) {
            holder.execute("prepare q" + i + " (int, int) as " + query);
            assertThat(holder.rows("execute q" + i + " (1, null)")).containsExactly("1");
        }
        assertThat(memory.usedBytes()).isBetween(LIMIT_BYTES / 16, LIMIT_BYTES / 7);
    }

    /// Its text is short, but each of its plans has a large value.
    private String queryWithVariants() {
        holder.execute("create table t as select 1 a, 1 b, 'y' x");
        holder.execute("create view v as select * from t where x <> '" + "x".repeat(150_000) + "'");
        return "select count(*) from v where ($1 is null or a = $1) and ($2 is null or b = $2)";
    }

    @Test
    void aTextIsRefusedBeforeItsTreeIsBuilt() {
        assertThat(holder.outcome("select " + "1,".repeat(90_000) + "syntax error here"))
                .isEqualTo("53200");
    }

    @Test
    void smallStatementsRunWhileCursorsOfEverySizeHaveFilledTheBudget() {
        for (int rows = 4000; rows > 200; rows /= 2) {
            String cursor = "begin; declare c cursor for " + SORTED.replace("4000", "" + rows);
            List<String> outcomes =
                    Stream.generate(() -> holder.connect().outcome(cursor)).limit(4).toList();
            assertThat(outcomes).endsWith("53200");
        }
        assertThat(other.outcome(SORTED.replace("4000", "100"))).isEqualTo("SELECT 100");
    }

    @Test
    void aClosedSessionHoldsNothing() {
        holder.execute("begin; declare c cursor with hold for " + SORTED);
        holder.session().close();
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void wideRowsAreFetchedThroughAnIndexAFewAtATime() {
        holder.execute("create table t (i int primary key, k int, x text); create index on t (k)");
        for (int i = 0; i < 400; i++)
            holder.execute("insert into t values (" + i + ", 1, repeat('x', 50000))");
        assertThat(holder.rows("select sum(length(x)) from t where k = 1"))
                .containsExactly("20000000");
    }

    @ParameterizedTest
    @CsvSource({"null, 53200", "move c, 53200", "close c, DO"})
    void theCursorsThatARoutineLeavesOpenCount(String then, String outcome) {
        assertThat(
                        other.outcome(
                                "do $$ declare c refcursor; begin for i in 1..100 loop c := null; open c for select repeat('x', 500000); "
                                        + then
                                        + "; end loop; end $$"))
                .isEqualTo(outcome);
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void theTokensOfARoutineCount() {
        assertThat(other.outcome("do $$ begin " + "null;".repeat(100_000) + " end $$"))
                .isEqualTo("53200");
    }

    @Test
    void onlyAStableFunctionThatNeedsForgottenRowsFails() {
        holder.execute("create table wide (pad text); create table narrow (n int)");
        for (int i = 0; i < 8; i++)
            holder.execute(
                    "insert into wide select repeat('x', 10000) from generate_series(1, 100)");
        holder.execute("create function clear() returns void language sql as 'delete from wide'");
        for (String table : List.of("wide", "narrow"))
            holder.execute(
                    "create function %s_size() returns int8 stable return (select count(*) from %s)"
                            .formatted(table, table));
        assertThat(holder.outcome("select clear(), wide_size()")).isEqualTo("53200");
        assertThat(holder.rows("select clear() is null, narrow_size()")).containsExactly("t|0");
    }
}
