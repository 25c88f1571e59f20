package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.ConfirmedSteps;
import io.capstan.core.catalog.JobEntry;
import io.capstan.core.catalog.JobEntryCodec;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.NodeEntryCodec;
import io.capstan.core.catalog.PolicyChangeCodec;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.catalog.TableFence;
import io.capstan.core.catalog.TableRow;
import io.capstan.core.catalog.VersionHold;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.node.Protocols;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The catalog as this node knows it: tables, shards, nodes, jobs. It may be old, but every row
/// once was in the system table (or in the bootstrap rows).
///
/// The version is an index of the system group's log: everything applied there up to it is
/// included. Version 0 has the bootstrap rows alone.
///
/// Invariants
/// 1. The version never falls.
/// 2. A shard's row never returns to an older epoch, nor a policy change to an earlier step.
/// 3. A removed node stays removed: an older state of the table, read again after a restart, does
///    not bring it back.
/// 4. A row from an answer is not replaced by an older state ([AnsweredRows]).
public final class Catalog {
    private final SortedMap<Bytes, Bytes> rows = new TreeMap<>();
    private final SortedMap<String, TableEntry> tables = new TreeMap<>();
    private final SortedMap<TableId, TableEntry> tablesById = new TreeMap<>();
    private final SortedMap<TableId, Guarantees> guarantees = new TreeMap<>();
    private final ShardMap shards = new ShardMap();
    private final ShardIds shardIds = new ShardIds(this);
    private final SortedMap<NodeId, NodeEntry> nodes = new TreeMap<>();
    private final SortedMap<NodeId, NodeEntry> removed = new TreeMap<>();
    private final SortedMap<Long, JobEntry> jobs = new TreeMap<>();
    private final SortedMap<TableId, PolicyChange> policyChanges = new TreeMap<>();
    private final AnsweredRows answered = new AnsweredRows();
    private final JobRows jobRows = new JobRows();
    private final TableCopies copies = new TableCopies();
    private final SortedMap<TableId, TableProtocol> protocols = new TreeMap<>();
    private int clusterVersion = ClusterVersion.FIRST;

    /// The tables that copies are filling. They have no row of their own, and no name leads to
    /// them.
    private final SortedMap<TableId, TableEntry> hidden = new TreeMap<>();

    /// The keys that the system table has changed, by the index of its log.
    private final KeyJournal tableChanges = new KeyJournal();

    /// The keys that have changed in this object, by [#changes].
    private final KeyJournal ownChanges = new KeyJournal();

    private long version;
    private long changes;
    private long scans;

    public long version() {
        return version;
    }

    /// The number of changes to this object, so that others can tell whether to look again.
    public long changes() {
        return changes;
    }

    /// The keys that have changed since [#changes] had this value; empty if they are too many.
    public Optional<SortedSet<Bytes>> keysChangedSince(long earlierChanges) {
        return ownChanges.keysAfter(earlierChanges);
    }

    /// What brings a catalog of that version to this one's; empty if that is not known.
    Optional<CatalogChanges> rowsChangedAfter(long earlierVersion) {
        return tableChanges
                .keysAfter(earlierVersion)
                .map(keys ->
                        CatalogChanges.of(version, keys, key -> answered.atVersion(key, row(key))));
    }

    /// All rows as the system table has them.
    public SortedMap<Bytes, Bytes> rows() {
        return Collections.unmodifiableSortedMap(rows);
    }

    public Optional<Bytes> row(Bytes key) {
        return Optional.ofNullable(rows.get(key));
    }

    /// The row as of the catalog's version, whatever newer answers have shown.
    Optional<Bytes> rowAtVersion(Bytes key) {
        return answered.atVersion(key, row(key));
    }

    public boolean allows(Feature feature) {
        return clusterVersion >= feature.since();
    }

    /// The cluster version that all nodes may use.
    public int clusterVersion() {
        return clusterVersion;
    }

    /// The version to which the cluster is being raised; the cluster's own if it is not.
    public int wantedVersion() {
        return Math.max(clusterVersion(), version(CatalogKeys.WANTED_VERSION));
    }

    /// Why the cluster cannot use the feature yet; empty if it can. `what` names it for people.
    public Optional<Refusal> versionRefusal(Feature feature, String what) {
        if (clusterVersion() >= feature.since()) return Optional.empty();
        if (version == 0 || wantedVersion() >= feature.since())
            return Refusal.refused(
                    ErrorCode.NOT_READY,
                    "the cluster's version is not ready for " + what + " yet; retry");
        return Refusal.refused(
                ErrorCode.INCOMPATIBLE_VERSION,
                what
                        + " needs cluster version "
                        + feature.since()
                        + ", and the cluster is at "
                        + clusterVersion()
                        + "; upgrade all nodes, then run: capstan cluster version"
                        + " --raise");
    }

