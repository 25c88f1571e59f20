package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.Commands;
import io.capstan.acceptance.process.Release;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;

/// Five nodes of release 0.3 are upgraded one by one while clients of all protocols write and jobs
/// are in progress. `-Dcapstan.release=V0_4` begins with that release.
///
/// A copy is paused, and a saga retries. A dead node holds up a drain, a removal, a healing, an
/// alteration and a CQL index. A DynamoDB index and SQL's cleanup begin just before the first node
/// stops. Short jobs follow each other all the time.
final class JobsUpgradedIT extends LiveFixture {
    private static final Release EARLIER =
            Release.valueOf(System.getProperty("capstan.release", "V0_3"));
    private static final int CQL_ROWS = 200;
    private static final int ITEMS_PER_BATCH = 25;
    private static final int ITEMS = ITEMS_PER_BATCH * scaled(40, 200);

    private Commands old;
    private BoxWriters writers;
    private ImportedTable bulk;
    private String copyJob;
    private Load shortJobs;

    @BeforeAll
    void beginJobsOnTheEarlierRelease() {
        useRelease(EARLIER);
        found(3, Gateways.optionsIn(cluster));
        old = capstan.of(EARLIER);
        old.succeeds("cluster set balancing=off splitting=off node.replace_after=20s");
        writers = new BoxWriters(this);
        loadCrates();
        beginSaga();
        createTable("ranges", "--partitioning range --shards 1");
        createTable("tenants", "--partitioning directory --replicas 1");
        createTable("altered", "--shards 1");
        bulk = createTable("bulk", "--shards 8");
        bulk.load(Rows.text(scaled(5_000, 50_000)));
        copyJob = old.command("table alter bulk --replication paxos").start().await("^job (\\d+):");
        capstan.succeeds("job pause", copyJob);
        holdUpJobsWithADeadNode();
        shortJobs = repeat(scaled(5000, 0), this::runShortJobs);
        leaveGarbage();
        beginIndexes();
    }

    private void loadCrates() {
        try (Gateways ports = new Gateways(n1)) {
            ports.cql("CREATE TABLE store.crates (id int PRIMARY KEY, shelf int)");
            for (int id = 0; id < CQL_ROWS; id++)
                ports.cql("INSERT INTO store.crates (id, shelf) VALUES (" + id + ", 1)");
            ports.dynamoDb(
                    "CreateTable",
                    "{'TableName':'crates',%s,%s}"
                            .formatted(BoxTable.DYNAMODB_KEY, BoxTable.numberAttributes("id")));
            for (int first = 0; first < ITEMS; first += ITEMS_PER_BATCH) putCrates(ports, first);
        }
    }

    private static void putCrates(Gateways ports, int first) {
        List<String> puts =
                IntStream.range(first, first + ITEMS_PER_BATCH)
                        .mapToObj(id -> "{'PutRequest':{" + BoxTable.item(id, id) + "}}")
                        .toList();
        within(
                60,
                () ->
                        assertThat(
                                        ports.dynamoDb(
                                                "BatchWriteItem",
                                                "{'RequestItems':{'crates':" + puts + "}}"))
                                .doesNotContain("PutRequest"));
    }

    /// Its last step comes after the pivot, and is tried until the row in its way is gone: without
    /// a `nextval` before it, `lastval` fails with 55000, after which a saga tries again.
    private void beginSaga() {
        n1.sql()
                .run(
                        "CREATE TABLE steps (id int PRIMARY KEY)",
                        "INSERT INTO steps VALUES (2)",
                        "CREATE FUNCTION pass() RETURNS void LANGUAGE plpgsql AS 'BEGIN IF EXISTS (SELECT FROM steps WHERE id = 2) THEN PERFORM lastval(); END IF; END'");
        old.succeeds(
                "saga run --id patient --no-wait",
                write(
                        "saga.yaml",
                        """
                        name: patient
                        retry: {longest_pause: 2s}
                        steps:
                          - {name: first, pivot: true, sql: {statement: INSERT INTO steps VALUES (1)}}
                          - {name: last, sql: {statement: SELECT pass()}}
                        """));
    }

