package io.capstan.kernel.cell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Query;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.QueryCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CellsTest {
    private static final Bytes KEY = CellKeys.head(1, Bytes.utf8("p"));

    private static Cell value(int column, String value, long timestamp) {
        return Cell.value(column, Bytes.EMPTY, Bytes.utf8(value), timestamp);
    }

    @Test
    void anOlderWriteLosesOneColumnAndStillSetsAnother() {
        Cells merged =
                Cells.of(value(1, "new", 2)).merge(Cells.of(value(1, "old", 1), value(2, "b", 1)));
        assertEquals(List.of(value(1, "new", 2), value(2, "b", 1)), merged.all());
    }

    @Test
    void atEqualTimestampsADeletionWinsThenAnExpiringValueThenTheGreaterOne() {
        Cell expiring = value(1, "a", 5).expiring(10, 100);
        Cell tombstone = Cell.tombstone(1, Bytes.EMPTY, 5);
        assertEquals(List.of(value(1, "z", 5)), Cells.of(value(1, "z", 5), value(1, "b", 5)).all());
        assertEquals(List.of(expiring), Cells.of(value(1, "z", 5), expiring).all());
        assertEquals(List.of(tombstone), Cells.of(expiring, tombstone).all());
        assertEquals(List.of(Cell.rowDeletion(5)), Cells.of(expiring, Cell.rowDeletion(5)).all());
    }

    @Test
    void anExpiredValueDoesNotUncoverAnOlderOne() {
        Cells row = Cells.of(value(1, "old", 1), value(1, "new", 2).expiring(10, 100));
        assertEquals(1, row.live(109).all().size());
        assertEquals(Cells.NONE, row.live(110));
    }

    @Test
    void rowsMergeToTheSameVersionsInEveryOrder() {
        Randomness random = new Randomness(1);
        for (int round = 0; round < 500; round++) {
            List<VersionedRow> writes = new ArrayList<>();
            for (int number = 1; number <= 6; number++)
                writes.add(write(number, randomCells(random)));
            VersionedRow inOrder = writes.stream().reduce(CellRows::merge).orElseThrow();
            List<VersionedRow> states = new ArrayList<>(writes);
            states.add(random.pick(writes));
            while (states.size() > 1)
                states.add(
                        CellRows.merge(
                                states.remove(random.below(states.size())),
                                states.remove(random.below(states.size()))));
            assertEquals(inOrder, states.get(0));
            assertEquals(
                    writes.stream().map(CellRows::cellsOf).reduce(Cells.NONE, Cells::merge),
                    CellRows.cellsOf(inOrder));
        }
    }

    private static VersionedRow write(int number, Cells cells) {
        HybridTime time = HybridTime.ofMillis(number);
        Dot dot = new Dot(new WriterIncarnation(new ReplicaId(1), 1), number);
        RowVersion header =
                new RowVersion(
                        dot,
                        time,
                        new RequestId(new ClientId(1), number),
                        time,
                        VectorClock.EMPTY,
                        Optional.empty(),
                        HybridTime.ZERO);
        return new VersionedRow(KEY, CellRows.withCells(header, cells));
    }

    private static Cells randomCells(Randomness random) {
        List<Cell> cells = new ArrayList<>();
        for (int i = random.below(3); i >= 0; i--) {
            int column = 1 + random.below(2);
            long timestamp = random.below(4);
            Bytes one = Bytes.utf8(random.pick(List.of("", "a", "b")));
            Bytes other = Bytes.utf8(random.pick(List.of("", "c", "d")));
            cells.add(
                    switch (random.below(8)) {
                        case 0 -> Cell.rowDeletion(timestamp);
                        case 1 -> Cell.columnDeletion(column, timestamp);
                        case 2 -> Cell.tombstone(column, one, timestamp);
                        case 3, 4 -> Cell.rangeDeletion(one, other, timestamp);
                        default ->
                                Cell.value(column, one, other, timestamp)
                                        .expiring(random.below(3), 100);
                    });
        }
        return Cells.of(cells);
    }

    @Test
    void theBytesStayTheSame() {
        Cells cells =
                Cells.of(
                        Cell.rangeDeletion(Bytes.utf8("a"), Bytes.utf8("b"), 1),
                        Cell.rowDeletion(1),
                        Cell.marker(3),
                        Cell.columnDeletion(1, 2),
                        Cell.value(1, Bytes.utf8("k"), Bytes.utf8("v"), 3).expiring(10, 100),
                        Cell.tombstone(2, Bytes.EMPTY, 3),
                        Cell.increment(3, -1, 3));
        assertEquals(
                "01071800016100000000000000010162010000130000000000000000030012010000000000000002003b01016b00000000000000030a6e01762402000000050308ffffffffffffffff",
                cells.encode().hex());
        assertEquals(cells, Cells.decodeUntrusted(cells.encode()));
        assertEquals("8000000000000001000170", KEY.hex());
        assertEquals("c20000000000000007", Increments.context(new ReplicaId(7)).hex());
        Query slice = new Query.Slice(KEY, Bytes.utf8("a"), Bytes.EMPTY, 5, true);
        WireWriter out = new WireWriter();
        QueryCodec.INSTANCE.write(slice, out);
        assertEquals("070b80000000000000010001700161000501", out.bytes().hex());
        assertEquals(slice, QueryCodec.INSTANCE.read(new WireReader(out.bytes())));
    }

    @Test
    void damagedBytesAreRefusedOrMergeLikeAnyOthers() {
        Randomness random = new Randomness(2);
        assertThrows(
                MalformedDataException.class, () -> Cells.decodeUntrusted(Cells.NONE.encode()));
        for (int round = 0; round < 3000; round++) {
            byte[] bytes = randomCells(random).encode().toArray();
            bytes[random.below(bytes.length)] = (byte) random.below(256);
            try {
                Cells read = Cells.decodeUntrusted(Bytes.wrap(bytes));
                assertEquals(read, Cells.of(read.all()));
            } catch (MalformedDataException refused) {
                assertEquals(MalformedDataException.class, refused.getClass());
            }
        }
    }

    @Test
    void partsMergeToTheWhole() {
        Cells cells =
                Cells.of(
                        value(1, "a".repeat(50), 1), value(2, "b".repeat(50), 2), value(3, "c", 3));
        assertEquals(2, cells.encodeInParts(100).size());
        assertEquals(
                cells,
                cells.encodeInParts(100).stream()
                        .map(Cells::decodeUntrusted)
                        .reduce(Cells.NONE, Cells::merge));
    }

    @Test
    void theContextsOfRoomKeepTheirBytes() {
        assertEquals("c700 c701", RowRoom.ASKING.hex() + " " + RowRoom.PROMISED.hex());
    }
}
