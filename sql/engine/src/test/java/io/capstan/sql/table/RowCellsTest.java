package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.Mutation;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import io.capstan.kernel.cell.Debit;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.cell.CellWriter;
import io.capstan.sql.cell.CounterBound;
import io.capstan.sql.cell.Intent;
import io.capstan.sql.cell.ReferenceNotes;
import io.capstan.sql.cell.Regrant;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.cell.RowConflicts;
import io.capstan.sql.cell.RowEdit;
import io.capstan.sql.cell.Shares;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.CatalogCodec;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvOwners;
import io.capstan.sql.store.Slots;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.time.DateTimes;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The stored form of an available table.
class RowCellsTest {
    private static final Path GOLDEN =
            Path.of("../../sql/engine/src/test/resources/io/capstan/sql/table/cells-14.txt");

    private static IndexDefinition index(
            int oid, IndexDefinition.Kind kind, int storageId, int column) {
        return new IndexDefinition(
                oid,
                "i" + oid,
                kind,
                0,
                storageId,
                List.of(IndexDefinition.Part.ascending(column)),
                null,
                true);
    }

    private final TableDefinition table =
            TableDefinition.empty(
                            1,
                            2,
                            "t",
                            new TableStorage(
                                    Keyspace.ofCells("sql.d.table_1", false),
                                    7,
                                    List.of("counters=n", "sets=s")))
                    .withColumns(
                            List.of(
                                    TableColumn.of(1, "id", SqlType.INT4),
                                    TableColumn.of(2, "a", SqlType.TEXT),
                                    TableColumn.of(3, "n", SqlType.INT8),
                                    TableColumn.of(4, "s", SqlType.INT4.array())))
                    .with(index(3, IndexDefinition.Kind.PRIMARY_KEY, 0, 1))
                    .with(
                            index(4, IndexDefinition.Kind.PLAIN, 8, 2)
                                    .with(IndexDefinition.State.FILLING));
    private final ColumnRowFormat format = new ColumnRowFormat(table);
    private final RowCells cells = new RowCells(table.without(4));
    private final Slots slots =
            new Slots() {
                private final Set<Long> tickets = new TreeSet<>();
                private long number;

                @Override
                public Bytes newSlot() {
                    return Slots.tagOf("n1").concat(Bytes.ofLong(++number).slice(5, 8));
                }

                @Override
                public void keepTicket(long ticket) {
                    tickets.add(ticket);
                }

                @Override
                public boolean takeTicket(long ticket) {
                    return tickets.remove(ticket);
                }
            };
    private long nanos;

    /// The row after a write of column `a`; null deletes it.
    private Cells write(Cells seen, @Nullable String value, Intent... intents) {
        RowEdit edit =
                new RowEdit(format.key(new Object[] {1L}), seen, null, cells.row(seen), List.of())
                        .with(
                                value == null
                                        ? null
                                        : format.value(
                                                new Object[] {1L, value, 0L, ArrayValue.EMPTY}),
                                List.of(intents));
        nanos += 1_000_000;
        return seen.merge(cells.write(edit, new CellWriter(nanos, 0, slots)).orElseThrow().cells());
    }

    @Test
    void aBusyRowDoesNotGrow() {
        Cells row = Cells.NONE;
        for (int i = 0; i < 100; i++)
            row =
                    write(
                            write(
                                    write(row, "x", Intent.ofRow(Intent.Kind.INSERTS_IF_ABSENT)),
                                    "y"),
                            null);
        assertThat(row.all()).hasSize(4).noneMatch(cell -> cell.kind() == Cell.Kind.VALUE);
    }

    @Test
    void conditionalInsertsOfOneLargeValueStoreItOnce() {
        Cells row = Cells.NONE;
        for (int i = 0; i < 5; i++)
            row =
                    row.merge(
                            write(
                                    Cells.NONE,
                                    "x".repeat(100_000),
                                    Intent.ofRow(Intent.Kind.INSERTS_IF_ABSENT)));
        assertThat(row.encode().length()).isBetween(100_000, 101_000);
    }

    @Test
    void aRecordEndsAfterAWeek() {
        Cells row = write(Cells.NONE, "x").merge(write(Cells.NONE, "y"));
        Cells swept = row.merge(new RowConflicts(cells, row, 0).sweep());
        assertThat(cells.row(swept)).isEqualTo(cells.row(row));
        assertThat(new RowConflicts(cells, swept, 6 * DateTimes.DAY_MICROS).all()).hasSize(1);
        assertThat(new RowConflicts(cells, swept, 7 * DateTimes.DAY_MICROS).all()).isEmpty();
    }

