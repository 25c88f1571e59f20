package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClusterJobs;
import io.capstan.core.catalog.RateLimit;
import io.capstan.core.catalog.TableEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Schema changes that read, rewrite or discard the rows of an available table.
@Tag("slow")
class AvailableMigrationsTest extends AvailableCases {
    @Test
    void ordinaryMigrationsKeepRowsIndexesAndCounters() {
        create(
                "a int, at timestamp, n int",
                ", counters = n",
                "create index on t (a)",
                "insert into t values (1, null, '2020-01-01', 5)");
        assertFails("23502", "alter table t alter a set not null");
        run(here, "begin", "update t set a = 2", "alter table t alter a set not null", "commit");
        assertFails("23514", "alter table t add check (a > 2)");
        run(
                here,
                "alter table t add check (a > 1), alter at type timestamptz",
                "alter table t add u uuid default gen_random_uuid()",
                "alter table t add twice int generated always as (2 * a) stored");
        run(there, "select a from t");
        apart("update t set n = n + 1", "update t set n = n + 1");
        assertEverywhere(
                "select at::text, n, length(u::text), twice from t where a = 2",
                "2020-01-01 00:00:00+00|7|36|4");
    }

    @Test
    void aMigrationWaitsForTheWritesOfANodeThatIsCutOff() {
        create("balance int", "", "insert into t values (1, 10)");
        cut();
        run(here, "update t set balance = 99", "insert into t values (2, 20)");
        world.scheduler().at(world.now() + 10 * SECOND_NANOS, world.network()::heal);
        run(
                there,
                "begin",
                "alter table t add cents bigint",
                "update t set cents = balance * 100",
                "alter table t drop balance",
                "commit");
        assertEverywhere("select * from t order by id", "1|9900 2|2000");
    }

    @Test
    void rowsThatAnEarlierReadCouldNotSeeAreNotDiscarded() {
        create("a int", "");
        cut();
        run(here, "insert into t values (1, 0)");
        run(there, "begin", "create table archive as table t");
        world.scheduler().at(world.now() + 10 * SECOND_NANOS, world.network()::heal);
        assertThatThrownBy(() -> run(there, "truncate t")).hasMessageContaining("missed writes");
    }

    @Test
    void anUpsertKeepsAColumnThatItsNodeDoesNotKnow() {
        create("a int", "", "insert into t values (1, 0)");
        cut();
        run(there, "alter table t add c int default 0", "update t set c = 5");
        pass(1);
        run(here, "insert into t values (1, 9) on conflict (id) do update set a = excluded.a");
        heal();
        assertEverywhere("table t", "1|9|5");
    }

    @Test
    void discardingDataWaitsUnlessTheSessionGoesAhead() {
        create("a int", "", "insert into t values (1, 0)");
        cut();
        run(there, "set statement_timeout = '5s'");
        for (String sql : List.of("truncate t", "alter table t drop a")) {
            assertThatThrownBy(() -> run(there, "reset capstan.wait_for_absent_nodes", sql))
                    .hasMessageContaining("timeout");
            run(
                    there,
                    "insert into t values (2) on conflict do nothing",
                    "set capstan.wait_for_absent_nodes = off",
                    sql);
        }
        heal();
        assertEverywhere("table t", "2");
    }

    @Test
    void aWriteForTheOldDefinitionCannotCommit() {
        create("a int", "");
        run(here, "begin", "insert into t values (1, null)");
        run(there, "alter table t alter a set not null");
        assertFails("40001", "commit");
        assertEverywhere("select count(*) from t", "0");
    }

    @Test
    void aCopyDoesNotReplaceAWriteThatItsTransactionHasMissed() {
        create("a int, b int", "", "insert into t values (1, null, 0)");
        run(here, "begin", "update t set a = 1");
        run(there, "update t set b = 2");
        assertFails("40001", "alter table t alter a set not null");
        assertEverywhere("table t", "1|null|2");
    }

