package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.NodeOperation;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// All nodes and shards go by the locale of a database.
@Tag("slow")
class DatabaseLocaleTest extends SimulatedSqlCases {
    private int writes;

    @Override
    void sentBySql(NodeOperation operation) {
        if (operation instanceof CommitRequest || operation instanceof AdminOperation.CreateTable)
            writes++;
    }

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

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aCreatorThatDiesLeavesNoDatabaseWithoutItsLocaleOrOwner(int lastWrite) {
        String create = "create database shop locale 'en_US.UTF-8' owner ada";
        SqlConnection witness = connect(2);
        SqlConnection creator = connect(1);
        run(witness, "create role ada");
        writes = 0;
        var sent = new SentStatement(creator, create);
        world.runUntil(() -> writes >= lastWrite, 5 * SECOND_NANOS);
        assertThat(sent.isAnswered()).isFalse();
        creator.process().kill(false);
        assertThat(
                        run(
                                witness,
                                create,
                                "select count(*) from pg_database where datcollate <> 'C' and datdba = 'ada'::regrole"))
                .containsExactly(1L);
    }

    @Test
    void anAvailableTableHasIndexesForPatterns() {
        SqlConnection first = connect(1);
        run(first, "create database shop locale 'en_US.UTF-8'");
        assertThat(
                        run(
                                inShop(first.process()),
                                "create table t (id int primary key, w text) with (replication = 'quorum')",
                                "create index on t (w text_pattern_ops)",
                                "vacuum",
                                "insert into t values (1, 'ab'), (2, 'Ab'), (3, 'b')",
                                "update t set w = 'aZ' where id = 3",
                                "select id from t where w like 'a%' order by w"))
                .containsExactly(1L, 3L);
    }

    private SqlConnection inShop(SqlProcess process) {
        return on(process, () -> new SqlConnection(process, "shop", 0, false, _ -> {}));
    }
}