    private int version(Bytes key) {
        Bytes value = rows.get(key);
        return value == null || value.length() != Long.BYTES
                ? ClusterVersion.FIRST
                : Math.clamp(value.longAt(0), ClusterVersion.FIRST, Integer.MAX_VALUE);
    }

    public Optional<TableEntry> table(String name) {
        return Optional.ofNullable(tables.get(name));
    }

    /// Those whose names begin with the prefix.
    public Collection<TableEntry> tablesNamed(String prefix) {
        return Collections.unmodifiableCollection(
                tables.subMap(prefix, prefix + Character.MAX_VALUE).values());
    }

    public Optional<TableEntry> table(TableId id) {
        return Optional.ofNullable(entryOf(id));
    }

    /// Whether the id had not been given out at this version. Its table may exist all the same.
    public boolean predates(TableId table) {
        return row(CatalogKeys.NEXT_TABLE)
                .map(next -> table.value() >= next.longAt(0))
                .orElse(true);
    }

    private @Nullable TableEntry entryOf(TableId id) {
        TableEntry table = tablesById.get(id);
        return table != null ? table : hidden.get(id);
    }

    public TableCopies copies() {
        return copies;
    }

    /// The table's guarantees, derived once from its policy; empty if the table is unknown, or this
    /// version cannot read its policy.
    public Optional<Guarantees> guarantees(TableId id) {
        return Optional.ofNullable(guarantees.get(id));
    }

    /// The latest change of the table's policy; empty if it was never altered.
    public Optional<PolicyChange> policyChange(TableId id) {
        return Optional.ofNullable(policyChanges.get(id));
    }

    public List<PolicyChange> runningPolicyChanges() {
        return policyChanges.values().stream()
                .filter(change -> change.isRunning() && tablesById.containsKey(change.table()))
                .toList();
    }

    /// The policy that the table's replicas use. During a change it differs from the table's own.
    public Optional<TablePolicy> replicaPolicy(TableId id) {
        return table(id)
                .map(table ->
                        policyChange(id).map(PolicyChange::replicaPolicy).orElse(table.policy()));
    }

    /// Also those that have ended.
    public List<VersionHold> versionHolds() {
        return rows.subMap(VersionHold.PREFIX, VersionHold.PREFIX.prefixEnd()).values().stream()
                .flatMap(value -> VersionHold.decode(value).stream())
                .toList();
    }

    public ConfirmedSteps confirmedBy(NodeId node) {
        return new ConfirmedSteps(row(CatalogKeys.confirmed(node)).orElse(Bytes.EMPTY));
    }

    /// With those that copies are filling, each under the name of its source.
    public Collection<TableEntry> tables() {
        if (hidden.isEmpty()) return Collections.unmodifiableCollection(tables.values());
        return Stream.concat(tables.values().stream(), hidden.values().stream())
                .distinct()
                .toList();
    }

    /// Whether the shard's table is known, and does not have the trait.
    public boolean lacks(ShardDescriptor shard, Trait trait) {
        TableProtocol protocol = protocols.get(shard.table());
        return protocol != null && !protocol.has(trait);
    }

    /// Whether the shard's table is known, and has the trait.
    public boolean has(ShardDescriptor shard, Trait trait) {
        TableProtocol protocol = protocols.get(shard.table());
        return protocol != null && protocol.has(trait);
    }

    /// For a table that has gone meanwhile, it follows from the entry.
    public TableProtocol protocol(TableEntry table) {
        TableProtocol known = protocols.get(table.id());
        return known != null ? known : TableProtocol.of(table.policy());
    }

    /// Whether the replicas on these nodes can choose a leader and acknowledge writes.
    public boolean serves(ShardDescriptor shard, Predicate<NodeId> up) {
        Guarantees its = guarantees.get(shard.table());
        return its == null ? shard.hasMajority(up) : its.rules().serves(its.policy(), shard, up);
    }

    public boolean keepsWritesInNewestLog(ShardDescriptor shard) {
        Guarantees its = guarantees.get(shard.table());
        return its == null || its.rules().keepsWritesInNewestLog();
    }

