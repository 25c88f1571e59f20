package io.capstan.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.Dot;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.core.wire.VersionedRowCodec;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.KvBatch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares cached rows with the store.
class MergedRowsTest {
    private static final Bytes SPACE = StoreKeys.generation(ShardFixtures.SHARD, 1);
    private static final Bytes SECTION = StoreKeys.section(SPACE, StoreKeys.MERGED);
    private static final WriterIncarnation ORIGIN = new WriterIncarnation(new ReplicaId(1), 1);

    private final MemoryStore store = new MemoryStore();
    private final Randomness random = new Randomness(3);
    private long writes;

    private MergedRows over(RowCache cache) {
        return new MergedRows(
                store, SPACE, Partitioning.RANGE, cache.newPartition(), new RowsToClean());
    }

    private static Bytes key(int number) {
        return Bytes.utf8("k" + number);
    }

    /// Creates a value, an expiring value or a deletion, newer than all before.
    private Command.Merge write() {
        Dot dot = new Dot(ORIGIN, ++writes);
        HybridTime stamp = new HybridTime(writes);
        boolean expires = random.chance(0.2);
        Optional<Bytes> value =
                expires || random.chance(0.6)
                        ? Optional.of(Bytes.utf8("v" + writes))
                        : Optional.empty();
        RequestId writer = new RequestId(new ClientId(1), writes);
        RowVersion version =
                new RowVersion(
                        dot,
                        stamp,
                        writer,
                        stamp,
                        VectorClock.EMPTY,
                        value,
                        expires ? new HybridTime(writes + 5) : HybridTime.ZERO);
        return new Command.Merge(
                ShardFixtures.tag(1, writes, 1, writes),
                List.of(dot),
                List.of(new VersionedRow(key(random.below(12)), version)));
    }

    @Test
    @Tag("slow")
    void cachedRowsMatchTheStore() {
        MergedRows rows = over(new RowCache(20_000));
        for (int turn = 0; turn < 5_000; turn++) {
            KvBatch batch = new KvBatch();
            if (random.chance(0.2)) collect(rows, new HybridTime(writes), batch);
            for (int i = random.below(3); i > 0; i--) rows.merge(write());
            for (int i = random.below(4); i > 0; i--) rows.row(key(random.below(12)));
            rows.addTo(batch);
            store.write(batch);
            rows.clear();
            MergedRows plain = over(new RowCache(0));
            for (int i = 0; i < 12; i++)
                assertThat(rows.row(key(i))).as("turn %s", turn).isEqualTo(plain.row(key(i)));
        }
    }

    private void write(MergedRows rows) {
        rows.merge(write());
        KvBatch batch = new KvBatch();
        rows.addTo(batch);
        store.write(batch);
        rows.clear();
    }

    @Test
    void aRowThatIsWrittenWhileItsDeletionIsFoundStays() {
        MergedRows rows = over(new RowCache(0));
        for (int round = 0; round < 100; round++) {
            write(rows);
            var everywhere = VectorClock.EMPTY.with(new Dot(ORIGIN, writes));
            var collector = new TombstoneGc(store, rows, everywhere, Duration.ZERO);
            collector.beginStep(new HybridTime(writes), 100).runHere();
            write(rows);
            KvBatch batch = new KvBatch();
            collector.endStep(batch);
            store.write(batch);
            DotSet last = new DotSet();
            last.add(new Dot(ORIGIN, writes));
            assertThat(rows.mutations(last, 1, 1).rows()).hasSize(1);
        }
    }

    /// The next mutation, which writes these rows.
    private Command.Merge writeOf(int... keys) {
        Command.Merge one = write();
        RowVersion version = one.rows().getFirst().versions().getFirst();
        return new Command.Merge(
                one.tag(),
                one.mutations(),
                IntStream.of(keys).mapToObj(each -> new VersionedRow(key(each), version)).toList());
    }

    @Test
    void aLargeMergeLeavesTheKeysOfOtherMutationsKnown() {
        var history = new MergedHistory(new DotSet());
        history.startCollecting();
        Command.Merge small = writeOf(1);
        history.merging(small, new DotSet());
        List<Dot> many =
                IntStream.range(0, 1_000).mapToObj(_ -> write().mutations().getFirst()).toList();
        List<VersionedRow> rows = writeOf(IntStream.range(0, 100).toArray()).rows();
        history.merging(new Command.Merge(small.tag(), many, rows), new DotSet());
        assertThat(history.keysOf(small.mutations().getFirst())).containsExactly(key(1));
    }

    private MergedRows caughtUpWith(MergedRows source) {
        var missed = source.mutations(source.held(), 1 << 20, 1_024);
        MergedRows replica = over(new RowCache(0));
        replica.merge(
                new Command.Merge(ShardFixtures.tag(1, 1, 1, 1), missed.complete(), missed.rows()));
        return replica;
    }

