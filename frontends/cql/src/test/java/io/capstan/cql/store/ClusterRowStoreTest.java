package io.capstan.cql.store;

import static io.capstan.cql.store.Stores.all;
import static io.capstan.cql.store.Stores.partition;
import static io.capstan.cql.store.Stores.set;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.capstan.client.RequestFailure;
import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Mutation;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.CellKeys;
import io.capstan.kernel.cell.Cells;
import io.capstan.node.control.job.LeasedKind;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.cluster.BackgroundJob;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ClusterRowStoreTest {
    private static final Bytes P = Bytes.utf8("p");
    private static final StoredIndex INDEX =
            new StoredIndex("cql.k.i", (_, _, cell) -> cell.column() == 1 ? cell.value() : null);

    private final Stores stores = new Stores(3);

    @Test
    void tokensAndStoredWritesAreAsBefore() {
        assertEquals(-4069959284402364209L, Murmur3.token(new WireWriter().i32(1).bytes()));
        var write =
                new RowWrite.Stored(
                        7,
                        List.of(
                                new RowWrite(
                                        "t",
                                        RowWrite.Role.INDEX_ENTRIES,
                                        List.of(new Mutation.Put(P, P)))));
        assertEquals("010000000000000007010174010101700170", write.encode().hex());
        assertEquals(write, RowWrite.Stored.decode(write.encode()));
        assertEquals("cql-paxos.687dbc70630a4ce6", CellTables.registersOf("t"));
    }

    @Test
    void bothSidesOfAPartitionWriteAtOneAndMergeByCell() {
        StoredTable table = stores.create("cql.k.t", false);
        stores.isolate(3);
        stores.write(
                3,
                Level.ONE,
                set(table, "p", "", 1, "old", 1),
                set(table, "p", "", 2, "minority", 1));
        stores.write(1, Level.QUORUM, set(table, "p", "", 1, "new", 2));
        assertEquals(
                new StoreOutcome.Unavailable(Level.QUORUM, 2, 1),
                stores.tryWrite(3, Level.QUORUM, set(table, "p", "", 3, "never", 3)));
        stores.heal();
        for (int place = 1; place <= 3; place++)
            assertEquals(
                    List.of("p/ 1=new 2=minority"),
                    stores.read(place, Level.ONE, partition(table, "p")));
    }

    @Test
    void readsInAnyOrderAndFromAnyPlaceShowWhatAModelHolds() {
        StoredTable table = stores.create("cql.k.t", true, INDEX);
        Randomness random = new Randomness(1);
        SortedMap<Bytes, Cells> model = new TreeMap<>();
        for (int i = 0; i < 300; i++) {
            PartitionUpdate update = randomUpdate(table, random, i / 4 + random.below(10));
            update.rows()
                    .forEach((clustering, cells) ->
                            model.merge(
                                    RowWrite.headOf(update.partitionKey()).concat(clustering),
                                    Cells.of(cells),
                                    Cells::merge));
            stores.write(1 + random.below(3), Level.QUORUM, update);
            if (i % 10 != 9) continue;
            List<String> expected = lines(model);
            assertEquals(
                    expected,
                    pageThrough(after ->
                            new RowQuery.Tokens(table, Long.MIN_VALUE, Long.MAX_VALUE, after)));
            assertEquals(
                    expected.stream().filter(line -> line.contains("1=x")).toList(),
                    pageThrough(after ->
                            new RowQuery.Indexed(
                                    new RowQuery.Tokens(
                                            table, Long.MIN_VALUE, Long.MAX_VALUE, after),
                                    INDEX,
                                    Bytes.utf8("x"))));
            List<Slice> slices =
                    List.of(
                            Slice.of(Bytes.utf8("a")),
                            new Slice(Bytes.utf8("c"), Bytes.utf8("f")),
                            new Slice(Bytes.utf8("g"), Bytes.EMPTY));
            assertEquals(
                    expected.stream()
                            .filter(line -> line.matches("p0/[^bf].*"))
                            .toList()
                            .reversed(),
                    stores
                            .read(
                                    2,
                                    Level.QUORUM,
                                    new RowQuery.Partition(
                                            table, Bytes.utf8("p0"), slices, true, null))
                            .stream()
                            .filter(line -> line.contains("/"))
                            .toList());
        }
    }

    private static PartitionUpdate randomUpdate(
            StoredTable table, Randomness random, long timestamp) {
        PartitionUpdate update = new PartitionUpdate(table, Bytes.utf8("p" + random.below(4)));
        Supplier<Bytes> clustering = () -> Bytes.utf8(Character.toString('a' + random.below(9)));
        Bytes value = Bytes.utf8(random.pick(List.of("x", "y")));
        return switch (random.below(20)) {
            case 0 -> update.deletePartition(timestamp - 5);
            case 1, 2 ->
                    update.deleteRows(new Slice(clustering.get(), clustering.get()), timestamp);
            case 3, 4 -> update.deleteRows(Slice.of(clustering.get()), timestamp);
            case 5 -> update.add(Bytes.EMPTY, Cell.value(3, Bytes.EMPTY, value, timestamp));
            default ->
                    update.add(
                            clustering.get(),
                            Cell.value(1 + random.below(2), Bytes.EMPTY, value, timestamp));
        };
    }

    private static List<String> lines(SortedMap<Bytes, Cells> model) {
        List<String> lines = new ArrayList<>();
        for (Bytes head : model.keySet().stream().map(CellKeys::headOf).distinct().toList()) {
            Cells headCells = model.getOrDefault(head, Cells.NONE);
            LiveRow statics = new LiveRow(Bytes.EMPTY, headCells.live(0));
            int before = lines.size();
            model.subMap(head, head.prefixEnd())
                    .forEach((key, cells) -> {
                        Bytes clustering = CellKeys.clusteringOf(key);
                        Cells live = cells.after(headCells.deletionOfRow(clustering)).live(0);
                        if (!clustering.isEmpty() && !live.isEmpty())
                            lines.add(
                                    Stores.line(
                                            CellKeys.partitionKeyOf(key),
                                            statics,
                                            new LiveRow(clustering, live)));
                    });
            if (lines.size() == before && !statics.isEmpty())
                lines.add(Stores.line(CellKeys.partitionKeyOf(head), statics, null));
        }
        return lines;
    }

    /// Three rows at a time.
    private List<String> pageThrough(Function<RowQuery.@Nullable Position, RowQuery> query) {
        List<String> lines = new ArrayList<>();
        List<RowQuery.Position> places = new ArrayList<>();
        RowVisitor visitor =
                (key, statics, row) -> {
                    lines.add(Stores.line(key, statics, row));
                    places.add(new RowQuery.Position(key, row == null ? null : row.clustering()));
                    return lines.size() % 3 == 0 ? RowVisitor.Next.STOP : RowVisitor.Next.ROW;
                };
        for (int wanted = 0; lines.size() == wanted; wanted += 3)
            assertEquals(
                    StoreOutcome.DONE,
                    stores.await(
                            stores.at(1)
                                    .read(
                                            query.apply(places.isEmpty() ? null : places.getLast()),
                                            Level.QUORUM,
                                            1,
                                            visitor)));
        return lines;
    }

    @Test
    void anIndexIsBuiltOnAFilledTable() {
        StoredTable table = stores.create("cql.k.t", true);
        stores.write(
                1, Level.ONE, set(table, "p", "a", 1, "x", 1), set(table, "q", "a", 1, "y", 1));
        stores.create(INDEX.name(), true);
        var job =
                new BackgroundJob(
                        stores.cluster.gateways().node(2).loop(),
                        stores.cluster.world().node(2).host().jobLeases(),
                        LeasedKind.INDEX,
                        "build",
                        Duration.ZERO);
        assertEquals(StoreOutcome.DONE, stores.await(stores.at(2).buildIndex(table, INDEX, job)));
        assertEquals(
                List.of("p/a 1=x"),
                stores.read(
                        3, Level.ONE, new RowQuery.Indexed(all(table), INDEX, Bytes.utf8("x"))));
    }

    @Test
    void registersOutlastARestoreOfTheirTableButNotItsEnd() {
        StoredTable table = stores.create("cql.k.t", false);
        RowStore.Decision write = (_, _, timestamp) -> set(table, "p", "", 1, "v", timestamp);
        stores.await(stores.at(1).compareAndSet(partition(table, "p"), 1, write, Level.ONE));
        GatewayNode node = stores.cluster.gateways().node(1);
        stores.cluster.await(
                RequestFailure.outcomeOf(
                        node.cluster().administer(new AdminOperation.DropTable(table.name()))));
        stores.cluster.runFor(Replay.REGISTER_INTERVAL);
        assertEquals(1, node.view().tables(CellTables.REGISTERS_PREFIX).size());
        stores.cluster.runFor(Replay.REGISTER_INTERVAL);
        assertEquals(List.of(), node.view().tables(CellTables.REGISTERS_PREFIX));
    }

    @Test
    void conditionalWritesOfAllGatewaysFollowEachOther() {
        StoredTable table = stores.create("cql.k.t", true);
        List<StoreOutcome> outcomes = new ArrayList<>();
        RowStore.Decision append =
                (_, rows, timestamp) ->
                        set(
                                table,
                                "p",
                                "a",
                                1,
                                (rows.isEmpty()
                                                ? ""
                                                : rows.getFirst()
                                                        .cells()
                                                        .all()
                                                        .getFirst()
                                                        .value()
                                                        .utf8())
                                        + "x",
                                timestamp);
        for (int i = 0; i < 30; i++)
            StoreFailure.outcomeOf(
                            stores.at(1 + i % 3)
                                    .compareAndSet(partition(table, "p"), 1, append, Level.ONE))
                    .whenDone(outcomes::add);
        stores.cluster.runUntil(() -> outcomes.size() == 30);
        assertEquals(Collections.nCopies(30, StoreOutcome.DONE), outcomes);
        assertEquals(
                List.of("p/a 1=" + "x".repeat(30)),
                stores.read(2, Level.SERIAL, partition(table, "p")));
    }

    @Test
    void concurrentIncrementsAllCount() {
        StoredTable table = stores.create("cql.k.t", false);
        List<StoreOutcome> outcomes = new ArrayList<>();
        for (int i = 0; i < 30; i++)
            StoreFailure.outcomeOf(
                            stores.at(1 + i % 3)
                                    .write(
                                            List.of(
                                                    new PartitionUpdate(table, P)
                                                            .add(
                                                                    Bytes.EMPTY,
                                                                    Cell.increment(1, 2, 5))),
                                            false,
                                            Level.ALL))
                    .whenDone(outcomes::add);
        stores.cluster.runUntil(() -> outcomes.size() == 30);
        assertEquals(Collections.nCopies(30, StoreOutcome.DONE), outcomes);
        assertEquals(
                OptionalLong.of(60),
                new LiveRow(
                                Bytes.EMPTY,
                                Cells.decode(stores.stored(2, table.name()).getFirst().value()))
                        .counter(1));
    }

    @Test
    void aRowStopsGrowingAtItsLimitAndCanStillShrink() {
        StoredTable table = stores.create("cql.k.t", false);
        String large = "x".repeat(900_000);
        stores.write(1, Level.ALL, set(table, "p", "", 1, large, 1));
        stores.write(1, Level.ALL, set(table, "p", "", 2, large, 1));
        assertInstanceOf(
                StoreOutcome.Invalid.class,
                stores.tryWrite(1, Level.ALL, set(table, "p", "", 3, large, 1)));
        stores.write(1, Level.ALL, set(table, "p", "", 2, large.substring(1), 2));
    }

    @Test
    void deletedAndExpiredCellsGoOnlyOnceEveryReplicaKnows() {
        Map<String, String> options =
                new TreeMap<>(
                        Map.of(
                                "replication",
                                "quorum",
                                "conflict",
                                "cells",
                                "partitioning",
                                "prefix",
                                "shards",
                                "1",
                                "version_age",
                                "10s"));
        stores.cluster.await(stores.cluster.gateways().node(1).cluster().ensureTable("t", options));
        StoredTable table = new StoredTable("t", true, List.of());
        long now = stores.cluster.gateways().node(1).loop().wallMillis() / 1000;
        stores.write(
                1,
                Level.ALL,
                set(table, "p", "a", 1, "gone", 1)
                        .add(Bytes.utf8("b"), Cell.marker(3))
                        .add(Bytes.utf8("b"), Cell.value(1, Bytes.EMPTY, P, 1))
                        .add(Bytes.utf8("c"), Cell.marker(3).expiring(20, now)));
        stores.isolate(3);
        stores.write(1, Level.QUORUM, new PartitionUpdate(table, P).deletePartition(2));
        stores.cluster.runFor(Duration.ofSeconds(60));
        assertEquals(2, Cells.decode(stores.stored(1, "t").getFirst().value()).all().size());
        stores.heal();
        stores.cluster.runFor(Duration.ofSeconds(60));
        for (int place = 1; place <= 3; place++)
            assertEquals(
                    List.of(Cells.of(Cell.marker(3))),
                    stores.stored(place, "t").stream()
                            .map(row -> Cells.decode(row.value()))
                            .toList());
    }
}
