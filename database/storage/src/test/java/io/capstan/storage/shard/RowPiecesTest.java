package io.capstan.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.request.Query;
import io.capstan.core.request.RequestTag;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.CellKeys;
import io.capstan.kernel.cell.CellRows;
import io.capstan.kernel.cell.Cells;
import io.capstan.kernel.cell.RowWeight;
import io.capstan.kernel.log.FetchRequest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Large rows of cells, which get small writes.
class RowPiecesTest {
    private static final Bytes KEY = CellKeys.head(1, Bytes.utf8("p"));
    private static final WriterIncarnation WRITER = new WriterIncarnation(new ReplicaId(1), 1);

    private final MemoryStore store = new MemoryStore();
    private final ShardStore shard = ShardFixtures.create(store, Partitioning.RANGE);

    RowPiecesTest() {
        shard.useConflictRule(ConflictRule.CELLS);
        shard.rows().useCellRowLimit(2 << 20);
    }

    private VersionedRow apply(Cell cell) {
        return apply(KEY, cell);
    }

    private VersionedRow apply(Bytes key, Cell cell) {
        long index = shard.appliedIndex() + 1;
        var time = new HybridTime(index);
        var dot = new Dot(WRITER, index);
        RequestTag tag = ShardFixtures.tag(1, index, index, index);
        var header =
                new RowVersion(
                        dot,
                        time,
                        tag.id(),
                        time,
                        VectorClock.EMPTY,
                        Optional.empty(),
                        HybridTime.ZERO);
        var row = new VersionedRow(key, CellRows.withCells(header, Cells.of(cell)));
        shard.apply(index, 1, time, new Command.Merge(tag, List.of(dot), List.of(row)));
        return row;
    }

    private static Cell member(long number) {
        return Cell.value(1, Bytes.ofLong(number), Bytes.EMPTY, number);
    }

    private long storedPieces() {
        return store.rows.keySet().stream()
                .filter(key -> key.at(StoreKeys.SPACE) == StoreKeys.PIECES)
                .count();
    }

    @Test
    void aScanFindsARowThatAPieceHasRevivedAmongDeletedOnes() {
        for (int i = 1; i <= 200; i++) {
            apply(CellKeys.head(0, Bytes.ofLong(i)), Cell.rowDeletion(i));
            apply(Cell.tombstone(1, Bytes.ofLong(i), i));
        }
        ShardFixtures.write(store, shard);
        var all = new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, 999, Bytes.EMPTY);
        var live = new FetchRequest.LiveRows(all, 0, new HybridTime(999), List.of());
        assertThat(shard.rows().liveRows(live).rows()).isEmpty();
        apply(member(500));
        ShardFixtures.write(store, shard);
        assertThat(storedPieces()).isPositive();
        assertThat(shard.rows().liveRows(live).rows()).hasSize(1);
    }

    @Test
    void aWriteMovesFewBytesHoweverManyCameBefore() {
        for (int i = 1; i <= 4_000; i++) {
            if (i == 3_000) store.movedBytes = 0;
            shard.rows().weights(List.of(KEY));
            apply(i % 2 == 0 ? member(i) : Cell.rangeDeletion(Bytes.ofLong(i), Bytes.EMPTY, i));
            ShardFixtures.write(store, shard);
        }
        assertThat(store.movedBytes / 1_000).isLessThan(4_096);
        assertThat(shard.rows().merged().row(KEY).orElseThrow().versions()).hasSize(4_000);
    }

    @Test
    void readersSeeTheMergedRowAndItsWeightIsNeverTooLow() {
        shard.rows().useCellRowLimit(0);
        var random = new Randomness(1);
        VersionedRow expected = apply(member(0));
        for (int i = 1; i < 1_000; i++) {
            if (!shard.hasPending() && random.chance(0.1)) {
                ShardFixtures.collect(store, shard, VectorClock.EMPTY, HybridTime.ZERO);
                assertThat(storedPieces()).isZero();
            }
            Bytes element = Bytes.ofLong(random.below(20));
            int timestamp = i - random.below(30);
            Cell cell =
                    switch (random.below(40)) {
                        case 0 -> Cell.rowDeletion(timestamp);
                        case 1 -> Cell.columnDeletion(1, timestamp);
                        case 2, 3, 4 -> Cell.tombstone(1, element, timestamp);
                        default -> Cell.value(1, element, Bytes.ofLong(i), timestamp);
                    };
            expected = CellRows.merge(expected, apply(cell));
            if (random.chance(0.5)) ShardFixtures.write(store, shard);
            assertThat(shard.rows().merged().row(KEY)).contains(expected);
            assertThat(
                            shard.rows()
                                    .versions(
                                            new Query.Scan(
                                                    Bytes.EMPTY, Bytes.EMPTY, 9, Bytes.EMPTY))
                                    .rows())
                    .containsExactly(expected);
            assertThat(shard.rows().merged().weight(KEY).allBytes())
                    .isGreaterThanOrEqualTo(expected.weight());
        }
    }

    @Test
    void piecesWaitForTheirClusterVersion() {
        for (int i = 1; i <= 200; i++) {
            apply(member(i));
            ShardFixtures.write(store, shard, () -> 13);
        }
        assertThat(storedPieces()).isZero();
    }

    @Test
    void aSummaryKeepsItsBytes() {
        assertThat(new RowPieces.Summary(3, 300, new RowWeight(5, 4)).encode().toArray())
                .asHexString()
                .isEqualTo("0003AC020504");
    }
}
