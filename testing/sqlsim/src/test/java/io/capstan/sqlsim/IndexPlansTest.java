package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each kind of table gives through its indexes what a copy without any gives.
@Tag("slow")
class IndexPlansTest extends SimulatedSqlCases {
    private static final List<String> STATEMENTS =
            """
            select id from %s where a = 3 or b > 7 or p = 1 and id = 5 order by id + 0
            select id from %s where (p, id) in ((1, 5), (2, 6), (1, 5), (3, 4)) order by id + 0
            select id from %s where (p, id) > (1, 50) order by p, id limit 9
            select id from %s where b is not null order by b desc, id limit 9
            select count(*) from %s where a < 2 or a > 4 group by a order by a limit 2
            select max(a) from %s
            update %s set a = a + 1, b = 8 where a = 3 or b > 7
            delete from %s where exists (select from (values (1), (2), (1)) v (n) where n = b)
            select sum(id * a + b) from %s where a = 4 or b < 9
            """
                    .lines()
                    .toList();

    @Test
    void aBatchFindsKeysWithAConstantPart() {
        SqlConnection sql = connect(1);
        run(
                sql,
                "create table lines (tenant int, owner int, n int, primary key (tenant, owner, n))",
                "insert into lines select 2, g, 0 from generate_series(1, 9) g",
                "set enable_hashjoin = off",
                "set enable_mergejoin = off");
        for (String rest :
                List.of(
                        "left join lines on tenant = 2 and owner = id where coalesce(n, 1) = 0",
                        "where id = 0 or exists (select from lines where tenant = 2 and owner = id)")) {
            String query = "select count(*) from (values (1), (3), (7)) v (id) " + rest;
            assertThat(run(sql, query)).as(query).containsExactly(3L);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "replication = raft",
                "partitioning = 'hash', shards = 2",
                "partitioning = 'directory'",
                "replication = quorum, shards = 1"
            })
    void indexesChangeNoAnswer(String options) {
        SqlConnection sql = connect(1);
        run(
                sql,
                "create table t (p int, id int, a int, b int, primary key (p, id)) with ("
                        + options
                        + ")",
                "create index on t (a)",
                "create index on t (b desc)",
                "create table bare as select g % 4 p, g id, nullif(g % 7, 0) a, nullif(g % 10, 5) b from generate_series(1, 60) g",
                "insert into t table bare",
                "set capstan.staging_threshold = 4");
        for (String statement : STATEMENTS)
            assertThat(run(sql, statement.formatted("t")))
                    .as(statement)
                    .isEqualTo(run(sql, statement.formatted("bare")));
    }
}
