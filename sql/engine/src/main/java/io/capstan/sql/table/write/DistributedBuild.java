package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.VectorCentres;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvShards;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.SchemaChange;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Builds the indexes with these storage ids, or validates a constraint, at the nodes that hold the
/// table. See sql/design/loads.md.
///
/// @param owner see [BuildRecord]
public record DistributedBuild(
        WriteContext context, TableDefinition table, List<Integer> storageIds, long owner) {
    /// The bounds of the indexes' shards come from the first rows of so many of the table's.
    private static final int MAX_SAMPLED_SHARDS = 256;

    private static final int SAMPLED_ROWS_PER_SHARD = 128;

    /// The shards of a larger index split again as they fill.
    private static final int MAX_PARTS = 256;

    /// Whether the table is large, other nodes hold it, and they would compute the same entries.
    public static boolean suits(WriteContext context, TableDefinition table) {
        return isLarge(context, table)
                && new DistributedBuild(context, table, List.of(), 0).isHeldByOthers();
    }

    /// Whether there are other nodes, and the table is large enough to need them.
    static boolean isLarge(WriteContext context, TableDefinition table) {
        return TableVersionRow.existsFor(table)
                && !table.storage().isTemporary()
                && context.statistics().of(table).rows() >= context.distributedBuildRows()
                && context.transaction().database().allows(Feature.DISTRIBUTED_BUILDS)
                && !context.buildNodes().alive().isEmpty();
    }

    static DistributedBuild withNewOwner(
            WriteContext context, TableDefinition table, List<Integer> storageIds) {
        return new DistributedBuild(
                context, table, storageIds, context.functions().randomLong() | 1);
    }

    /// None may run a user's code, which needs the rights of the table's owner.
    List<String> otherNodes() {
        return context.transaction().catalog().hasTemporaryParts() || hasUsersCode(table)
                ? List.of()
                : context.buildNodes().alive();
    }

    static boolean hasUsersCode(TableDefinition table) {
        return table.allIndexes().stream()
                .flatMap(index -> index.expressions().stream())
                .anyMatch(expression -> !expression.bindings().objects().isEmpty());
    }

    private boolean isHeldByOthers() {
        List<String> others = otherNodes();
        return !others.isEmpty()
                && shards().stream()
                        .filter(shard -> !rowsIn(shard).isEmpty())
                        .anyMatch(shard -> !Collections.disjoint(shard.nodes(), others));
    }

    /// For a transaction that has excluded the writers of `old`. Returns false, and does nothing,
    /// if the session has to build the indexes itself.
    public static boolean tryFill(
            WriteContext context,
            TableDefinition old,
            TableDefinition table,
            List<Integer> storageIds) {
        SqlTransaction transaction = context.transaction();
        if (!transaction.schema().isUntouched(old)
                || !old.columns().equals(table.columns())
                // Other nodes cannot read centres that are not committed.
                || storageIds.stream()
                        .anyMatch(id ->
                                transaction.catalog().object(VectorCentres.class, id).isPresent())
                || !suits(context, table)
                || transaction.load(table, storageIds).isEmpty()) return false;
        withNewOwner(context, table, storageIds).fill();
        return true;
    }

    /// Returns its key. It has only the owner: the work ends with its transaction.
    private Bytes writeRecord() {
        Bytes key = StorageKeys.indexBuild(storageIds.getFirst());
        Bytes record = BuildRecord.first(table, 0).ownedBy(owner).encode();
        database().runSeparately(separate -> separate.put(database().keyspace(), key, record));
        return key;
    }

    private void fill() {
        Bytes key = writeRecord();
        prepare();
        long written = complete(BuildTask.Pass.FILL);
        // Tasks do not see each other's keys, so one may have overwritten an entry of another.
        if (indexes().stream().anyMatch(index -> index.isUnique() && !index.isHidden())
                && complete(BuildTask.Pass.COUNT_ENTRIES) != written) {
            var _ = complete(BuildTask.Pass.FIND_DUPLICATE);
            // Without a duplicate, a cleaner has overtaken the build.
            throw SchemaChange.conflict();
        }
        context.transaction().advanceSnapshot();
        context.transaction().store().delete(database().keyspace(), key);
    }

    /// Returns the number of entries.
    private long complete(BuildTask.Pass kind) {
        var pass = new BuildPass(this, kind);
        SchemaChange change = context.transaction().schema().change();
        var _ = pass.run(() -> change.keepAlive(pass.rows()), Long.MAX_VALUE);
        return pass.entries();
    }

    /// Checks the owner's rights to the table's expressions, and splits the indexes' ranges.
    void prepare() {
        var _ = new RowRules(context.writable(table), context);
        if (!SplitAhead.suits(table)) return;
        List<KeyRange> starts = shards().stream().flatMap(shard -> rowsIn(shard).stream()).toList();
        long partBytes = starts.size() < 2 ? 0 : database().store().shards().loadedShardBytes();
        if (partBytes == 0) return;
        List<KvPage.Entry> sample = new ArrayList<>();
        long rows = 0;
        for (int i = 0; i < starts.size(); i += Math.ceilDiv(starts.size(), MAX_SAMPLED_SHARDS)) {
            BuildTask task =
                    task(BuildTask.Pass.FILL, starts.get(i), SAMPLED_ROWS_PER_SHARD, newSnapshot());
            List<KvPage.Entry> entries = new ArrayList<>();
            long read = BuildWorker.sample(context, task, entries);
            // A row of an inverted index has any number of entries.
            int step = Math.max(1, entries.size() / (SAMPLED_ROWS_PER_SHARD * storageIds.size()));
            for (int at = 0; at < entries.size(); at += step) sample.add(entries.get(at));
            rows += Math.ceilDiv(read, step);
        }
        sample.sort(Comparator.comparing(KvPage.Entry::key));
        double scale = expectedRows() / (double) Math.max(1, rows);
        for (IndexDefinition index : indexes())
            if (index.buckets() == 1) split(index.storageId(), sample, scale / partBytes);
    }

    private void split(int storageId, List<KvPage.Entry> sample, double partsPerSampledByte) {
        List<KvPage.Entry> own =
                sample.stream().filter(entry -> entry.key().intAt(0) == storageId).toList();
        long bytes =
                own.stream()
                        .mapToLong(entry -> entry.key().length() + entry.value().length())
                        .sum();
        int parts = (int) Math.min(MAX_PARTS, Math.ceil(bytes * partsPerSampledByte));
        new SplitAhead(context, table)
                .at(
                        storageId,
                        IntStream.range(1, parts)
                                .mapToObj(part -> own.get(part * own.size() / parts).key())
                                .toList());
    }

    /// It includes the rows that were inserted since the last analysis, as far as they are known.
    long expectedRows() {
        return context.statistics().of(table).rows();
    }

    private List<IndexDefinition> indexes() {
        return table.allIndexes().stream()
                .filter(index -> storageIds.contains(index.storageId()))
                .toList();
    }

    private List<KeyRange> rowsIn(KvShards.Shard shard) {
        return keysOf(BuildTask.Pass.FILL).within(shard.range());
    }

    BuildKeys keysOf(BuildTask.Pass pass) {
        return pass.keys(table, storageIds);
    }

    /// Only their starts count, so they cover all keys even if the node's list is incomplete.
    List<KvShards.Shard> shards() {
        var byStart = new TreeMap<Bytes, KvShards.Shard>();
        byStart.put(Bytes.EMPTY, new KvShards.Shard("", KeyRange.ALL, List.of()));
        for (KvShards.Shard shard :
                database().store().shards().listAtHand(table.storage().keyspace().name()))
            byStart.put(shard.range().from(), shard);
        List<KvShards.Shard> shards = new ArrayList<>();
        byStart.forEach((start, shard) -> {
            Bytes end = Objects.requireNonNullElse(byStart.higherKey(start), Bytes.EMPTY);
            shards.add(new KvShards.Shard(shard.id(), new KeyRange(start, end), shard.nodes()));
        });
        return shards;
    }

    BuildTask task(BuildTask.Pass pass, KeyRange keys, int maxRows, HybridTime snapshot) {
        return new BuildTask(
                pass, database().name(), owner, table, storageIds, keys, maxRows, snapshot);
    }

    HybridTime newSnapshot() {
        return newSnapshot(database());
    }

    /// It has all writes that the session has made or waited for. The catalog's shard has answered
    /// for it, so the next schema change gets a later time.
    static HybridTime newSnapshot(Database database) {
        KvTransaction reader = database.begin(Isolation.SNAPSHOT, true, null, database.waitLimit());
        try {
            var _ = reader.get(database.keyspace(), StorageKeys.CATALOG_VERSION);
            return new HybridTime(reader.exportSnapshot());
        } finally {
            reader.rollback();
        }
    }

    private Database database() {
        return context.transaction().database();
    }
}
