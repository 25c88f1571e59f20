package io.capstan.backup.job;

import io.capstan.backup.cluster.BlockExpiry;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.cluster.SqlDatabase;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.store.BackupLocation;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.program.HistoryEpoch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Shares the large tables of a [RestoreJob] among the nodes that can read its files. A node gets a
/// slice as a series of [RestoreTask]s; after a failure, any node continues from the last answer.
///
/// Invariants
/// 1. Each key lies in a slice that is open or taken, or a task has answered for it.
/// 2. No block of a task takes effect after [#awaitLateBlocks]. A task may still run although its
///    call has failed, or although a repetition of it has answered.
final class SharedRestore {
    private static final int TASKS_PER_NODE = 2;

    /// The threads of the command. Further nodes get no tasks.
    private static final int MAX_TASKS = 128;

    /// The command reads one file of each slice for its bound, and each task may read all again.
    private static final int FILES_PER_SLICE = 8;

    /// Each task reads the later layers from their start. With more, the command does all.
    private static final int MAX_LATER_FILES = 4;

    /// After so many failed tasks in a row, a node gets no further one of this table.
    private static final int MAX_FAILURES = 3;

    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

    private final CapstanClient client;
    private final BackupLocation files;
    private final Progress progress;
    private final RestoreNodes nodes;
    private final Executor threads;
    private final List<TableEntry> sharedTables = new ArrayList<>();
    private final Set<String> reportedNodes = new ConcurrentSkipListSet<>();
    private HybridTime lastExpiry = HybridTime.ZERO;

    SharedRestore(
            CapstanClient client,
            BackupLocation files,
            Progress progress,
            RestoreNodes nodes,
            Executor threads) {
        this.client = client;
        this.files = files;
        this.progress = progress;
        this.nodes = nodes;
        this.threads = threads;
    }

    /// Only blocks for a table with isolation can expire, and the rows of some tables need an
    /// order.
    boolean suits(TableEntry table, SavedTable saved) {
        int first = saved.layers().isEmpty() ? 0 : saved.layers().getFirst().size();
        return first >= Math.max(1, nodes.minFiles())
                && saved.files().size() - first <= MAX_LATER_FILES
                && saved.liesInBackups()
                && table.policy().has(Trait.TRANSACTIONS)
                && saved.gateway().isEmpty()
                && !(table.policy().keepsPrefixes() && table.policy().runsPrograms())
                && !HistoryEpoch.isKeptIn(table.name(), table.policy())
                && !progress.hasRate()
                && Snapshot.clusterVersion(client) >= Feature.RESTORES_AT_NODES.since();
    }

    /// Returns the slices that no node could restore. One thread at a time calls `counter`.
    List<SavedSlice> write(
            TableEntry table,
            SavedTable saved,
            Optional<SqlDatabase> database,
            ObjLongConsumer<RestoreTask.RowKind> counter) {
        List<NodeEntry> all = client.nodes();
        List<NodeEntry> workers =
                Stream.generate(() -> all)
                        .limit(TASKS_PER_NODE)
                        .flatMap(List::stream)
                        .limit(MAX_TASKS)
                        .toList();
        int count = Math.max(workers.size(), saved.layers().getFirst().size() / FILES_PER_SLICE);
        var work = new TableWork(table, database, counter);
        sharedTables.add(table);
        return work.run(SavedSlice.divide(saved, count, files), workers);
    }

    /// For a table outside SQL, which has no lease: the nodes may still run the tasks of an
    /// interrupted restore.
    void awaitEarlierBlocks(TableEntry table) {
        progress.begin("waiting for the last writes of any earlier restore", "");
        BlockExpiry.next(client, Optional.empty()).await(client, List.of(table));
    }

    /// Call it before anybody else may write to the tables.
    void awaitLateBlocks() {
        if (lastExpiry.equals(HybridTime.ZERO)) return;
        progress.begin("waiting for the last writes of the nodes", "");
        new BlockExpiry(lastExpiry).await(client, sharedTables);
    }

