package io.capstan.storage.recovery;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.storage.log.EntryReadResult;
import io.capstan.storage.log.NodeLog;
import io.capstan.storage.log.ReplicaLog;
import io.capstan.storage.shard.ShardStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Recovers a replica after a restart from its log and its store.
public sealed interface ReplicaRecovery {
    record Recovered(RecoveredState recovered) implements ReplicaRecovery {}

    /// The replica has lost persisted data or was closed. It must never take part again under this
    /// id.
    record DataLost(String why) implements ReplicaRecovery {}

    /// Combines the states of log and store.
    ///
    /// The store may be behind the log; then the missing entries are applied again. It is ahead of
    /// the log only if a snapshot was installed and a crash came before the log was reset; this
    /// method then resets it. Anything else is a loss of data.
    ///
    /// `initialCluster`: the replica was created together with its group. This is ignored if the
    /// log already knows the replica.
    static ReplicaRecovery recover(
            NodeLog log,
            ShardStore store,
            Optional<SnapshotChunk> unfinished,
            boolean initialCluster) {
        ShardId shard = store.shard();
        ReplicaId replica = store.replica();
        Optional<String> loss = loss(log, store);
        if (loss.isPresent()) return new DataLost(loss.get());
        Optional<ReplicaLog> known = log.replica(shard, replica);
        if (gap(known, store).isPresent())
            log.append(
                    shard, replica, new LogRecord.Reset(store.appliedIndex(), store.appliedTerm()));
        log.storeDurableUpTo(shard, replica, store.appliedIndex());
        log.cancelCompaction(shard, replica);
        return recoveredState(log, store, unfinished, initialCluster && known.isEmpty());
    }

    /// Why the replica cannot be recovered; empty if it can. Changes nothing.
    static Optional<String> loss(NodeLog log, ShardStore store) {
        Optional<ReplicaLog> known = log.replica(store.shard(), store.replica());
        if (log.mayHaveLostRecords(store.shard(), store.replica()))
            return known.flatMap(ReplicaLog::corruption)
                    .or(() ->
                            Optional.of("its records may have been in a corrupt part of the log"));
        if (known.map(ReplicaLog::isClosed).orElse(false)) return Optional.of("it was closed");
        boolean awaitsReset =
                store.installedIndex() != 0
                        && store.installedIndex() == store.appliedIndex()
                        && store.appliedIndex() >= known.map(ReplicaLog::previousIndex).orElse(0L);
        return gap(known, store)
                .filter(_ -> !awaitsReset)
                .map(gap ->
                        "the store holds entry "
                                + store.appliedIndex()
                                + " of term "
                                + store.appliedTerm()
                                + ", but "
                                + gap);
    }

    private static Optional<String> gap(Optional<ReplicaLog> known, ShardStore store) {
        return known.isEmpty() && store.appliedIndex() > 0
                ? Optional.of("the log is empty")
                : known.flatMap(each -> gap(each, store));
    }

    /// Why the log does not continue from the store's state; empty if it does.
    private static Optional<String> gap(ReplicaLog log, ShardStore store) {
        long applied = store.appliedIndex();
        if (applied > log.lastIndex()) return Optional.of("the log ends at " + log.lastIndex());
        if (applied < log.previousIndex())
            return Optional.of("the log starts after " + log.previousIndex());
        return log.termAt(applied) == store.appliedTerm()
                ? Optional.empty()
                : Optional.of("the log has term " + log.termAt(applied) + " there");
    }

    private static ReplicaRecovery recoveredState(
            NodeLog log,
            ShardStore store,
            Optional<SnapshotChunk> unfinished,
            boolean initialCluster) {
        Optional<ReplicaLog> known = log.replica(store.shard(), store.replica());
        List<Entry> configurations = new ArrayList<>();
        for (long index :
                known.map(each -> each.configurationsAfter(store.appliedIndex()))
                        .orElse(List.of())) {
            EntryReadResult read = log.entries(store.shard(), store.replica(), index, index + 1, 1);
            if (!(read instanceof EntryReadResult.Found found))
                return new DataLost("its configuration at " + index + " cannot be read");
            configurations.addAll(found.entries());
        }
        return new Recovered(
                new RecoveredState(
                        store.replica(),
                        known.flatMap(ReplicaLog::hardState),
                        known.map(ReplicaLog::previousIndex).orElse(0L),
                        known.map(ReplicaLog::previousTerm).orElse(0L),
                        known.map(ReplicaLog::terms).orElse(List.of()),
                        known.map(ReplicaLog::lastIndex).orElse(0L),
                        store.appliedIndex(),
                        store.appliedTerm(),
                        store.descriptor(),
                        configurations,
                        unfinished,
                        store.rows().held(),
                        initialCluster));
    }
}
