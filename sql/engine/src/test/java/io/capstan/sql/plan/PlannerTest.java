package io.capstan.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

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