    private synchronized void grant(BlockExpiry expiry) {
        lastExpiry = HybridTime.max(lastExpiry, expiry.time());
    }

    private final class TableWork {
        private final RestoreTask.Destination destination;
        private final Optional<SqlDatabase> database;
        private final ObjLongConsumer<RestoreTask.RowKind> counter;
        private final ParallelWork parallel = new ParallelWork(threads, client.runtime());
        private final TreeMap<Bytes, ShardDescriptor> shardsByStart = new TreeMap<>();
        private final List<SavedSlice> open = new ArrayList<>();

        TableWork(
                TableEntry table,
                Optional<SqlDatabase> database,
                ObjLongConsumer<RestoreTask.RowKind> counter) {
            this.database = database;
            this.counter = counter;
            destination =
                    new RestoreTask.Destination(table.name(), table.id(), database.isPresent());
            for (ShardDescriptor shard : client.shards())
                if (shard.table().equals(table.id()))
                    shardsByStart.put(shard.range().from(), shard);
        }

        /// The slices that run at once lie far apart, and so keep different shards busy.
        List<SavedSlice> run(List<SavedSlice> slices, List<NodeEntry> workers) {
            int stride = Math.ceilDiv(slices.size(), Math.max(1, workers.size()));
            IntStream.range(0, slices.size())
                    .boxed()
                    .sorted(Comparator.comparingInt(i -> i % stride))
                    .forEach(i -> open.add(slices.get(i)));
            parallel.run(workers, MAX_TASKS, node -> workAt(node, slices.getFirst()));
            return open;
        }

        private void workAt(NodeEntry node, SavedSlice sample) {
            if (ask(node, sample, Optional.empty()).isEmpty()) return;
            int failures = 0;
            for (SavedSlice slice = take(node); slice != null; ) {
                parallel.requireNoFailure();
                BlockExpiry expiry = BlockExpiry.next(client, database);
                grant(expiry);
                Optional<Bytes> answer = ask(node, slice, Optional.of(expiry));
                if (answer.isPresent()) {
                    failures = 0;
                    Bytes last = count(RestoreTask.Result.decode(answer.get()));
                    slice = last.isEmpty() ? take(node) : slice.withoutKeysUpTo(last);
                    continue;
                }
                giveBack(slice);
                if (++failures == MAX_FAILURES) return;
                client.runtime().sleep(PAUSE_AFTER_FAILURE);
                if (ask(node, sample, Optional.empty()).isEmpty()) return;
                slice = take(node);
            }
        }

        private Optional<Bytes> ask(
                NodeEntry node, SavedSlice slice, Optional<BlockExpiry> expiry) {
            var task = new RestoreTask(nodes.target(), nodes.secret(), destination, slice, expiry);
            try {
                return Optional.of(nodes.call().apply(node, task.encode()));
            } catch (CapstanException failure) {
                if (reportedNodes.add(node.name()))
                    progress.notice(
                            "%s could not restore its part, which others take over: %s"
                                    .formatted(node.name(), failure.getMessage()));
                return Optional.empty();
            }
        }

        /// It prefers one that begins in a shard of the node.
        private synchronized @Nullable SavedSlice take(NodeEntry node) {
            if (open.isEmpty()) return null;
            return open.remove(
                    IntStream.range(0, open.size())
                            .filter(i -> beginsAt(open.get(i), node))
                            .findFirst()
                            .orElse(0));
        }

        private boolean beginsAt(SavedSlice slice, NodeEntry node) {
            return Stream.ofNullable(shardsByStart.floorEntry(slice.after()))
                    .flatMap(shard -> shard.getValue().holders().stream())
                    .anyMatch(holder -> holder.node().equals(node.id()));
        }

        private synchronized void giveBack(SavedSlice slice) {
            open.addFirst(slice);
        }

        private synchronized Bytes count(RestoreTask.Result result) {
            result.rows()
                    .forEach((kind, rows) -> {
                        counter.accept(kind, rows);
                        if (kind.isSaved()) progress.advance(rows);
                    });
            return result.last();
        }
    }
}
