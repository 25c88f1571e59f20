package io.capstan.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.port.Disk;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import io.capstan.node.handshake.StartOptions;
import io.capstan.node.harness.TestNode;
import io.capstan.node.identity.DualSlotFile;
import io.capstan.storage.log.EntryReadResult;
import io.capstan.storage.log.LogOptions;
import io.capstan.storage.log.NodeLog;
import io.capstan.storage.log.ReplicaLog;
import io.capstan.storage.shard.Holes;
import io.capstan.storage.shard.KeptState;
import io.capstan.storage.shard.Quarantine;
import io.capstan.storage.shard.RowCache;
import io.capstan.storage.shard.ShardStore;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Holes in stores, and damaged or shortened logs.
class DamageTest {
    private static final String QUORUM = "replication=quorum conflict=lww";
    private static final String MULTI = "replication=multi_primary conflict=lww";
    private static final String[] KEYS = {"row-a", "row-b", "row-c", "row-d"};

    @SuppressWarnings("NullAway.Init") // each test begins with fill
    private DamagedCluster cluster;

    private TableId table = TableId.SYSTEM;

    private void fill(int nodes, String options) {
        cluster = new DamagedCluster(nodes);
        table = cluster.create("t", "replicas=" + nodes + " " + options);
        cluster.put(table, "first", KEYS);
        cluster.put(table, "old", KEYS);
        cluster.run(2);
    }

    private TestNode node(String name) {
        return cluster.world.node(name);
    }

    private void stopInOrder(String... names) {
        for (String name : names) {
            cluster.folder(name).flushStore();
            cluster.world.kill(name);
        }
    }

    /// As after much writing: the logs no longer have the applied entries.
    private void compactLogs(String name) {
        TestNode node = node(name);
        NodeLog log = NodeLog.recover(node.disk, LogOptions.DEFAULT).log();
        for (ReplicaLog each : log.replicas())
            ShardStore.open(node.store, each.shard(), each.replica(), new RowCache(0))
                    .ifPresent(state -> {
                        var rest =
                                log.entries(
                                        each.shard(),
                                        each.replica(),
                                        state.appliedIndex() + 1,
                                        Long.MAX_VALUE,
                                        Integer.MAX_VALUE);
                        log.append(
                                each.shard(),
                                each.replica(),
                                new LogRecord.Reset(state.appliedIndex(), state.appliedTerm()));
                        if (rest instanceof EntryReadResult.Found found)
                            log.append(
                                    each.shard(),
                                    each.replica(),
                                    new LogRecord.Append(found.entries()));
                    });
        log.flush();
        node.disk.files().forEach(cluster.folder(name)::sync);
    }

    private void loseRow(String name, String key) {
        compactLogs(name);
        List<Bytes> versions = node(name).storedKeys(key);
        lose(name, new KeyRange(versions.getFirst(), versions.getLast().prefixEnd()));
    }

    private void lose(String name, KeyRange hole) {
        KvStore store = node(name).store;
        KvBatch batch = new KvBatch();
        batch.deleteRange(hole.from(), hole.until());
        store.write(batch);
        store.write(Quarantine.of(store.latest(), new Holes(List.of(hole))));
        cluster.folder(name).flushStore();
    }

    private void assertWhole(String... names) {
        for (String name : names)
            cluster.world.runUntil(name + " is refilled", () -> node(name).host().isRefilled());
        cluster.run(5);
        for (String name : names) {
            for (String key : KEYS) {
                assertThat(node(name).storedKeys(key)).as(name + " " + key).isNotEmpty();
                assertThat(cluster.client.get(node(name), table, key, Consistency.EVENTUAL))
                        .isEqualTo("old");
            }
            assertThat(KeptState.all(node(name).store.latest())).isEmpty();
            assertThat(node(name).host().status().replicas())
                    .allMatch(replica ->
                            replica.failure().isEmpty()
                                    && !replica.descriptor().configuration().isJoint()
                                    && replica.descriptor().configuration().learners().isEmpty());
        }
        cluster.put(table, "new", "later");
    }

    private PlanSummary.Table recover(String... names) {
        cluster.killAll();
        for (String name : names) node(name).failures.clear();
        return cluster.recover(names).tables().getFirst();
    }

