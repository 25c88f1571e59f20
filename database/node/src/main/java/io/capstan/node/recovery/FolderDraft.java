package io.capstan.node.recovery;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Command;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardChange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.wire.CommandCodec;
import io.capstan.core.wire.ConfigurationBody;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.port.Disk;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.CatalogFile;
import io.capstan.node.handshake.FolderHistory;
import io.capstan.node.handshake.PeerProcesses;
import io.capstan.node.identity.Identity;
import io.capstan.node.replica.LogMending;
import io.capstan.node.replica.OutdatedReplicas;
import io.capstan.storage.log.EntryReadResult;
import io.capstan.storage.log.LogOptions;
import io.capstan.storage.log.NodeLog;
import io.capstan.storage.log.ReplicaLog;
import io.capstan.storage.shard.KeptState;
import io.capstan.storage.shard.RowCache;
import io.capstan.storage.shard.ShardStore;
import io.capstan.storage.shard.StateGenerations;
import io.capstan.storage.shard.TransactionOutcomes;
import io.capstan.storage.shard.UnfinishedCommit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// A survivor's store with every entry of its Raft logs applied, in memory only. Nobody can tell
/// any more which entries were committed, so all count: any of them may have been acknowledged.
final class FolderDraft {
    private static final int PAGE_BYTES = 4 << 20;

    final Identity identity;
    final NodeLog log;
    final DraftStore store;

    private final Disk disk;
    private final ShardPrograms programs;
    private final Catalog catalog = new Catalog();
    private final SortedMap<ShardId, ShardCopy> copies = new TreeMap<>();
    private final SortedMap<ShardId, List<ShardCopy.BoundsEntry>> splitOff = new TreeMap<>();
    private final FolderDamage damage;
    private final boolean isCopy;
    private final OutdatedReplicas outdated = new OutdatedReplicas(catalog, false);
    private long catalogTerm;

    FolderDraft(StoppedFolder folder, Identity identity) {
        this.identity = identity;
        disk = folder.disk();
        programs = folder.programs();
        log = NodeLog.recover(disk, LogOptions.DEFAULT.withoutReserve()).log();
        store = new DraftStore(folder.store());
        new CatalogFile(disk).load(catalog);
        isCopy = folder.isCopy();
        var _ = new FolderHistory(disk, outdated);
        var _ = new LogMending(log, store, catalog).dropAppliedEntries();
        damage = new FolderDamage(log, store, catalog, disk);
        // A replica without a state would keep a split from making the right half.
        for (ShardId shard : shards()) {
            ShardStore state = open(shard);
            if (isClosed(state) || (state.isUninitialized() && hasLog(state))) drop(shard);
        }
        salvage(catalog.shard(ShardId.SYSTEM).stream().toList());
        if (shards().contains(ShardId.SYSTEM)) loadSystemTable();
        salvage(catalog.shards());
        for (ShardId shard : shards()) load(shard);
    }

    private void salvage(Collection<ShardDescriptor> rows) {
        List<KeptState> kept = KeptState.all(store);
        for (ShardDescriptor row : rows)
            if (StateGenerations.owner(store, row.shard()).isEmpty())
                damage.salvage(row, identity.id(), kept);
    }

    boolean isDamaged(ShardId shard) {
        return damage.shards.containsKey(shard);
    }

    List<ShardId> shards() {
        return StateGenerations.shards(store);
    }

    ShardStore open(ShardId shard) {
        ReplicaId owner = StateGenerations.owner(store, shard).orElseThrow();
        return ShardStore.open(store, shard, owner, new RowCache(0)).orElseThrow();
    }

    void write(ShardStore state) {
        if (!state.hasPending()) return;
        KvBatch batch = new KvBatch();
        state.drainTo(batch, catalog::clusterVersion);
        store.write(batch);
        state.written();
    }

    void drop(ShardId shard) {
        KvBatch batch = new KvBatch();
        StateGenerations.owner(store, shard)
                .ifPresent(owner -> StateGenerations.dropShard(store, shard, owner, batch));
        store.write(batch);
        for (var rest = new KvBatch();
                StateGenerations.deleteObsolete(store, shard, rest);
                rest = new KvBatch()) store.write(rest);
    }

    private boolean isClosed(ShardStore state) {
        return log.replica(state.shard(), state.replica()).filter(ReplicaLog::isClosed).isPresent();
    }

    private boolean hasLog(ShardStore state) {
        return state.shard().equals(ShardId.SYSTEM)
                || catalog.table(state.descriptor().table())
                        .filter(table -> TableProtocol.of(table.policy()).has(Trait.ONE_ORDER))
                        .isPresent();
    }

