package io.capstan.acceptance.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.RunningCommand;
import io.capstan.client.net.CapstanClient;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;

/// Online copies change a table's protocol and partitioning while a client writes through one
/// handle.
final class TableCopiedIT extends LiveFixture {
    /// One row in each request makes this copy slow.
    private static final String SLOW_COPY = QUORUM + " --conditional on";

    private static final String JOB = "^job (\\d+):";

    private ImportedTable orders;
    private TableWriters writers;
    private String expiry;

    @BeforeAll
    void startWriters() {
        found(3);
        orders = createTable("orders", "--shards 4");
        orders.load(Rows.text(scaled(2_000, 10_000)));
        n1.succeeds("kv put expiring value --ttl 1h --table orders");
        expiry = readExpiry();
        CapstanClient client =
                cluster.closeLater(clientBuilder().deadline(Duration.ofSeconds(30)).build());
        writers = new TableWriters(this, client.table("orders"));
        writers.assertTheyGoOn("start");
    }

    private String readExpiry() {
        return firstMatch(
                "\"expir\\w*\":\"[^\"]*\"", n1.output("kv get expiring --table orders --json"));
    }

    private RunningCommand alter(String options) {
        return n1.command("table alter orders " + options).start();
    }

    private List<String> userShards() {
        String shards = n1.command("shard list --json").spawn().output();
        return matches("\"table\":\"(?!system\"|sql\\.).*", shards);
    }

    @Step(1)
    void aTableGoesFromRaftToQuorumAndBack() {
        for (String options : List.of(QUORUM + " --dry-run", QUORUM, "--replication raft")) {
            alter(options).succeeds();
            writers.assertTheyGoOn(options);
        }
    }

    @Step(2)
    void aPausedCopyIsHiddenAndACancelledOneLeavesNothing() {
        RunningCommand copy = alter(SLOW_COPY);
        String job = copy.await(JOB);
        n1.succeeds("job pause", job);
        assertThat(matches("^.*orders", n1.output("table list"))).hasSize(1);
        n1.succeeds("shard list");
        n1.succeedsAsProcess("status");
        alter("--version-age 1h").fails().contains("is being copied");
        n1.succeeds("backup create", file("paused"));
        n1.succeeds("job cancel", job);
        copy.fails().contains("was cancelled");
        assertThat(userShards()).hasSize(4);
        writers.assertTheyGoOn("cancelled");
    }

    @Step(3)
    void aCopyWaitsForAKilledNode() {
        RunningCommand copy =
                alter(
                        "--replication multi_primary --conflict lww --partitioning range --consistency read_your_writes");
        copy.await(JOB);
        kill(n3);
        copy.await("n3|^altered");
        start(n3);
        copy.succeeds();
        writers.assertTheyGoOn("a node killed");
    }

    @Step(4)
    void noAcknowledgedWriteAndNoExpiryIsLost() {
        alter("--replication raft --consistency linearizable").succeeds();
        writers.assertTheyGoOn("multi-primary to raft");
        writers.stopAndAssertNothingIsLost();
        orders.assertNothingIsLost();
        assertThat(readExpiry()).isEqualTo(expiry);
    }

    @Step(5)
    void aBackupSurvivesTheSwitch() {
        RunningCommand backup =
                n1.command("backup create --table orders --rate 500", file("switched")).start();
        alter("--partitioning hash --shards 2").succeeds();
        backup.succeeds();
    }

    @Step(6)
    void droppingTheTableEndsItsCopy() {
        RunningCommand copy = alter(SLOW_COPY);
        copy.await(JOB);
        n1.succeeds("table drop orders");
        copy.fails();
        assertThat(userShards()).isEmpty();
    }

    @Step(7)
    void backupsFromDuringACopyAreComplete() {
        for (String backup : List.of("paused", "switched")) {
            n1.succeeds("backup restore --table orders", file(backup));
            orders.assertNothingIsLost();
            n1.succeeds("table drop orders");
        }
    }

    @Step(8)
    void aCopyMayNotDropSiblings() {
        createTable("baskets", "--replication quorum --conflict siblings --shards 1");
        n1.fails("table alter baskets --replication raft").contains("drop its siblings");
    }

    @Step(9)
    void aSqlDatabaseGoesOnlyToAProtocolWithTransactions() {
        n1.sql("create table t as select generate_series(1, 5000) n");
        n1.fails("table alter sql.capstan " + QUORUM).contains("drop SQL's transactions");
        n1.succeeds("table alter sql.capstan --replication paxos");
        assertThat(n1.sql().run("insert into t values (0)", "select count(*) from t"))
                .isEqualTo("5001");
    }
}
