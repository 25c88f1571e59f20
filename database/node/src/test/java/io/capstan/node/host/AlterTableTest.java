package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.PolicyChangeCodec;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.AlterRules;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Changes of a table's policy while nodes learn of them at different times.
class AlterTableTest {
    private static final String QUORUM = "replication=quorum conflict=lww ";
    private static final String ONE_COPY = QUORUM + "read_quorum=one write_quorum=one ";

    private TestCluster world = TestCluster.atNewestVersion(3);
    private TestClient client = world.client();
    private TablePolicy policy = TablePolicy.DEFAULT;
    private TableId table = TableId.SYSTEM;

    @AfterEach
    void noReplicaHasFailed() {
        assertThat(world.nodes()).allSatisfy(node -> assertThat(node.failures).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", QUORUM, ONE_COPY, QUORUM + "conditional=on", QUORUM + "sloppy=on"})
    void rowsFollowTheNumberOfReplicas(String options) {
        create(options + " shards=6");
        for (int i = 0; i < 12; i++) client.put(n1(), table, "key" + i, "v");
        for (int replicas : List.of(1, 3, 2)) {
            alter("replicas=" + replicas);
            world.runUntil("each replica has the row", () -> holdersOf("key7") == replicas);
            for (int i = 0; i < 12; i++)
                assertThat(client.get(n1(), table, "key" + i, Consistency.CAUSAL)).isEqualTo("v");
        }
    }

    @Test
    void aSmallerReadQuorumIsPublishedOnlyOnceAllReplicasHaveTheEarlierWrites() {
        create(QUORUM);
        world.isolate("n3", true);
        client.put(n1(), table, "early", "v");
        begin("read_quorum=one write_quorum=all");
        world.run(Duration.ofSeconds(20));
        assertThat(change().stage()).isEqualTo(PolicyChange.Stage.PREPARE);
        world.isolate("n3", false);
        awaitStage(PolicyChange.Stage.PUBLISH);
        assertThat(holdersOf("early")).isEqualTo(3);
    }

    @Test
    void theLargerWriteQuorumAppliesBeforeAnyReadReliesOnIt() {
        create(QUORUM + "read_quorum=all write_quorum=one");
        world.isolate("n3", true);
        begin("read_quorum=one write_quorum=all");
        world.run(Duration.ofSeconds(10));
        assertThat(client.put(n1(), table, "row", "v")).isNotInstanceOf(Outcome.Done.class);
    }

    @Test
    void majoritiesTolerateAFailureWhileTheReplicasGrow() {
        use(TestCluster.atNewestVersion(5));
        create(QUORUM + "conditional=on");
        client.put(n1(), table, "early", "v");
        world.run(Duration.ofSeconds(1));
        String holder =
                world.nodes().stream()
                        .filter(node -> node != n1() && !node.storedKeys("early").isEmpty())
                        .findFirst()
                        .orElseThrow()
                        .name;
        begin("replicas=5");
        world.kill(holder);
        world.run(Duration.ofSeconds(10));
        assertThat(client.get(n1(), table, "early")).isEqualTo("v");
        world.start(holder);
        awaitStage(PolicyChange.Stage.DONE);
        assertThat(holdersOf("early")).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", QUORUM})
    void aChangeEndsOnceALostNodeIsRemoved(String options) {
        world.awaitCatalog();
        world.start("n4");
        world.start("n5");
        world.run(Duration.ofSeconds(5));
        create(options + " shards=4");
        NodeId lost = world.node("n5").id();
        begin("replicas=4");
        world.kill("n5");
        world.run(Duration.ofSeconds(20));
        client.administer(n1(), ShardId.NONE, new AdminOperation.RemoveNode(lost));
        awaitStage(PolicyChange.Stage.DONE);
        assertThat(world.node("n4").replicas()).hasSize(4);
    }

    @Test
    void aSecondChangeIsRefusedAndARepeatedOneIsTheSame() {
        create("");
        begin("version_age=1h");
        begin("version_age=1h");
        assertRefused(ask("replicas=1"), "being altered");
        awaitStage(PolicyChange.Stage.DONE);
        assertRefused(ask("replicas=1"), "altered meanwhile");
        assertThat(change().number()).isEqualTo(1);
    }

    @Test
    void aChangeNeedsEnoughNodesAndAllOfThemAlive() {
        create("");
        assertRefused(ask("replicas=5"), "2 more than there are");
        world.kill("n3");
        world.run(Duration.ofSeconds(10));
        assertRefused(ask("commit_wait=on"), "n3 is not alive");
    }

    @Test
    void theVersionAgeOfATableWithALogChangesWhileANodeIsDown() {
        create("");
        world.kill("n3");
        world.run(Duration.ofSeconds(10));
        alter("version_age=24h");
        world.start("n3");
        world.run(Duration.ofSeconds(10));
        alter("commit_wait=on");
    }

    @Test
    void theVersionAgeOfALeaderlessTableNeedsAllItsReplicas() {
        create(QUORUM);
        world.kill("n3");
        world.run(Duration.ofSeconds(10));
        assertRefused(ask("version_age=24h"), "n3 is not alive");
    }

    @Test
    void aChangeNeedsItsClusterVersion() {
        use(new TestCluster(3));
        create("");
        assertRefused(ask("replicas=1"), "needs cluster version 5");
    }

    @Test
    void aTableCanBeDroppedDuringAChange() {
        create(QUORUM);
        begin("replicas=2");
        client.administer(n1(), ShardId.NONE, new AdminOperation.DropTable("t"));
        world.run(Duration.ofSeconds(5));
        assertThat(systemRow(CatalogKeys.table("t"))).isEmpty();
        assertThat(systemRow(CatalogKeys.policyChange(table))).isEmpty();
    }

    @Test
    void aLongerVersionAgeDoesNotOfferRemovedVersions() {
        create("");
        HybridTime first = put("first");
        put("second");
        alter("version_age=2s");
        world.run(Duration.ofSeconds(10));
        assertThat(n1().storedKeys("row")).hasSize(1);
        alter("version_age=1h");
        HybridTime third = put("third");
        put("fourth");
        world.run(Duration.ofSeconds(10));
        assertThat(readAt(first)).isInstanceOf(Refusal.class);
        assertThat(readAt(third).toString()).contains("third");
    }

    @Test
    void aLongerVersionAgeAcceptsNoWriteFromBeforeAForgottenDeletion() {
        create(QUORUM + "version_age=2s");
        HybridTime early = put("v");
        client.delete(n1(), table, "row");
        world.runUntil("the deletion is forgotten", () -> holdersOf("row") == 0);
        alter("version_age=1h");
        Request late =
                client.request(
                        table,
                        Consistency.EVENTUAL,
                        tag ->
                                new Command.ConditionalWrite(
                                        new RequestTag(
                                                tag.id(), tag.lowestAwaited(), early, tag.expiry()),
                                        List.of(),
                                        List.of(new Mutation.Put(Bytes.utf8("row"), Bytes.EMPTY))));
        assertRefused(client.ask(n1(), late), "version_age");
    }

    @Test
    void aTtlAppliesToLaterWritesOnly() {
        create(QUORUM);
        client.put(n1(), table, "early", "v");
        alter("ttl=2s");
        put("v");
        world.run(Duration.ofSeconds(3));
        assertThat(client.get(n1(), table, "early", Consistency.EVENTUAL)).isEqualTo("v");
        assertThat(client.get(n1(), table, "row", Consistency.EVENTUAL)).isEmpty();
    }

    @Test
    void commitWaitAndTheFloorHoldWhenTheChangeIsDone() {
        create("");
        alter("commit_wait=on consistency_floor=causal");
        long begun = world.wallMillis();
        long stamp = put("v").millis();
        assertThat(stamp).isStrictlyBetween(begun, world.wallMillis());
        for (TestNode node : world.nodes())
            assertRefused(
                    client.ask(node, client.read(table, "row", Consistency.EVENTUAL)),
                    "no level below");
    }

    private void use(TestCluster other) {
        world = other;
        client = other.client();
    }

    private TestNode n1() {
        return world.node("n1");
    }

    private static Map<String, String> options(String text) {
        Map<String, String> options = new TreeMap<>();
        for (String option : text.strip().split(" +", -1)) {
            String[] parts = option.split("=", 2);
            options.put(parts[0], parts[1]);
        }
        return options;
    }

    private void create(String options) {
        world.awaitCatalog();
        policy = PolicyOptions.parse(options("shards=1 " + options)).orElseThrow();
        table = client.createTable(n1(), "t", policy);
        world.run(Duration.ofSeconds(5));
    }

    private NodeOutcome ask(String options) {
        return client.administer(
                n1(),
                ShardId.NONE,
                new AdminOperation.AlterTable(
                        "t", policy, AlterRules.apply(policy, options(options)).orElseThrow()));
    }

    private void begin(String options) {
        assertThat(ask(options)).isInstanceOf(Outcome.Done.class);
    }

    private void alter(String options) {
        begin(options);
        awaitStage(PolicyChange.Stage.DONE);
        policy = change().to();
    }

    private void awaitStage(PolicyChange.Stage stage) {
        for (int i = 0; i < 1_200 && change().stage() != stage; i++)
            world.run(Duration.ofMillis(50));
        assertThat(change().stage()).isEqualTo(stage);
    }

    private PolicyChange change() {
        return PolicyChangeCodec.INSTANCE.decode(
                systemRow(CatalogKeys.policyChange(table)).getFirst().value());
    }

    private List<Row> systemRow(Bytes key) {
        return TestClient.rows(
                client.ask(
                        n1(),
                        client.request(
                                TableId.SYSTEM,
                                Consistency.LINEARIZABLE,
                                _ -> new Query.Get(List.of(key)))));
    }

    private HybridTime put(String value) {
        return ((Outcome.Done) client.put(n1(), table, "row", value)).stamp();
    }

    private NodeOutcome readAt(HybridTime time) {
        return client.ask(
                n1(),
                client.request(
                        table,
                        Consistency.LINEARIZABLE,
                        _ ->
                                new TransactionQuery.Read(
                                        new RowsToRead.Keys(List.of(Bytes.utf8("row"))),
                                        ReadTime.exactly(time),
                                        Optional.empty())));
    }

    private long holdersOf(String key) {
        return world.nodes().stream().filter(node -> !node.storedKeys(key).isEmpty()).count();
    }

    private static void assertRefused(NodeOutcome outcome, String words) {
        assertThat(outcome).isInstanceOf(Refusal.class).asString().contains(words);
    }
}
