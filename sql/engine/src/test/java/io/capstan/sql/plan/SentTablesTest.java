package io.capstan.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// When the small side of a join goes to the shards, and when it stops going there.
final class SentTablesTest {
    private final TestDatabase db = new TestDatabase();

    /// A scan of `big` has about a hundred parts.
    @BeforeEach
    void createTable() {
        db.execute("create table big (id int primary key, k int)");
        db.execute("insert into big select i, i % 10 from generate_series(1, 6000) i");
        db.store().scanInSmallParts(1);
    }

    @Test
    void aSmallTableGoesWithMostParts() {
        assertThat(joinedParts("count(g) from big left join generate_series(1, 5) g on g = k"))
                .isGreaterThan(50);
    }

    @Test
    void tooManyRowsStayInTheSession() {
        assertThat(joinedParts("count(g) from big left join generate_series(1, 8193) g on g = k"))
                .isZero();
    }

    @Test
    void onlyTheColumnsThatShardsReadCountTowardsTheBytes() {
        String wide =
                " from big left join (select g, repeat('x', 20000 + g) t from generate_series(1, 5) g) s on g = k";
        assertThat(joinedParts("count(t)" + wide)).isZero();
        assertThat(joinedParts("length(t)" + wide + " where coalesce(g, 0) > id / 500"))
                .isGreaterThan(50);
    }

    @Test
    void theJoinsBelowOneThatIsTooLargeStillGo() {
        assertThat(
                        joinedParts(
                                "count(h) from big left join generate_series(1, 9000) h on h = id"
                                        + " where k in (select generate_series(1, 2))"))
                .isGreaterThan(50);
    }

    @Test
    void aTableThatIsLongerThanThePartsSoonStays() {
        assertThat(joinedParts("count(g) from big left join generate_series(1, 8192) g on g = k"))
                .isBetween(1L, 20L);
    }

    @Test
    void aJoinThatMultipliesRowsSoonStays() {
        String rows = " from big left join generate_series(1, 100) g on g % 10 = k";
        assertThat(joinedParts("id, g" + rows + " where coalesce(g, 0) < id")).isBetween(1L, 30L);
        assertThat(joinedParts("id, g, count(*)" + rows + " group by 1, 2")).isBetween(1L, 40L);
    }

    @Test
    void aPartThatReachesItsLimitStillHasAllMatchesOfItsLastRow() {
        db.store().scanInParts();
        db.execute("create sequence joined_rows");
        String query =
                """
                select id from big left join generate_series(1, 70) g on g % 10 = k
                where coalesce(g, 0) + id > 0 and nextval('joined_rows') + 0 * coalesce(g, 0) = 14000
                limit 1\
                """;
        assertThat(db.rows(query)).containsExactly("2000");
        assertThat(db.store().joinsRun()).isPositive();
    }

    /// It also checks the answer.
    private long joinedParts(String query) {
        db.execute("set capstan.pushdown = off");
        List<String> expected = db.rows("select " + query).stream().sorted().toList();
        db.execute("set capstan.pushdown = on");
        long before = db.store().joinsRun();
        assertThat(db.rows("select " + query).stream().sorted().toList()).isEqualTo(expected);
        return db.store().joinsRun() - before;
    }
}
