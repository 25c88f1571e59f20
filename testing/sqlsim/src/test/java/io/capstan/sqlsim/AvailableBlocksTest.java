package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.NodeId;
import io.capstan.core.request.Command;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.Result;
import io.capstan.sim.world.SimNode;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.LinkedHashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Transactions and schema changes on available tables.
@Tag("slow")
class AvailableBlocksTest extends AvailableCases {
    /// A router and a replica both answer a request.
    private final Set<Object> counted = new LinkedHashSet<>();

    private int writesUntilCrash;

    @Override
    void answered(NodeOperation operation, Result result) {
        if ((operation instanceof Command.ConditionalWrite || operation instanceof CommitRequest)
                && writesUntilCrash > 0
                && counted.add(operation instanceof Command command ? command.writes() : operation)
                && --writesUntilCrash == 0) here.process().pause(3_600 * SECOND_NANOS);
    }

    /// The session's process stands still once so many writes of the commit are done.
    private void commitUntil(int writes) {
        SqlConnection doomed = here;
        writesUntilCrash = writes;
        doomed.process().startThread(0, () -> doomed.execute("commit"), () -> {});
        pass(1);
    }

    @Test
    void aBlockSeesItsOwnRowsAndFollowsSavepoints() {
        create("a int", "", "create index on t (a)", "create table orders (id int)");
        run(
                here,
                "begin",
                "insert into t select g, g % 2 from generate_series(1, 300) g",
                "savepoint s",
                "delete from t where a = 1",
                "rollback to s",
                "update t set id = -id, a = 1 where id = 2",
                "insert into orders values (1)",
                "do $$begin update t set a = 5; insert into t values (1); exception when unique_violation then end$$");
        String query =
                "select count(*), min(id), (select count(*) from t), (table orders) from t where a = 1";
        assertThat(rows(here, query)).isEqualTo("151|-2|300|1");
        assertThat(rows(there, query)).isEqualTo("0|null|0|null");
        run(here, "commit");
        pass(1);
        assertEverywhere(query, "151|-2|300|1");
    }

    /// Nine large rows take nine questions for room, nine staged records and the one that decides.
    @ParameterizedTest
    @CsvSource({
        "select 1, 1, 9",
        "insert into orders values (1), 1, 9",
        "'update t set a = repeat(''x'', 200000)', 18, 0",
        "'update t set a = repeat(''x'', 200000)', 19, 9"
    })
    void otherNodesCompleteABatchOnceItIsDecided(String more, int writes, long sum) {
        create(
                "n int, a text",
                ", counters = n",
                "create table orders (id int)",
                "insert into t select g, 0 from generate_series(1, 9) g");
        run(here, "begin", "update t set n = n + 1", more);
        commitUntil(writes);
        pass(11);
        assertThat(run(there, "select sum(n) from t")).containsExactly(sum);
    }

    @Test
    void theNextHolderOfALockSeesTheRowsOfACommitWhoseNodeStandsStill() {
        run(
                here,
                "create table users as select 1 as id",
                "create table t (id int primary key, a int) with (replication = quorum, shards = 1)",
                "insert into t values (1, 0)");
        String[] turn = {
            "begin",
            "select id from users for update",
            "update t set a = a + 1 where id = 1 returning a"
        };
        run(here, turn);
        commitUntil(1);
        assertThat(run(there, turn)).containsExactly(2L);
    }

    @Test
    void aDeletionOutlivesABatchWhoseRecordIsAway() {
        create("a int", ", replicas = 1, version_age = '2s'");
        NodeId home =
                on(
                        here.process(),
                        () ->
                                here.process().client().shards().stream()
                                        .filter(shard ->
                                                shard.holders().size() == 1
                                                        && shard.range().from().isEmpty())
                                        .findFirst()
                                        .orElseThrow()
                                        .holders()
                                        .getFirst()
                                        .node());
        SimNode away =
                world.nodes().stream()
                        .filter(node -> node.id().equals(home))
                        .findFirst()
                        .orElseThrow();
        SqlConnection other = away.place() == 2 ? connect(3) : there;
        run(here, "begin", "insert into t select generate_series(1, 30)");
        long inLastShard = run(here, "select id from t").getLast();
        commitUntil(4);
        away.switchOff();
        pass(3);
        assertThat(run(other, "delete from t where id = " + inLastShard + " returning 1"))
                .hasSize(1);
        pass(30);
        away.switchOn();
        pass(12);
        assertThat(run(other, "select count(*) from t")).containsExactly(29L);
    }

