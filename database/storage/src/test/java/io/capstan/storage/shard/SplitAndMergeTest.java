package io.capstan.storage.shard;

import static io.capstan.core.Bytes.utf8;
import static io.capstan.storage.shard.ShardFixtures.put;
import static io.capstan.storage.shard.ShardFixtures.reshaped;
import static io.capstan.storage.shard.ShardFixtures.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult.Aborted;
import io.capstan.core.request.TransactionResult.Committed;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.kernel.port.KvBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Single rules of splits and merges. [SplitAndMergeModelTest] combines them with faults.
class SplitAndMergeTest {
    private static final RequestTag TAG = tag(1);
    private static final ShardId OTHER = new ShardId(99);
    private static final Attempt ATTEMPT = new Attempt(new TransactionId(1_000, 7), 1);
    private static final Aborted REASON = new Aborted(ErrorCode.COMMIT_INTERRUPTED, "too slow");

    private final SplittingCluster cluster = new SplittingCluster(Partitioning.RANGE);

    @Test
    void aSplitMovesNeitherRowsNorOutcomes() {
        commit(ATTEMPT, "z", List.of());
        cluster.write();
        List<Bytes> before = List.of(only(StoreKeys.VERSIONS), only(StoreKeys.OUTCOMES));
        cluster.split("m");
        assertThat(List.of(only(StoreKeys.VERSIONS), only(StoreKeys.OUTCOMES))).isEqualTo(before);
        assertThat(value(shard("z"), "z")).isEqualTo("v");
    }

    @Test
    void aLaterReplicaOfTheLeftHalfAvoidsTheSpaceThatTheRightStillUses() {
        cluster.result("z", put(TAG, "z", "right"));
        cluster.split("m");
        LaggingNode node = new LaggingNode(cluster, Partitioning.RANGE);
        for (int entry = 0; entry < 2; entry++) {
            node.applyEntries(node.replicas.firstEntry().getValue(), 1);
            node.endTurn();
        }
        node.drop(ShardFixtures.SHARD);
        node.endTurn();
        node.assertNoOrphanRows();
        assertThat(StateGenerations.nextNumber(node.store.latest(), ShardFixtures.SHARD))
                .isEqualTo(2);
        assertThat(value(node.replicas.firstEntry().getValue(), "z")).isEqualTo("right");
    }

    @Test
    void aPageThatCrossesTheNewBoundIsRefusedAsMoved() {
        RowsToRead.Page all = new RowsToRead.Page(KeyRange.ALL, Bytes.EMPTY, 10);
        List<PageRead> pages =
                List.of(shard("a").readerAt(HybridTime.MAX).scan(all, Bytes.EMPTY).read());
        cluster.split("m");
        ReadWriteSet rows = new ReadWriteSet(List.of(), pages, writes("a").writes());
        assertMoved(
                cluster.apply(
                        shard("a"), new TransactionCommand.Prepare(TAG, ATTEMPT, 0, OTHER, rows)));
        assertMoved(shard("a").refusal(new RowsToRead.Recheck(List.of(), pages)).orElseThrow());
        assertMoved(shard("z").refusal(all).orElseThrow());
        assertThat(shard("a").refusal(all)).isEmpty();
    }

    @Test
    void aScanThatBeginsAtASiblingsRowDoesNotShowIt() {
        cluster.result("a", put(tag(1), "a", "left"));
        cluster.result("z", put(tag(2), "z", "right"));
        cluster.split("m");
        assertThat(scanFrom(shard("z"), "a")).containsExactly("right");
        assertThat(scanFrom(shard("a"), "z")).isEmpty();
        assertMoved(shard("a").read(new Query.Get(List.of(utf8("z")))));
    }

    @Test
    void whatTheLeftHalfDecidesLaterIsHiddenFromTheRight() {
        commit(new Attempt(new TransactionId(1_000, 8), 1), "a", List.of());
        cluster.split("m");
        cluster.result("a", new TransactionCommand.Abort(TAG, ATTEMPT, REASON));
        cluster.restart();
        assertThat(shard("z").transactions().outcomes().of(ATTEMPT, cluster.now())).isEmpty();
    }

