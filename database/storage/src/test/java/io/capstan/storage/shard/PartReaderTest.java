package io.capstan.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionResult.PartRead;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.RowProgramRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Parts beside pages, while rows are written and collected between a part's grant and its end.
class PartReaderTest {
    private static final int KEYS = 40;

    private record Granted(PartReader reader, RowsToRead.Part part, List<Row> allRows) {}

    private final MemoryStore store = new MemoryStore();
    private final RowCache cache = new RowCache(12_000);
    private final Randomness random = new Randomness(1);
    private final List<Granted> running = new ArrayList<>();
    private long horizon = 1;

    @ParameterizedTest
    @EnumSource(Partitioning.class)
    void aPartHasTheRowsAndTheHashOfThePageThatItCovers(Partitioning partitioning) {
        ShardStore shard = ShardFixtures.create(store, partitioning, cache);
        for (int step = 0; step < 3_000; step++) {
            int choice = random.below(20);
            if (choice < 5 || step < KEYS) write(shard);
            else if (choice == 5) collect(shard);
            else if (choice < 12) running.add(grant(shard, partitioning));
            else if (!running.isEmpty())
                check(running.remove(random.below(running.size())), partitioning);
        }
        assertThat(cache.bytes()).isBetween(1L, 12_000L);
    }

    @Test
    void aProgramFindsTheRowsOfItsPartnerInAnyOrderAndNoOthers() {
        ShardStore shard = ShardFixtures.create(store, Partitioning.RANGE, cache);
        for (int step = 0; step < 100; step++) write(shard);
        var time = new HybridTime(shard.appliedIndex() - 20);
        var all = new RowsToRead.Page(KeyRange.ALL, Bytes.EMPTY, KEYS);
        List<Row> stored = shard.readerAt(time).scan(all, Bytes.EMPTY).rows();
        var named = new KeyRange(Bytes.wrap(new byte[] {1}), Bytes.wrap(new byte[] {2}));
        var part =
                new RowsToRead.Part(
                        named, List.of(named), false, 1, 1, Bytes.ofLong(1), false, List.of(named));
        RowProgramRunner searches =
                (_, rows, _) -> {
                    assertThat(rows.next()).isTrue();
                    assertThat(rows.partner(KeyRange.ALL)).isNull();
                    RowProgramRunner.Partner partner = Objects.requireNonNull(rows.partner(named));
                    assertThatThrownBy(() -> partner.seek(named.until()))
                            .isInstanceOf(IllegalArgumentException.class);
                    for (int i = 0; i < 300; i++) {
                        Bytes prefix = random.chance(0.1) ? named.from() : anyKey();
                        List<Bytes> found = new ArrayList<>();
                        for (partner.seek(prefix); partner.next(); ) found.add(partner.value());
                        assertThat(found)
                                .isEqualTo(
                                        stored.stream()
                                                .filter(row -> row.key().startsWith(prefix))
                                                .map(Row::value)
                                                .toList());
                    }
                    return Optional.of(Bytes.ofLong(1));
                };

        PartReader reader = shard.rows().partReader(part, time);
        PartRead read = (PartRead) reader.run(searches, KEYS, () -> 0);
        reader.end();

        assertThat(read.isDeclined()).isFalse();
    }

    /// One row sometimes gets more versions than a scan walks over.
    private void write(ShardStore shard) {
        Bytes key = anyKey();
        for (int left = random.chance(0.05) ? 20 : 1; left > 0; left--) {
            long index = shard.appliedIndex() + 1;
            Expiry expiry =
                    random.chance(0.1) ? new Expiry.At(new HybridTime(index + 30)) : Expiry.NONE;
            Mutation write =
                    random.chance(0.3)
                            ? new Mutation.Delete(key)
                            : new Mutation.Put(key, Bytes.ofLong(index), Bytes.EMPTY, expiry);
            shard.apply(
                    index,
                    1,
                    new HybridTime(index),
                    new Command.EvaluatedWrite(
                            ShardFixtures.tag(1, index, index, 1 << 20), List.of(write)));
        }
        ShardFixtures.write(store, shard);
    }

    private Bytes anyKey() {
        return Bytes.wrap(new byte[] {1, 0, (byte) random.below(KEYS)});
    }

    private void collect(ShardStore shard) {
        horizon = Math.max(horizon, shard.appliedIndex() - 40);
        KvBatch batch = new KvBatch();
        shard.rows()
                .garbageCollector(VectorClock.EMPTY)
                .runStep(new HybridTime(horizon), 1_000, batch);
        store.write(batch);
    }

    private Granted grant(ShardStore shard, Partitioning partitioning) {
        var time = new HybridTime(random.between(horizon, shard.appliedIndex()));
        Bytes cut = partitioning.routingKey(anyKey());
        KeyRange range =
                random.pick(
                        List.of(
                                KeyRange.ALL,
                                new KeyRange(cut, Bytes.EMPTY),
                                new KeyRange(Bytes.EMPTY, cut)));
        var part =
                new RowsToRead.Part(
                        KeyRange.ALL,
                        List.of(range),
                        random.chance(0.3),
                        Integer.MAX_VALUE,
                        1 + random.below(KEYS),
                        Bytes.EMPTY,
                        true);
        var all = new RowsToRead.Page(KeyRange.ALL, Bytes.EMPTY, KEYS);
        var page = new RowsToRead.Page(KeyRange.ALL, cut, 1 + random.below(9));
        TransactionReader uncached =
                ShardStore.open(store, shard.shard(), shard.replica(), new RowCache(0))
                        .orElseThrow()
                        .readerAt(time);
        assertThat(shard.readerAt(time).scan(page, Bytes.EMPTY).rows())
                .isEqualTo(uncached.scan(page, Bytes.EMPTY).rows());
        return new Granted(
                shard.rows().partReader(part, time), part, uncached.scan(all, Bytes.EMPTY).rows());
    }

    private static void check(Granted granted, Partitioning partitioning) {
        PartRead read = (PartRead) granted.reader().run(RowProgramRunner.NONE, KEYS, () -> 0);
        granted.reader().end();
        List<Row> covered =
                granted.allRows().stream()
                        .filter(row -> read.page().covers(row.key(), partitioning))
                        .toList();
        assertThat(read.isDeclined()).isFalse();
        assertThat(granted.part().beginsIn(read.page().routingKeys())).isTrue();
        assertThat(read.rows()).isEqualTo(granted.part().backward() ? covered.reversed() : covered);
        assertThat(read.page().hash()).isEqualTo(TransactionReader.hashOf(covered));
    }
}