    private List<String> rows() {
        return Stream.of(KEYS)
                .map(key -> cluster.client.get(cluster.n1(), table, key, Consistency.EVENTUAL))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "replication=raft",
                "replication=paxos",
                "replication=primary_backup",
                QUORUM,
                MULTI
            })
    void aHoleIsRefilled(String options) {
        fill(3, options);
        stopInOrder("n3");
        loseRow("n3", "row-b");
        cluster.start("n3");
        assertWhole("n3");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "replication=raft",
                "replication=paxos",
                "replication=primary_backup",
                MULTI
            })
    void twoDamagedNodesKeepTheirRowsUntilTheThirdRefillsThem(String options) {
        fill(3, options);
        stopInOrder("n1", "n2", "n3");
        loseRow("n2", "row-b");
        loseRow("n3", "row-c");
        cluster.start("n2", "n3");
        cluster.run(20);
        assertThat(node("n2").storedKeys("row-c")).isNotEmpty();
        assertThat(node("n3").storedKeys("row-b")).isNotEmpty();
        cluster.start("n1");
        cluster.run(60);
        assertWhole("n2", "n3");
    }

    @Test
    void twoNodesGetTheSystemShardBack() {
        fill(3, "replication=raft");
        stopInOrder("n2", "n3");
        Bytes system = Bytes.ofLong(ShardId.SYSTEM.value());
        for (String name : List.of("n2", "n3")) {
            compactLogs(name);
            lose(name, new KeyRange(system, system.prefixEnd()));
        }
        cluster.start("n2", "n3");
        assertWhole("n2", "n3");
        cluster.create("another", "replicas=3");
    }

    @Test
    void aWriteThatOnlyTwoDamagedReplicasHaveIsNotGivenUp() {
        fill(3, QUORUM);
        stopInOrder("n3");
        cluster.put(table, "acknowledged", "rare");
        stopInOrder("n1", "n2");
        loseRow("n1", "row-b");
        loseRow("n2", "row-c");
        cluster.start("n1", "n2", "n3");
        cluster.run(30);
        assertThat(cluster.n1().storedKeys("rare")).isNotEmpty();
        assertThat(node("n2").storedKeys("rare")).isNotEmpty();
        assertThat(recover("n1", "n2", "n3").behind()).isOne();
        assertWhole("n1", "n2");
        assertThat(Stream.of("n1", "n2").flatMap(name -> node(name).storedKeys("rare").stream()))
                .isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"replication=raft", "replication=paxos", QUORUM, MULTI})
    void anOnlyCopyWaitsForARecoveryThatNamesItsHole(String options) {
        fill(1, options);
        cluster.folder("n1").flushStore();
        cluster.put(table, "only in the log", "row-d");
        cluster.killAll();
        loseRow("n1", "row-b");
        cluster.start("n1");
        cluster.run(20);
        assertThat(cluster.n1().failures).anyMatch(why -> why.contains("capstan recover"));
        List<KeyRange> named = recover("n1").damaged();
        assertThat(KEYS)
                .filteredOn(key ->
                        named.getFirst().contains(Partitioning.HASH.routingKey(Bytes.utf8(key))))
                .containsExactly("row-b");
        assertThat(rows()).containsExactly("old", "", "old", "only in the log");
        cluster.put(table, "new", KEYS);
    }

    @Test
    void aHoleStopsOnlyItsHalfOfASplit() {
        fill(1, "partitioning=range");
        cluster.split(table, "row-c");
        Bytes right = Bytes.ofLong(cluster.shards(table).getLast().shard().value());
        stopInOrder("n1");
        lose("n1", new KeyRange(right, right.prefixEnd()));
        cluster.start("n1");
        assertThat(cluster.get(table, "row-a")).containsExactly("old");
        assertThat(recover("n1").damaged())
                .containsExactly(new KeyRange(Bytes.utf8("row-c"), Bytes.EMPTY));
        assertWholeRows();
    }

    private void assertWholeRows() {
        assertThat(rows()).containsOnly("old");
        cluster.put(table, "new", "later");
    }

    @ParameterizedTest
    @ValueSource(strings = {"replication=raft", QUORUM, MULTI})
    void aCompleteLogRebuildsTheState(String options) {
        fill(1, options);
        stopInOrder("n1");
        lose("n1", new KeyRange(Bytes.EMPTY, Bytes.ofLong(Long.MAX_VALUE)));
        cluster.start("n1");
        assertWhole("n1");
    }

    private String segment(String name) {
        return node(name).disk.files().stream()
                .filter(NodeLog::isSegment)
                .findFirst()
                .orElseThrow();
    }

    private int placeInLog(String name, String text) {
        Bytes all =
                node(name).disk.read(segment(name), 0, (int) node(name).disk.size(segment(name)));
        return new String(all.toArray(), StandardCharsets.ISO_8859_1).indexOf(text);
    }

    private void flipInLog(String name, int at) {
        Disk disk = node(name).disk;
        disk.write(
                segment(name),
                at,
                Bytes.wrap(new byte[] {(byte) (disk.read(segment(name), at, 1).at(0) ^ 1)}));
        cluster.folder(name).sync(segment(name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"replication=raft", "replication=paxos", QUORUM, MULTI})
    void aDamagedEntryThatTheStoreHoldsIsDropped(String options) {
        fill(1, options);
        cluster.folder("n1").flushStore();
        cluster.put(table, "only in the log", "row-d");
        cluster.killAll();
        flipInLog("n1", placeInLog("n1", "row-b"));
        if (List.of(QUORUM, MULTI).contains(options)) recover("n1");
        cluster.killAll();
        for (int starts = 0; starts < 2; starts++) {
            cluster.start("n1");
            assertThat(rows()).containsExactly("old", "old", "old", "only in the log");
            cluster.killAll();
        }
    }

    @Test
    void noFlippedBitInTheLogLocksAwayWhatTheStoreHolds() {
        fill(1, "replication=raft");
        stopInOrder("n1");
        TestNode before = cluster.world.copy("n1", "before");
        for (int at = 0;
                at < before.disk.size(segment("n1"));
                at += 1 + 200 / Integer.getInteger("capstan.rounds", 1)) {
            flipInLog("n1", at);
            cluster.n1().startOptions = new StartOptions(List.of(), false, true);
            cluster.start("n1");
            if (!cluster.n1().host().isRefilled()) recover("n1");
            assertWholeRows();
            cluster.world.kill("n1");
            cluster.n1().restoreFrom(before);
        }
    }

    @Test
    void aDamagedEntryThatOnlyTheLogHadIsNamedAsALoss() {
        fill(1, "replication=raft");
        cluster.put(table, "doomed", KEYS);
        cluster.killAll();
        flipInLog("n1", placeInLog("n1", "doomed"));
        cluster.start("n1");
        assertThat(recover("n1").lastWrite()).isPresent();
        assertWholeRows();
    }

    private void shortenLog(String name) {
        node(name).disk.truncate(segment(name), placeInLog(name, "row-c"));
        cluster.folder(name).sync(segment(name));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOnlyLogThatHasLostItsEndNeedsTrustOnce(boolean wasFlushed) {
        fill(1, "replication=raft");
        if (wasFlushed) stopInOrder("n1");
        else cluster.killAll();
        shortenLog("n1");
        for (int starts = 0; starts < 2; starts++)
            assertThatThrownBy(() -> cluster.start("n1"))
                    .hasMessageContainingAll("--trust-data", "(of system");
        cluster.n1().startOptions = new StartOptions(List.of(), false, true);
        cluster.start("n1");
        cluster.killAll();
        cluster.n1().startOptions = StartOptions.DEFAULT;
        cluster.start("n1");
        assertThat(rows())
                .isEqualTo(
                        wasFlushed
                                ? List.of("old", "old", "old", "old")
                                : List.of("first", "first", "", ""));
    }

    @Test
    void twoShortenedLogsFormNoMajority() {
        fill(3, "replication=raft");
        cluster.killAll();
        for (String name : List.of("n2", "n3")) {
            shortenLog(name);
            new DualSlotFile(node(name).disk, "peers").delete();
        }
        cluster.start("n2", "n3");
        assertThat(node("n2").replicas()).isEmpty();
        cluster.start("n1");
        cluster.world.kill("n2");
        node("n2").startOptions = new StartOptions(List.of(), false, true);
        cluster.start("n2");
        assertWhole("n2", "n3");
    }

    @Test
    void twoShortenedLogsLoseOnlyTheirEnds() {
        fill(3, QUORUM);
        stopInOrder("n3");
        cluster.put(table, "acknowledged", "rare");
        cluster.put(table, "doomed", "last");
        cluster.run(3);
        cluster.killAll();
        for (String name : List.of("n1", "n2")) {
            node(name).disk.truncate(segment(name), placeInLog(name, "doomed"));
            cluster.folder(name).sync(segment(name));
        }
        cluster.n1().startOptions = new StartOptions(List.of(), false, true);
        cluster.start("n3", "n1", "n2");
        cluster.run(60);
        assertWhole("n1", "n2");
        assertThat(cluster.client.get(node("n3"), table, "rare", Consistency.EVENTUAL))
                .isEqualTo("acknowledged");
    }
}
