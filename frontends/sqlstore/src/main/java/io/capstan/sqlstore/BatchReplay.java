package io.capstan.sqlstore;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.catalog.TableFence;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.shard.KeyRange;
import io.capstan.kernel.cell.RecordedWrites;
import io.capstan.placement.ShardRanges;
import io.capstan.serving.batch.BatchLog;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// The background task of a node that finds the batches which SQL's commits have left in the
/// [BatchLog].
public final class BatchReplay {
    /// The most shards that one round looks at. The next round goes on after them.
    private static final int MAX_SHARDS = 128;

    /// A shard with more records, deleted ones included, is read again to its end.
    private static final int PROBED_RECORDS = 256;

    /// A shard that does not answer must not hold up the others.
    private static final Duration DEADLINE = Duration.ofSeconds(2);

    /// The records in one shard.
    private record Place(Table home, Bytes prefix) {}

    private final CapstanClient client;
    private final Keyspaces keyspaces;
    private final Deque<Place> unvisited = new ArrayDeque<>();
    private volatile boolean stopped;

    public BatchReplay(CapstanClient client, Keyspaces keyspaces) {
        this.client = client;
        this.keyspaces = keyspaces;
    }

    /// Returns after [#stop].
    public void maintain() {
        while (!stopped) {
            client.runtime().sleep(BatchLog.INTERVAL);
            if (!stopped) attempt(this::round);
        }
    }

    public void stop() {
        stopped = true;
    }

    private boolean attempt(Runnable step) {
        try {
            keyspaces.run(step);
            return true;
        } catch (KvException _) {
            return false;
        }
    }

    private void round() {
        if (unvisited.isEmpty())
            unvisited.addAll(places(client.catalog(ReadOptions.at(Consistency.EVENTUAL)).tables()));
        Map<Place, CompletionStage<CapstanClient.Page>> probes = new LinkedHashMap<>();
        while (probes.size() < MAX_SHARDS && !unvisited.isEmpty()) {
            Place place = unvisited.remove();
            probes.put(
                    place,
                    reader(place, false)
                            .pageAsync(
                                    place.prefix,
                                    place.prefix.prefixEnd(),
                                    1,
                                    Bytes.EMPTY,
                                    options(place, false).withDeadline(DEADLINE)));
        }
        probes.forEach((place, probe) ->
                attempt(() -> {
                    CapstanClient.Page first = StepWaiter.join(probe);
                    if (!first.rows().isEmpty() || !first.more().isEmpty()) replay(place, false);
                }));
    }

    /// Returns whether all batches that the database had are written.
    boolean completeAll(String main) {
        List<TableEntry> all = client.tables();
        keyspaces.forgetUnlessIn(all);
        return places(
                        all.stream()
                                .filter(table -> Keyspaces.mainOf(table.name()).equals(main))
                                .toList())
                .stream()
                .allMatch(place -> replay(place, true));
    }

    /// Replays the batches that are stored in the table or have rows for it. Returns whether no
    /// replica had any.
    boolean findsNoneOf(TableId table, String main) {
        List<TableEntry> all = client.tables();
        keyspaces.forgetUnlessIn(all);
        boolean[] isEmpty = {true};
        for (Place place :
                withRecords(
                        places(
                                all.stream()
                                        .filter(each -> Keyspaces.mainOf(each.name()).equals(main))
                                        .toList())))
            replay(
                    place,
                    true,
                    record -> {
                        boolean concernsTable =
                                place.home.id().equals(table)
                                        || tablesOf(record).anyMatch(table::equals);
                        isEmpty[0] &= !concernsTable;
                        return concernsTable;
                    });
        return isEmpty[0];
    }

    /// Asks the shards side by side, because a table's writers are waiting.
    private static List<Place> withRecords(List<Place> places) {
        List<Place> found = new ArrayList<>();
        for (List<Place> some :
                places.stream().gather(Gatherers.windowFixed(MAX_SHARDS)).toList()) {
            var pages =
                    some.stream()
                            .map(place ->
                                    reader(place, true)
                                            .pageAsync(
                                                    place.prefix,
                                                    place.prefix.prefixEnd(),
                                                    PROBED_RECORDS,
                                                    Bytes.EMPTY,
                                                    options(place, true).withDeadline(DEADLINE)))
                            .toList()
                            .iterator();
            for (Place place : some) {
                CapstanClient.Page page = StepWaiter.join(pages.next());
                if (!page.more().isEmpty()
                        || page.rows().stream()
                                .anyMatch(row -> CellBatches.recordIn(place.home, row).isPresent()))
                    found.add(place);
            }
        }
        return found;
    }

    private static Stream<TableId> tablesOf(RecordedWrites record) {
        return record.parts().stream().map(CellBatches::tableOf);
    }

    private List<Place> places(List<TableEntry> tables) {
        List<Place> places = new ArrayList<>();
        Set<String> databases = new TreeSet<>();
        for (TableEntry table : tables) {
            String main = Keyspaces.mainOf(table.name());
            if (!Keyspace.of(table.name(), table.policy()).hasCells()
                    || tables.stream().noneMatch(other -> other.name().equals(main))) continue;
            if (new KnownFences(client).stageOf(Stream.of(table.id())) == TableFence.Stage.REPLACED)
                continue;
            if (databases.add(main))
                places.add(new Place(keyspaces.table(main), StorageKeys.BATCHES));
            for (KeyRange shard : ShardRanges.of(table.policy()))
                places.add(
                        new Place(
                                keyspaces.table(table.name()), CellLayout.batchLog(shard.from())));
        }
        return places;
    }

    private static Table reader(Place place, boolean wantsAll) {
        return CellBatches.isBesideRows(place.home)
                ? place.home.withReplicas(wantsAll ? ReplicaCount.ALL : ReplicaCount.ONE)
                : place.home;
    }

    private static ReadOptions options(Place place, boolean wantsAll) {
        return ReadOptions.at(
                wantsAll && !CellBatches.isBesideRows(place.home)
                        ? Consistency.LINEARIZABLE
                        : CellBatches.weakestLevel(place.home));
    }

    private boolean replay(Place place, boolean wantsAll) {
        return replay(
                place,
                wantsAll,
                record -> wantsAll || BatchLog.isAbandoned(record, client.runtime().wallMillis()));
    }

    /// A batch for a converted table was either complete before the switch, or has written nothing.
    private boolean replay(Place place, boolean wantsAll, Predicate<RecordedWrites> isDue) {
        var log = new BatchLog<>(new CellBatches(client, keyspaces, wantsAll));
        boolean[] isEmpty = {true};
        reader(place, wantsAll)
                .scan(
                        place.prefix,
                        place.prefix.prefixEnd(),
                        options(place, wantsAll),
                        row -> {
                            RecordedWrites record =
                                    CellBatches.recordIn(place.home, row).orElse(null);
                            if (record == null || !isDue.test(record)) return;
                            var entry =
                                    new CellBatches.Entry(
                                            place.home, List.of(row.key()), row.value());
                            TableFence.Stage fence =
                                    new KnownFences(client).stageOf(tablesOf(record));
                            if (fence == TableFence.Stage.REPLACED)
                                new CellBatches(client, keyspaces, wantsAll).delete(entry);
                            else if (fence.includes(TableFence.Stage.NO_WRITES)
                                    || !attempt(() ->
                                            log.replay(entry, record)
                                                    .whenDone(
                                                            isWritten -> isEmpty[0] &= isWritten)))
                                isEmpty[0] = false;
                        });
        return isEmpty[0];
    }
}
