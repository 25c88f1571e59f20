package io.capstan.membership.swim;

import io.capstan.core.id.NodeId;
import io.capstan.kernel.actor.Liveness;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The known state of one other member, and the reason for it.
final class MemberState {
    private MemberUpdate update;
    private @Nullable Suspicion suspicion;
    private Optional<ProbeResult> lastProbe = Optional.empty();

    /// A new member is alive, with incarnation 0, so that its own first update replaces this state.
    MemberState(NodeId member) {
        update = new MemberUpdate(member, Liveness.ALIVE, 0, member);
    }

    void setUpdate(MemberUpdate next) {
        if (next.liveness() != Liveness.DEAD) suspicion = null;
        update = next;
    }

    void startSuspicion(Suspicion begun) {
        suspicion = begun;
    }

    void lastProbe(ProbeResult last) {
        lastProbe = Optional.of(last);
    }

    /// The result of this node's last probe of the member.
    Optional<ProbeResult> lastProbe() {
        return lastProbe;
    }

    MemberUpdate update() {
        return update;
    }

    /// The current suspicion; null if there is none.
    @Nullable Suspicion activeSuspicion() {
        return update.liveness() == Liveness.SUSPECTED ? suspicion : null;
    }

    Optional<SuspicionDetail> suspicionDetail() {
        if (update.liveness() == Liveness.ALIVE) return Optional.empty();
        List<NodeId> accusers =
                suspicion == null ? List.of(update.reporter()) : suspicion.accusers();
        return Optional.of(new SuspicionDetail(update.liveness(), accusers));
    }
}
