package io.capstan.node.replica;

import io.capstan.core.consistency.Trait;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.port.KvStore;
import io.capstan.node.catalog.Catalog;
import io.capstan.storage.log.NodeLog;
import io.capstan.storage.log.ReplicaLog;
import io.capstan.storage.shard.RowCache;
import io.capstan.storage.shard.ShardStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Lets replicas go on whose log has lost only what their store holds. It runs before the log's
/// first write.
public record LogMending(NodeLog log, KvStore store, Catalog catalog) {
    /// Drops damaged entries that are applied, and says which. Other protocols than Raft may still
    /// owe such entries to their peers, so they are refilled if they have any.
    public List<String> dropAppliedEntries() {
        List<String> dropped = new ArrayList<>();
        for (ReplicaLog each : log.replicas()) {
            ShardStore state = each.corruption().flatMap(_ -> stateOf(each)).orElse(null);
            if (state != null
                    && (isOnlyCopy(state) || followsLongestLog(state.descriptor()))
                    && each.dropDamagedUpTo(
                            state.appliedIndex(), state.appliedTerm(), state.installedIndex()))
                dropped.add(
                        each.shard()
                                + " has dropped its entries up to "
                                + state.appliedIndex()
                                + ", which the store holds; nothing is lost");
        }
        return dropped;
    }

    /// After damage that names no replica, the log distrusts some ids that it has never seen. A
    /// node that is alone could not replace them, but it knows all its replicas.
    public void trustNewReplicasIfAlone() {
        if (catalog.nodes().size() == 1
                && catalog.version() > 0
                && catalog.shards().stream()
                        .allMatch(row ->
                                row.members().stream()
                                        .noneMatch(member ->
                                                log.mayHaveLostRecords(
                                                        row.shard(), member.replica()))))
            log.trustUnknownReplicas();
    }

    /// For a shortened log that the operator accepts: an only copy goes on from a store that is
    /// further.
    public void continueAfterStore() {
        for (ReplicaLog each : List.copyOf(log.replicas()))
            stateOf(each)
                    .filter(state ->
                            isOnlyCopy(state)
                                    && !each.isClosed()
                                    && each.corruption().isEmpty()
                                    && state.appliedIndex() > each.lastIndex()
                                    && state.appliedTerm() == each.lastTerm())
                    .ifPresent(state ->
                            log.append(
                                    each.shard(),
                                    each.replica(),
                                    new LogRecord.Reset(
                                            state.appliedIndex(), state.appliedTerm())));
    }

    private Optional<ShardStore> stateOf(ReplicaLog replica) {
        return ShardStore.open(store, replica.shard(), replica.replica(), new RowCache(0));
    }

    /// Without one order, a replica may read its applied entries again when it starts.
    private boolean isOnlyCopy(ShardStore state) {
        return catalog.has(state.descriptor(), Trait.ONE_ORDER)
                && state.descriptor().members().size() == 1;
    }

    private boolean followsLongestLog(ShardDescriptor shard) {
        return catalog.has(shard, Trait.ONE_ORDER)
                && !catalog.has(shard, Trait.BYZANTINE)
                && catalog.keepsWritesInNewestLog(shard);
    }
}