    @Test
    void slotsAndRecordsAreTheGoldenBytes() throws IOException {
        Cells inserted =
                write(Cells.NONE, "x", Intent.ofRow(Intent.Kind.INSERTS_IF_ABSENT))
                        .merge(write(Cells.NONE, "y"))
                        .merge(write(Cells.NONE, "z"));
        Cells counted =
                inserted.merge(Cells.of(Cell.value(3, Bytes.ofLong(1), Bytes.ofLong(10), nanos)));
        Cells row = write(counted, "last", Intent.of(Intent.Kind.ASSIGNS, 3));
        assertThat(Files.readAllLines(GOLDEN.resolveSibling("cells-15.txt")))
                .containsExactly(row.encode().hex());
    }

    @Test
    void sharesAreTheGoldenBytes() throws IOException {
        var check = new CheckConstraint(5, "c", new StoredExpression("n >= 0", List.of(3)), true);
        CounterBound bound = CounterBound.of(table, check).orElseThrow();
        Bytes owner = Bytes.wrap(new byte[Debit.ACCOUNT_BYTES]);
        Bytes reservation =
                Shares.reservationOf(
                        owner, new KvOwners.Members(new TreeMap<>(), Bytes.EMPTY, List.of(owner)));
        var shares = new Shares(bound, write(Cells.NONE, "x"));
        Cells grants =
                new Regrant(shares, List.of(new KvOwners.Owner(owner, "n1", new ReplicaId(1))))
                        .cells(BigInteger.TEN, Bytes.EMPTY);
        Cells bookings =
                Cells.of(
                        shares.added(BigInteger.ONE),
                        shares.sold(BigInteger.TWO),
                        shares.debit(owner, reservation, BigInteger.TWO));
        assertThat(Files.readAllLines(GOLDEN.resolveSibling("shares-15.txt")))
                .containsExactly(
                        grants.encode().hex(),
                        bookings.encode().hex(),
                        StorageKeys.orderedRow(Bytes.ofLong(1)).hex());
    }

    @Test
    void theNotesOfAMoveAndATyingIndexAreTheGoldenBytes() throws IOException {
        var key =
                new ForeignKey(
                        5,
                        "k",
                        List.of(2),
                        6,
                        7,
                        List.of(1),
                        ForeignKey.Action.NO_ACTION,
                        ForeignKey.Action.CASCADE,
                        false,
                        ForeignKey.Timing.NOT_DEFERRABLE,
                        true);
        var child =
                new RowCells(
                        table.with(key).with(index(9, IndexDefinition.Kind.REFERENCING, 9, 2)));
        var move =
                new RowEdit(
                        format.key(new Object[] {1L}),
                        write(Cells.NONE, "old"),
                        null,
                        format.value(new Object[] {1L, "new", 0L, ArrayValue.EMPTY}),
                        List.of());
        Cells notes =
                new ReferenceNotes(child, key)
                        .goingWith(move, Cells.of(Cell.marker(2 * nanos)), 77);
        TableDefinition tying =
                table.with(index(4, IndexDefinition.Kind.PLAIN, 8, 2).tyingColumns(true));
        assertThat(Files.readAllLines(GOLDEN.resolveSibling("references-16.txt")))
                .containsExactly(notes.encode().hex(), CatalogCodec.encode(tying).hex());
    }

    @Test
    void itsDefinitionRowsAndEntriesAreTheGoldenBytes() throws IOException {
        Bytes row = format.value(new Object[] {1L, "x", 5L, ArrayValue.of(List.of(2L, 3L))});
        List<Mutation.Put> stored =
                new RowCells(table)
                        .replacing(
                                format.key(new Object[] {1L}),
                                row,
                                9,
                                () -> {
                                    throw new AssertionError("no shares");
                                });

        List<String> lines =
                new ArrayList<>(
                        List.of(
                                CatalogCodec.encode(table).hex(),
                                CellLayout.batchLog(Bytes.EMPTY).hex(),
                                CellLayout.oldestVersion(Bytes.EMPTY).hex()));
        stored.forEach(put -> lines.add(put.key().hex() + " " + put.value().hex()));
        assertThat(lines).containsExactlyElementsOf(Files.readAllLines(GOLDEN));
        assertThat(new RowCells(table).row(Cells.decode(stored.getFirst().value()))).isEqualTo(row);
    }
}
