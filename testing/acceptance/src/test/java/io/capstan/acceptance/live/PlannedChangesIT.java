package io.capstan.acceptance.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.SqlSession;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;

/// Clients without retries and the holder of an advisory lock see no error during planned changes.
/// A second session tries the lock all the time, and never gets it.
final class PlannedChangesIT extends LiveFixture {
    private static final int ACCOUNTS = scaled(5_000, 100_000);

    private final Bank bank = new Bank(ACCOUNTS);
    private SqlSession holder;
    private List<Load> lockUsers;

    @BeforeAll
    void startTheClients() {
        found(3);
        bank.create(n1.sql());
        holder = n1.sql().open();
        holder.run("create table notes (n int)", "select pg_advisory_lock(42)");
        SqlSession rival = n2.sql().open();
        // Each write of the holder verifies its lock.
        lockUsers =
                List.of(
                        repeat(200, _ -> holder.run("insert into notes values (1)")),
                        repeat(
                                200,
                                _ ->
                                        assertThat(rival.run("select pg_try_advisory_lock(42)"))
                                                .isEqualTo("f")));
        bank.startClients(4, n1.sql(), scaled(100, 0), Bank.NO_ERRORS);
    }

    private void moveLeadersTo(ClusterNode node) {
        for (String line : matches("^s\\d.*", n1.output("shard list sql.capstan --deadline 60"))) {
            String[] columns = line.split(" +", -1);
            if (!columns[3].equals(node.name()))
                n1.succeeds("shard move --leader", columns[0], "--to", node.name());
        }
    }

    @Step(1)
    void shardsSplitChangeTheirLeadersAndMerge() {
        n1.sql(
                "alter table accounts split at values (%d), (%d)"
                        .formatted(ACCOUNTS / 2, ACCOUNTS * 99 / 100));
        String middle = shardsOf("sql.capstan").get(1);
        moveLeadersTo(n2);
        n1.succeeds("shard merge", middle);
        bank.awaitMore(2);
    }

    @Step(2)
    void aTableGetsAColumn() {
        n2.sql("alter table history add note text");
        bank.awaitMore(2);
    }

    @Step(3)
    void theNodeOfAllLeadersIsDrained() {
        moveLeadersTo(n3);
        start(n4);
        n1.succeeds("node drain n3");
        bank.awaitMore(2);
    }

    @Step(4)
    void nobodyHasSeenAnErrorAndTheLockIsStillHeld() {
        bank.stop();
        lockUsers.forEach(Load::stop);
        assertThat(holder.run("select pg_advisory_unlock(42)")).isEqualTo("t");
        bank.assertNothingIsLost(n1.sql());
    }
}
