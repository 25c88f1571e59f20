package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.activity.StatementKey;
import io.capstan.sql.activity.StatementRun;
import io.capstan.sql.activity.StatementTable;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatementTotalsTest {
    private final TestDatabase db = new TestDatabase();

    @BeforeEach
    void reset() {
        db.execute(
                "create table t (id int primary key, v text); select pg_stat_statements_reset()");
    }

    private List<String> totals() {
        return db.rows(
                "select query, calls, rows from pg_stat_statements where query !~ 'pg_stat_'");
    }

    @Test
    void statementsThatDifferInConstantsCountTogetherInAllSessions() {
        db.execute("insert into t values (1, 'a'); INSERT /* again */ INTO t VALUES (-2, null)");
        db.connect().execute("insert into t values (3, $$c$$); table t");
        assertThat(db.outcome("insert into t values (1, 'fails')")).isEqualTo("23505");
        assertThat(totals()).containsExactly("insert into t values ($1, $2)|3|3", "table t|1|3");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "select id - 1, id + -1.5, -id from t | select id - $1, id + $2, -id from t",
                "select v from t where v is not null and true order by 1 limit 5"
                        + " | select v from t where v is not null and $1 order by 1 limit $2",
                "set application_name = 'x' | set application_name = 'x'",
                "prepare p as select 'a', $1::int; execute p(1) | prepare p as select $2, $1::int"
            })
    void textsShowParametersForConstants(String statement, String shown) {
        db.execute(statement);
        assertThat(totals()).singleElement().asString().startsWith(shown + "|1|");
    }

    @Test
    void aUserWithoutARoleHasAName() {
        db.execute("create role shop superuser; set session authorization shop");
        db.execute("table t");
        db.execute("reset session authorization; drop role shop");
        assertThat(
                        db.rows(
                                "select pg_get_userbyid(userid) from pg_stat_statements where query = 'table t'"))
                .containsExactly("shop");
    }

    @Test
    void timesAreThoseOfTheRuns() {
        db.execute("select pg_sleep(0.02); select pg_sleep(0)");
        assertThat(
                        db.rows(
                                """
                                select max_exec_time >= 20, total_exec_time - min_exec_time - max_exec_time between -1e-6 and 1e-6,
                                  abs(stddev_exec_time - (max_exec_time - mean_exec_time)) < 1e-6
                                from pg_stat_statements where query = 'select pg_sleep($1)'\
                                """))
                .containsExactly("t|t|t");
    }

    @Test
    void aResetCanConcernOneStatement() {
        db.execute("select 1; table t");
        db.execute(
                "select pg_stat_statements_reset(userid, dbid, queryid) from pg_stat_statements"
                        + " where query = 'table t'");
        assertThat(totals()).containsExactly("select $1|1|1");
    }

    @Test
    void rareStatementsMakeRoomAndFrequentOnesStay() {
        var table = new StatementTable(0);
        for (long id = 1; id <= 2 * StatementTable.MAX_STATEMENTS; id++)
            for (long queryId : List.of(id, -1L))
                table.add(
                        new StatementRun(
                                new StatementKey("u", "d", queryId),
                                StatementRun.Kind.OTHER,
                                () -> "",
                                1,
                                0),
                        "");
        assertThat(table.report().statements())
                .hasSizeLessThanOrEqualTo(StatementTable.MAX_STATEMENTS)
                .anyMatch(totals -> totals.calls() == 2 * StatementTable.MAX_STATEMENTS);
    }

    @Test
    void slowStatementsAreLogged() {
        db.execute("select pg_sleep(0.01); set log_min_duration_statement = '10ms'");
        db.execute("select pg_sleep(0.011)");
        assertThat(db.log().getLast())
                .matches("duration: \\d+\\.\\d{3} ms .* statement: select pg_sleep\\(0.011\\)");
        assertThat(db.log()).noneMatch(line -> line.contains("(0.01)"));
    }
}
