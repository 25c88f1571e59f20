package io.capstan.replication.pbft;

import io.capstan.replication.pbft.message.Chain;
import io.capstan.replication.pbft.message.Payload.ViewChange;
import io.capstan.replication.pbft.message.SlotVote;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What a new view begins with: a committed checkpoint, and the chain of batches after it that may
/// be committed somewhere. The primary and every backup derive it from the same view changes.
///
/// A view change proves nothing by itself, since PREPAREs have only MACs. So a prepared batch is
/// chosen only if a quorum does not contradict it (A1) and f + 1 have pre-prepared it (A2). The
/// chain ends where a quorum has prepared nothing (B). If neither holds, more view changes are
/// needed.
///
/// For example, r1 has prepared x in view 3, r2 has only pre-prepared it, and the liar r4 claims y
/// in view 4. Nobody else has pre-prepared y, so it fails A2; x fails A1. Once r3 reports, with
/// nothing prepared, r1 to r3 are a quorum for x.
///
/// Castro and Liskov (2002), section 4.5, figure 4. As batches form a chain, nothing is committed
/// after a gap, and a batch counts only if it follows the one chosen before it.
record ViewStart(Slots.Head checkpoint, List<SlotVote> batches) {
    /// `viewChanges` are of different voters. Empty if they do not suffice.
    static Optional<ViewStart> decide(List<ViewChange> viewChanges, int quorum, int weakQuorum) {
        return new Decision(viewChanges, quorum, weakQuorum).decide();
    }

    private record Decision(List<ViewChange> all, int quorum, int weakQuorum) {
        Optional<ViewStart> decide() {
            Slots.Head checkpoint = highestCheckpoint();
            if (checkpoint == null) return Optional.empty();
            List<SlotVote> batches = new ArrayList<>();
            Slots.Head tip = checkpoint;
            while (!isUnprepared(tip)) {
                SlotVote next = choose(tip);
                if (next == null) return Optional.empty();
                batches.add(next);
                tip = new Slots.Head(next.sequence(), next.digest());
            }
            return Optional.of(new ViewStart(checkpoint, batches));
        }

        private Slots.@Nullable Head highestCheckpoint() {
            Slots.Head highest = null;
            for (ViewChange each : all) {
                Chain chain = each.committed();
                for (int i = 0; i < chain.digests().size(); i++) {
                    Slots.Head candidate =
                            new Slots.Head(chain.first() + i, chain.digests().get(i));
                    if ((highest == null || candidate.sequence() > highest.sequence())
                            && isUsable(candidate)) highest = candidate;
                }
            }
            return highest;
        }

        private boolean isUsable(Slots.Head checkpoint) {
            return count(each -> each.stable() <= checkpoint.sequence()) >= quorum
                    && count(each ->
                            each.committed().has(checkpoint.sequence(), checkpoint.digest()))
                            >= weakQuorum;
        }

        /// Condition B.
        private boolean isUnprepared(Slots.Head tip) {
            return count(each ->
                    each.stable() <= tip.sequence() && preparedAfter(each, tip) == null)
                    >= quorum;
        }

        private @Nullable SlotVote choose(Slots.Head tip) {
            for (ViewChange each : all) {
                SlotVote candidate = preparedAfter(each, tip);
                if (candidate != null
                        && count(other -> allows(other, candidate, tip)) >= quorum
                        && count(other -> vouchesFor(other, candidate)) >= weakQuorum)
                    return candidate;
            }
            return null;
        }

        /// Condition A1.
        private static boolean allows(ViewChange each, SlotVote candidate, Slots.Head tip) {
            SlotVote own = preparedAfter(each, tip);
            return each.stable() <= tip.sequence()
                    && (own == null
                            || own.view() < candidate.view()
                            || own.digest().equals(candidate.digest()));
        }

        /// Condition A2. The digest covers the parent, but only an honest replica is known to name
        /// the true one.
        private static boolean vouchesFor(ViewChange each, SlotVote candidate) {
            Chain committed = each.committed();
            if (committed.has(candidate.sequence(), candidate.digest())
                    && committed.has(candidate.sequence() - 1, candidate.parent())) return true;
            return each.prePrepared().stream()
                    .anyMatch(vote ->
                            vote.view() >= candidate.view()
                                    && vote.inView(candidate.view()).equals(candidate));
        }

        private static @Nullable SlotVote preparedAfter(ViewChange each, Slots.Head tip) {
            for (SlotVote vote : each.prepared())
                if (vote.sequence() == tip.sequence() + 1 && vote.parent().equals(tip.digest()))
                    return vote;
            return null;
        }

        private long count(Predicate<ViewChange> matches) {
            return all.stream().filter(matches).count();
        }
    }
}