    private void loadSystemTable() {
        load(ShardId.SYSTEM);
        ShardStore system = open(ShardId.SYSTEM);
        SortedMap<Bytes, Bytes> rows = new TreeMap<>();
        Bytes after = Bytes.EMPTY;
        do {
            NodeOutcome answer =
                    system.read(new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, Query.MAX_ROWS, after));
            Result.Rows page = (Result.Rows) ((Outcome.Done) answer).result();
            for (Row row : page.rows()) rows.put(row.key(), row.value());
            after = page.continuation();
        } while (!after.isEmpty());
        if (rows.isEmpty() || system.appliedIndex() < catalog.version()) return;
        catalog.replaceAll(rows, system.appliedIndex());
        catalogTerm = system.appliedTerm();
    }

    private void load(ShardId shard) {
        if (copies.containsKey(shard)) return;
        ShardStore state = open(shard);
        boolean intact = damage.hasWholeLog(state);
        if (hasLog(state)) {
            if (!state.isUninitialized()) replay(state, intact);
        } else if (catalog.lacks(state.descriptor(), Trait.ONE_ORDER)) {
            if (!damage.shards.containsKey(shard))
                add(state, newestDescriptor(state), intact, List.of());
            else if (!state.isSpare()) {
                // Its successor will not have this log.
                catalog.table(state.descriptor().table())
                        .flatMap(table -> table.policy().quorum())
                        .ifPresent(quorum -> state.useConflictRule(quorum.conflict()));
                replay(state, intact);
            }
        }
    }

    private void add(
            ShardStore state,
            ShardDescriptor descriptor,
            boolean intact,
            List<ShardCopy.BoundsEntry> changes) {
        copies.put(
                state.shard(),
                new ShardCopy(
                        new Member(state.replica(), identity.id()),
                        descriptor,
                        state.appliedTerm(),
                        state.appliedIndex(),
                        state.appliedStamp(),
                        intact && !isCopy && !outdated.contains(state.shard(), state.replica()),
                        List.copyOf(changes),
                        List.copyOf(state.transactions().prepared().attempts())));
    }

    /// A leaderless replica keeps its own log, and applies it when it starts.
    private ShardDescriptor newestDescriptor(ShardStore state) {
        return log.replica(state.shard(), state.replica()).stream()
                .flatMap(own -> own.configurationsAfter(state.appliedIndex()).stream())
                .flatMap(index -> entries(state, index, index + 1).stream())
                .map(entry -> ShardDescriptorCodec.INSTANCE.decode(entry.body()))
                .reduce(state.descriptor(), (_, later) -> later);
    }

    private List<Entry> entries(ShardStore state, long from, long until) {
        return log.entries(state.shard(), state.replica(), from, until, PAGE_BYTES)
                        instanceof EntryReadResult.Found found
                ? found.entries()
                : List.of();
    }

    private void replay(ShardStore state, boolean intact) {
        List<ShardCopy.BoundsEntry> changes =
                new ArrayList<>(splitOff.getOrDefault(state.shard(), List.of()));
        long last =
                log.replica(state.shard(), state.replica())
                        .filter(own -> own.termAt(state.appliedIndex()) == state.appliedTerm())
                        .map(ReplicaLog::lastIndex)
                        .orElse(0L);
        while (state.appliedIndex() < last) {
            List<Entry> page = entries(state, state.appliedIndex() + 1, last + 1);
            if (page.isEmpty()) break;
            for (Entry entry : page) apply(state, entry, changes);
            write(state);
        }
        add(state, state.descriptor(), intact && state.appliedIndex() >= last, changes);
    }

    private void apply(ShardStore state, Entry entry, List<ShardCopy.BoundsEntry> changes) {
        switch (entry.kind()) {
            case NOOP -> state.skip(entry.index(), entry.term(), entry.stamp());
            case COMMAND ->
                    apply(
                            state,
                            entry.term(),
                            entry.stamp(),

                            // A protocol without a leader may write more after the command.
                            CommandCodec.INSTANCE.read(new WireReader(entry.body())));
            case CONFIGURATION -> {
                ConfigurationBody body = ConfigurationBody.decode(entry.body());
                if (body.change().isPresent()) change(state, entry, body.change().get(), changes);
                else
                    state.applyConfiguration(
                            entry.index(), entry.term(), entry.stamp(), body.descriptor());
            }
        }
    }

    /// Applies the command as the next entry.
    void apply(ShardStore state, long term, HybridTime stamp, Command command) {
        if (state.mustWriteBefore(command)) write(state);
        state.apply(state.appliedIndex() + 1, term, stamp, command, programs);
    }

    private void change(
            ShardStore state,
            Entry entry,
            ShardChange change,
            List<ShardCopy.BoundsEntry> changes) {
        // A state whose descriptor came from the catalog may have these bounds already.
        if (change instanceof ShardChange.Split split
                && !state.descriptor().range().contains(split.boundary())) {
            state.skip(entry.index(), entry.term(), entry.stamp());
            return;
        }
        write(state);
        ShardDescriptor before = state.descriptor();
        ShardDescriptor next = change.next(before);
        state.splitsAndMerges()
                .apply(entry.index(), entry.term(), entry.stamp(), change, _ -> true);
        List<ShardId> known = shards();
        write(state);
        if (!next.range().equals(before.range()))
            changes.add(
                    new ShardCopy.BoundsEntry(state.shard(), entry.term(), BoundsVersion.of(next)));
        if (change instanceof ShardChange.Split split && !known.contains(split.right())) {
            splitOff.put(split.right(), List.copyOf(changes));
            load(split.right());
        }
    }

    Inventory inventory(HybridTime time) {
        return new Inventory(
                identity.cluster(),
                identity.id(),
                identity.incarnation(),
                new Inventory.CatalogCopy(
                        catalogTerm, catalog.version(), new TreeMap<>(catalog.rows())),
                List.copyOf(new PeerProcesses(disk, catalog, Duration.ZERO).nodes()),
                List.copyOf(copies.values()),
                commits(),
                time,
                damage.shards);
    }

    /// A participant that has finished knows the decision as well as the deciding shard.
    private SortedMap<Attempt, HybridTime> commits() {
        List<Attempt> prepared =
                copies.values().stream().flatMap(copy -> copy.prepared().stream()).toList();
        SortedMap<Attempt, HybridTime> commits = new TreeMap<>();
        for (ShardCopy copy : copies.values()) {
            TransactionOutcomes outcomes = open(copy.shard()).transactions().outcomes();
            for (UnfinishedCommit commit : outcomes.unfinished())
                commits.put(commit.attempt(), commit.time());
            for (Attempt attempt : prepared)
                if (outcomes.of(attempt, copy.stamp()).orElse(null)
                        instanceof TransactionResult.Committed done)
                    commits.put(attempt, done.time());
        }
        return commits;
    }
}