    @Test
    void aMutationIsPassedOnWithTheRowsThatALaterOneHasReplaced() {
        MergedRows source = over(new RowCache(0));
        source.merge(writeOf(1, 2));
        source.merge(writeOf(2));
        MergedRows replica = caughtUpWith(source);
        assertThat(replica.mutations(source.held(), 1 << 20, 1).rows())
                .extracting(VersionedRow::key)
                .containsExactly(key(1), key(2));
        assertThat(replica.mutations(source.held(), 1, 9).complete()).hasSize(2);
    }

    @Test
    void aFetchEndsAtTheFirstMutationWhoseRowsAreTooLarge() {
        MergedRows rows = over(new RowCache(0));
        int[] keys = IntStream.range(0, 8).toArray();
        rows.merge(writeOf(keys));
        rows.merge(writeOf(keys));
        var late = new HybridTime(99);
        var large =
                new RowVersion(
                        new Dot(ORIGIN, 99),
                        late,
                        new RequestId(new ClientId(1), 99),
                        late,
                        VectorClock.EMPTY,
                        Optional.of(Bytes.utf8("x".repeat(1 << 20))),
                        HybridTime.ZERO);
        for (int each : keys)
            rows.merge(
                    new Command.Merge(
                            ShardFixtures.tag(1, 1, 1, 1),
                            List.of(),
                            List.of(new VersionedRow(key(each), large))));
        assertThat(rows.mutations(rows.held(), 1, 9).forgotten().count()).isOne();
    }

    @Test
    void catchingUpDoesNotStoreAllKeysForEachMutation() {
        MergedRows source = over(new RowCache(0));
        for (int i = 0; i < 1_000; i++) source.merge(writeOf(i % 500));
        MergedRows replica = caughtUpWith(source);
        KvBatch batch = new KvBatch();
        replica.addTo(batch);
        assertThat(batch.changes().size()).as("the rows, and what is held").isEqualTo(501);
        assertThat(replica.held()).isEqualTo(source.held());
        assertThat(replica.mutations(source.held(), 1, 1_024).forgotten()).isEqualTo(source.held());
    }

    @Test
    void aPassLeavesOutCleanRows() {
        MergedRows rows = over(new RowCache(0));
        RowVersion lasting =
                Stream.generate(() -> write().rows().getFirst())
                        .filter(rows::isClean)
                        .findFirst()
                        .orElseThrow()
                        .versions()
                        .getFirst();
        for (int i = 0; i < 90; i++) store.rows.put(SECTION.concat(key(900 + i)), stored(lasting));
        collected(rows, HybridTime.ZERO);
        store.visited = 0;
        write(rows);
        collected(rows, HybridTime.ZERO);
        assertThat(store.visited).isLessThan(20);
    }

    /// A duplicate of the request may still arrive, and only the row knows its answer.
    @Test
    void aDeletedRegisterIsKeptUntilItsLastAnswerIsOldEnough() {
        MergedRows rows = over(new RowCache(0));
        HybridTime deleted = new HybridTime(1);
        HybridTime answered = new HybridTime(9);
        RowVersion version =
                new RowVersion(
                        new Dot(ORIGIN, ++writes),
                        answered,
                        new RequestId(new ClientId(1), 1),
                        deleted,
                        VectorClock.EMPTY,
                        Optional.empty(),
                        HybridTime.ZERO,
                        Bytes.utf8("answers"));
        KvBatch batch = new KvBatch();
        batch.put(SECTION.concat(key(1)), stored(version));
        store.write(batch);
        assertThat(collected(rows, answered.previous())).isZero();
        assertThat(collected(rows, answered)).isOne();
    }

    private static Bytes stored(RowVersion version) {
        WireWriter out = new WireWriter();
        VersionedRowCodec.INSTANCE.write(new VersionedRow(key(1), version), out);
        return out.bytes();
    }

    private int collected(MergedRows rows, HybridTime horizon) {
        KvBatch batch = new KvBatch();
        collect(rows, horizon, batch);
        return batch.changes().size();
    }

    private void collect(MergedRows rows, HybridTime horizon, KvBatch batch) {
        TreeMap<WriterIncarnation, Long> everywhere = new TreeMap<>();
        everywhere.put(ORIGIN, writes);
        new TombstoneGc(store, rows, new VectorClock(everywhere), Duration.ZERO)
                .runStep(horizon, 100, batch);
    }

    @Test
    void onlyManyMutationsAreForgottenAsARange() {
        MergedRows rows = over(new RowCache(0));
        while (writes < 1_200) write(rows);
        Bytes section = StoreKeys.section(SPACE, StoreKeys.MUTATIONS);
        VectorClock before = VectorClock.EMPTY;
        for (int forgotten : new int[] {3, 1_100}) {
            VectorClock after = before.with(new Dot(ORIGIN, forgotten));
            KvBatch batch = new KvBatch();
            rows.forget(before, after, batch);
            store.write(batch);
            before = after;

            int left = 0;
            try (var records = store.latest().scan(section, section.prefixEnd())) {
                while (records.next()) left++;
            }
            assertThat(left).isEqualTo(1_200 - forgotten);
            assertThat(batch.deletesRange()).isEqualTo(forgotten > 3);
        }
    }
}
