package io.capstan.sim.scenario;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.Command;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.Actor;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.node.actor.HostObserver;
import io.capstan.sim.clock.VirtualTime;
import io.capstan.sim.invariant.AgreementCheck;
import io.capstan.sim.invariant.InvariantViolation;
import io.capstan.sim.invariant.ReplicaInvariantCheck;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.world.WorldObserver;
import java.util.Optional;

/// Checks the invariants of replicas while a scenario runs.
final class InvariantObserver implements WorldObserver, HostObserver, VirtualTime {
    private final ViolationCollector violations = new ViolationCollector(this);
    private final AgreementCheck agreement = new AgreementCheck(violations);
    private final ReplicaInvariantCheck replicaInvariants = new ReplicaInvariantCheck(violations);
    private Optional<VirtualTime> time = Optional.empty();

    void allowLostEntries() {
        agreement.allowLostEntries();
    }

    void useTime(VirtualTime worlds) {
        time = Optional.of(worlds);
    }

    @Override
    public long nanos() {
        return time.map(VirtualTime::nanos).orElse(0L);
    }

    Optional<String> violation() {
        return violations.firstViolation().map(InvariantViolation::explanation);
    }

    @Override
    public HostObserver hostObserver(int place) {
        return this;
    }

    @Override
    public void delivered(int fromPlace, int toPlace, NodeId from, Bytes frame) {}

    @Override
    public void eventOccurred(int place, String what) {}

    @Override
    public void inputHandled(ActorAddress address, Actor<?> actor, ActorInput<?> input) {
        replicaInvariants.stepped(address, actor);
    }

    @Override
    public void commandApplied(
            ActorAddress replica,
            Position at,
            HybridTime stamp,
            Command command,
            NodeOutcome outcome) {
        agreement.applied(replica, at, stamp, command, outcome);
    }

    @Override
    public void actorStopped(ActorAddress actor, Throwable why) {
        violations.report(
                ViolationCollector.REPLICA_INVARIANT, actor + " has stopped: " + why.getMessage());
    }
}
