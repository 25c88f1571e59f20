package io.capstan.node.handshake;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.time.HybridClock;
import io.capstan.node.Protocols;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A node's wall clock is wrong by hours.
class ClockCheckTest extends ClusterWithRows {
    private static final Duration LEAP = Duration.ofHours(2);

    private void restartN3() {
        cluster.kill("n3");
        cluster.start("n3");
    }

    @ParameterizedTest
    @CsvSource({"2, false", "2, true", "-2, false", "-2, true"})
    void aNodePausesUntilItsClockIsCorrected(int hours, boolean restarts) {
        n3.setClockAhead(Duration.ofHours(hours));
        if (restarts) restartN3();
        runSeconds(10);
        assertThat(n3.host().status().clock().problem()).contains(hours > 0 ? "ahead" : "behind");
        assertThat(client.put(n3, carts, "key", "wrong")).isInstanceOf(Refusal.class);
        write(n1, "second");

        n3.setClockAhead(Duration.ZERO);
        runSeconds(5);
        write(n3, "third");
        assertRows(n1, "third");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void oneOfTwoNodesLogsNoEntryFromTheFuture(String name) {
        cluster.kill("n3");
        runSeconds(5);
        TestNode node = cluster.node(name);
        node.setClockAhead(LEAP);
        assertThat(client.put(node, ledger, "key", "future")).isInstanceOf(Refusal.class);
        runSeconds(5);
        node.setClockAhead(Duration.ZERO);
        runSeconds(5);
        var done = (Outcome.Done) client.put(node, ledger, "key", "second");
        assertThat(done.stamp().millis()).isLessThan(cluster.wallMillis() + 1_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos", "primary_backup"})
    void aLeaderThatIsCutOffLogsNoEntryFromTheFuture(String replication) {
        var options = Map.of("replication", replication, "shards", "1");
        TableId table =
                client.createTable(
                        n1, "t", Protocols.REGISTRY.parse(new TreeMap<>(options)).orElseThrow());
        runSeconds(3);
        cluster.partition("n3");
        cluster.cut("n1", "n2");
        client.setClockAhead(LEAP);
        cluster.nodes().forEach(node -> node.setClockAhead(LEAP));
        for (int i = 0; i < 100; i++) {
            for (TestNode node : cluster.nodes())
                client.send(node, client.putRequest(table, "key", "future"));
            cluster.run(Duration.ofMillis(50));
        }
        for (TestNode node : cluster.nodes()) {
            cluster.kill(node.name);
            node.setClockAhead(Duration.ZERO);
        }
        runSeconds(1);
        cluster.partition();
        cluster.repairLinks();
        client.setClockAhead(Duration.ZERO);
        cluster.nodes().forEach(node -> cluster.start(node.name));
        runSeconds(20);

        assertThat(cluster.nodes())
                .allMatch(node -> node.host().status().clock().problem().isEmpty());
        var done = (Outcome.Done) client.put(n1, table, "key", "second");
        assertThat(done.stamp().millis()).isLessThan(cluster.wallMillis() + 1_000);
    }

    @Test
    void aLeapBeyondTheCertificatesPausesTheNodeAlthoughItCannotAsk() {
        runSeconds(30);
        n3.canOpenConnections = false;
        n3.setClockAhead(Duration.ofDays(730));
        runSeconds(60);
        assertThat(n3.host().status().clock().problem()).contains("ahead");
        assertThat(client.put(n3, carts, "key", "wrong")).isInstanceOf(Refusal.class);

        n3.canOpenConnections = true;
        n3.setClockAhead(Duration.ZERO);
        runSeconds(5);
        write(n3, "second");
        assertRows(n1, "second");
    }

    @Test
    void nodesThatWereSuspendedTogetherGoOnAtOnce() {
        cluster.nodes().forEach(node -> node.setClockAhead(LEAP));
        runSeconds(1);
        assertThat(cluster.nodes()).allMatch(ClusterWithRows::isReady);
    }

    @Test
    void aNodeThatIsCutOffServesButRemovesNoRowByItsClock() {
        var options =
                Map.of(
                        "replication",
                        "multi_primary",
                        "conflict",
                        "lww",
                        "version_age",
                        "5s",
                        "ttl",
                        "1h");
        TableId table =
                client.createTable(
                        n1, "t", Protocols.REGISTRY.parse(new TreeMap<>(options)).orElseThrow());
        runSeconds(2);
        client.put(n1, table, "live", "v");
        runSeconds(30);
        client.put(n1, table, "live", "v");
        runSeconds(9);
        cluster.partition("n3");
        n3.setClockAhead(LEAP);
        runSeconds(90);
        assertThat(isReady(n3)).isTrue();
        assertThat(n3.storedKeys("live")).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theTimeOfAnOnlyNodeNeverGoesBack(boolean crashes) {
        TestCluster single = TestCluster.atNewestVersion(1);
        TestNode node = single.node("n1");
        TestClient own = single.client();
        own.createTable(
                node,
                "t",
                Protocols.REGISTRY.parse(new TreeMap<>(Map.of("replicas", "1"))).orElseThrow());
        node.setClockAhead(Duration.ofMinutes(1));
        // The new leaders write entries.
        single.kill("n1");
        single.start("n1");
        single.run(Duration.ofSeconds(5));
        node.setClockAhead(Duration.ZERO);
        if (crashes) {
            single.kill("n1");
            single.start("n1");
        }
        single.run(Duration.ofSeconds(5));
        assertThat(node.host().metrics().wall().millis())
                .isGreaterThan(single.wallMillis() + 45_000);
        assertThat(node.host().status().clock().problem()).contains("half speed");
        single.run(Duration.ofMinutes(2));
        assertThat(node.host().status().clock().problem()).isEmpty();
    }

    @Test
    void anOnlyNodeCommitsNothingBehindTheCursorOfAnIdleFeed() {
        TestCluster single = TestCluster.atNewestVersion(1);
        TestNode node = single.node("n1");
        TestClient own = single.client();
        TableId table =
                own.createTable(
                        node,
                        "t",
                        Protocols.REGISTRY
                                .parse(new TreeMap<>(Map.of("replicas", "1")))
                                .orElseThrow());
        var written = (Outcome.Done) own.put(node, table, "k", "v");
        single.run(Duration.ofMinutes(1));
        var spans = List.of(FeedSpan.completeUntil(KeyRange.ALL, written.stamp()));
        var poll = new FeedPoll(KeyRange.ALL, spans, false, 1024, 0);
        own.send(node, own.request(table, Consistency.LINEARIZABLE, _ -> poll));
        long polledMillis = single.wallMillis();
        single.run(Duration.ofSeconds(1));

        single.kill("n1");
        node.setClockAhead(Duration.ofHours(-1));
        single.start("n1");
        single.run(Duration.ofSeconds(5));

        var later = (Outcome.Done) single.client().put(node, table, "k", "w");
        assertThat(later.stamp().millis()).isGreaterThan(polledMillis);
    }

    @Test
    void twoOfFiveNodesDoNotConfirmEachOther() {
        TestCluster five = TestCluster.atNewestVersion(5);
        five.partition("n4", "n5");
        five.node("n4").setClockAhead(LEAP);
        five.node("n5").setClockAhead(LEAP);
        five.run(Duration.ofSeconds(5));
        five.partition();
        five.run(Duration.ofSeconds(5));
        assertThat(five.node("n4").host().clockFault()).isPresent();
    }

    @Test
    void aPausedNodeAsksEachPeerOnceASecond() {
        n3.setClockAhead(LEAP);
        runSeconds(5);
        n3.framesToAddresses = 0;
        runSeconds(10);
        assertThat(n3.framesToAddresses).isBetween(10, 30);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "7200000, true", "1, false"})
    void aPeerOfAnEarlierReleaseAbstains(long otherPeerMillis, boolean serves) {
        var check = new ClockCheck(new HybridClock(5_000));
        check.clocksRead(0, LEAP.toMillis());
        check.answerReceived(new NodeId(3), HybridTime.ZERO, 0);
        check.advance(3);
        check.answerReceived(new NodeId(2), HybridTime.ofMillis(otherPeerMillis), 0);
        check.advance(3);
        assertThat(check.isConfirmed()).isEqualTo(serves);
        assertThat(check.isPaused()).isEqualTo(!serves);
    }

    @Test
    void theStatusOfAPausedNodeStillNamesTheSystemGroup() {
        n3.setClockAhead(LEAP);
        runSeconds(1);
        assertThat(n3.host().status().firstShards().values())
                .anyMatch(shard -> shard.table().equals(TableId.SYSTEM));
    }
}