    @Test
    void inheritedOutcomesAreDeletedOnceBothHalvesHavePassedTheirRetention() {
        commit(ATTEMPT, "a", List.of());
        cluster.split("m");
        cluster.millis += 2 * TransactionLimits.OUTCOME_RETENTION.toMillis();
        cluster.result("a", put(tag(2), "a", "later"));
        cluster.write();
        assertThat(stored(StoreKeys.OUTCOMES)).hasSize(1);
        cluster.result("z", put(tag(3), "z", "later"));
        cluster.write();
        assertThat(stored(StoreKeys.OUTCOMES)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"az", "za"})
    void afterAMergeACommitOutweighsAnEarlierAbort(String keys) {
        cluster.split("m");
        cluster.result(keys.substring(1), new TransactionCommand.Abort(TAG, ATTEMPT, REASON));
        Result committed = commit(ATTEMPT.next(), keys, List.of());
        cluster.merge("m");
        assertThat(commit(ATTEMPT.next(), keys, List.of())).isEqualTo(committed);
        LaggingNode node = new LaggingNode(cluster, Partitioning.RANGE);
        node.requestSnapshot(shard("a"), 1 << 20);
        node.installChunks();
        node.endTurn();
        ShardStore installed = node.replicas.firstEntry().getValue();
        assertThat(installed.transactions().outcomes().of(ATTEMPT.next(), cluster.now()))
                .contains((Committed) committed);
    }

    @Test
    void anUnfinishedCommitStaysLeftAtASplitAndMovesLeftAtAMerge() {
        cluster.split("m");
        commit(ATTEMPT, "z", List.of(OTHER));
        cluster.split("x");
        assertThat(cluster.all())
                .map(each -> each.transactions().outcomes().hasUnfinished())
                .containsExactly(false, true, false);
        cluster.merge("m");
        assertThat(shard("a").transactions().outcomes().unfinished())
                .map(UnfinishedCommit::attempt)
                .containsExactly(ATTEMPT);
    }

    @Test
    void aPreparedPartSurvivesAMergeAndDoesNotStandForOtherRowsOrDeciders() {
        cluster.split("m");
        prepare(OTHER, "a");
        cluster.merge("m");
        assertThat(prepare(OTHER, "z")).isInstanceOf(Aborted.class);
        assertThat(prepare(new ShardId(98), "a")).isInstanceOf(Aborted.class);
        cluster.result(
                "a", new TransactionCommand.Finish(TAG, ATTEMPT, Optional.of(cluster.now())));
        assertThat(value(shard("a"), "a")).isEqualTo("v");
    }

    @Test
    void aShardWithPreparedPartsNeitherSplitsNorFreezes() {
        prepare(OTHER, "z");
        assertThatThrownBy(() -> cluster.split("m")).isInstanceOf(Invariant.Violation.class);
        assertThatThrownBy(() -> cluster.freeze(shard("z")))
                .isInstanceOf(Invariant.Violation.class);
    }

