package io.capstan.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Joins whose inner side does not fit into the statement's memory.
class LargeJoinTest {
    private final TestDatabase db = new TestDatabase(new FilesInMemory());

    /// Each table counts as 1.6 MB. Keys repeat, and some are null.
    @BeforeEach
    void createTables() {
        for (String table : List.of("a", "b")) {
            db.execute("create table " + table + " (id int primary key, k int, pad text)");
            db.execute(
                    "insert into "
                            + table
                            + " select g, nullif(g * 7 % 300, 5), repeat(g % 2 || '', 2000)"
                            + " from generate_series(1, 400) g");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select a.id, b.id from a join b on a.k = b.k and a.pad <= b.pad",
                "select a.id, b.id from a left join b on a.k = b.k + 100 and a.pad <= b.pad order by a.id",
                "select g, length(pad) from generate_series(1, 2000) g left join b on k = g % 400",
                "select g, count(pad) from generate_series(1, 3) g left join b on id / 999 = g - 2 group by g",
                "select a.id, b.id, c.id from a left join b on a.k = b.k and a.pad <= b.pad"
                        + " left join b c on c.k = b.k + 1 and c.pad >= a.pad",
                "select id, (select count(*) from b where k = a.k and pad <= a.pad) from a where id < 9"
            })
    void theRowsAndTheirOrderAreThoseOfAJoinInMemory(String query) {
        List<String> expected = db.rows(query);
        db.execute("set capstan.statement_memory = '1MB'");
        assertThat(db.rows(query)).isNotEmpty().isEqualTo(expected);
    }

    @Test
    void theInnerSideIsReadOnce() {
        assertThat(analyzed("select 1 from a left join b on a.k = b.k and a.pad <= b.pad"))
                .containsPattern("Seq Scan on b .* loops=1\\)")
                .doesNotContain("Too Large");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select count(*) from a where exists (select from b where k = a.k and pad > a.pad)",
                "select count(*) from a left join b on a.pad < b.pad where a.id < 9",
                "select count(*) from a left join b on a.id * 0 = b.id * 0 and a.pad < b.pad where a.id < 9",
                "select count(*) from generate_series(1, 2000) g left join b on k = g and pad > g::text"
            })
    void anyJoinGivesTheCountOfOneInMemory(String query) {
        List<String> expected = db.rows(query);
        db.execute("set capstan.statement_memory = '1MB'");
        assertThat(db.rows(query)).isEqualTo(expected);
    }

    @Test
    void aCorrelatedSubqueryFindsItsRowsInTheFile() {
        db.execute("set capstan.statement_memory = '2MB'");
        assertThat(
                        db.rows(
                                "select count(*) from a where exists (select from b where k = a.k and pad = '' || a.pad is true)"))
                .containsExactly("399");
    }

    @Test
    void explainShowsTheIndexThatTakesOver() {
        db.execute("create index on b (k); set enable_nestloop = off");
        String query = "select 1 from a left join b on a.k = b.k and a.pad <= b.pad";
        assertThat(String.join("\n", db.rows("explain " + query)))
                .containsPattern("If Too Large for Memory\\s+->  Index Scan using b_k_idx");
        assertThat(analyzed(query))
                .containsPattern("Too Large for Memory\\s+->  Index Scan .* loops=400");
    }

    @ParameterizedTest
    @ValueSource(strings = {"in", "not in", "= any", "<> all", "= all", "<> any"})
    void aHashedComparisonOfRowsTreatsNullsLikeAnyOther(String comparison) {
        db.execute(
                "create view v as select * from (values (1), (2), (null)) x(x), (values (1), (2), (null)) y(y)");
        for (String filter :
                List.of("false", "x = y", "x = 1", "y is null", "x is null and y = 2")) {
            String query =
                    "select (o.x, o.y) "
                            + comparison
                            + " (select x, y from v where "
                            + filter
                            + "%s) from v o";
            assertThat(db.rows(query.formatted("")))
                    .as(filter)
                    .isEqualTo(db.rows(query.formatted(" and (o.x is null or o.x > 0)")));
        }
    }

    @Test
    void aComparisonWithTheRowsOfASubqueryDoesNotVisitThemAll() {
        assertThat(analyzed("select 1 from a where (id, k) not in (select id, k from b)"))
                .contains("Hash (actual rows=1 loops=400)");
    }

    private String analyzed(String query) {
        db.execute("set capstan.statement_memory = '1MB'");
        return String.join("\n", db.rows("explain (analyze, costs off) " + query));
    }
}
