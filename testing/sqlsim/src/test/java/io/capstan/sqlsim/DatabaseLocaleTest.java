package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// All nodes and shards go by the locale of a database.
@Tag("slow")
class DatabaseLocaleTest extends SimulatedSqlCases {
    @Test
    void aNodeFollowsADatabaseThatIsCreatedAgainWithAnotherLocale() {
        SqlConnection first = connect(1);
        SqlProcess other = connect(2).process();
        for (String locale : List.of("en_US.UTF-8", "C", "German_Germany.1252")) {
            run(
                    first,
                    "drop database if exists shop",
                    "create database shop locale '" + locale + "'");
            assertThat(run(inShop(other), "select ('a' < 'B')::int"))
                    .containsExactly(locale.equals("C") ? 0L : 1L);
            assertThat(
                            run(
                                    first,
                                    "select count(*) from pg_database where datname = 'shop' and datcollate = '"
                                            + locale
                                            + "'"))
                    .containsExactly(1L);
        }
    }

    @Test
    void shardsSortNoTextByCodePoint() {
        SqlConnection first = connect(1);
        run(first, "create database shop lc_collate 'en_US.utf8'");
        SqlConnection shop = inShop(first.process());
        run(
                shop,
                "create table t (id int primary key, w varchar)",
                "insert into t select i, case i when 2500 then 'a' else 'B' end from generate_series(1, 3000) i",
                "alter table t split at values (2000)");
        for (String condition :
                List.of(
                        "order by w limit 1",
                        "where w < 'B'",
                        "where w = 'a'",
                        "where w in ('a', 'b')",
                        "where w like 'a%'",
                        "where least(w, 'B') = 'a'",
                        "where w = (select min(w) from t)"))
            assertThat(run(shop, "select id from t " + condition))
                    .as(condition)
                    .containsExactly(2500L);
        assertThat(run(shop, "select count(*) from t group by w order by w"))
                .containsExactly(1L, 2999L);
    }

    private SqlConnection inShop(SqlProcess process) {
        return on(process, () -> new SqlConnection(process, "shop", 0, false, _ -> {}));
    }
}
