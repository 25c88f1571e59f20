package io.capstan.storage.shard;

import static io.capstan.core.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A table splits and merges under writes, cleared ranges and retries, while a node follows it with
/// lag, garbage collection, snapshots, dropped replicas and crashes. Each replica must always show
/// exactly the history of its range. `-Dseeds=N` runs more seeds.
class SplitAndMergeModelTest {
    private static final int STEPS = 250;
    private static final long MIN_VERSION_AGE_MILLIS = 30;
    private static final long HOUR_MILLIS = 3_600_000;
    private static final List<String> KEYS =
            List.of("a", "a\0", "a\0b", "aa", "b", "c", "c\1", "d", "e", "f", "g", "h");

    /// A command, and what every retry of it must return.
    private record Sent(String key, Command command, Result result, long millis) {}

    /// In seed 337 a range is cleared while the collector is in the middle of a deleted row.
    static LongStream seeds() {
        return LongStream.concat(
                LongStream.of(337),
                LongStream.rangeClosed(
                        1, Long.getLong("seeds", 10L * Integer.getInteger("capstan.rounds", 1))));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nothingIsLostResurrectedOrLeftBehind(long seed) {
        Run run = new Run(seed, seed % 2 == 0 ? Partitioning.HASH : Partitioning.RANGE);
        for (int step = 0; step < STEPS; step++) run.step();
        run.finish();
    }

    private static final class Run {
        private final Randomness random;
        private final Partitioning partitioning;
        private final SplittingCluster cluster;
        private final LaggingNode node;
        private final List<Sent> sent = new ArrayList<>();

        /// The versions of each row, by routing key and time.
        private final TreeMap<Bytes, TreeMap<HybridTime, Optional<Row>>> history = new TreeMap<>();

        Run(long seed, Partitioning partitioning) {
            random = new Randomness(seed);
            this.partitioning = partitioning;
            cluster = new SplittingCluster(partitioning);
            node = new LaggingNode(cluster, partitioning);
        }

        void step() {
            if (oneIn(9)) cluster.split(any(KEYS));
            else if (oneIn(12)) cluster.merge(any(KEYS));
            else if (oneIn(3) && !sent.isEmpty()) retry(any(sent));
            else if (partitioning == Partitioning.RANGE && oneIn(8))
                clear(any(KEYS), any(KEYS) + "z");
            else send(any(KEYS));
            if (oneIn(60)) cluster.millis += 4 * HOUR_MILLIS;
            if (oneIn(30)) cluster.restart();
            runTurn();
            if (oneIn(25)) node.crash(random.below(8));
            if (oneIn(20)) node.assertNoOrphanRows();
            if (!node.replicas.isEmpty()) check(any(List.copyOf(node.replicas.values())));
        }

        /// Transactions begin in a few milliseconds only, so that their commits form groups.
        private void send(String key) {
            RequestTag tag =
                    ShardFixtures.tag(1 + random.below(3), sent.size() + 1, 1, Long.MAX_VALUE);
            Attempt attempt =
                    new Attempt(new TransactionId(cluster.millis / 16 * 16, sent.size()), 1);
            Optional<Bytes> value =
                    oneIn(4) ? Optional.empty() : Optional.of(utf8("v" + sent.size()));
            List<Mutation> writes =
                    List.of(
                            value.<Mutation>map(its -> new Mutation.Put(utf8(key), its))
                                    .orElse(new Mutation.Delete(utf8(key))));
            ReadWriteSet rows = new ReadWriteSet(List.of(), List.of(), writes);
            Command commit =
                    new TransactionCommand.Commit(tag, attempt, rows, List.of(), HybridTime.ZERO);
            if (oneIn(6)) {
                var reason = new TransactionResult.Aborted(ErrorCode.COMMIT_INTERRUPTED, "slow");
                cluster.result(key, new TransactionCommand.Abort(tag, attempt, reason));
                sent.add(new Sent(key, commit, reason, cluster.millis));
                return;
            }
            Command command =
                    oneIn(2) ? commit : new Command.ConditionalWrite(tag, List.of(), writes);
            sent.add(new Sent(key, command, cluster.result(key, command), cluster.millis));
            history.computeIfAbsent(partitioning.routingKey(utf8(key)), _ -> new TreeMap<>())
                    .put(cluster.now(), value.map(its -> new Row(utf8(key), its, cluster.now())));
        }

        private void clear(String from, String until) {
            if (from.compareTo(until) > 0) return;
            var range = new KeyRange(utf8(from), utf8(until));
            cluster.result(from, ShardFixtures.clear(cluster.millis, from, until));
            history.forEach((key, versions) -> {
                if (range.contains(key)
                        && cluster.leaderOf(from).descriptor().range().contains(key))
                    versions.put(cluster.now(), Optional.empty());
            });
        }

        private void retry(Sent first) {
            Result again = cluster.result(first.key(), first.command());
            if (cluster.millis - first.millis() < TransactionLimits.OUTCOME_RETENTION.toMillis())
                assertThat(again).isEqualTo(first.result());
        }

        /// In the order of the host: garbage, closed replicas, chunks, deletions, entries.
        private void runTurn() {
            for (ShardStore replica : List.copyOf(node.replicas.values())) {
                HybridTime horizon = byPolicy().plusMillis(-random.below(30));
                if (oneIn(4))
                    node.collectGarbage(replica, horizon, byPolicy(), 1 + random.below(12));
                if (oneIn(replica.splitsAndMerges().frozenEpoch() == 0 ? 90 : 12))
                    node.drop(replica.shard());
            }
            node.installChunks();
            if (oneIn(3)) node.deleteObsolete();
            for (ShardStore replica : node.replicas.values())
                if (oneIn(replica.shard().value() % 3 == 0 ? 8 : 2)) node.applyEntries(replica, 8);
            node.endTurn();
            if (!oneIn(12)) return;
            node.requestSnapshot(any(cluster.all()), 100 + random.below(3_000));
            node.endTurn();
        }

        private void check(ShardStore replica) {
            if (replica.isUninitialized() || replica.splitsAndMerges().frozenEpoch() != 0) return;
            Query all = new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, 100, Bytes.EMPTY);
            HybridTime now = replica.appliedStamp();
            List<Row> expected = rowsOf(replica, now);
            assertThat(rows(replica.read(all))).isEqualTo(expected);
            assertThat(rows(replica.read(new Query.Get(keysOf(replica))))).isEqualTo(expected);
            VersionSpan span = replica.rows().versionSpan();
            KvStore.View versions = replica.rows().versionsIn(replica.rows().stored());
            assertThat(keys(versions.scanBackward(span.from(), span.until())).reversed())
                    .isSorted()
                    .isEqualTo(keys(span.scan(versions, span.from())));
            HybridTime past =
                    replica.rows().gcHorizon().orElse(byPolicy()).plusMillis(random.below(20));
            if (!past.isAfter(now))
                assertThat(rows(replica.readAt(all, past))).isEqualTo(rowsOf(replica, past));
        }

        /// No replica has removed a version of this time or later.
        private HybridTime byPolicy() {
            return cluster.now().plusMillis(-MIN_VERSION_AGE_MILLIS);
        }

        private List<Bytes> keysOf(ShardStore replica) {
            return history.keySet().stream()
                    .filter(replica.descriptor().range()::contains)
                    .map(partitioning::key)
                    .toList();
        }

        private List<Row> rowsOf(ShardStore replica, HybridTime time) {
            List<Row> rows = new ArrayList<>();
            history.forEach((routingKey, versions) -> {
                if (replica.descriptor().range().contains(routingKey))
                    Optional.ofNullable(versions.floorEntry(time))
                            .flatMap(Map.Entry::getValue)
                            .ifPresent(rows::add);
            });
            return rows;
        }

        void finish() {
            cluster.write();
            for (int turn = 0; turn < 40; turn++) {
                node.replicas.values().forEach(replica -> node.applyEntries(replica, STEPS));
                node.endTurn();
            }
            for (ShardStore leader : cluster.all()) {
                check(leader);
                ShardStore replica = node.replicas.get(leader.shard());
                if (replica == null || replica.isUninitialized()) continue;
                for (int step = 0; step < 12; step++) {
                    node.collectGarbage(replica, cluster.now(), byPolicy(), 1_000);
                    node.endTurn();
                }
                assertThat(replica.rows().cleared().all()).isEmpty();
                VersionSpan span = replica.rows().versionSpan();
                assertThat(keys(span.scan(node.store.latest(), span.from())))
                        .hasSameSizeAs(rowsOf(replica, cluster.now()));
                assertThat(replica.digest()).isEqualTo(leader.digest());
                assertThat(replica.history()).isEqualTo(leader.history());
            }
            for (ShardId shard : List.copyOf(node.replicas.keySet())) node.drop(shard);
            node.endTurn();
            node.assertNoOrphanRows();
            assertThat(node.store.rows).isEmpty();
        }

        private static List<Bytes> keys(KvStore.Cursor cursor) {
            List<Bytes> keys = new ArrayList<>();
            while (cursor.next()) keys.add(cursor.key());
            cursor.close();
            return keys;
        }

        private static List<Row> rows(NodeOutcome outcome) {
            return ShardFixtures.rows(outcome).rows();
        }

        private boolean oneIn(int chances) {
            return random.below(chances) == 0;
        }

        private <T> T any(List<T> choices) {
            return choices.get(random.below(choices.size()));
        }
    }
}
