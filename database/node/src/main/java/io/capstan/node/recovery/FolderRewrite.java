package io.capstan.node.recovery;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.ShardChange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.program.HistoryEpoch;
import io.capstan.kernel.program.Partitions;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.CatalogFile;
import io.capstan.node.handshake.LogPosition;
import io.capstan.storage.log.FlushResult;
import io.capstan.storage.log.NodeLog;
import io.capstan.storage.log.ReplicaLog;
import io.capstan.storage.shard.PreparedParts;
import io.capstan.storage.shard.RowCache;
import io.capstan.storage.shard.ShardStore;
import io.capstan.storage.shard.StateGenerations;
import io.capstan.storage.shard.StateTakeover;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Carries out a plan in one survivor's folder: first the store, in one batch, then the log, then
/// the catalog file. Each step finds nothing to do once it is done, so all can be repeated.
final class FolderRewrite {
    private final RecoveryPlan plan;
    private final StoppedFolder folder;
    private final FolderDraft draft;
    private final NodeId self;

    /// Works out the new store, and changes nothing yet.
    FolderRewrite(RecoveryPlan plan, StoppedFolder folder, FolderDraft draft) {
        this.plan = plan;
        this.folder = folder;
        this.draft = draft;
        self = draft.identity.id();
        for (ShardId shard : draft.shards()) if (!isPlanned(shard)) takeOver(shard);
        ShardDescriptor system = plan.catalog.shard(ShardId.SYSTEM).orElseThrow();
        if (system.holdsRowsOn(self) && !isPlanned(ShardId.SYSTEM)) createSystemTable(system);
        plan.shards()
                .filter(this::isTakenOverHere)
                .map(RecoveredShard::row)
                .forEach(this::checkUsable);
        if (system.holdsRowsOn(self)) checkUsable(system);
    }

    private boolean isTakenOverHere(RecoveredShard shard) {
        return shard.source().isPresent() && shard.row().holdsRowsOn(self);
    }

    private void checkUsable(ShardDescriptor row) {
        Invariant.check(isPlanned(row.shard()), "%s has no state for %s", folder.name(), row);
    }

    private boolean isPlanned(ShardId shard) {
        return StateGenerations.owner(draft.store, shard)
                .filter(owner -> isPlanned(shard, owner))
                .isPresent();
    }

    private boolean isPlanned(ShardId shard, ReplicaId replica) {
        return plan.catalog
                .shard(shard)
                .flatMap(row -> row.nodeOf(replica))
                .equals(Optional.of(self));
    }

    /// Cuts the planned shards off the copy, from its last key down, and drops what is left.
    private void takeOver(ShardId shard) {
        List<ShardDescriptor> parts =
                plan.shards()
                        .filter(this::isTakenOverHere)
                        .filter(each -> each.source().orElseThrow().shard().equals(shard))
                        .map(RecoveredShard::row)
                        .toList();
        if (!parts.isEmpty()) {
            ShardStore state = draft.open(shard);
            if (state.splitsAndMerges().frozenEpoch() != 0)
                state.splitsAndMerges()
                        .thaw(
                                state.appliedIndex() + 1,
                                state.appliedTerm(),
                                state.appliedStamp().next(),
                                state.descriptor());
            finishTransactions(state, !parts.getFirst().range().equals(state.descriptor().range()));
            draft.write(state);
            if (keepsEpochs(state)) beginEpochs(state);
            for (ShardDescriptor part : parts.reversed()) cutOff(state, part);
        }
        if (draft.isDamaged(shard))
            plan.catalog
                    .shard(shard)
                    .filter(row -> plan.old.lacks(row, Trait.ONE_ORDER) && row.holdsRowsOn(self))
                    .ifPresent(this::inheritRows);
        if (!isPlanned(shard)) draft.drop(shard);
    }

    private void inheritRows(ShardDescriptor row) {
        KvBatch batch = new KvBatch();
        StateTakeover.addLeaderless(batch, draft.store, row, row.replicaOn(self).orElseThrow());
        draft.store.write(batch);
    }

    /// Undecided parts stay, and ask their deciding shards later. Only a copy that is cut cannot
    /// keep them.
    private void finishTransactions(ShardStore state, boolean isCut) {
        PreparedParts prepared = state.transactions().prepared();
        for (Attempt attempt : List.copyOf(prepared.attempts())) {
            Optional<HybridTime> time = Optional.ofNullable(plan.commits.get(attempt));
            if (time.isEmpty() && !isCut) continue;
            // The rows of a committed staged part can be moved later.
            while (isCut ? prepared.contains(attempt) : prepared.blocks(attempt)) {
                HybridTime stamp =
                        HybridTime.max(state.appliedStamp(), time.orElse(HybridTime.ZERO)).next();
                draft.apply(
                        state,
                        state.appliedTerm(),
                        stamp,
                        new TransactionCommand.Finish(tag(stamp), attempt, time));
            }
        }
    }

