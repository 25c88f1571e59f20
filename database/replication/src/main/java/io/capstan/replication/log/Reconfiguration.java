package io.capstan.replication.log;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardChange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.ConfigurationBody;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.log.Entry;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Changes the members, one change at a time. New replicas first become learners. Once they have
/// caught up, one simple or joint step makes the requested change. A joint configuration is left as
/// soon as it is committed, by whoever is leader then.
///
/// Invariants
/// 1. A configuration is in force from the moment its entry is in the log, committed or not, until
///    the entry is truncated.
/// 2. The next configuration is appended only after the one in force is committed, and after the
///    leader has committed an entry of its own term (the bug of 2015 in single-server changes).
/// 3. No replica becomes a voter while it is more than `promotionLag` entries behind, or silent: a
///    learner that caught up and then died would cost the new majority.
/// 4. A leader that is not in its configuration continues until that configuration is committed,
///    does not count itself, and then hands over.
/// 5. A step of a split or merge counts as a change, so it never runs beside another one. It is
///    appended only if no transaction can have been prepared since the host checked the state.
///
/// Raft thesis 4.1, 4.2.1 (catching up), 4.2.2 (removing the leader), 4.3 (joint consensus).
public final class Reconfiguration {
    /// The requested change; a step of a split or merge changes no members. `started`: an entry was
    /// appended for it.
    private record PendingChange(
            RequestId id, HybridTime expiry, List<MemberChange> changes, boolean started) {}

    private final LogReplica<?> replica;
    private final LogState state;
    private @Nullable PendingChange pendingChange;

    public Reconfiguration(LogReplica<?> replica, LogState state) {
        this.replica = replica;
        this.state = state;
    }

    public boolean isPending() {
        return pendingChange != null || !isSettled();
    }

    private boolean isSettled() {
        return state.configurations.index() <= state.commit
                && !state.configurations.configuration().isJoint();
    }

    // ------------------------------------------------------------------ requests

    public void request(Request request, AdminOperation.ChangeMembers change) {
        if (!(state.role instanceof Leader leader)) {
            state.redirect(request.id());
            return;
        }
        String obstacle = findObstacle(leader, change.expectedEpoch());
        if (obstacle == null)
            obstacle =
                    MembershipRequest.findProblem(
                            state.configurations.descriptor(), change.changes());
        if (obstacle != null) {
            refuse(request, obstacle);
            return;
        }
        pendingChange =
                new PendingChange(request.id(), request.tag().expiry(), change.changes(), false);
        advance(leader);
    }

    public void request(Request request, AdminOperation.ChangeShard step) {
        if (!(state.role instanceof Leader leader)) {
            state.redirect(request.id());
            return;
        }

        String obstacle = findObstacle(leader, step);
        if (obstacle != null) {
            refuse(request, obstacle);
            return;
        }

        pendingChange = new PendingChange(request.id(), request.tag().expiry(), List.of(), true);
        if (step.change() instanceof ShardChange.Merge merge)
            leader.latestNamedTime = HybridTime.max(leader.latestNamedTime, merge.frozenAt());
        ShardDescriptor next = step.change().next(state.configurations.descriptor());
        appendDescriptor(
                leader, next, new ConfigurationBody(next, Optional.of(step.change())).encode());
    }

    private void refuse(Request request, String obstacle) {
        state.mark(LogMark.CHANGE_REFUSED);
        state.refuse(
                request.id(),
                ErrorCode.MEMBER_CHANGE_REFUSED,
                "shard " + state.configurations.descriptor().shard() + " " + obstacle);
    }

    private @Nullable String findObstacle(Leader leader, AdminOperation.ChangeShard step) {
        if (step.checkedIndex() < leader.firstIndex) return "has a new leader; retry";
        if (step.change().needsDrain() && step.checkedIndex() < leader.lastPrepareIndex)
            return "is preparing a transaction; retry";
        if (state.diskLevel.isFull() && !(step.change() instanceof ShardChange.Cancel))
            return "has a leader whose disk is full; free space on " + state.node;
        return findObstacle(leader, step.expectedEpoch());
    }

