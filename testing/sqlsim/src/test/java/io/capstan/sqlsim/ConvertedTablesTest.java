package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.catalog.TableFence;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.TransactionQuery;
import io.capstan.sql.api.SilentClient;
import io.capstan.sql.api.SqlSession;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// ALTER TABLE between policies with and without isolation, on a cluster.
@Tag("slow")
class ConvertedTablesTest extends AvailableCases {
    private static final String TO_RAFT = "alter table t set (replication = raft)";

    private boolean isClosed;
    private boolean isAboutToCommit;
    private boolean isConverted;

    private void beginTheWayBack() {
        there.process()
                .startThread(0, () -> isConverted = there.execute(TO_RAFT).count() == 0, () -> {});
    }

    @Test
    void rowsIndexesAndTriggersSurviveEveryKindOfChange() {
        run(
                here,
                "create table t (id int primary key, likes int, tags text[], name text)",
                "create index on t (name)",
                "create function f() returns trigger language plpgsql as 'begin new.likes = old.likes + 1; return new; end'",
                "create trigger counts before update on t for each row execute function f()",
                "insert into t values (1, 5, '{b,a,b}', 'x'), (2, null, null, 'y')");

        for (String change :
                List.of(
                        "set (replication = multi_primary, shards = 2, counters = likes)",
                        "set (sets = tags, partitioning = range)",
                        "reset (counters)",
                        "set (replication = quorum)",
                        "set (replication = raft)")) {
            run(here, "alter table t " + change);
            run(there, "update t set name = name where name = 'x'");
        }

        assertEverywhere("select t::text from t order by id", "(1,10,\"{a,b}\",x) (2,,,y)");
        assertEverywhere("check table t", "");
    }

    @Test
    void tablesOfWholeRowsConvertAlsoWithoutAFeed() {
        run(
                here,
                "create table t (id int primary key, n int) with (replication = quorum, shards = 1, ttl = '1h')",
                "insert into t values (1, 2)",
                "alter table t set (ttl = none)");
        assertFails("0A000", "insert into t values (2), (3)");

        run(
                here,
                "alter table t set (replication = quorum)",
                "insert into t values (2), (3)",
                "alter table t set (conditional = on)",
                "alter table t set (replication = primary_backup, ack = async)",
                TO_RAFT);

        assertEverywhere("select sum(id), sum(n) from t", "6|2");
    }

    @Test
    void aTtlAppliesOnlyToLaterWrites() {
        create("n int", ", counters = n", "insert into t values (1)");
        assertFails("0A000", "alter table t set (ttl = '20s')");
        run(
                here,
                "alter table t reset (counters)",
                "alter table t set (ttl = '20s')",
                "insert into t values (2)");
        pass(12);
        run(here, "alter table t set (shards = 1)");
        assertEverywhere("select id from t order by id", "1 2");
        pass(9);
        assertEverywhere("select id from t", "1");
    }

    @Test
    void theCommandLineLeavesConversionsToSql() {
        create("n int", "");
        String name = "sql.capstan.table_" + rows(here, "select 't'::regclass::oid");
        assertThatThrownBy(() ->
                        on(
                                here.process(),
                                () -> {
                                    here.process().client().alterTable(name, Map.of("ttl", "1h"));
                                    return true;
                                }))
                .hasMessageContaining("ALTER TABLE");
    }

    @Test
    void aMigrationConvertsATableInItsBlock() {
        run(
                here,
                "create table t (id serial primary key, n int unique)",
                "insert into t (n) values (5)");
        for (String end : List.of("rollback", "commit"))
            run(
                    here,
                    "begin",
                    "alter table t drop constraint t_n_key",
                    "alter table t set (replication = multi_primary, shards = 1)",
                    "insert into t (n) values (5)",
                    "alter table t set (counters = n)",
                    end);
        apart("update t set n = n + 1", "update t set n = n + 1");
        assertEverywhere("select n from t", "7 7");
        assertFails("25001", "begin", TO_RAFT);
    }

    @Test
    void theWayBackWaitsForTheWritesOfANodeThatIsCutOff() {
        create("n serial", "");
        cut();
        beginTheWayBack();
        pass(5);
        run(here, "insert into t select generate_series(1, 9)");
        assertThat(isConverted).isFalse();

        heal();

        assertThat(isConverted).isTrue();
        assertEverywhere("select count(distinct n) from t", "9");
    }

    @Test
    void anotherNodeLiftsTheFenceOfAConversionThatStandsStill() {
        create("n int", "");
        here.process().keepRefreshing();
        beginTheWayBack();
        world.runUntil(() -> isAboutToCommit, 5 * SECOND_NANOS);
        there.process().pause(9 * SECOND_NANOS);

        run(here, "insert into t values (1)");
        assertThat(isConverted).isFalse();
        pass(12);

        assertThat(isConverted).isTrue();
        assertEverywhere("select count(*) from t", "1");
    }

    @Test
    void aStatementInABlockThatMeetsTheSwitchStartsAgain() {
        create("n int", "", "insert into t values (1, 0)");
        beginTheWayBack();
        world.runUntil(() -> isAboutToCommit, 5 * SECOND_NANOS);

        run(here, "begin", "update t set n = 1 where id = 1", "commit");

        assertThat(rows(here, "table t")).isEqualTo("1|1");
    }

    @Test
    void aFeedDoesNotSilentlyMissLaterChanges() {
        run(here, "create table t (id int primary key)");
        String cursor = rows(here, "select cursor from capstan_changes('t', 'scan')");

        run(here, "alter table t set (replication = paxos)", "insert into t values (1)");

        assertFails("55000", "select from capstan_changes('t', '" + cursor + "')");
    }

    @Test
    void aDumpedTableGetsItsCellsWithItsKey() {
        run(
                here,
                "create table t (id serial, n int, constraint capstan_policy check (('replication=multi_primary; shards=3; counters=n'::text IS NOT NULL)) no inherit)",
                "insert into t (n) values (5), (null)",
                "alter table t add primary key (id)");

        assertEverywhere("select * from t order by id", "1|5 2|null");
    }

    @Test
    void soDoesOneThatTheSameMessageHasCreated() {
        sendMessage(
                "create table t (id int primary key, n int); create index on t (n); insert into t values (1, 5); alter table t set (replication = quorum); insert into t values (2, 5)");
        assertEverywhere("select count(*) from t where n = 5", "2");
    }

    @Test
    void oneMessageConvertsATableChangesItAndConvertsItBack() {
        create("n int", "", "insert into t values (1, 5)");
        sendMessage(
                TO_RAFT
                        + "; update t set n = 6; alter table t alter n type text; insert into t values (2, 'x'); alter table t set (replication = quorum)");
        run(there, "insert into t values (3, 'y')");
        assertEverywhere("select n from t order by id", "6 x y");
    }

    private void sendMessage(String statements) {
        on(
                here.process(),
                () -> {
                    SqlSession session =
                            here.process().open("capstan", new SilentClient(() -> false));
                    for (var statement : session.parse(statements)) {
                        var _ = statement.prepareOnce().bind(new Object[0]).next();
                    }
                    session.sync();
                    return true;
                });
    }

    @Override
    void sentBySql(NodeOperation operation) {
        if (operation instanceof Command command
                && TableFence.isChange(command)
                && command.writes().getFirst() instanceof Mutation.Put put)
            isClosed = TableFence.decode(put.value()).stage() == TableFence.Stage.CLOSED;
        isAboutToCommit |= isClosed && operation instanceof TransactionQuery.Read;
    }
}
