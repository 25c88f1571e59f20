package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvIngest;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.table.ChunkReader;
import io.capstan.sql.table.FetchSize;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.RowStore;
import io.capstan.sql.table.transaction.SchemaChange;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Runs one [BuildTask] in a session. It collects entries in memory and sorts them, so each shard
/// gets one ascending run of writes or lookups.
public final class BuildWorker {
    /// A task reads no further row once its entries take this much, or half of the memory that the
    /// statement may use.
    private static final long MAX_HELD_BYTES = 32 << 20;

    private static final int ENTRY_OVERHEAD_BYTES = 96;

    /// Nor after this time, which leaves most of its lifetime for the writes.
    private static final long MAX_READ_MICROS = 5_000_000;

    /// A node reads the keys of one request on its event loop.
    private static final int ENTRIES_PER_LOOKUP = 512;

    private final WriteContext context;
    private final BuildTask task;
    private final WritableTable table;
    private final RowRules rules;
    private final SqlTransaction snapshot;
    private final RowStore store;
    private final RowEntries decoder;

    /// Null unless it validates a foreign key.
    private final @Nullable TableLink link;

    /// Null unless it validates a CHECK constraint.
    private final WritableTable.@Nullable Check check;

    private final List<KvPage.Entry> entries = new ArrayList<>();
    private long heldBytes;
    private long rowCount;

    private BuildWorker(WriteContext context, BuildTask task, SqlTransaction snapshot) {
        this.context = context;
        this.task = task;
        this.snapshot = snapshot;
        if (!(snapshot.catalog().entry(task.table().oid()).orElse(null)
                        instanceof TableDefinition committed)
                || committed.version() != task.table().version()) throw SchemaChange.conflict();
        SqlCatalog catalog = snapshot.catalog().with(withBuilt(committed, task));
        table = new WritableTable(context.names().with(catalog), catalog.table(committed.oid()));
        rules = new RowRules(table, context);
        store = snapshot.rows(committed);
        decoder =
                new RowEntries(
                        table,
                        rules,
                        new ChunkReader(context, store),
                        index -> task.storageIds().contains(index.storageId()));
        link =
                task.pass() == BuildTask.Pass.CHECK_PARENTS
                        ? new TableLink(
                                catalog, task.table(), task.table().foreignKeys().getFirst())
                        : null;
        check =
                task.pass() == BuildTask.Pass.CHECK_CONDITION
                        ? table.check(task.table().checks().getFirst().oid())
                        : null;
        if (link != null) decoder.include(link.key().columns());
        if (check != null) decoder.includeAllColumns();
    }

    /// The statement's other changes may depend on those of other tables, which it does not know.
    private static TableDefinition withBuilt(TableDefinition committed, BuildTask task) {
        TableDefinition table = committed;
        for (IndexDefinition index : task.table().allIndexes()) {
            if (!task.storageIds().contains(index.storageId())) continue;
            table = table.with(index);
            if (index.isExclusion())
                table = table.with(index.oid(), task.table().traits().of(index.oid()));
        }
        return table;
    }

    public static BuildTask.Result run(WriteContext context, BuildTask task) {
        // It finds the keyspace before the table's version is checked, and so never that of a later
        // database with the same name.
        Database database = context.transaction().database();
        KvIngest target =
                database.store()
                        .ingest(
                                task.table().storage().keyspace().name(),
                                database.waitLimit(),
                                BuildTask.expiryOf(task.snapshot()));
        return with(context, task, worker -> worker.run(target));
    }

    /// Adds the entries of the task's rows to `sample`, and returns the number of these rows.
    static long sample(WriteContext context, BuildTask task, List<KvPage.Entry> sample) {
        return with(
                context,
                task,
                worker -> {
                    var _ = worker.read();
                    sample.addAll(worker.entries);
                    return worker.rowCount;
                });
    }

    private static <T> T with(WriteContext context, BuildTask task, Function<BuildWorker, T> work) {
        SqlTransaction snapshot = context.transactionAt(task.snapshot());
        try {
            Bytes record =
                    snapshot.store()
                            .get(
                                    snapshot.database().keyspace(),
                                    StorageKeys.indexBuild(task.storageIds().getFirst()));
            BuildRecord build = record == null ? null : BuildRecord.decode(record);
            if (build == null || build.owner() != task.owner()) throw SchemaChange.conflict();
            if (build.heardMicros() != 0) snapshot.database().noteBuild();
            return work.apply(new BuildWorker(context, task, snapshot));
        } finally {
            snapshot.rollback();
        }
    }

