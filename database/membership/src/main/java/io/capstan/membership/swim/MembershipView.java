package io.capstan.membership.swim;

import io.capstan.core.Invariant;
import io.capstan.core.id.NodeId;
import io.capstan.kernel.actor.Liveness;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// This member's view of all others, and the updates that it sends to them.
///
/// Invariant: for each member it keeps the one update that replaces all others it has received.
final class MembershipView {
    /// The upper bits of an incarnation count the node's starts, the lower ones its refutations
    /// since then.
    private static final int LIFE_SHIFT = 32;

    private final NodeId self;
    private final SwimOptions options;
    private final LocalHealth health;
    private final GossipBuffer gossip = new GossipBuffer();
    private final SortedMap<NodeId, MemberState> others = new TreeMap<>();
    private long incarnation;

    MembershipView(NodeId self, long life, SwimOptions options, LocalHealth health) {
        this.self = self;
        this.options = options;
        this.health = health;
        incarnation = life << LIFE_SHIFT;
        gossip.add(ownUpdate());
    }

    void setMembers(Collection<NodeId> members) {
        others.keySet().retainAll(members);
        gossip.removeIf(claim -> !claim.node().equals(self) && !others.containsKey(claim.node()));
        for (NodeId member : members) others.computeIfAbsent(member, MemberState::new);
    }

    /// Handles an update from another member.
    void updateReceived(MemberUpdate claim, long nowNanos, SwimOutput out) {
        if (claim.node().equals(self)) {
            refute(claim, out);
            return;
        }
        MemberState known = others.get(claim.node());
        if (known == null) return;
        if (claim.overrides(known.update())) accept(known, claim, nowNanos, out);
        else if (claim.confirms(known.update())) confirm(known, claim, out);
    }

    /// Refutes a suspicion of this node with a higher incarnation, which is the only thing that
    /// overrides it. A suspicion that was refuted long ago comes from a member that missed the
    /// refutation, so it is sent again.
    private void refute(MemberUpdate claim, SwimOutput out) {
        if (claim.liveness() == Liveness.ALIVE) return;
        if (claim.incarnation() >= incarnation) {
            incarnation = claim.incarnation() + 1;
            health.worsen(1);
            out.mark(SwimMark.REFUTED_OWN_DEATH);
        }
        gossip.add(ownUpdate());
    }

    private MemberUpdate ownUpdate() {
        return new MemberUpdate(self, Liveness.ALIVE, incarnation, self);
    }

    private void accept(MemberState known, MemberUpdate claim, long nowNanos, SwimOutput out) {
        Liveness before = known.update().liveness();
        known.setUpdate(claim);
        if (claim.liveness() == Liveness.SUSPECTED)
            known.startSuspicion(
                    new Suspicion(
                            claim.reporter(),
                            options.suspicionNanos(others.size() + 1),
                            confirmations(),
                            nowNanos));
        gossip.add(claim);
        if (claim.liveness() != before) out.livenessChanged(claim.node(), claim.liveness());
    }

    /// The possible number of confirmations: neither the suspect nor the first accuser can confirm.
    private int confirmations() {
        return options.lifeguard()
                ? Math.min(SwimOptions.CONFIRMATIONS, Math.max(0, others.size() - 1))
                : 0;
    }

    private void confirm(MemberState known, MemberUpdate claim, SwimOutput out) {
        Suspicion running = known.activeSuspicion();
        if (running == null || !running.confirm(claim.reporter())) return;
        gossip.add(claim);
        out.mark(SwimMark.SUSPICION_CONFIRMED);
    }

    /// Handles the result of this node's own probe of a member.
    void probeFinished(NodeId member, ProbeResult probe, long nowNanos, SwimOutput out) {
        MemberState known = others.get(member);
        if (known == null) return;
        MemberUpdate held = known.update();
        // Keep the result of the last full probe of a dead member: now it is only pinged directly.
        if (probe.answeredBy().isNone() && held.liveness() == Liveness.DEAD) return;
        known.lastProbe(probe);
        if (!probe.answeredBy().isNone()) return;
        out.mark(SwimMark.PROBED_IN_VAIN);
        updateReceived(
                new MemberUpdate(member, Liveness.SUSPECTED, held.incarnation(), self),
                nowNanos,
                out);
    }

    /// Declares members dead whose suspicion has expired.
    void expire(long nowNanos, SwimOutput out) {
        for (MemberState known : others.values()) {
            Suspicion running = known.activeSuspicion();
            if (running == null || !running.isOver(nowNanos)) continue;
            MemberUpdate held = known.update();
            out.mark(SwimMark.SUSPICION_OVER);
            accept(
                    known,
                    new MemberUpdate(held.node(), Liveness.DEAD, held.incarnation(), self),
                    nowNanos,
                    out);
        }
    }

    void excludePause(long nanos) {
        for (MemberState known : others.values()) {
            Suspicion running = known.activeSuspicion();
            if (running != null) running.excludePause(nanos);
        }
    }

    /// The updates to send along with a message to `to`. A suspicion of `to` itself comes first,
    /// since only `to` can refute it (Lifeguard, section IV.C, the buddy system). A dead member is
    /// always told: it remains a member and would never learn of it otherwise.
    List<MemberUpdate> updatesFor(NodeId to) {
        List<MemberUpdate> news = new ArrayList<>();
        MemberState known = others.get(to);
        if (known != null && isAlwaysSent(known.update())) news.add(known.update());
        gossip.addTo(news, others.size() + 1);
        return news;
    }

    private boolean isAlwaysSent(MemberUpdate held) {
        return switch (held.liveness()) {
            case ALIVE -> false;
            case SUSPECTED -> options.lifeguard();
            case DEAD -> true;
        };
    }

    /// All live members except this node and `one`, ascending.
    List<NodeId> aliveExcept(NodeId one) {
        List<NodeId> alive = new ArrayList<>();
        others.forEach((member, known) -> {
            if (!member.equals(one) && known.update().liveness() == Liveness.ALIVE)
                alive.add(member);
        });
        return alive;
    }

    boolean knows(NodeId member) {
        return others.containsKey(member);
    }

    Liveness liveness(NodeId member) {
        MemberState known = others.get(member);
        return known == null ? Liveness.ALIVE : known.update().liveness();
    }

    Optional<SuspicionDetail> suspicionDetail(NodeId member) {
        return Optional.ofNullable(others.get(member)).flatMap(MemberState::suspicionDetail);
    }

    Optional<ProbeResult> lastProbe(NodeId member) {
        return Optional.ofNullable(others.get(member)).flatMap(MemberState::lastProbe);
    }

    long incarnation() {
        return incarnation;
    }

    void checkInvariants() {
        Invariant.check(!others.containsKey(self), "%s is listed as another member", self);
    }
}
