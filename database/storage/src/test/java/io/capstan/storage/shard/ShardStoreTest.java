package io.capstan.storage.shard;

import static io.capstan.storage.shard.ShardFixtures.REPLICA;
import static io.capstan.storage.shard.ShardFixtures.SHARD;
import static io.capstan.storage.shard.ShardFixtures.delete;
import static io.capstan.storage.shard.ShardFixtures.put;
import static io.capstan.storage.shard.ShardFixtures.rows;
import static io.capstan.storage.shard.ShardFixtures.tag;
import static io.capstan.storage.shard.ShardFixtures.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvBatch;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests how commands change a shard, and which results it keeps.
final class ShardStoreTest {
    private final MemoryStore store = new MemoryStore();
    private ShardStore shard = ShardFixtures.create(store, Partitioning.HASH);
    private long index;

    private NodeOutcome apply(Command command) {
        index++;
        return shard.apply(index, 1, new HybridTime(index * 10), command);
    }

    private void restart() {
        ShardFixtures.write(store, shard);
        shard = ShardStore.open(store, SHARD, REPLICA, ShardFixtures.rows()).orElseThrow();
    }

    @Test
    void whatWasAppliedIsVisibleBeforeAndAfterItIsWritten() {
        apply(put(tag(1, 1, 1, 1000), "a", "1"));
        assertThat(value(shard, "a")).isEqualTo("1");
        restart();
        assertThat(value(shard, "a")).isEqualTo("1");
        assertThat(shard.appliedIndex()).isEqualTo(1);
    }

    @Test
    void aReadReturnsTheNewestVersion() {
        apply(put(tag(1, 1, 1, 1000), "a", "1"));
        apply(put(tag(1, 2, 1, 1000), "a", "2"));
        restart();
        apply(put(tag(1, 3, 1, 1000), "b", "3"));
        apply(delete(tag(1, 4, 1, 1000), "a"));
        assertThat(value(shard, "a")).isEqualTo("-");
        restart();
        assertThat(value(shard, "a")).isEqualTo("-");
        assertThat(value(shard, "b")).isEqualTo("3");
    }

    @Test
    void anOlderTimeShowsAnOlderVersion() {
        apply(put(tag(1, 1, 1, 1000), "a", "1"));
        apply(put(tag(1, 2, 1, 1000), "a", "2"));
        restart();
        Query get = new Query.Get(List.of(Bytes.utf8("a")));
        assertThat(rows(shard.readAt(get, new HybridTime(15))).rows())
                .extracting(row -> row.value().utf8())
                .containsExactly("1");
        assertThat(rows(shard.readAt(get, new HybridTime(5))).rows()).isEmpty();
    }

    @Test
    void aFailedConditionChangesNothingAndShowsTheRow() {
        apply(put(tag(1, 1, 1, 1000), "a", "1"));
        NodeOutcome outcome =
                apply(
                        new Command.ConditionalWrite(
                                tag(1, 2, 1, 1000),
                                List.of(new Condition.ValueIs(Bytes.utf8("a"), Bytes.utf8("9"))),
                                List.of(new Mutation.Put(Bytes.utf8("a"), Bytes.utf8("2")))));
        assertThat(((Outcome.Done) outcome).result())
                .isEqualTo(
                        new Result.ConditionFailed(
                                Bytes.utf8("a"),
                                List.of(
                                        new Row(
                                                Bytes.utf8("a"),
                                                Bytes.utf8("1"),
                                                new HybridTime(10)))));
        assertThat(value(shard, "a")).isEqualTo("1");
    }

    @Test
    void aRetryOfAFailedConditionFailsAgainAndShowsTheRowAsItIs() {
        apply(put(tag(1, 1, 1, 1000), "a", "1"));
        Command.ConditionalWrite swap =
                new Command.ConditionalWrite(
                        tag(1, 2, 1, 1000),
                        List.of(new Condition.ValueIs(Bytes.utf8("a"), Bytes.utf8("9"))),
                        List.of(new Mutation.Put(Bytes.utf8("a"), Bytes.utf8("2"))));
        apply(swap);
        apply(put(tag(2, 1, 1, 1000), "a", "9"));
        restart();
        Result.ConditionFailed again =
                (Result.ConditionFailed) ((Outcome.Done) apply(swap)).result();
        assertThat(again.actual()).extracting(row -> row.value().utf8()).containsExactly("9");
        assertThat(value(shard, "a")).isEqualTo("9");
    }