    private void holdUpJobsWithADeadNode() {
        start(n4, n5);
        // No replica of this table moves while another one is down.
        old.succeeds(
                "table create carts --read-quorum one --write-quorum all --shards 16 " + QUORUM);
        old.command("table alter altered --replicas 1").start().await(".");
        letPass(300);
        kill(n5);
        within(90, () -> assertListed("running", "heal", "alter"));
        old.succeeds("node drain n5 --no-wait");
        old.succeeds("node remove n4 --no-wait");
    }

    /// The two releases' commands take turns. One may fail while its node restarts.
    private void runShortJobs(int round) {
        String node = "n" + (round % 3 + 1);
        Commands commands = round % scaled(6, 2) == 0 ? old : capstan;
        for (String command :
                List.of(
                        "shard split ranges --at m",
                        "shard merge ranges --at m",
                        "shard move s1 --leader --to " + node,
                        "directory move tenants acme --to " + node)) commands.prints(command);
    }

    private void leaveGarbage() {
        n1.sql()
                .run(
                        "CREATE TABLE scrap AS SELECT generate_series(1, 5000) AS id",
                        "DROP TABLE scrap");
    }

    private void beginIndexes() {
        try (Gateways ports = new Gateways(n1)) {
            ports.cql("CREATE INDEX ON store.crates (shelf)");
            ports.dynamoDb(
                    "UpdateTable",
                    "{'TableName':'crates',%s,'GlobalSecondaryIndexUpdates':[{'Create':%s}]}"
                            .formatted(
                                    BoxTable.numberAttributes("shelf"), BoxTable.DYNAMODB_INDEX));
            assertThat(ports.dynamoDb("DescribeTable", "{'TableName':'crates'}"))
                    .contains("\"IndexStatus\":\"CREATING\"");
        }
    }

    private void assertListed(String state, String... kinds) {
        String jobs = capstan.output("job list --all");
        for (String kind : kinds)
            assertThat(jobs).containsPattern("(?m)^\\S+ +" + kind + " +" + state + " ");
    }

    @Step(1)
    void theJobsThatAreHeldUpOutlastTheUpgrade() {
        for (ClusterNode node : List.of(n1, n2, n3, n4)) restartWith(Release.CURRENT, node);
        assertListed("running", "drain", "remove", "heal", "alter");
        restartWith(Release.CURRENT, n5);
        within(60, () -> capstan.succeeds("upgrade finish"));
        leaveGarbage();
        capstan.succeeds("job resume", copyJob);
    }

    @Step(2)
    void theSagaGoesOnRetryingAndCompletes() {
        capstan.succeeds("saga list").doesNotContainPattern("\\bdone\\b");
        n1.sql("DELETE FROM steps WHERE id = 2");
        within(60, () -> capstan.succeeds("saga list").containsPattern("\\bdone\\b"));
    }

    @Step(3)
    void everyJobEnds() {
        shortJobs.stop();
        writers.stop();
        within(120, () -> assertListed("done .* SQL", "cleanup"));
        within(
                240,
                () ->
                        capstan.succeeds("job list --all")
                                .doesNotContainPattern(
                                        "(?m)^\\S+ +\\S+ +(running|paused|cancelling|failing) "));
        assertListed(
                "done",
                "move",
                "leader",
                "split",
                "merge",
                "directory",
                "copy",
                "drain",
                "remove",
                "index");
    }

    @Step(4)
    void theNewIndexesAreComplete() {
        try (Gateways ports = new Gateways(n1)) {
            within(
                    60,
                    () ->
                            assertThat(ports.cql("SELECT id FROM store.crates WHERE shelf = 1"))
                                    .hasSize(CQL_ROWS));
            within(
                    60,
                    () ->
                            assertThat(ports.scanIds("'TableName':'crates','IndexName':'shelves'"))
                                    .hasSize(ITEMS));
        }
    }

    @Step(5)
    void noAcknowledgedRowIsMissing() {
        within(60, () -> writers.assertStored(writers.acknowledged(), n1));
        bulk.assertNothingIsLost();
        assertNoDefectIsLogged();
    }
}