    private boolean keepsEpochs(ShardStore state) {
        TableEntry table = plan.old.table(state.descriptor().table()).orElseThrow();
        return plan.old.clusterVersion() >= Feature.HISTORY_EPOCHS.since()
                && HistoryEpoch.isKeptIn(table.name(), table.policy());
    }

    private void beginEpochs(ShardStore state) {
        HybridTime stamp = HybridTime.max(state.appliedStamp().next(), plan.time);
        List<Mutation> epochs = new ArrayList<>();
        Bytes from = Bytes.EMPTY;
        do {
            var found =
                    (Outcome.Done)
                            state.readAlike(new Query.Scan(from, Bytes.EMPTY, 1, Bytes.EMPTY));
            List<Row> first = ((Result.Rows) found.result()).rows();
            if (first.isEmpty()) break;
            epochs.add(HistoryEpoch.begin(first.getFirst().key(), stamp));
            from = Partitions.around(first.getFirst().key()).until();
        } while (!from.isEmpty());
        // A number of its own, or the dedup record of an earlier recovery would answer it.
        var tag = new RequestTag(new RequestId(new ClientId(stamp.value()), 1), 1, stamp);
        draft.apply(
                state,
                state.appliedTerm(),
                stamp,
                new Command.ConditionalWrite(tag, List.of(), epochs));
        draft.write(state);
    }

    private void cutOff(ShardStore state, ShardDescriptor part) {
        KeyRange range = part.range();
        if (!range.until().equals(state.descriptor().range().until()))
            split(state, new ShardChange.Split(range.until(), ShardId.NONE), false);
        if (!part.shard().equals(state.shard()))
            split(state, new ShardChange.Split(range.from(), part.shard()), true);
        assign(part, state.appliedIndex() + 1);
    }

    private void split(ShardStore state, ShardChange.Split split, boolean keepsRight) {
        state.splitsAndMerges()
                .apply(
                        state.appliedIndex() + 1,
                        state.appliedTerm(),
                        state.appliedStamp().next(),
                        split,
                        _ -> keepsRight);
        draft.write(state);
    }

    private void assign(ShardDescriptor row, long index) {
        KvBatch batch = new KvBatch();
        StateTakeover.addTo(batch, draft.store, row, index);
        draft.store.write(batch);
    }

    private void createSystemTable(ShardDescriptor row) {
        ReplicaId replica = row.members().getFirst().replica();
        ShardStore state =
                ShardStore.create(draft.store, replica, row, row.epoch(), new RowCache(0));
        draft.write(state);
        List<Mutation> rows = new ArrayList<>();
        plan.catalog.rows().forEach((key, value) -> rows.add(new Mutation.Put(key, value)));
        HybridTime stamp = plan.latest.next();
        state.apply(1, 1, stamp, new Command.ConditionalWrite(tag(stamp), List.of(), rows));
        draft.write(state);
        assign(row, plan.catalog.version());
    }

    private static RequestTag tag(HybridTime stamp) {
        return new RequestTag(new RequestId(new ClientId(1), 1), 1, stamp);
    }

    void write() {
        KvBatch batch = draft.store.asBatch();
        require(batch.isEmpty() || folder.store().write(batch) == KvStore.WriteResult.DONE);
        folder.flushStore();
        closeOldReplicas();
        LogPosition.forget(folder.disk());
        CatalogFile file = new CatalogFile(folder.disk());
        file.load(new Catalog());
        // Both slots, so that damage to one cannot bring the old members back.
        for (int slot = 0; slot < 2; slot++) {
            Optional<String> written = file.save(plan.catalog);
            require(written.isPresent());
            folder.sync(written.orElseThrow());
        }
    }

    private void closeOldReplicas() {
        // Every replica that may have lost records has a successor now.
        draft.log.trustUnknownReplicas();
        for (ReplicaLog each : List.copyOf(draft.log.replicas()))
            if (!isPlanned(each.shard(), each.replica()))
                draft.log.close(each.shard(), each.replica());
        FlushResult result = draft.log.flush();
        require(result != FlushResult.FULL && result != FlushResult.FAILED);
        NodeLog.possiblyUnsynced(folder.disk().files()).forEach(folder::sync);
    }

    private void require(boolean written) {
        if (!written) throw RecoveryMarker.writeFailure(folder);
    }
}