    private BuildTask.Result run(KvIngest target) {
        Bytes next = read();
        switch (task.pass()) {
            case FILL -> write(target);
            case COUNT_ENTRIES, CHECK_CONDITION -> {}
            case FIND_DUPLICATE -> missingEntries(Objects::nonNull).forEach(this::refuseDuplicate);
            case CHECK_ENTRIES -> repair(staleEntries());
            case CHECK_ROWS -> repair(missingEntries(_ -> true));
            case CHECK_PARENTS -> requireParents(Objects.requireNonNull(link));
        }
        return new BuildTask.Result(
                rowCount,
                entries.size(),
                next,
                DistributedBuild.newSnapshot(context.transaction().database()));
    }

    /// Returns the first position that is left; empty if there is none.
    private Bytes read() {
        Database database = context.transaction().database();
        long endMicros = database.unixMicros() + MAX_READ_MICROS;
        long maxBytes =
                Math.min(
                        MAX_HELD_BYTES,
                        Math.min(context.memoryLimitBytes(), context.memory().freeBytes()) / 2);
        BuildKeys keys = task.pass().keys(table.definition(), task.storageIds());
        var pages = keys.pages(store, task.keys(), task.maxRows() + 1, context.pushdown());
        for (List<KvPage.Entry> page = pages.get(); page != null; page = pages.get()) {
            context.functions().checkInterrupt();
            boolean isLate = database.unixMicros() > endMicros;
            for (KvPage.Entry row : page) {
                if (rowCount > 0 && (rowCount == task.maxRows() || heldBytes > maxBytes || isLate))
                    return keys.positionOf(row.key());
                if (task.pass().readsIndex()) hold(row.key().compact(), row.value().compact());
                else if (link != null) holdParentOf(row, link);
                else if (check != null) requireCondition(row, check);
                else
                    for (BoundIndex.Entry entry : entriesOf(row.key().compact(), row.value()))
                        hold(entry.key(), entry.value());
                rowCount++;
            }
            context.memory().chargePeak(heldBytes);
        }
        return Bytes.EMPTY;
    }

    private void hold(Bytes key, Bytes value) {
        entries.add(new KvPage.Entry(key, value));
        heldBytes += ENTRY_OVERHEAD_BYTES + key.length() + value.length();
    }

    private void requireCondition(KvPage.Entry row, WritableTable.Check condition) {
        if (rules.violates(condition, decoder.decode(row.key(), row.value())))
            throw rules.violations().existingRowFails(condition.definition());
    }

    /// The entry has the key that the parent must have, and the key of the row.
    private void holdParentOf(KvPage.Entry row, TableLink key) {
        @Nullable Object[] values = key.keyOfChild(decoder.decode(row.key(), row.value()));
        if (key.needsParent(values, context)) hold(key.parentEntry(values), row.key().compact());
    }

    private void requireParents(TableLink key) {
        entries.sort(Comparator.comparing(KvPage.Entry::key));
        List<Bytes> wanted = entries.stream().map(KvPage.Entry::key).distinct().toList();
        RowStore parents = snapshot.rows(key.holder());
        var size = new FetchSize();
        for (int from = 0, until; from < wanted.size(); from = until) {
            context.functions().checkInterrupt();
            until = Math.min(wanted.size(), from + Math.min(size.rows(), ENTRIES_PER_LOOKUP));
            List<@Nullable Bytes> found = parents.getAll(wanted.subList(from, until));
            context.memory().chargePeak(heldBytes + size.measure(found));
            for (int i = 0; i < found.size(); i++)
                if (found.get(i) == null) refuseOrphanOf(wanted.get(from + i), key);
        }
    }

    private void refuseOrphanOf(Bytes parent, TableLink key) {
        Bytes rowKey =
                entries.stream()
                        .filter(entry -> entry.key().equals(parent))
                        .findFirst()
                        .orElseThrow()
                        .value();
        throw key.missingParent(key.keyOfChild(rowAt(rowKey)), context);
    }

