package io.capstan.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.session.TestDatabase;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which plans are chosen, and how many round trips they cost.
class PlannerTest {
    private final TestDatabase db = new TestDatabase();

    @BeforeEach
    void createTables() {
        db.execute(
                """
                create table users (id int primary key, email varchar(20) unique, age int);
                create table orders (id int primary key, buyer int, total int);
                create index by_buyer on orders (buyer, total desc);
                insert into users select g, 'u' || g, g % 7 from generate_series(1, 100) g;
                insert into orders select g, 101 - g, g from generate_series(1, 100) g
                """);
    }

    @Test
    void aSelectByPrimaryKeysCostsOneRoundTrip() {
        assertThat(roundTrips("select age from users where id = $1", 7L)).isEqualTo(1);
        assertThat(roundTrips("select age from users where id in (1, 50, $1)", 7L)).isEqualTo(1);
    }

    @Test
    void aRowThatIsNamedByItsKeyIsLockedWithoutARead() {
        assertThat(plan("select * from users where id = 1 for update"))
                .startsWith("Locking Key Lookup");
        assertThat(roundTrips("update users set age = age + 1 where id = $1", 7L)).isEqualTo(2);
    }

    @Test
    void aConditionThatTellsEqualValuesApartStaysAboveAnIntersection() {
        assertThat(
                        db.rows(
                                "select * from (select 1.0 as n intersect select 1.00) s where n::text <> '1.00'"))
                .containsExactly("1.0");
    }

    @Test
    void theFirstColumnOfARowComparisonIsEstimatedOnce() {
        db.execute("analyze");
        assertThat(db.rows("explain select * from orders where (total, id) < (25, 2)").getFirst())
                .containsPattern("rows=2[0-9] ");
    }

    @Test
    void aLongOrReadsOnlyItsKeys() {
        db.store().scanInParts();
        String query =
                "select count(*) from orders where id = 100 or "
                        + IntStream.range(51, 300)
                                .mapToObj(i -> "buyer = %d and total = %d".formatted(i, 101 - i))
                                .collect(Collectors.joining(" or "));
        assertThat(plan(query)).contains("by_buyer", "orders_pkey").doesNotContain("Seq Scan");
        assertThat(db.rows(query)).containsExactly("51");
    }

    @Test
    void aRowIsTestedOnlyAgainstTheAlternativesWithItsKey() {
        db.execute(
                "create function seen(int) returns bool stable language plpgsql as 'begin raise notice ''%'', $1; return true; end'");
        String alternatives =
                IntStream.rangeClosed(1, 100)
                        .mapToObj(
                                i -> "seen(id + %d) and id = %d and total = %d".formatted(i, i, i))
                        .collect(Collectors.joining(" or "));
        assertThat(db.rows("select count(*) filter (where " + alternatives + ") from orders"))
                .containsExactly("100");
        assertThat(db.notices()).hasSizeBetween(100, 120);
    }

    @Test
    void aJoinFetchesManyKeysAtOnce() {
        assertThat(roundTrips("select * from orders o left join users u on u.id = buyer"))
                .isEqualTo(2);
    }

    @Test
    void aCorrelatedSubqueryWithoutAnIndexReadsItsTableOnce() {
        assertThat(roundTrips("select (select count(*) from users where age = total) from orders"))
                .isEqualTo(2);
    }

    @Test
    void aPlanKeepsNothingFromAnEarlierRun() {
        PreparedStatement query =
                db.prepare(
                        "select count(*) from users where age in (select total from orders where id"
                                + " = $1)");
        assertThat(db.execute(query, 1L).lines()).containsExactly("15");
        assertThat(db.execute(query, 9L).lines()).containsExactly("0");
    }

