package io.capstan.replication.quorum.state;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.time.DotSet;
import io.capstan.replication.quorum.message.QuorumMessage;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// For each member, its latest summary of which this replica holds every mutation.
///
/// That tells which deletions of registers are final. A deletion may reach all replicas by copying,
/// and still lose to a proposal with a higher ballot that has missed it. But a member makes no such
/// proposal once it holds the deletion, so the summary that reports the deletion also reports all
/// such proposals of that member. If this replica holds those of all members and the row is still
/// deleted, there is none.
final class CoveredSummaries {
    private final SortedMap<ReplicaId, QuorumMessage.Summary> covered = new TreeMap<>();

    /// The oldest summary that is not covered yet. Under constant writes the newest one never is.
    private final SortedMap<ReplicaId, QuorumMessage.Summary> waiting = new TreeMap<>();

    /// Returns the summary of this member that is covered now and was not before, if there is one.
    Optional<QuorumMessage.Summary> add(
            ReplicaId member, QuorumMessage.Summary summary, DotSet heldHere) {
        QuorumMessage.Summary oldest = waiting.computeIfAbsent(member, _ -> summary);
        if (summary.held().minus(heldHere).isEmpty()) {
            waiting.remove(member);
            covered.put(member, summary);
            return Optional.of(summary);
        }
        if (!oldest.held().minus(heldHere).isEmpty()) return Optional.empty();
        waiting.put(member, summary);
        covered.put(member, oldest);
        return Optional.of(oldest);
    }

    /// The mutations in the member's covered summary. One of another epoch does not count: a
    /// replica that has left since may have sent the member a proposal after it.
    DotSet mutationsOf(ReplicaId member, long epoch) {
        QuorumMessage.Summary summary = covered.get(member);
        return summary != null && summary.watermark().epoch() == epoch
                ? summary.held()
                : new DotSet();
    }
}