    /// Whether the shard's table has spares.
    public boolean hasSpares(ShardDescriptor shard) {
        return table(shard.table())
                .flatMap(its -> its.policy().quorum())
                .filter(QuorumPolicy::sloppy)
                .isPresent();
    }

    public Optional<ShardDescriptor> shard(ShardId shard) {
        return shards.get(shard);
    }

    public ShardState shardState(ShardId shard) {
        return shardIds.state(shard);
    }

    /// The keys whose answers must not be saved. After a restart nothing would mark them as newer
    /// than the other rows; a shard could then seem dropped, and its commits be given up.
    List<Bytes> answersThatHideShards() {
        return answered.keys().stream().filter(shardIds::hidesShard).toList();
    }

    public boolean isDropped(ShardId shard) {
        return shardState(shard) instanceof ShardState.Dropped;
    }

    /// Whether the shard needs no replicas any more.
    public boolean isDroppedOrMerged(ShardId shard) {
        ShardState state = shardState(shard);
        return state instanceof ShardState.Dropped || state instanceof ShardState.Merged;
    }

    /// The shard that has taken over from this one after any number of merges; itself after none.
    public ShardId successor(ShardId shard) {
        ShardId last = shard;
        while (shardState(last) instanceof ShardState.Merged(ShardId into)) last = into;
        return last;
    }

    /// The splits and merges that are under way.
    public List<BoundsIntent> intents() {
        return rows.subMap(BoundsKeys.INTENTS, BoundsKeys.INTENTS.prefixEnd()).values().stream()
                .flatMap(value -> BoundsIntent.decode(value).stream())
                .toList();
    }

    /// The split or merge that is about to move the end of this shard.
    public Optional<BoundsIntent> intent(ShardId left) {
        return row(BoundsKeys.intent(left)).flatMap(BoundsIntent::decode);
    }

    /// Whether a user has asked for a shard to begin here. Only a user's merge removes it.
    public boolean isManualBoundary(TableId table, Bytes routingKey) {
        return rows.containsKey(BoundsKeys.manualBoundary(table, routingKey));
    }

    /// How often all shards were asked for or replaced. What follows every change must do neither.
    public long scans() {
        return scans;
    }

    public Collection<ShardDescriptor> shards() {
        scans++;
        return shards.all();
    }

    /// The shards that have a member on this node.
    public SortedMap<ShardId, ShardDescriptor> shardsOn(NodeId node) {
        return shards.on(node);
    }

    /// The table's shards by the first routing key of each; empty if the table is not known.
    public SortedMap<Bytes, ShardDescriptor> shardsOf(TableId table) {
        return shards.of(table);
    }

    /// Whether the table's known shards cover all keys, each once. They may not for a moment, while
    /// the rows of a new table, a split or a merge arrive.
    public boolean hasAllShards(TableId table) {
        return shards.coversAllKeys(table);
    }

    /// The shard of the table that holds the routing key.
    public Optional<ShardDescriptor> shardAt(TableId table, Bytes routingKey) {
        return shards.at(table, routingKey);
    }

    /// The shard of the table that holds all these keys; empty if none does.
    public Optional<ShardDescriptor> shardHolding(TableId table, List<Bytes> keys) {
        return shards.holding(table, keys);
    }

    public Optional<NodeEntry> node(NodeId id) {
        return Optional.ofNullable(nodes.get(id));
    }

    public Collection<NodeEntry> nodes() {
        return Collections.unmodifiableCollection(nodes.values());
    }

    /// Whether the node was removed from the cluster, for good.
    public boolean isRemoved(NodeId id) {
        return removed.containsKey(id);
    }

    /// The node as it was when it was removed from the cluster.
    public Optional<NodeEntry> removed(NodeId id) {
        return Optional.ofNullable(removed.get(id));
    }

    /// The nodes that were removed from the cluster.
    public Collection<NodeEntry> removed() {
        return Collections.unmodifiableCollection(removed.values());
    }

    /// The node's name, also of a removed node; its id if the name is unknown.
    public String nameOf(NodeId id) {
        return node(id).or(() -> Optional.ofNullable(removed.get(id)))
                .map(NodeEntry::name)
                .orElseGet(id::toString);
    }

    /// The jobs that do not remove a node.
    public JobRows jobRows() {
        return jobRows;
    }

    /// All known removals of nodes, running or finished, by id.
    public Collection<JobEntry> jobs() {
        return Collections.unmodifiableCollection(jobs.values());
    }

