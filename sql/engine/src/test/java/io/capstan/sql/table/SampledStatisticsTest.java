package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The statistics of a large table come from its load, and later from ranges of it. Its keys are
/// skewed: one tenant in the middle has half of the rows, and the others lie ever further apart.
@Tag("slow")
class SampledStatisticsTest {
    private static final int ROWS = 120_000;
    private static final String SKEWED =
            "case when g between 30000 and 89999 then 1500 * 1500 else (g / 20) * (g / 20) end";

    private final TestDatabase db = new TestDatabase();

    @BeforeEach
    void load() {
        db.store().scanInParts();
        db.store().limitTransactionsTo(ROWS);
        db.execute(
                "create table t (tenant int, id int, four int, many int, spread int, primary key (tenant, id));"
                        + insert(SKEWED, ROWS));
    }

    @Test
    void aLoadLeavesStatisticsThatNoNodeReadsTheTableFor() {
        assertThat(rowsReadBy(db::updateStatistics)).isLessThan(100);
        assertThat(rowsReadBy(db.connect()::updateStatistics)).isLessThan(100);
        assertThat(number("reltuples from pg_class where relname = 't'")).isEqualTo(ROWS);
        assertThat(distinct("four")).isCloseTo(ROWS / 4.0, withinPercentage(25));
        db.execute("begin; truncate t;" + insert("1", 100_000) + "; rollback");
        assertThat(number("reltuples from pg_class where relname = 't'")).isEqualTo(ROWS);
    }

    @Test
    void rangesGiveGoodEstimatesForSkewedKeysAndForValuesThatFollowTheKeys() {
        db.execute("delete from t where id % 11 = 0");
        assertThat(rowsReadBy(() -> db.execute("analyze t"))).isLessThan(ROWS / 3);
        assertThat(number("reltuples from pg_class where relname = 't'"))
                .isEqualTo(number("count(*) from t"));
        for (String column : new String[] {"tenant", "id", "four", "many", "spread"})
            assertThat(distinct(column))
                    .as(column)
                    .isCloseTo(
                            number("count(distinct " + column + ") from t"), withinPercentage(30));
        assertThat(number("most_common_freqs[1] from pg_stats where attname = 'tenant'"))
                .isBetween(0.45, 0.55);
        assertThat(number("cardinality(most_common_freqs) from pg_stats where attname = 'tenant'"))
                .isEqualTo(1);
    }

    @Test
    void changesThatWereUndoneDoNotCount() {
        db.execute("begin; delete from t where id <= 100; savepoint s");
        db.execute("delete from t where id <= 2000; rollback to s");
        db.execute(
                "do $$ begin delete from t where id <= 1000; raise 'undo'; exception when others then end $$");
        db.execute("commit");
        db.execute("analyze t");
        assertThat(number("reltuples from pg_class where relname = 't'")).isEqualTo(ROWS - 100);
    }

    @Test
    void anAnalysisOfRowsThatWereUndoneIsNotPublished() {
        db.execute("begin; savepoint s; delete from t where id <= 2000; analyze t");
        db.execute("rollback to s; commit");
        assertThat(number("reltuples from pg_class where relname = 't'")).isEqualTo(ROWS);
    }

    @Test
    void appendedRowsJoinTheRanges() {
        db.execute(insert("2000000000", ROWS / 4));
        assertThat(rowsReadBy(() -> db.execute("analyze t"))).isLessThan(ROWS * 2 / 3);
        assertThat(rowsReadBy(() -> db.execute("analyze t"))).isLessThan(ROWS / 3);
        assertThat(number("most_common_freqs[2] from pg_stats where attname = 'tenant'"))
                .isBetween(0.16, 0.24);
    }

    @Test
    void manyNewRowsInOnePlaceMakeItReadAllRows() {
        db.execute(insert("1001", ROWS / 4));
        assertThat(rowsReadBy(() -> db.execute("analyze t"))).isGreaterThan(ROWS);
        assertThat(number("most_common_freqs[2] from pg_stats where attname = 'tenant'"))
                .isBetween(0.18, 0.22);
    }

    @Test
    void rangesEndWithTheirStorage() {
        db.execute("truncate t;" + insert("1", 7));
        db.execute("analyze t");
        assertThat(number("reltuples from pg_class where relname = 't'")).isEqualTo(7);
    }

    @Test
    void aSecondNodeLeavesATableToTheOneThatAnalyzesIt() {
        TestDatabase other = db.connect();
        db.execute("delete from t where id <= 59000");
        db.updateStatistics();
        other.execute("delete from t where id > 119000");
        db.execute("delete from t where id <= 60000");
        db.updateStatistics(other::updateStatistics);
        assertThat(number("autoanalyze_count from pg_stat_user_tables")).isEqualTo(2);
    }

    private static String insert(String tenant, int rows) {
        return "insert into t select "
                + tenant
                + ", g, g / 4, g / 200, g % 4999 from generate_series(1, "
                + rows
                + ") g";
    }

    private long rowsReadBy(Runnable work) {
        long before = db.store().rowsRead();
        work.run();
        return db.store().rowsRead() - before;
    }

    private double distinct(String column) {
        return number(
                "greatest(n_distinct, -n_distinct * reltuples) from pg_stats, pg_class where relname = 't' and attname = '"
                        + column
                        + "'");
    }

    private double number(String query) {
        return Double.parseDouble(db.rows("select " + query).getFirst());
    }
}
