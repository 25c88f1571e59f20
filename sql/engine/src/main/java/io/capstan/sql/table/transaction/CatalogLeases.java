package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.compat.PublicKeyValueTables;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvReplicaReads;
import io.capstan.sql.store.KvReplicas;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.ReadLevel;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// A node's knowledge of its catalog without a request to the leader, and the wait of schema
/// changes that keeps it true. See sql/design/local-statements.md.
public record CatalogLeases(Database database) {
    public static final Duration REPLICA_DEADLINE = Duration.ofSeconds(1);

    /// Includes every acknowledged change that concerns a local table, unless the node is cut off.
    long recentVersion() {
        return loadIfCutOff(
                replicas().allowsLocalStatements()
                        ? replicas().recentCatalogVersion(database.keyspace(), database.waitLimit())
                        : StoredCatalog.version(
                                database.store()
                                        .get(
                                                database.keyspace(),
                                                StorageKeys.CATALOG_VERSION,
                                                Consistency.EVENTUAL)));
    }

    /// Includes every acknowledged change, unless the node is cut off.
    long newestVersion() {
        return loadIfCutOff(replicas().newestCatalogVersion(database.keyspace()));
    }

    /// A node that is cut off goes on with the newest catalog that it can get.
    private long loadIfCutOff(long version) {
        if (!database.isCutOff())
            return version == 0 ? 0 : Math.max(version, database.cachedCatalog().version());
        long cached = database.cachedCatalog().version();
        if (cached != 0 && cached >= version) return cached;
        boolean isLoaded = loadFromReplica();
        cached = database.cachedCatalog().version();
        return cached == 0 && (version != 0 || !isLoaded) ? loadFromLeader() : cached;
    }

    /// Without any catalog, a statement waits for the leader as long as for any shard. The leader
    /// may only be late, as while it applies a long log after a restart.
    private long loadFromLeader() {
        try {
            return database.computeSeparately(database::readCatalog).version();
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.UNAVAILABLE) throw failure;
            throw new KvException(
                    KvException.Kind.UNAVAILABLE,
                    "this node has no catalog yet, and cannot reach the leader of "
                            + database.keyspace()
                            + ", which has it");
        }
    }

    /// After a failure the next statement tries again.
    private boolean loadFromReplica() {
        ReadLevel any = ReadLevel.of(Consistency.EVENTUAL);
        try {
            KvReplicaReads reads = replicas().reads(REPLICA_DEADLINE);
            Bytes version =
                    reads.getAll(database.keyspace(), List.of(StorageKeys.CATALOG_VERSION), any)
                            .getFirst();
            var _ = database.loadCatalog(scan -> scanEntries(reads, scan), version);
            return true;
        } catch (KvException _) {
            return false;
        }
    }

    /// A split can part the entries from their version. A replica that lags would then give old
    /// entries a new version, and no later check would replace them.
    private static KvPage scanEntries(KvReplicaReads reads, KvScan scan) {
        KvPage page = reads.scan(scan, ReadLevel.of(Consistency.EVENTUAL));
        return reads.shards() == 1 ? page : reads.scanAsOfWrite(scan, StorageKeys.CATALOG_VERSION);
    }

    /// Whether a commit of this change must outwait the leases before it is acknowledged.
    boolean areAffected(SqlCatalog before, SqlCatalog after) {
        if (takesKeyValueName(before, after)) return database.hasLocalStatements();
        List<TableDefinition> local =
                before.tablesWithPolicy().stream().filter(this::isLocal).toList();
        if (local.isEmpty() || !database.hasLocalStatements()) return false;
        return local.stream()
                        .anyMatch(table ->
                                !table.equals(after.entry(table.oid()).orElse(null))
                                        || !before.withDescendants(table)
                                                .equals(after.withDescendants(table)))
                || after.changesSince(before).earlierAndLater(CatalogEntry.class).stream()
                        .anyMatch(entry -> mayConcernLocalStatements(entry, before));
    }

    /// A node with the earlier catalog would send the statements for the new relation to the
    /// key-value table of that name.
    private boolean takesKeyValueName(SqlCatalog before, SqlCatalog after) {
        if (PublicKeyValueTables.areOn(before, database.store())
                != PublicKeyValueTables.areOn(after, database.store())) return true;
        List<CatalogEntry> changed = after.changesSince(before).later(CatalogEntry.class);
        if (changed.stream().allMatch(entry -> keepsName(entry, before))) return false;
        return database.store().keyspacesAtHand().stream()
                .filter(each -> !each.transactional())
                .flatMap(each -> named(each.name(), after))
                .anyMatch(relation ->
                        !keepsName(relation, before)
                                || !keepsName(after.schema(relation.schemaOid()), before));
    }

    private static Stream<RelationDefinition> named(String name, SqlCatalog catalog) {
        return catalog.mayHaveName(name).stream()
                .filter(RelationDefinition.class::isInstance)
                .map(RelationDefinition.class::cast)
                .filter(relation -> relation.name().equals(name));
    }

    /// False for a relation or schema that is new, renamed or moved.
    private static boolean keepsName(CatalogEntry entry, SqlCatalog before) {
        CatalogEntry old = before.entry(entry.oid()).orElse(null);
        if (entry instanceof RelationDefinition now)
            return old instanceof RelationDefinition was
                    && was.name().equals(now.name())
                    && was.schemaOid() == now.schemaOid();
        return !(entry instanceof SchemaDefinition) || entry.equals(old);
    }

    public boolean isLocal(TableDefinition table) {
        return table.storage().isRegional()
                || table.storage().namesLevel()
                || !table.storage().keyspace().transactional();
    }

    /// A statement that uses another table, or misses a new name, asks the leader.
    private static boolean mayConcernLocalStatements(CatalogEntry changed, SqlCatalog before) {
        return switch (changed) {
            case ObjectComment _ -> false;
            case SchemaDefinition _ -> true;
            case RelationDefinition relation ->
                    (!(relation instanceof TableDefinition)
                                    && before.entry(relation.oid()).isPresent())
                            || before.mayHaveName(relation.name()).stream()
                                    .anyMatch(entry ->
                                            entry instanceof RelationDefinition other
                                                    && other.oid() != relation.oid()
                                                    && other.name().equals(relation.name()));
            case SchemaObject object ->
                    object.parentOid() == 0 || before.hasObjectOrPart(object.parentOid());
        };
    }

    private KvReplicas replicas() {
        return database.store().replicas();
    }
}
