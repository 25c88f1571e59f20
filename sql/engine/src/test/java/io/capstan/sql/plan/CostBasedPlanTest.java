package io.capstan.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.session.TestDatabase;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The plans and estimates that follow from statistics. The differential test checks their results.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CostBasedPlanTest {
    private final TestDatabase db = new TestDatabase();

    @BeforeAll
    void createTables() {
        db.execute(
                """
                create table users (id int primary key, name text not null, city int, joined date);
                create table orders (id int primary key, buyer int not null, state text, total numeric(6, 2));
                insert into users select g, 'User' || g, nullif(g % 10, 0), date '2020-01-01' + g
                    from generate_series(1, 500) g;
                insert into orders select g, g % 500 + 1, case when g % 100 = 0 then 'open' else 'done' end, g
                    from generate_series(1, 2000) g;
                create index by_buyer on orders (buyer, total);
                create index by_state on orders (state);
                create index by_name on users (lower(name));
                create index recent on users (city) where joined > '2021-01-01';
                analyze
                """);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    20   | orders where state = 'open'
                    1980 | orders where state <> 'open'
                    4    | orders where buyer = 7
                    100  | orders where id between 101 and 201
                    50   | users where city is null
                    100  | users where city in (1, 2)
                    31   | users where joined < date '2020-01-01' + interval '1 month'
                    2000 | orders o, users u where u.id = buyer
                    200  | orders o, users u, users v where u.id = buyer and v.id = buyer and v.city = 3
                    """)
    void rowsAreEstimatedFromTheStatistics(int rows, String from) {
        assertThat(db.rows("explain select * from " + from).getFirst())
                .matches(
                        ".*  \\(cost=\\d+\\.\\d\\d\\.\\.\\d+\\.\\d\\d rows="
                                + rows
                                + " width=\\d+\\)");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    Index Scan using by_state | * from orders where state = 'open'
                    Seq Scan | * from orders where state = 'done'
                    Index Only Scan using by_buyer | id, total from orders where buyer = 7
                    using by_name | * from users where lower(name) = 'user7'
                    using by_name | * from users order by lower(name) limit 1
                    using recent | * from users where city = 1 and joined > '2021-02-01'
                    Seq Scan | * from users where city = 1 and joined > '2020-02-01'
                    Seq Scan | * from users where city = 1 and joined > 'today'
                    Seq Scan | * from users u (id, other, city, name) where lower(name::text) = 'user7'
                    Merge Join | * from users u join orders o using (id)
                    Semi Join | * from orders where exists (select * from users where id = buyer and name > state)
                    Anti Join | * from users u where not exists (select from orders where buyer = u.id)
                    Anti Join | * from users where id not in (select buyer from orders)
                    SubPlan | * from users where city not in (select buyer from orders)
                    Lookup Join | * from orders where id in (select id from users where name = 'User7')
                    Hash Cond | * from users u, orders where u.id = buyer and city = 1 or u.id = buyer and total > 5
                    """)
    void theCheapestMethodIsChosen(String expected, String query) {
        assertThat(String.join("\n", db.rows("explain (costs off) select " + query)))
                .contains(expected)
                .doesNotContain("cost=");
    }

    @Test
    void anIndexOnlyScanReturnsTheStoredValuesInOneRoundTrip() {
        String query = "select id, total from orders where buyer = 7 and total < 600";
        assertThat(db.rows(query)).containsExactly("6|6.00", "506|506.00");
        assertThat(analyzed(query)).contains("Shards: 1  Round Trips: 1");
    }

    @Test
    void aJoinAndACorrelatedSubqueryFetchTheirRowsInBatches() {
        for (String query :
                List.of(
                        "select total from users u join orders on buyer = u.id where u.id < 20",
                        "select (select sum(total) from orders where buyer = u.id) from users u where id < 20"))
            assertThat(analyzed(query)).contains("Prefetch: by_buyer", "loops=19");
    }

    @Test
    void aCorrelatedSubqueryThatRunsOftenReadsItsTableOnce() {
        assertThat(
                        analyzed(
                                "select (select sum(total) from orders where buyer = u.id) from users u"))
                .containsPattern("After \\d+ Loops\\s+->  Hash");
    }

    @Test
    void aCachedPlanFollowsTheStatistics() {
        var other = new TestDatabase();
        other.execute("create table t (id int primary key, n int); create index on t (n)");
        PreparedStatement query = other.prepare("select id from t where n > 0 limit 1");
        other.execute("insert into t values (1, 9), (2, 5)");
        assertThat(other.execute(query).lines()).as("by the index").containsExactly("2");
        other.execute("insert into t select g, 9 from generate_series(3, 1100) g; analyze t");
        assertThat(other.execute(query).lines()).as("by the rows").containsExactly("1");
    }

    @Test
    void aJoinOfFortyTablesIsPlannedToo() {
        String joins =
                IntStream.range(1, 40)
                        .mapToObj(i ->
                                " join users u" + i + " on u" + i + ".id = u" + (i - 1) + ".city")
                        .collect(Collectors.joining());
        assertThat(db.rows("select u39.id from users u0" + joins + " where u0.id = 13"))
                .containsExactly("3");
    }

    private String analyzed(String query) {
        return String.join("\n", db.rows("explain (analyze, costs off) " + query));
    }
}