    /// Why no change can be made now, or null.
    private @Nullable String findObstacle(Leader leader, long expectedEpoch) {
        ShardDescriptor now = state.configurations.descriptor();
        if (expectedEpoch != now.epoch())
            return "is at epoch "
                    + now.epoch()
                    + ", not "
                    + expectedEpoch
                    + "; look up the shard and retry";
        if (isPending()) return "is changing its members already (epoch " + now.epoch() + ")";
        if (!replica.reads.readIndex().hasCommittedInTerm(leader))
            return "has a new leader that has committed nothing yet; retry";
        if (replica.transfer.isPending()) return "is handing its leadership over; retry";
        return null;
    }

    // ------------------------------------------------------------------ steps

    /// The commit index has moved.
    public void committed() {
        if (!(state.role instanceof Leader leader)) return;
        advance(leader);
    }

    /// At every heartbeat: new replicas may have caught up, or the request may have expired.
    public void tick(Leader leader) {
        PendingChange one = pendingChange;
        if (one != null && state.now.hybrid().isAfter(one.expiry())) {
            pendingChange = null;
            String text = "the change of members did not finish in time";
            if (one.started()) state.out.reply(one.id(), new Outcome.Unknown(text));
            else state.refuse(one.id(), ErrorCode.MEMBER_CHANGE_REFUSED, text);
        }
        advance(leader);
    }

    /// Takes the next step once the previous one is committed.
    private void advance(Leader leader) {
        if (state.configurations.index() > state.commit) return;
        if (!replica.reads.readIndex().hasCommittedInTerm(leader)) return;
        Configuration now = state.configurations.configuration();
        if (now.isJoint()) {
            state.mark(LogMark.CHANGE_JOINT_LEFT);
            append(leader, ConfigurationChange.leaveJoint(now));
        } else if (pendingChange != null) {
            step(leader, now, pendingChange);
        }
        if (isSettled() && pendingChange == null && !now.isVoter(state.self)) {
            state.mark(LogMark.LEADER_REMOVED);
            if (!replica.transfer.transferLeadership(leader, "no longer a voter"))
                replica.leadership.stepDown("no longer a voter");
        }
    }

    private void step(Leader leader, Configuration now, PendingChange change) {
        List<ConfigurationChange.Step> newcomers =
                MembershipRequest.newVotersAsLearners(now, change.changes());
        if (!newcomers.isEmpty()) {
            append(leader, ConfigurationChange.simple(now, newcomers));
            return;
        }
        List<ConfigurationChange.Step> steps = MembershipRequest.steps(change.changes());
        ConfigurationChange.Transition verdict = transition(now, steps);
        if (verdict instanceof ConfigurationChange.Transition.Next(Configuration next)) {
            if (next.equals(now)) {
                finish(change);
                // The new shard of a split can elect a leader only once the followers have applied
                // it.
                if (change.changes().isEmpty()) replica.heartbeats.beginRound(leader);
                return;
            }
            if (!haveCaughtUp(leader, now, next)) return;
        }
        append(leader, verdict);
    }

    private ConfigurationChange.Transition transition(
            Configuration now, List<ConfigurationChange.Step> steps) {
        ConfigurationChange.Transition shortest = ConfigurationChange.simpleOrJoint(now, steps);
        boolean changesVoters =
                shortest instanceof ConfigurationChange.Transition.Next(Configuration next)
                        && !next.voters().equals(now.voters());
        return changesVoters && replica.changesVotersJointly()
                ? ConfigurationChange.enterJoint(now, steps)
                : shortest;
    }