    @Test
    void manySessionsOfOneNodeTakeTurnsAtACounter() {
        create("n int", ", counters = n", "insert into t values (1, 0)");
        for (int i = 0; i < 12; i++) {
            boolean onLoop = i % 2 == 0;
            here.process()
                    .startThread(
                            0,
                            () -> {
                                var session =
                                        new SqlConnection(
                                                here.process(), "capstan", 0, false, _ -> {});
                                if (onLoop) session.offeringOnLoop();
                                for (int left = 5; left > 0; left--)
                                    session.execute("update t set n = n + 1 where id = 1");
                            },
                            () -> {});
        }
        pass(2);
        assertEverywhere("select n from t", "60");
    }

    @Test
    void aTriggerCommitsWithItsRow() {
        create(
                "a int",
                "",
                "create table audit (a int check (a > 0))",
                "create function note() returns trigger language plpgsql as 'begin insert into audit values (new.a); return new; end'");
        run(
                here,
                "create trigger noted after insert on t for each row execute function note()",
                "insert into t values (1, 1)");
        assertFails("23514", "insert into t values (2, 2), (3, 0)");
        assertThat(rows(here, "select * from t, audit")).isEqualTo("1|1|1");
    }

    @Test
    void schemaChangesKeepCountersAndOpenBlocks() {
        create("n int, s int[]", ", counters = n, sets = s", "insert into t values (1, 0)");
        run(there, "begin", "insert into t values (2, 0)");
        run(
                here,
                "alter table t rename n to \"Likes\"",
                "alter table t drop s",
                "alter table t add c int not null default 3 check (c > 0)",
                "create index on t (c)");
        run(there, "commit", "select count(*) from t");
        pass(1);
        String like = "update t set \"Likes\" = \"Likes\" + 1 where c = 3";
        apart(like, like);
        assertEverywhere("select * from t order by id", "1|2|3 2|2|3");
        run(
                here,
                "begin",
                "insert into t values (3)",
                "truncate t",
                "insert into t values (4)",
                "commit",
                "vacuum",
                "analyze t");
        assertThat(rows(here, "select id from t where c = 3")).isEqualTo("4");
    }

    @Test
    void aRowLockIsRefusedHoweverItsTransactionBegan() {
        create("a int", "", "create table orders (id int primary key)", "create view v as table t");
        run(here, "insert into t values (1, 0)", "insert into orders values (1)");
        assertFails("0A000", "table t for share");
        assertFails("0A000", "table v for update");
        assertFails("0A000", "do $$begin perform from t for update; update t set a = 1; end$$");
        assertFails(
                "0A000",
                "update t set a = 1 where id = (select id from t limit 1 for update skip locked)");
        assertThat(rows(here, "select a from t join orders using (id) for update of orders"))
                .isEqualTo("0");
    }

    @Test
    void whatNeedsOneOrderIsRefused() {
        create("n int, a int", ", counters = n");
        assertFails("0A000", "create unique index on t (n)");
        assertFails("0A000", "alter table t add unique (a) deferrable");
        assertFails("0A000", "alter table t add check (n >= 0) not valid");
        assertFails("0A000", "begin", "table t for update");
        assertFails("0A000", "begin isolation level serializable", "insert into t values (1)");
        assertFails(
                "0A000",
                "set default_transaction_isolation = serializable",
                "insert into t values (1)");
        assertFails("23514", "alter table t add c int default 0 check (c > 0)");
        assertFails("22023", "create table u (id int primary key, n int) with (counters = n)");
        assertFails(
                "42703",
                "create table u (id int primary key) with (replication = quorum, shards = 1, sets = n)");
    }

    @Test
    void statementsByKeyNeedNoThread() {
        create("n int, a int", ", counters = n", "create index on t (a)");
        run(here, "insert into t values (0, 0, 0)", "update t set a = 1 where id = 0");
        long before = here.completedOnLoop();
        assertThat(
                        run(
                                here,
                                "insert into t values (1, 0, 0)",
                                "begin",
                                "update t set n = n + 1, a = 2 where id = 1",
                                "commit",
                                "select n from t where id = 1"))
                .containsExactly(1L);
        assertThat(here.completedOnLoop() - before).isEqualTo(5);
    }
}
