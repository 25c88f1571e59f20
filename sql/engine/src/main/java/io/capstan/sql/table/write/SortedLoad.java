package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.spill.EntrySorter;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.table.statistics.TablePass;
import io.capstan.sql.table.transaction.BulkLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Loads the rows of a table, or the entries of one index, in the order of their keys. The order
/// also shows that no key occurs twice.
///
/// Batches go straight to the store as long as the keys ascend. From the first batch in which they
/// do not, all are sorted, on disk if need be. Only those of the sorted keys are looked up that are
/// not above everything stored. With the batches `1 2 3`, `5 2 4` and `7 8 9`, the first is stored
/// at once; then come `2 4 5 7 8 9`, of which `2` is looked up and found.
final class SortedLoad {

    /// Sorted entries are checked and written in batches of at most this size.
    private static final int BATCH_ENTRIES = 1024;

    private static final int BATCH_BYTES = 1 << 20;

    private final int storageId;
    private final BulkLoad target;
    private final LoadSplits splits;
    private final MemoryBudget memory;
    private final @Nullable Consumer<KvPage.Entry> onDuplicate;
    private final @Nullable TablePass pass;
    private @Nullable EntrySorter sorter;
    private long sortedEntries;

    /// `onDuplicate` must throw. It is null if equal keys cannot occur. `pass` sees what is
    /// written.
    SortedLoad(
            int storageId,
            BulkLoad target,
            LoadSplits splits,
            MemoryBudget memory,
            @Nullable Consumer<KvPage.Entry> onDuplicate,
            @Nullable TablePass pass) {
        this.storageId = storageId;
        this.target = target;
        this.splits = splits;
        this.memory = memory;
        this.onDuplicate = onDuplicate;
        this.pass = pass;
    }

    void add(List<KvPage.Entry> batch) {
        if (batch.isEmpty()) return;
        if (sorter == null && ascends(batch)) {
            write(batch);
            return;
        }
        if (sorter == null) sorter = new EntrySorter(memory);
        sorter.addAll(batch);
        sortedEntries += batch.size();
        target.keepAlive(batch);
    }

    private void write(List<KvPage.Entry> batch) {
        splits.beforeWriting(batch);
        target.write(batch);
        if (pass != null) pass.add(batch);
    }

    private boolean ascends(List<KvPage.Entry> batch) {
        Bytes previous = target.highestKey(storageId);
        for (KvPage.Entry entry : batch) {
            if (entry.key().compareTo(previous) <= 0) return false;
            previous = entry.key();
        }
        return true;
    }

    /// Returns when all entries are stored.
    void finish(WriteContext context) {
        target.flush();
        if (sorter == null) return;
        Bytes highestStored = target.highestKey(storageId);
        context.progress().beginPhase(CommandProgress.SORTING, 0);
        EntrySorter.Cursor sorted = sorter.sorted();
        context.progress().beginPhase(CommandProgress.LOADING, sortedEntries);
        Bytes previous = Bytes.EMPTY;
        for (var batch = nextBatch(sorted); !batch.isEmpty(); batch = nextBatch(sorted)) {
            context.functions().checkInterrupt();
            context.progress().advance(batch.size());
            if (onDuplicate != null) requireNew(batch, previous, highestStored, onDuplicate);
            write(batch);
            previous = batch.getLast().key();
        }
        target.flush();
    }

    private static List<KvPage.Entry> nextBatch(EntrySorter.Cursor sorted) {
        List<KvPage.Entry> batch = new ArrayList<>();
        long bytes = 0;
        while (batch.size() < BATCH_ENTRIES && bytes < BATCH_BYTES) {
            KvPage.Entry entry = sorted.next();
            if (entry == null) break;
            batch.add(entry);
            bytes += entry.key().length() + entry.value().length();
        }
        return batch;
    }

    private void requireNew(
            List<KvPage.Entry> batch,
            Bytes keyBefore,
            Bytes highestStored,
            Consumer<KvPage.Entry> refuse) {
        List<Bytes> doubtful = new ArrayList<>();
        Bytes previous = keyBefore;
        for (KvPage.Entry entry : batch) {
            if (entry.key().equals(previous)) refuse.accept(entry);
            if (entry.key().compareTo(highestStored) <= 0) doubtful.add(entry.key());
            previous = entry.key();
        }
        if (doubtful.isEmpty()) return;
        List<@Nullable Bytes> stored = target.getAll(doubtful);
        for (int i = 0; i < stored.size(); i++)
            if (stored.get(i) != null) refuse.accept(batch.get(i));
    }
}
