package io.capstan.membership.swim;

import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.actor.Liveness;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One member of a group that runs SWIM. It probes one other member per period, answers probes,
/// pings members on behalf of others, and passes on the updates that it receives.
///
/// The owner calls [#tick] every `options.tick` and passes on every message.
///
/// Invariants
/// 1. A member is suspected only after a whole period without an answer, either directly or through
///    the members that were asked to ping it. It is declared dead only after a suspicion that it
///    could have refuted.
/// 2. A member that others can reach is not suspected for long, whatever this node's own link to it
///    is like. Judging links is the task of [io.capstan.membership.phi.PhiAccrualDetector].
public final class SwimMember {
    /// If a tick is this many ticks late, this member itself was paused.
    private static final int LATE_TICKS = 2;

    private final SwimOptions options;
    private final Randomness random;
    private final LocalHealth health;
    private final MembershipView view;
    private final ProbeOrder probeOrder;
    private final IndirectProbes indirectProbes = new IndirectProbes();
    private @Nullable Probe probe;
    private long lastNumber;
    private long lastTickNanos;
    private long firstProbeNanos;
    private boolean ticked;

    /// `life`: how often the node has been started.
    public SwimMember(NodeId self, long life, SwimOptions options, Randomness random) {
        this.options = options;
        this.random = random;
        health = new LocalHealth(options.lifeguard());
        view = new MembershipView(self, life, options, health);
        probeOrder = new ProbeOrder(random);
        // An answer to a ping of an earlier incarnation must not match a ping of this one.
        lastNumber = view.incarnation();
    }

    /// Sets the list of all other members.
    public void setMembers(Collection<NodeId> members) {
        view.setMembers(members);
        probeOrder.members(members);
    }

    public void on(NodeId from, SwimMessage message, long nowNanos, SwimOutput out) {
        for (MemberUpdate claim : message.updates()) view.updateReceived(claim, nowNanos, out);
        if (!view.knows(from)) return;
        switch (message) {
            case SwimMessage.Ping(long number, List<MemberUpdate> _) ->
                    out.send(from, new SwimMessage.Ack(number, view.updatesFor(from)));
            case SwimMessage.PingRequest(long number, NodeId target, List<MemberUpdate> _) ->
                    pingForRequester(from, number, target, nowNanos, out);
            case SwimMessage.Ack(long number, List<MemberUpdate> _) ->
                    ackReceived(from, number, out);
            case SwimMessage.Nack(long number, List<MemberUpdate> _) -> {
                if (probe != null && probe.number == number) probe.nacked();
            }
        }
    }

    private void ackReceived(NodeId from, long number, SwimOutput out) {
        if (probe != null && probe.number == number) {
            probe.acked(from);
            return;
        }
        Optional<IndirectProbes.IndirectProbe> errand = indirectProbes.complete(number);
        if (errand.isEmpty()) return;
        NodeId asker = errand.get().requester();
        out.send(
                asker, new SwimMessage.Ack(errand.get().requesterNumber(), view.updatesFor(asker)));
        out.mark(SwimMark.ANSWER_PASSED_ON);
    }

    private void pingForRequester(
            NodeId asker, long number, NodeId target, long nowNanos, SwimOutput out) {
        Duration patience = options.timeout().dividedBy(2);
        IndirectProbes.IndirectProbe errand =
                new IndirectProbes.IndirectProbe(
                        ++lastNumber, target, asker, number, nowNanos + patience.toNanos());
        if (!view.knows(target) || !indirectProbes.add(errand)) return;
        out.send(target, new SwimMessage.Ping(errand.number(), view.updatesFor(target)));
    }

    public void tick(long nowNanos, SwimOutput out) {
        excludeOwnPause(nowNanos, out);
        for (IndirectProbes.IndirectProbe errand : indirectProbes.removeExpired(nowNanos)) {
            if (!options.lifeguard()) continue;
            NodeId asker = errand.requester();
            out.send(asker, new SwimMessage.Nack(errand.requesterNumber(), view.updatesFor(asker)));
            out.mark(SwimMark.NO_ANSWER_PASSED_ON);
        }
        if (probe != null && !probe.isOver(nowNanos)) {
            if (probe.isPingDue(nowNanos)) ping(probe, out);
            if (probe.areRelaysDue(nowNanos)) sendPingRequests(probe, out);
        } else {
            if (probe != null) finishProbe(probe, nowNanos, out);
            startProbe(nowNanos, out);
        }
        view.expire(nowNanos, out);
    }

    /// Answers and refutations that arrived during a pause may still be waiting to be read, so
    /// everything that is due gets that time in addition. A late tick also counts as a sign of bad
    /// health. This extends Lifeguard, whose authors could not observe it.
    private void excludeOwnPause(long nowNanos, SwimOutput out) {
        long tickNanos = options.tick().toNanos();
        long lateNanos = ticked ? nowNanos - lastTickNanos - tickNanos : 0;
        if (!ticked) firstProbeNanos = nowNanos + random.below(options.period().toNanos());
        ticked = true;
        lastTickNanos = nowNanos;
        if (!options.lifeguard() || lateNanos <= LATE_TICKS * tickNanos) return;
        if (probe != null) probe.excludePause(lateNanos);
        view.excludePause(lateNanos);
        health.worsen(1);
        out.mark(SwimMark.OWN_LATENESS_FORGIVEN);
    }

    /// The first probe starts at a random time, so that members that started together do not probe
    /// at the same moments.
    private void startProbe(long nowNanos, SwimOutput out) {
        probe = null;
        if (nowNanos < firstProbeNanos) return;
        probeOrder
                .next()
                .ifPresent(target -> {
                    probe = new Probe(target, ++lastNumber, options, health.multiplier(), nowNanos);
                    ping(probe, out);
                });
    }

    private void ping(Probe of, SwimOutput out) {
        out.send(of.target, new SwimMessage.Ping(of.number, view.updatesFor(of.target)));
    }

    private void sendPingRequests(Probe unanswered, SwimOutput out) {
        NodeId target = unanswered.target;
        List<NodeId> others = view.aliveExcept(target);
        ProbeOrder.shuffle(others, random);
        List<NodeId> relays =
                view.liveness(target) == Liveness.DEAD
                        ? List.of()
                        : List.copyOf(
                                others.subList(0, Math.min(SwimOptions.RELAYS, others.size())));
        unanswered.relayedBy(relays);
        for (NodeId relay : relays)
            out.send(
                    relay,
                    new SwimMessage.PingRequest(unanswered.number, target, view.updatesFor(relay)));
        if (!relays.isEmpty()) out.mark(SwimMark.PROBED_THROUGH_OTHERS);
    }

    /// A missing answer of a dead member says nothing about this member's health.
    private void finishProbe(Probe over, long nowNanos, SwimOutput out) {
        if (over.isAnswered()) health.improve();
        else if (view.liveness(over.target) != Liveness.DEAD) health.worsen(over.healthPenalty());
        view.probeFinished(over.target, over.result(), nowNanos, out);
    }

    public Liveness liveness(NodeId member) {
        return view.liveness(member);
    }

    /// Why the member is not considered alive; empty if it is.
    public Optional<SuspicionDetail> suspicionDetail(NodeId member) {
        return view.suspicionDetail(member);
    }

    /// The result of this node's last probe of the member; empty before the first.
    public Optional<ProbeResult> lastProbe(NodeId member) {
        return view.lastProbe(member);
    }

    /// The factor by which this member extends its timeouts because of its own bad health.
    public int healthMultiplier() {
        return health.multiplier();
    }

    public void checkInvariants() {
        view.checkInvariants();
    }
}
