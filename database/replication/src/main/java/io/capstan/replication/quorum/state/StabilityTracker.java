package io.capstan.replication.quorum.state;

import io.capstan.core.format.Feature;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.Member;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.replication.quorum.message.QuorumMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Finds the mutations that are stable, that is, durable at every member, as far as the members
/// have reported. Data that only serve members lacking those mutations can then be dropped, and
/// after a while deletions, too.
///
/// Only reported mutations count. Held mutations are never dropped, so an old report stays valid.
///
/// For members that lack a mutation, the store remembers which rows it wrote: at most
/// [#REMEMBERED_PER_ENTRY] mutations per entry that a log retains. A member that lacks more
/// compares its rows instead. Rows that were deleted meanwhile stay until it has reported that it
/// holds the deletion.
public final class StabilityTracker {
    static final int REMEMBERED_PER_ENTRY = 4;

    /// After how many new mutations the limit is checked.
    public static final int CHECK_EVERY = 16;

    private final QuorumState state;
    private final MutationLog log;
    private final SortedMap<ReplicaId, VectorClock> heldByMember = new TreeMap<>();
    private final SortedMap<ReplicaId, DotSet> lastReports = new TreeMap<>();
    private final CoveredSummaries coveredSummaries = new CoveredSummaries();
    private VectorClock stable = VectorClock.EMPTY;
    private VectorClock forgotten = VectorClock.EMPTY;
    private int sinceLastCheck;

    public StabilityTracker(QuorumState state, MutationLog log) {
        this.state = state;
        this.log = log;
    }

    /// A member has reported which mutations it holds. The report is ignored if its epoch is newer
    /// than the one used here: there may be members that are unknown here and lack some of them.
    public void summaryReceived(ReplicaId member, QuorumMessage.Summary summary) {
        lastReports.put(member, summary.held());
        if (summary.watermark().epoch() > state.epoch()) return;
        // Scans of registers need the keys of a mutation until it is final. A deleted CRDT must
        // stay until it has met the states that are concurrent with it.
        Optional<QuorumMessage.Summary> counted =
                findsFinalDeletions() || state.policy.conflict() == ConflictRule.CRDT
                        ? coveredSummaries.add(member, summary, log.heldMutations())
                        : Optional.of(summary);
        if (counted.isEmpty()) return;
        heldByMember.merge(member, counted.get().held().contiguous(), VectorClock::merge);
        updateStable();
    }

    /// Whether the rows are registers, and all proposers follow the rule that [CoveredSummaries]
    /// relies on.
    public boolean findsFinalDeletions() {
        return state.sizes.isConditional() && state.version.allows(Feature.FINAL_DELETIONS);
    }

    /// One set for each other member. The deletion of a register is final if its mutation is in all
    /// of them.
    public List<DotSet> finalMutations() {
        return state.otherMembers.stream()
                .map(member -> coveredSummaries.mutationsOf(member.replica(), state.epoch()))
                .toList();
    }

    /// The mutations that a member holds at least: those of its last summary.
    public DotSet heldBy(ReplicaId member) {
        return member.equals(state.self)
                ? log.heldMutations()
                : lastReports.getOrDefault(member, new DotSet());
    }

    public VectorClock stable() {
        return stable;
    }

    private void updateStable() {
        VectorClock least = log.heldMutations().contiguous();
        for (Member member : state.otherMembers)
            least = minimum(least, heldByMember.getOrDefault(member.replica(), VectorClock.EMPTY));
        VectorClock next = stable.merge(least);
        if (next.equals(stable)) return;
        stable = next;
        state.mark(QuorumMark.HELD_EVERYWHERE);
        state.out.markStable(stable);
    }

    private static VectorClock minimum(VectorClock one, VectorClock other) {
        TreeMap<WriterIncarnation, Long> least = new TreeMap<>();
        one.counts()
                .forEach(
                        (origin, count) -> least.put(origin, Math.min(count, other.count(origin))));
        return new VectorClock(least);
    }

    /// Whether the row is a deletion that every member holds. A replica without the row has already
    /// forgotten the deletion.
    public boolean isStableDeletion(VersionedRow row) {
        for (RowVersion version : row.versions()) {
            boolean held = stable.count(version.dot().writer()) >= version.dot().number();
            if (!held || version.isLive(state.now.hybrid())) return false;
        }
        return true;
    }

    /// This replica holds one more mutation. If a member is away for long, the rows of the oldest
    /// mutations are forgotten all the same.
    public void mutationAdded() {
        if (++sinceLastCheck < CHECK_EVERY) return;
        sinceLastCheck = 0;
        // A sole replica receives no summaries.
        if (state.otherMembers.isEmpty()) updateStable();
        long remembered = 0;
        VectorClock held = log.heldMutations().contiguous();
        VectorClock settled = forgotten.merge(stable);
        for (Map.Entry<WriterIncarnation, Long> each : held.counts().entrySet())
            remembered += each.getValue() - settled.count(each.getKey());
        long most = (long) REMEMBERED_PER_ENTRY * state.options.retainedEntries();
        if (remembered <= most) return;
        long each = most / 2 / held.counts().size();
        TreeMap<WriterIncarnation, Long> old = new TreeMap<>();
        held.counts().forEach((origin, count) -> old.put(origin, Math.max(0, count - each)));
        forgotten = forgotten.merge(new VectorClock(old));
        state.mark(QuorumMark.KEYS_FORGOTTEN);
        state.out.forgetWrittenKeys(forgotten);
    }
}