    /// The job that is emptying this node.
    public Optional<JobEntry> jobOn(NodeId node) {
        for (JobEntry job : jobs.values())
            if (job.isRunning() && job.work().node().equals(node)) return Optional.of(job);
        return Optional.empty();
    }

    /// Updates one row, or removes it, to its state at index `at` of the system group's log.
    /// Everything applied before `at` must already be known.
    public void update(Bytes key, Optional<Bytes> value, long at) {
        if (at < version) return;
        tableChanges.add(at, key);
        setRowAt(key, value, at);
        advanceTo(at);
    }

    /// Updates one row from an answer that shows its state at index `at`. The answer may be late
    /// and the catalog newer. If it is not, the answer says nothing about other rows.
    public void updateFromAnswer(Bytes key, Optional<Bytes> value, long at) {
        if (at > version && answered.add(key, at, row(key))) setRow(key, value);
    }

    /// Replaces the whole catalog by the table's state at index `at`. Does nothing if that is older
    /// than what is known.
    public void replaceAll(SortedMap<Bytes, Bytes> all, long at) {
        if (at < version) return;
        scans++;
        if (at > version) tableChanges.skipTo(at);
        SortedSet<Bytes> absent = new TreeSet<>(rows.keySet());
        absent.addAll(answered.keys());
        absent.removeIf(all::containsKey);
        for (Bytes key : absent) setRowAt(key, Optional.empty(), at);
        all.forEach((key, value) -> setRowAt(key, Optional.of(value), at));
        advanceTo(at);
    }

    /// Applies all changes after a version that is not newer than this catalog's.
    void apply(CatalogChanges later) {
        long at = later.version();
        if (at < version) return;
        later.rows()
                .forEach((key, value) -> {
                    tableChanges.add(at, key);
                    if (value.isEmpty()) setRowAt(key, value, at);
                });
        later.rows()
                .forEach((key, value) -> {
                    if (value.isPresent()) setRowAt(key, value, at);
                });
        advanceTo(at);
    }

    private void advanceTo(long at) {
        version = at;
        answered.releaseBefore(at).forEach(this::setRow);
    }

    private void setRowAt(Bytes key, Optional<Bytes> value, long at) {
        if (!answered.holdBack(key, value, at)) setRow(key, value);
    }

    private void setRow(Bytes key, Optional<Bytes> value) {
        if (value.equals(row(key))) return;
        if (value.isPresent() ? putRow(key, value.get()) : removeRow(key))
            ownChanges.add(++changes, key);
    }

    /// A malformed row is kept but has no effect: the system table can hold rows of a newer
    /// version.
    private boolean putRow(Bytes key, Bytes value) {
        try {
            if (CatalogKeys.isShard(key)
                    && !shards.put(ShardDescriptorCodec.INSTANCE.decode(value))) return false;
            if (CatalogKeys.isPolicyChange(key)
                    && !putPolicyChange(PolicyChangeCodec.INSTANCE.decode(value))) return false;
            if (key.startsWith(TableCopy.PREFIX)) {
                if (!copies.put(TableCopy.decode(value))) return false;
                updateHidden();
            }
            if (key.startsWith(TableFence.PREFIX) && !copies.put(TableFence.decode(value)))
                return false;
            if (CatalogKeys.isTable(key)) putTable(TableRow.decode(value));
            if (CatalogKeys.isNode(key)) putNode(NodeEntryCodec.INSTANCE.decode(value));
            if (CatalogKeys.isJob(key)) putJob(JobEntryCodec.INSTANCE.decode(value));
            if (CatalogKeys.isRemovedNode(key)) putRemovedNode(key, value);
        } catch (MalformedDataException e) {
            removeRow(key);
        }
        Bytes copy = Bytes.wrap(value.toArray());
        rows.put(key, copy);
        if (JobRows.includes(key)) jobRows.put(key, copy);
        updateCommitWait(key);
        if (key.equals(CatalogKeys.CLUSTER_VERSION)) clusterVersion = version(key);
        return true;
    }

    private boolean putPolicyChange(PolicyChange change) {
        PolicyChange known = policyChanges.get(change.table());
        if (known != null && known.step() > change.step()) return false;
        policyChanges.put(change.table(), change);
        return true;
    }

    /// A table's row and its mark can arrive in either order.
    private void updateCommitWait(Bytes key) {
        if (key.startsWith(CatalogKeys.COMMIT_WAIT))
            table(key.slice(CatalogKeys.COMMIT_WAIT.length(), key.length()).utf8())
                    .ifPresent(this::putTable);
    }