    @Test
    void writersGoOnAfterAChangeThatKeepsTheKeyspace() {
        create("a int", "", "insert into t values (1, 0)");
        run(here, "begin", "truncate t", "rollback");
        run(there, "update t set a = a + 1");
        run(
                here,
                "begin",
                "savepoint s",
                "truncate t",
                "rollback to s",
                "alter table t add b int",
                "update t set b = a",
                "commit");
        pass(1);
        assertThat(rows(there, "update t set a = a + 1 returning *")).isEqualTo("1|2|1");
    }

    @Test
    void aRateLimitFollowsItsTableToANewKeyspace() {
        create("a int", "");
        CapstanClient client = here.process().client();
        Supplier<String> newest =
                () -> Collections.max(client.tables(), Comparator.comparing(TableEntry::id)).name();
        on(
                here.process(),
                () -> {
                    new ClusterJobs(client).set(new RateLimit(newest.get(), "", 500));
                    return here.execute("truncate t");
                });
        var expected = new RateLimit(on(here.process(), newest), "", 500);
        List<RateLimit> limits =
                on(
                        here.process(),
                        () ->
                                RateLimit.in(
                                        client.catalog(ReadOptions.DEFAULT).rows(RateLimit.ROWS)));
        assertThat(limits).hasSize(2).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "drop table t",
                "drop schema public cascade",
                "alter table t rename to old",
                "alter schema public rename to old"
            })
    void aCopyThatLacksRowsDoesNotReplaceItsTable(String removal) {
        create("a int", "", "create schema next");
        cut();
        run(here, "insert into t values (1, 0)");
        run(there, "begin", "create table next.t as table t");
        world.scheduler().at(world.now() + 10 * SECOND_NANOS, world.network()::heal);
        assertThatThrownBy(() -> run(there, removal)).hasMessageContaining("missed writes");
        run(there, "rollback", "begin", "create table next.t as table t", removal, "commit");
        assertEverywhere("table next.t", "1|0");
    }

    @Test
    void aCopyOfARenamedTableWaitsForAllRows() {
        create("a int", "");
        cut();
        run(here, "insert into t values (1, 0)");
        world.scheduler().at(world.now() + 10 * SECOND_NANOS, world.network()::heal);
        run(
                there,
                "begin",
                "alter table t rename to old",
                "create table t as table old",
                "drop table old",
                "commit");
        assertEverywhere("table t", "1|0");
    }

    @Test
    void aTableCanBeDroppedWithoutANode() {
        create(
                "a int",
                "",
                "create table u (id int primary key) with (replication = quorum, shards = 1)");
        List<String> warnings = new ArrayList<>();
        there.onNotice(notice -> warnings.add(notice.message()));
        run(there, "begin", "drop table t, u", "rollback");
        cut();
        run(there, "drop table t");
        run(
                there,
                "set capstan.wait_for_absent_nodes = off",
                "begin",
                "table u",
                "drop table u",
                "commit");
        assertThat(warnings).singleElement().asString().contains("\"t\" is dropped while");
    }

    @Test
    void aNewConstraintOfADomainHoldsForTheWritesOfAllNodes() {
        run(here, "create domain pos as int");
        create("a pos", "");
        cut();
        run(here, "insert into t values (1, 0)");
        world.scheduler().at(world.now() + 10 * SECOND_NANOS, world.network()::heal);
        String check = "alter domain pos add check (value > 0)";
        assertThatThrownBy(() -> run(there, check))
                .hasMessageContaining("violate the new constraint");
        pass(1);
        apart("update t set a = 1", "update t set a = 2");
        run(here, "begin", "insert into t values (2, 0)");
        run(there, check, "alter domain pos set not null");
        assertFails("40001", "commit");
        assertFails("23514", "insert into t values (2, 0)");
        assertEverywhere("select a, lost from t, capstan_conflicts('t')", "2|1");
    }

    @Test
    void oneStatementReplacesThePrimaryKey() {
        create("a int", "", "insert into t values (1, 5), (2, 5)");
        assertFails("0A000", "alter table t drop constraint t_pkey");
        assertFails("23505", "alter table t drop constraint t_pkey, add primary key (a)");
        run(
                here,
                "alter table t drop constraint t_pkey, add primary key (a, id)",
                "insert into t values (1, 6)");
        pass(1);
        assertEverywhere("select * from t order by a, id", "1|5 2|5 1|6");
    }
}