    @Test
    void aFrozenShardAnswersOnlyKnownRetriesUntilItThaws() {
        NodeOutcome first = cluster.apply(shard("a"), put(tag(1), "a", "before"));
        cluster.freeze(shard("a"));
        cluster.restart();
        ShardStore frozen = shard("a");
        assertThat(cluster.apply(frozen, put(tag(1), "a", "before"))).isEqualTo(first);
        assertMoved(cluster.apply(frozen, put(tag(2), "a", "lost")));
        assertMoved(cluster.apply(frozen, new TransactionCommand.Abort(TAG, ATTEMPT, REASON)));
        assertMoved(frozen.read(new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, 1, Bytes.EMPTY)));
        ShardDescriptor next = reshaped(frozen, frozen.shard(), KeyRange.ALL);
        frozen.splitsAndMerges().thaw(frozen.appliedIndex() + 1, 1, cluster.now(), next);
        cluster.restart();
        assertThat(value(shard("a"), "a")).isEqualTo("before");
    }

    @Test
    void anExportStaysWithinItsLimit() {
        cluster.result("a", put(TAG, "a", "x".repeat(20_000)));
        cluster.freeze(shard("a"));
        int bytes =
                shard("a")
                        .splitsAndMerges()
                        .export(SplitsAndMerges.MAX_MERGE_BYTES)
                        .orElseThrow()
                        .length();
        assertThat(shard("a").splitsAndMerges().export(bytes - 1)).isEmpty();
    }

    @Test
    void theRightHalfInheritsTheHorizonAndAMergeTakesTheLaterOne() {
        recordHorizon("a", 500);
        cluster.split("m");
        assertThat(shard("z").rows().gcHorizon()).contains(HybridTime.ofMillis(500));
        recordHorizon("z", 700);
        cluster.merge("m");
        assertThat(shard("a").rows().gcHorizon()).contains(HybridTime.ofMillis(700));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_000})
    void theMiddleKeyHalvesTheBytesWithinTheBounds(int sharedBytes) {
        String prefix = "k".repeat(sharedBytes);
        for (int row = 100; row < 200; row++)
            cluster.result("a", put(tag(row), prefix + row, row < 190 ? "" : "x".repeat(50_000)));
        cluster.split(prefix + 198);
        ShardStore left = shard(prefix + 100);
        Bytes middle = middleKey(left).orElseThrow();
        assertThat(middle).isEqualTo(utf8(prefix + (sharedBytes == 0 ? 194 : 193)));
        assertThat(left.estimatedBytes(new KeyRange(middle, Bytes.EMPTY)))
                .isBetween(left.estimatedBytes() * 2 / 5, left.estimatedBytes() * 3 / 5);
        assertThat(left.estimatedBytes(shard("z").descriptor().range())).isZero();
        assertThat(middleKey(shard("z"))).contains(utf8(prefix + 199));
        cluster.split(prefix + 199);
        assertThat(middleKey(shard("z"))).isEmpty();
    }

    private ShardStore shard(String key) {
        return cluster.leaderOf(key);
    }

    private static RequestTag tag(long number) {
        return ShardFixtures.tag(1, number, 1, Long.MAX_VALUE);
    }

    private static ReadWriteSet writes(String key) {
        return new ReadWriteSet(
                List.of(), List.of(), List.of(new Mutation.Put(utf8(key), utf8("v"))));
    }

    private Result prepare(ShardId decider, String key) {
        return cluster.result(
                key, new TransactionCommand.Prepare(TAG, ATTEMPT, 0, decider, writes(key)));
    }

    private Result commit(Attempt attempt, String key, List<ShardId> others) {
        Command commit =
                new TransactionCommand.Commit(TAG, attempt, writes(key), others, HybridTime.ZERO);
        return cluster.result(key, commit);
    }

    private void recordHorizon(String key, long millis) {
        KvBatch batch = new KvBatch();
        shard(key).rows().recordGcHorizon(HybridTime.ofMillis(millis), () -> 8, batch);
        cluster.store.write(batch);
    }

    private static List<String> scanFrom(ShardStore shard, String key) {
        NodeOutcome page = shard.read(new Query.Scan(utf8(key), Bytes.EMPTY, 10, Bytes.EMPTY));
        return ShardFixtures.rows(page).rows().stream().map(row -> row.value().utf8()).toList();
    }

    private List<Bytes> stored(byte section) {
        return cluster.store.rows.keySet().stream()
                .filter(key -> key.at(StoreKeys.SPACE) == section)
                .toList();
    }

    private Bytes only(byte section) {
        assertThat(stored(section)).hasSize(1);
        return stored(section).getFirst();
    }

    private static void assertMoved(NodeOutcome outcome) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.SHARD_MOVED));
    }

    private static Optional<Bytes> middleKey(ShardStore shard) {
        List<Optional<Bytes>> found = new ArrayList<>();
        shard.findMiddleKey(StoreJob.Runner.AT_ONCE, found::add);
        return found.getFirst();
    }
}