    @Test
    void theKeysOfAnOrAreFetchedTogether() {
        db.execute("create table pairs (a int, b int, primary key (a, b))");
        String pairs =
                IntStream.range(0, 200)
                        .mapToObj(i -> "(" + i + ", " + i + ")")
                        .collect(Collectors.joining(", "));
        assertThat(roundTrips("select * from pairs where (a, b) in (" + pairs + ")")).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"500, 0, 40001", "0, 500, 40001", "0, 0, COMMIT"})
    void aSerializableOrConflictsWithExactlyItsAlternatives(int id, int buyer, String outcome) {
        db.execute(
                "begin isolation level serializable; select * from orders where id = 500 or buyer = 500");
        db.connect().execute("insert into orders values (" + id + ", " + buyer + ", 0)");
        assertThat(db.outcome("insert into users values (0); commit")).isEqualTo(outcome);
    }

    @Test
    void aComputedColumnThatMayFailIsNotTestedEarly() {
        assertThat(
                        db.rows(
                                "select * from (select 10 / age as n from users u join orders o on o.id = age) s where n > 10"))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(value::int)) where kind = 'number'",
                "(case when kind = 'number' then value::int end))"
            })
    void anIndexThatSparesSomeRowsDoesNotExposeThem(String index) {
        db.execute(
                """
                create table facts (id int primary key, kind text, value text, amount numeric);
                insert into facts values (1, 'number', '5', 1), (0, 'word', 'secret', 1e400);
                create view shown with (security_barrier) as
                    select id, value::int as n, coalesce(amount, 0::float8) as f from facts
                    where exists (select from users where users.id = facts.id offset 0)
                """);
        db.execute("create index on facts (" + index);
        assertThat(db.rows("select id from shown where n = 5")).containsExactly("1");
        assertThat(db.rows("select id from shown where f = 1")).containsExactly("1");
    }

    @Test
    void aViewUsesAPartialIndexOnItsComputedColumn() {
        db.execute("create index by_share on users ((10 / age)) where age > 0");
        assertThat(
                        plan(
                                "select * from (select 10 / age as n from users where age > 0) s where n = 5"))
                .contains("Index Cond: ((10 / age) = 5)");
    }

    @Test
    void aConditionThatTellsEqualKeysApartStaysAboveAWindow() {
        assertThat(
                        db.rows(
                                "select n from (select k, count(*) over (partition by k) as n from (values (1.0), (1.00)) v (k)) s where k::text = '1.0'"))
                .containsExactly("2");
    }

    @Test
    void aValueInAnAlternativeIsNotComputedBeforeItsGuard() {
        assertThat(
                        db.rows(
                                """
                                select (select id from users where kind = 'id' and id = ref::int or kind = 'mail' and email = ref)
                                from (values ('id', '1'), ('mail', 'u2')) v (kind, ref)
                                """))
                .containsExactly("1", "2");
    }

    @Test
    void aLongChainOfUnionsIsPlanned() {
        assertThat(db.rows("select 0" + " union all select 1".repeat(280))).hasSize(281);
        assertThat(db.rows("select 0" + " union all select 1 union select 2".repeat(140)))
                .hasSize(3);
    }

    @Test
    void anIndexIsReadInEitherDirection() {
        assertThat(plan("select * from orders where buyer = 1 order by total desc limit 3"))
                .contains("by_buyer")
                .doesNotContain("Sort");
        assertThat(plan("select * from orders where buyer = 1 order by total limit 3"))
                .contains("Backward using by_buyer")
                .doesNotContain("Sort");
    }

    @Test
    void minAndMaxReadTheEndsOfAnIndex() {
        db.execute("insert into orders values (0, null, 0)");
        String query = "select min(id), max(id), max(buyer) from orders";
        assertThat(plan(query)).contains("First Rows").doesNotContain("Seq Scan");
        assertThat(db.rows(query)).containsExactly("0|100|100");
        assertThat(db.rows(query + " where total < 0")).containsExactly("NULL|NULL|NULL");
    }

    @Test
    void aJoinStartsAtItsMostSelectiveTable() {
        assertThat(
                        plan(
                                "select * from orders o left join users u on u.id = buyer where"
                                        + " email = 'u1'"))
                .containsSubsequence("Nested Loop", "users_email_key", "by_buyer");
    }

    @Test
    void aJoinWithoutAnIndexUsesAHashTable() {
        assertThat(plan("select * from orders, users where age = total")).startsWith("Hash Join");
    }

    @Test
    void conditionsReachIndexesThroughViewsAndSubqueries() {
        db.execute("create view spent as select buyer, sum(total) from orders group by buyer");
        assertThat(plan("select * from users join spent on buyer = id where id = 1"))
                .doesNotContain("Seq Scan");
        assertThat(plan("with u as (select * from users) select * from u where email like 'u1%'"))
                .doesNotContain("Seq Scan");
        assertThat(plan("select * from users where id in (select buyer from orders where id < 3)"))
                .doesNotContain("Seq Scan");
    }

    @Test
    void explainAnalyzeCountsTheRowsOfEachOperator() {
        assertThat(
                        plan(
                                "(analyze, costs off) select * from users where id > 10 and age = 1 limit 2"))
                .startsWith(
                        """
                        Limit (actual rows=2 loops=1)
                          ->  Index Scan using users_pkey on users (actual rows=2 loops=1)
                                Index Cond: (id > 10)
                                Filter: (age = 1)\
                        """);
    }

    private String plan(String sql) {
        return String.join("\n", db.rows("explain " + sql));
    }

    private long roundTrips(String sql, Object... parameters) {
        PreparedStatement statement = db.prepare(sql);
        db.execute(statement, parameters);
        long before = db.store().roundTrips();
        db.execute(statement, parameters);
        return db.store().roundTrips() - before;
    }
}