    private @Nullable Object[] rowAt(Bytes key) {
        return decoder.decode(key, Objects.requireNonNull(store.getAll(List.of(key)).getFirst()));
    }

    private List<BoundIndex.Entry> entriesOf(Bytes key, Bytes value) {
        List<BoundIndex.Entry> found = new ArrayList<>(decoder.indexes().size());
        decoder.addTo(found, key, value);
        return found;
    }

    private void write(KvIngest target) {
        entries.sort(Comparator.comparing(KvPage.Entry::key));
        for (int i = 1; i < entries.size(); i++)
            if (entries.get(i).key().equals(entries.get(i - 1).key()))
                refuseDuplicate(entries.get(i));
        String keyspace = table.definition().storage().keyspace().name();
        if (KeyspaceNames.isDirectory(keyspace))
            entries.replaceAll(entry ->
                    new KvPage.Entry(PartitionedKeys.stored(keyspace, entry.key()), entry.value()));
        target.putAll(entries);
        target.flush();
    }

    private void refuseDuplicate(KvPage.Entry entry) {
        IndexDefinition index =
                decoder.indexes().stream()
                        .map(BoundIndex::definition)
                        .filter(each -> each.storageId() == entry.key().intAt(0))
                        .findFirst()
                        .orElseThrow();
        @Nullable Object[] row = rowAt(table.stored().rowKey(entry.value()));
        throw rules.violations().existingDuplicate(index, rules.describeKey(index, row));
    }

    /// Those whose key has no value or another one, if `counts` accepts that.
    private List<KvPage.Entry> missingEntries(Predicate<@Nullable Bytes> counts) {
        entries.sort(Comparator.comparing(KvPage.Entry::key));
        List<KvPage.Entry> missing = new ArrayList<>();
        for (List<KvPage.Entry> batch : batches(entries, ENTRIES_PER_LOOKUP)) {
            context.functions().checkInterrupt();
            Iterator<@Nullable Bytes> stored =
                    store.getAll(batch.stream().map(KvPage.Entry::key).toList()).iterator();
            for (KvPage.Entry entry : batch) {
                Bytes value = stored.next();
                if (!entry.value().equals(value) && counts.test(value)) missing.add(entry);
            }
        }
        return missing;
    }

    /// A row is read once, however many entries of an inverted index point to it.
    private List<KvPage.Entry> staleEntries() {
        entries.sort(Comparator.comparing(KvPage.Entry::value));
        List<KvPage.Entry> stale = new ArrayList<>();
        var size = new FetchSize();
        for (int from = 0, until; from < entries.size(); from = until) {
            context.functions().checkInterrupt();
            until = Math.min(entries.size(), from + size.rows());
            List<KvPage.Entry> batch = entries.subList(from, until);
            List<Bytes> keys =
                    batch.stream()
                            .map(KvPage.Entry::value)
                            .distinct()
                            .map(table.stored()::rowKey)
                            .toList();
            List<@Nullable Bytes> rows = store.getAll(keys);
            context.memory().chargePeak(heldBytes + size.measure(rows));
            Set<KvPage.Entry> unmatched = new LinkedHashSet<>(batch);
            for (int i = 0; i < keys.size(); i++) {
                Bytes row = rows.get(i);
                if (row == null) continue;
                for (BoundIndex.Entry due : entriesOf(keys.get(i), row))
                    unmatched.remove(new KvPage.Entry(due.key(), due.value()));
            }
            stale.addAll(unmatched);
        }
        return stale;
    }

    private void repair(List<KvPage.Entry> doubtful) {
        var repair =
                new IndexRepair(context, table, rules, decoder.indexes().getFirst().definition());
        batches(doubtful, IndexRepair.ENTRIES_PER_TRANSACTION).forEach(repair::run);
    }

    private static List<List<KvPage.Entry>> batches(List<KvPage.Entry> all, int size) {
        return IntStream.range(0, Math.ceilDiv(all.size(), size))
                .mapToObj(i -> all.subList(i * size, Math.min(all.size(), (i + 1) * size)))
                .toList();
    }
}
