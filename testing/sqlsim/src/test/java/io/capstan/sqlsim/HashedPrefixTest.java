package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// The table `t` is hashed by a part of its key, and must answer like the consistent `plain`.
class HashedPrefixTest extends AvailableCases {
    private static final String COLUMNS = "(cart int, item int, n int, primary key (cart, item))";
    private static final List<String> QUERIES =
            List.of(
                    "select count(*), sum(cart * item + n) from #",
                    "select item, n from # where cart = 7 order by item",
                    "select item from # where cart = 255 order by item desc",
                    "select min(item), max(item) from # where cart = 7",
                    "select cart, item from # where cart in (9, 7, 8) order by cart, item",
                    "select cart, item from # where cart in (7, 8) and item < 5 order by cart desc, item desc",
                    "select cart, item from # where (cart = 7 and item > 290) or cart = 8 order by cart, item",
                    "select cart, item from # where cart between 6 and 9 order by cart, item",
                    "select cart, item from # where (cart, item) > (7, 295) order by cart, item limit 9",
                    "select item from # where cart = 7.5 or cart is null",
                    "select cart, item from # where n = 3 order by 1, 2",
                    "select g, count(item) from generate_series(5, 30) g left join # on cart = g group by g order by g");

    private void onBoth(String sql) {
        for (String table : List.of("plain", "t")) run(here, sql.replace("#", table));
    }

    private void compare() {
        for (String query : QUERIES)
            assertThat(rows(here, query.replace("#", "t")))
                    .as(query)
                    .isEqualTo(rows(here, query.replace("#", "plain")));
    }

    @Test
    void aConvertedTableAnswersAsBeforeAndReadsOnlyTheNamedCart() {
        onBoth("create table # " + COLUMNS);
        onBoth("create index on # (n)");
        onBoth(
                "insert into # select c, i, i from generate_series(1, 256) c, generate_series(1, case when c in (7, 255) then 300 else 2 end) i");
        run(here, "alter table t set (replication = multi_primary, shards = 3, hash_by = 'cart')");
        compare();
        assertThat(rows(here, "explain select * from t where cart = 7 order by item"))
                .contains("t_pkey")
                .doesNotContain("Sort");
        run(here, "begin");
        onBoth("delete from # where cart in (7, 9) and item % 2 = 0");
        onBoth("update # set cart = 8, item = -item where cart = 255 and item < 9");
        compare();
        run(here, "commit", "alter table t rename cart to basket");
        assertThat(rows(here, "select count(*) from t where basket = 8")).isEqualTo("10");
        run(here, "alter table t rename basket to cart", "alter table t alter n set not null");
        compare();
        run(here, "alter table t reset (hash_by)");
        compare();
    }

    @Test
    void longPrefixesThatBeginAlikeStayApart() {
        run(
                here,
                "create table t (a text, b int, primary key (a, b)) with (replication = quorum, shards = 2, hash_by = 'a')",
                "insert into t select repeat('x', l), l + i from unnest('{0,249,250,251,3950,3951}'::int[]) l, generate_series(0, 1) i");
        for (long length : List.of(0L, 249L, 250L, 251L, 3950L, 3951L))
            assertThat(
                            run(
                                    here,
                                    "select b from t where a = repeat('x', "
                                            + length
                                            + ") order by b desc"))
                    .containsExactly(length + 1, length);
    }

    @Test
    void onlyTheFirstColumnsOfAHashedAvailableTableAreAccepted() {
        String create = "create table t " + COLUMNS + " with ";
        assertFails("22023", create + "(hash_by = 'cart')");
        assertFails("0A000", create + "(replication = quorum, shards = 1, hash_by = 'item')");
        assertFails("42703", create + "(replication = quorum, shards = 1, hash_by = 'none')");
        assertFails(
                "0A000", create + "(replication = quorum, partitioning = range, hash_by = 'cart')");
        run(
                here,
                create + "(replication = quorum, shards = 1, hash_by = 'cart')",
                "insert into t values (1, 2, 3)");
        assertFails("0A000", "alter table t alter cart type float8");
        assertFails("0A000", "alter table t drop constraint t_pkey, add primary key (item, cart)");
        assertThat(rows(here, "select n from t where cart = 1")).isEqualTo("3");
    }
}
