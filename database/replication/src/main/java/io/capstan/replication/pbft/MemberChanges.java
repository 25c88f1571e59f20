package io.capstan.replication.pbft;

import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.replication.pbft.message.Checkpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Follows requested changes of members to their end. Every voter gets the request and computes the
/// same [steps][MemberSteps], so a primary cannot change the members on its own.
final class MemberChanges {
    /// Further requests are refused.
    private static final int MAX_PENDING = 8;

    private static final class Pending {
        final RequestTag tag;
        final List<MemberChange> changes;

        /// The epoch in which its next step is valid.
        long epoch;

        boolean hasBegun;
        long dueSinceNanos;

        Pending(RequestTag tag, AdminOperation.ChangeMembers request) {
            this.tag = tag;
            changes = request.changes();
            epoch = request.expectedEpoch();
        }
    }

    private final PbftState state;
    private final List<Pending> pending = new ArrayList<>();

    /// Those that the table has, or is being altered to.
    private int replicas;

    MemberChanges(PbftState state, int replicas) {
        this.state = state;
        this.replicas = replicas;
    }

    void policyChanged(PolicyChange change) {
        replicas = change.to().replicas();
    }

    void request(RequestTag tag, AdminOperation.ChangeMembers request) {
        if (pending.size() >= MAX_PENDING) {
            state.refuse(
                    tag.id(), ErrorCode.MEMBER_CHANGE_REFUSED, "is changing its members already");
            return;
        }
        Pending change = new Pending(tag, request);
        change.dueSinceNanos = state.nanos();
        if (!finish(change)) pending.add(change);
    }

    boolean isPending() {
        return !pending.isEmpty();
    }

    void advance() {
        pending.removeIf(this::finish);
        for (Pending change : pending)
            if (dueStep(change).isEmpty()) change.dueSinceNanos = state.nanos();
    }

    /// Answers the request if it is complete or impossible. One for a later epoch waits.
    private boolean finish(Pending change) {
        ShardDescriptor now = state.members().descriptor();
        String obstacle = null;
        if (change.epoch < now.epoch())
            obstacle =
                    "is at epoch "
                            + now.epoch()
                            + ", not "
                            + change.epoch
                            + "; look up the shard and retry";
        else if (change.epoch == now.epoch() && !change.hasBegun)
            obstacle = MemberSteps.findProblem(now, change.changes, replicas);
        if (obstacle != null) {
            state.refuse(change.tag.id(), ErrorCode.MEMBER_CHANGE_REFUSED, obstacle);
        } else if (change.epoch == now.epoch() && nextStep(change).isEmpty()) {
            Checkpoint at = state.log.committed();
            state.out.reply(
                    change.tag.id(),
                    new Outcome.Done(
                            new Result.AdminCompleted(now.epoch()),
                            state.shard,
                            ReadPosition.atIndex(at.index(), at.stamp()),
                            at.stamp()));
        } else if (state.now.hybrid().isAfter(change.tag.expiry())) {
            state.out.reply(
                    change.tag.id(),
                    new Outcome.Unknown("the change of members did not finish in time"));
        } else {
            return false;
        }
        return true;
    }

    /// Call it before the epoch of these members begins.
    void aboutToEnter(ShardDescriptor next) {
        for (Pending change : pending) {
            if (nextStep(change).filter(next::equals).isEmpty()) continue;
            change.epoch = next.epoch();
            change.hasBegun = true;
        }
    }

    boolean wasRequested(ShardDescriptor next) {
        return pending.stream()
                .anyMatch(change -> nextStep(change).filter(next::equals).isPresent());
    }

    /// The step that the primary should propose now.
    Optional<ShardDescriptor> dueDescriptor() {
        return pending.isEmpty()
                ? Optional.empty()
                : pending.stream().flatMap(change -> dueStep(change).stream()).findFirst();
    }

    /// Whether the primary has left a due step undone for long.
    boolean isIgnored() {
        for (Pending change : pending)
            if (state.nanos() - Math.max(change.dueSinceNanos, state.viewSinceNanos)
                    > 3 * state.timeoutNanos()) return true;
        return false;
    }

    private Optional<ShardDescriptor> nextStep(Pending change) {
        ShardDescriptor now = state.members().descriptor();
        if (change.epoch != now.epoch() || !state.isInitialized()) return Optional.empty();
        return change.hasBegun || MemberSteps.findProblem(now, change.changes, replicas) == null
                ? MemberSteps.next(now, change.changes)
                : Optional.empty();
    }

    /// A step is not proposed just before the backups drop its request.
    private Optional<ShardDescriptor> dueStep(Pending change) {
        HybridTime soon = state.now.hybrid().plusMillis(state.options.maxClockErrorMillis());
        return soon.isAfter(change.tag.expiry())
                ? Optional.empty()
                : nextStep(change).filter(this::canTakeOver);
    }

    /// New voters must have caught up, and the next epoch begins only with a live quorum.
    private boolean canTakeOver(ShardDescriptor descriptor) {
        Members next = Members.of(descriptor);
        Predicate<Peer> isCurrent =
                peer ->
                        !state.isDead(peer)
                                && peer.votes.epoch() == state.epoch()
                                && peer.committed() + Slots.WINDOW >= state.committed();
        return state.peers.count(
                                next,
                                peer ->
                                        !state.members().isVoter(peer.replica())
                                                && !isCurrent.test(peer))
                        == 0
                && state.peers.count(next, isCurrent) >= next.quorum();
    }
}
