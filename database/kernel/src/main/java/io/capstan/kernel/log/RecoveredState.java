package io.capstan.kernel.log;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.DotSet;
import java.util.List;
import java.util.Optional;

/// Everything that a replica knows after a restart. The host rebuilds the replica from this alone.
///
/// - `hardState`: the last hard state persisted; empty if the replica never persisted one.
/// - `previousIndex`, `previousTerm`: the entry before the log's first (0, 0 at the very
///   beginning).
/// - `terms`: the first index of every term in the log, ascending; empty for an empty log.
/// - `lastIndex`: the log's last entry, or `previousIndex` if the log is empty.
/// - `appliedIndex`, `appliedTerm`: the last entry that the store has applied; between
///   `previousIndex` and `lastIndex`.
/// - `descriptor`: the descriptor in the store, valid at `appliedIndex`.
/// - `configurations`: the CONFIGURATION entries after `appliedIndex`, ascending. They take effect
///   when appended.
/// - `partialSnapshot`: the last durably installed chunk of an unfinished snapshot, without its
///   data.
/// - `heldMutations`: the mutations that the store holds; only in leaderless tables.
/// - `createdWithGroup`: the replica was created together with its group, for a new table or by a
///   split, and has never run, so it may vote at once.
public record RecoveredState(
        ReplicaId replica,
        Optional<Bytes> hardState,
        long previousIndex,
        long previousTerm,
        List<TermStart> terms,
        long lastIndex,
        long appliedIndex,
        long appliedTerm,
        ShardDescriptor descriptor,
        List<Entry> configurations,
        Optional<SnapshotChunk> partialSnapshot,
        DotSet heldMutations,
        boolean createdWithGroup) {
    public RecoveredState {
        terms = List.copyOf(terms);
        configurations = List.copyOf(configurations);
    }

    /// The first index of a term.
    public record TermStart(long term, long index) {}
}