    /// Whether every learner that becomes a voter has almost caught up.
    private boolean haveCaughtUp(Leader leader, Configuration now, Configuration next) {
        boolean promotes = false;
        for (ReplicaId voter : next.voters()) {
            if (!now.isLearner(voter)) continue;
            promotes = true;
            Progress peer = leader.peer(voter);
            boolean close =
                    peer != null
                            && peer.mode() == Progress.Mode.REPLICATE
                            && state.nanos() - peer.heardNanos < state.electionTimeoutNanos
                            && peer.match() + state.options.promotionLag() >= state.log.lastIndex();
            if (!close) return false;
        }
        if (promotes) state.mark(LogMark.LEARNER_PROMOTED);
        return true;
    }

    private void append(Leader leader, ConfigurationChange.Transition verdict) {
        switch (verdict) {
            case ConfigurationChange.Transition.Impossible(String why) -> {
                PendingChange one = pendingChange;
                pendingChange = null;
                if (one != null) state.refuse(one.id(), ErrorCode.MEMBER_CHANGE_REFUSED, why);
            }
            case ConfigurationChange.Transition.Next(Configuration next) -> append(leader, next);
        }
    }

    private void append(Leader leader, Configuration next) {
        state.mark(next.isJoint() ? LogMark.CHANGE_JOINT_ENTERED : LogMark.CHANGE_SIMPLE);
        PendingChange one = pendingChange;
        List<MemberChange> changes = one == null ? List.of() : one.changes();
        if (one != null)
            pendingChange = new PendingChange(one.id(), one.expiry(), one.changes(), true);
        ShardDescriptor descriptor = state.configurations.descriptor();
        List<Member> members = MembershipRequest.members(descriptor, next, changes);
        ShardDescriptor changed = descriptor.withMembers(members, next);
        appendDescriptor(leader, changed, ConfigurationHistory.encoded(changed));
    }

    /// Appends a configuration, which is in force from now on.
    private void appendDescriptor(Leader leader, ShardDescriptor next, Bytes body) {
        replica.replication.append(leader, Entry.Kind.CONFIGURATION, body, null);
        state.configurations.append(state.log.lastIndex(), next);
        replica.replication.resetPeers(leader);
        state.trace("configuration", "epoch=" + next.epoch() + " " + next.configuration());
        state.out.publish(new ActorEvent.DescriptorInForce(next, false));
    }

    private void finish(PendingChange change) {
        pendingChange = null;
        state.out.reply(
                change.id(),
                new Outcome.Done(
                        new Result.AdminCompleted(state.configurations.descriptor().epoch()),
                        state.configurations.descriptor().shard(),
                        ReadPosition.atIndex(state.configurations.index(), state.log.lastStamp()),
                        state.log.lastStamp()));
    }

    /// This replica is no longer leader: the next one completes the change, or the entry is
    /// truncated.
    public void leadershipLost() {
        PendingChange one = pendingChange;
        if (one == null) return;
        pendingChange = null;
        state.out.reply(
                one.id(),
                new Outcome.Unknown("leadership moved while the members were being changed"));
    }

    // ------------------------------------------------------------------ followers

    /// A follower has appended a configuration.
    public void appended(Entry entry) {
        ShardDescriptor next = ConfigurationHistory.decoded(entry.body());
        state.configurations.append(entry.index(), next);
        state.out.publish(new ActorEvent.DescriptorInForce(next, false));
    }

    /// After a start, the log may contain a configuration that the store has not applied yet.
    public void opened() {
        publishInForce();
    }

    /// Entries from `from` on were truncated, possibly with a configuration.
    public void truncated(long from) {
        if (!state.configurations.truncateFrom(from)) return;
        state.mark(LogMark.CHANGE_ROLLED_BACK);
        publishInForce();
    }

    private void publishInForce() {
        boolean committed = state.configurations.index() <= state.commit;
        state.out.publish(
                new ActorEvent.DescriptorInForce(state.configurations.descriptor(), committed));
    }
}
