package io.capstan.sqlstore;

import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.core.Bytes;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.VersionCopy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Follows which shards a transaction uses, and chooses the copies of version rows that lie in
/// those. For a transaction that writes originals, it deletes their copies.
final class TransactionShards {
    /// What the transaction has done in one keyspace.
    private static final class Use {
        final String keyspace;
        final ShardStarts shards;

        /// By their starts, each with one of its keys.
        final SequencedMap<Bytes, Bytes> committingShards = new LinkedHashMap<>();

        final Set<Bytes> writtenOriginals = new TreeSet<>();

        Use(String keyspace, ShardStarts shards) {
            this.keyspace = keyspace;
            this.shards = shards;
        }
    }

    private final VersionCopies copies;
    private final TransactionTables tables;
    private final SchemaLeases leases;
    private final Map<String, Use> uses = new LinkedHashMap<>();
    private final Map<String, Bytes> lastKeys = new LinkedHashMap<>();
    private @Nullable Use latest;

    /// Reads see the transaction's own writes and locks of an original, but not in its copies.
    private boolean holdsOriginal;

    private boolean needsNewCopies;

    /// A transaction tends to use the same partition of all directory tables.
    private Bytes lastPartitionKey = Bytes.EMPTY;

    TransactionShards(VersionCopies copies, TransactionTables tables, SchemaLeases leases) {
        this.leases = leases;
        this.copies = copies;
        this.tables = tables;
    }

    private Use use(String keyspace) {
        if (latest == null || !latest.keyspace.equals(keyspace))
            latest =
                    uses.computeIfAbsent(
                            keyspace,
                            _ -> new Use(keyspace, copies.shardsOf(tables.get(keyspace))));
        return latest;
    }

    boolean isSplit(String keyspace) {
        return use(keyspace).shards.isSplit();
    }

    /// Whether its rows may lie elsewhere than the catalog in this keyspace.
    boolean leavesFirstShard(String main) {
        return isSplit(main) || lastKeys.size() > (lastKeys.containsKey(main) ? 1 : 0);
    }

    /// The node's lease on this version of the catalog, where it saves a request.
    @Nullable SchemaLease leaseOn(String main, @Nullable Bytes version) {
        if (version == null || holdsOriginal || !leavesFirstShard(main)) return null;
        SchemaLease lease = leases.find(tables.get(main));
        return lease != null && lease.row().value().equals(version) ? lease : null;
    }

    /// Whether the `others` seem to lie in the shard of this key.
    boolean areTogether(String keyspace, Bytes key, List<Bytes> others) {
        ShardStarts starts = use(keyspace).shards;
        return !starts.isSplit()
                || others.stream().map(starts::of).allMatch(starts.of(key)::equals);
    }

    /// The next read or lock begins at this key. This does not look the keyspace up: if it is gone,
    /// the check of the catalog must fail first, since only that repeats the statement.
    void visit(String keyspace, Bytes key) {
        lastKeys.put(keyspace, key);
        if (KeyspaceNames.isDirectory(keyspace)) lastPartitionKey = key;
    }

    /// The commit will involve the shard of this key.
    void lock(String keyspace, Bytes key) {
        Use use = use(keyspace);
        visit(keyspace, key);
        if (use.shards.isSplit()) use.committingShards.putIfAbsent(use.shards.of(key), key);
        holdsOriginal |= isOriginal(keyspace, key);
    }

    void write(String keyspace, Bytes key) {
        lock(keyspace, key);
        if (isOriginal(keyspace, key)) use(keyspace).writtenOriginals.add(key);
    }

    private static boolean isOriginal(String keyspace, Bytes key) {
        return VersionCopy.isOriginal(key) && KeyspaceNames.belongsToSql(keyspace);
    }

    /// A copy of the row with this value, in the shard that was visited last.
    Optional<Bytes> copyForRead(String keyspace, Bytes key, @Nullable Bytes value) {
        if (value == null || holdsOriginal || !isSplit(keyspace) || !isOriginal(keyspace, key))
            return Optional.empty();
        Table table = tables.get(keyspace);
        if (!copies.areMadeOf(table, key, leases.areAllowed())) return Optional.empty();
        return copies.find(
                table,
                key,
                value,
                lastKeys.getOrDefault(
                        keyspace,
                        KeyspaceNames.isDirectory(keyspace) ? lastPartitionKey : Bytes.EMPTY));
    }

    /// Whether checking this key would add a shard to the commit.
    boolean addsShard(String keyspace, Bytes key) {
        Use use = use(keyspace);
        return !use.committingShards.isEmpty()
                && !use.committingShards.containsKey(use.shards.of(key));
    }

    /// Lets the following reads choose among the shards of the commit.
    void beginCommit() {
        uses.forEach((keyspace, use) -> {
            if (!use.committingShards.isEmpty())
                visit(
                        keyspace,
                        use.committingShards.getOrDefault(
                                Bytes.EMPTY, use.committingShards.firstEntry().getValue()));
        });
    }

    void copyFailed(String keyspace, Bytes copyKey) {
        copies.forget(tables.get(keyspace), copyKey);
    }

    /// Also where the keyspace seems unsplit: other nodes may know better, and merges leave copies.
    void deleteCopies(Transaction transaction, StepWaiter waiter) {
        needsNewCopies = holdsOriginal && copies.mayExist() && leases.areAllowed();
        uses.forEach((keyspace, use) -> {
            if (!use.writtenOriginals.isEmpty() && copies.mayExist())
                CopyList.deleteCopies(
                        transaction, waiter, tables.get(keyspace), use.writtenOriginals);
        });
    }

    void committed() {
        if (!needsNewCopies) return;
        for (Use use : uses.values())
            use.writtenOriginals.forEach(key -> copies.changed(tables.get(use.keyspace), key));
    }

    /// Passes the main table of each database whose catalog gets a new version.
    void forChangedCatalogs(Consumer<Table> action) {
        for (Use use : uses.values())
            if (use.writtenOriginals.contains(StorageKeys.CATALOG_VERSION))
                action.accept(tables.get(use.keyspace));
    }

    boolean holdsOriginal() {
        return holdsOriginal;
    }
}