    private void putTable(TableEntry stored) {
        putTable(TableRow.of(stored));
    }

    private void putTable(TableRow row) {
        TableEntry stored = row.entry();
        TableEntry table =
                stored.withCommitWait(rows.containsKey(CatalogKeys.commitWait(stored.name())));
        TableEntry former = tables.get(table.name());
        if (former != null && !former.id().equals(table.id())) removeTable(table.name());
        tables.put(table.name(), table);
        tablesById.put(table.id(), table);
        protocols.put(table.id(), row.protocol());
        putGuarantees(table);
    }

    private void updateHidden() {
        for (TableId id : hidden.keySet())
            if (!tablesById.containsKey(id)) {
                guarantees.remove(id);
                protocols.remove(id);
                if (copies.into(id).filter(TableCopy::isRunning).isEmpty())
                    shardIds.tableRemoved(id);
            }
        hidden.clear();
        for (TableCopy copy : copies.running()) {
            hidden.put(copy.target().id(), copy.target());
            putGuarantees(copy.target());
            protocols.putIfAbsent(copy.target().id(), TableProtocol.of(copy.target().policy()));
        }
    }

    private void putGuarantees(TableEntry table) {
        if (Protocols.REGISTRY.guarantees(table.policy())
                instanceof ParseResult.Value<Guarantees>(Guarantees its))
            guarantees.put(table.id(), its);
        else guarantees.remove(table.id());
    }

    private void putNode(NodeEntry node) {
        nodes.put(node.id(), node);
    }

    private void putJob(JobEntry job) {
        jobs.put(job.id(), job);
    }

    /// The key alone says that the node was removed: the value may have the format of a newer
    /// version.
    private void putRemovedNode(Bytes key, Bytes value) {
        NodeId id = new NodeId(key.longAt(CatalogKeys.REMOVED_NODES.length()));
        removed.put(id, new NodeEntry(id, id.toString(), ""));
        removed.put(id, NodeEntryCodec.INSTANCE.decode(value));
    }

    private boolean removeRow(Bytes key) {
        if (CatalogKeys.isRemovedNode(key) || key.startsWith(TableFence.PREFIX)) return false;
        if (CatalogKeys.isPolicyChange(key)) {
            TableId table = new TableId(key.longAt(CatalogKeys.POLICY_CHANGES.length()));
            // The row goes only after its table; an older state of the system table may lack it.
            if (tablesById.containsKey(table)) return false;
            policyChanges.remove(table);
        }
        if (key.startsWith(TableCopy.PREFIX)
                && key.length() == TableCopy.PREFIX.length() + Long.BYTES) {
            TableId source = new TableId(key.longAt(TableCopy.PREFIX.length()));
            if (tablesById.containsKey(source)) return false;
            copies.remove(source);
            updateHidden();
        }
        if (CatalogKeys.isShard(key))
            shards.remove(new ShardId(key.longAt(CatalogKeys.SHARDS.length())))
                    .ifPresent(gone -> shardIds.rowRemoved(gone.shard(), gone.table()));
        if (key.startsWith(BoundsKeys.INTENTS))
            row(key).flatMap(BoundsIntent::decode)
                    .ifPresent(intent -> shardIds.rowRemoved(intent.right(), intent.table()));
        if (CatalogKeys.isTable(key))
            removeTable(key.slice(CatalogKeys.TABLES.length(), key.length()).utf8());
        if (CatalogKeys.isNode(key))
            nodes.remove(new NodeId(key.longAt(CatalogKeys.NODES.length())));
        if (CatalogKeys.isJob(key)) jobs.remove(key.longAt(CatalogKeys.JOBS.length()));
        if (JobRows.includes(key)) jobRows.remove(key);
        boolean existed = rows.remove(key) != null;
        updateCommitWait(key);
        if (key.equals(CatalogKeys.CLUSTER_VERSION)) clusterVersion = version(key);
        return existed;
    }

    private void removeTable(String name) {
        TableEntry gone = tables.remove(name);
        if (gone == null) return;
        tablesById.remove(gone.id());
        guarantees.remove(gone.id());
        if (!hidden.containsKey(gone.id())) protocols.remove(gone.id());
        shardIds.tableRemoved(gone.id());
        // A renamed table lives on under its other row.
        tables.values().stream()
                .filter(table -> table.id().equals(gone.id()))
                .findFirst()
                .ifPresent(this::putTable);
    }
}