    /// It would stay in memory until the request expires, which may take a day.
    @Test
    void theRowOfAFailedConditionIsNotRemembered() {
        DedupRecords records = new DedupRecords();
        Row large = new Row(Bytes.utf8("a"), Bytes.wrap(new byte[1 << 20]), new HybridTime(10));
        records.record(
                tag(1, 1, 1, 1000),
                new Outcome.Done(
                        new Result.ConditionFailed(large.key(), List.of(large)),
                        new ShardId(1),
                        ReadPosition.atIndex(1, new HybridTime(10)),
                        new HybridTime(10)));
        records.drainChanges(
                (_, record) -> assertThat(record.orElseThrow().length()).isLessThan(100));
    }

    @Test
    void aRetryTakesEffectOnceAndAnswersTheSame() {
        NodeOutcome first = apply(put(tag(1, 1, 1, 1000), "a", "1"));
        apply(put(tag(2, 1, 1, 1000), "a", "2"));
        restart();
        assertThat(apply(put(tag(1, 1, 1, 1000), "a", "1"))).isEqualTo(first);
        assertThat(value(shard, "a")).isEqualTo("2");
    }

    @Test
    void aCommandPastItsExpiryHasNoEffect() {
        NodeOutcome outcome = apply(put(tag(1, 1, 1, 9), "a", "1"));
        assertThat(((Refusal) outcome).code()).isEqualTo(ErrorCode.EXPIRED);
        assertThat(value(shard, "a")).isEqualTo("-");
    }

    @Test
    void aNumberTheClientNoLongerAwaitsIsRefused() {
        apply(put(tag(1, 1, 1, 1000), "a", "1"));
        apply(put(tag(1, 2, 2, 1000), "a", "2"));
        NodeOutcome outcome = apply(put(tag(1, 1, 1, 1000), "a", "1"));
        assertThat(((Refusal) outcome).code()).isEqualTo(ErrorCode.FORGOTTEN);
        assertThat(value(shard, "a")).isEqualTo("2");
    }

    @Test
    void atMostTwoHundredFiftySixResultsAreKept() {
        for (int i = 1; i <= 300; i++) apply(put(tag(1, i, 1, 1_000_000), "a", "" + i));
        restart();
        NodeOutcome dropped = apply(put(tag(1, 44, 1, 1_000_000), "a", "again"));
        assertThat(((Refusal) dropped).code()).isEqualTo(ErrorCode.FORGOTTEN);
        assertThat(apply(put(tag(1, 45, 1, 1_000_000), "a", "again")))
                .isInstanceOf(Outcome.Done.class);
        assertThat(value(shard, "a")).isEqualTo("300");
    }

    @Test
    void aDelayedRetryIsRefusedThoughItsResultIsGone() {
        apply(put(tag(1, 1, 1, 500), "a", "1"));
        apply(put(tag(1, 2, 2, 25), "a", "2"));
        for (int i = 0; i < 10; i++) apply(put(tag(9, i + 1, 1, 1000), "x", "y"));
        NodeOutcome late = apply(put(tag(1, 1, 1, 500), "a", "1"));
        assertThat(((Refusal) late).code()).isEqualTo(ErrorCode.FORGOTTEN);
        assertThat(value(shard, "a")).isEqualTo("2");
    }

    @Test
    void aKeyOutsideTheRangeIsRefused() {
        KeyRange range = new KeyRange(Bytes.utf8("b"), Bytes.utf8("d"));
        shard =
                ShardStore.create(
                        store,
                        REPLICA,
                        ShardFixtures.descriptor(Partitioning.RANGE, range),
                        1,
                        ShardFixtures.rows());
        NodeOutcome outcome = apply(put(tag(1, 1, 1, 1000), "e", "1"));
        assertThat(((Refusal) outcome).code()).isEqualTo(ErrorCode.SHARD_MOVED);
        assertThat(apply(put(tag(1, 2, 1, 1000), "b", "1"))).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void theStateOfAnotherReplicaIsNotOpened() {
        ShardFixtures.write(store, shard);
        assertThat(ShardStore.open(store, SHARD, new ReplicaId(2), ShardFixtures.rows())).isEmpty();
    }

    @Test
    void aDroppedShardLeavesNoRows() {
        for (int i = 1; i <= 50; i++) apply(put(tag(1, i, 1, 1000), "k" + i, "v"));
        ShardFixtures.write(store, shard);
        KvBatch batch = new KvBatch();
        StateGenerations.dropShard(store.latest(), SHARD, REPLICA, batch);
        store.write(batch);
        for (boolean more = true; more; ) {
            KvBatch step = new KvBatch();
            more = StateGenerations.deleteObsolete(store.latest(), SHARD, step);
            assertThat(step.changes()).as("one range and its mark").hasSizeLessThanOrEqualTo(2);
            store.write(step);
        }
        assertThat(store.rows).isEmpty();
    }
}
