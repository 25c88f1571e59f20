package io.capstan.sim.simulation;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Command;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.Actor;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.dispatch.CallMark;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.OperationObserver;
import io.capstan.sim.clock.VirtualTime;
import io.capstan.sim.invariant.AgreementCheck;
import io.capstan.sim.invariant.AllowedAnomalies;
import io.capstan.sim.invariant.CommitAgreementCheck;
import io.capstan.sim.invariant.Failovers;
import io.capstan.sim.invariant.ReplicaInvariantCheck;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.trace.RunEvent;
import io.capstan.sim.trace.TraceDigest;
import io.capstan.sim.trace.TraceFormatter;
import io.capstan.sim.trace.TraceHash;
import io.capstan.sim.world.WorldObserver;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Observes all events of a run and passes them to the trace hash, the counters, the internal
/// invariants and, on request, to readable trace lines.
final class RunObserver implements WorldObserver, OperationObserver {
    /// The kind of the trace event that a replica records when it starts an election.
    private static final String ELECTION_STARTED = "standing";

    private final VirtualTime time;
    private final ViolationCollector violations;
    private final RunCounters counters;
    private final TraceHash hash;
    private final Optional<TraceFormatter> lines;
    private final Optional<ReplicaInvariantCheck> replicaInvariants;
    private Optional<AgreementCheck> agreement;
    private Optional<CommitAgreementCheck> commits;
    private final SortedMap<Integer, NodeObserver> nodes = new TreeMap<>();
    private Predicate<ActorAddress> expectedToStop = address -> false;
    private Optional<AllowedAnomalies> allowedAnomalies = Optional.empty();
    private Optional<Failovers> failovers = Optional.empty();
    private Optional<TriggeredFaults> triggeredFaults = Optional.empty();
    private Optional<MembershipPartitions> membershipPartitions = Optional.empty();

    RunObserver(
            VirtualTime time,
            ViolationCollector violations,
            RunCounters counters,
            TraceHash hash,
            Optional<TraceFormatter> lines,
            Optional<ReplicaInvariantCheck> replicaInvariants) {
        this.time = time;
        this.violations = violations;
        this.counters = counters;
        this.hash = hash;
        this.lines = lines;
        this.replicaInvariants = replicaInvariants;
        this.agreement = replicaInvariants.map(on -> new AgreementCheck(violations));
        this.commits = replicaInvariants.map(on -> new CommitAgreementCheck(violations));
    }

    /// Terms and positions in logs will be used again, as after a recovery.
    void forgetReplicas(boolean isNewCluster) {
        replicaInvariants.ifPresent(check -> check.forget(isNewCluster));
        agreement = agreement.map(_ -> new AgreementCheck(violations));
        commits = commits.map(_ -> new CommitAgreementCheck(violations));
        failovers.ifPresent(this::expectLosses);
        failovers.ifPresent(Failovers::forgetShards);
    }

    /// Sets which replicas may stop permanently, because a fault damaged their data.
    void setExpectedFailures(Predicate<ActorAddress> toBreak) {
        this.expectedToStop = toBreak;
    }

    /// Also passes the versions and descriptors that replicas apply to `ofValues`.
    void forwardTo(AllowedAnomalies ofValues) {
        this.allowedAnomalies = Optional.of(ofValues);
    }

    /// For runs with tables that may lose acknowledged writes.
    void expectLosses(Failovers watching) {
        failovers = Optional.of(watching);
        agreement.ifPresent(AgreementCheck::allowLostEntries);
    }

    /// Also passes the events of replicas to the faults that wait for them.
    void setFaultListeners(TriggeredFaults waiting, MembershipPartitions toBegin) {
        this.triggeredFaults = Optional.of(waiting);
        this.membershipPartitions = Optional.of(toBegin);
    }

    @Override
    public HostObserver hostObserver(int place) {
        return nodes.computeIfAbsent(place, NodeObserver::new);
    }

    @Override
    public void markReached(CoverageMark mark) {
        counters.markReached(mark);
    }

    @Override
    public int takeHandledRequests(int place) {
        NodeObserver node = Objects.requireNonNull(nodes.get(place));
        int handled = node.handledRequests;
        node.handledRequests = 0;
        return handled;
    }

    @Override
    public void delivered(int fromPlace, int toPlace, NodeId from, Bytes frame) {
        hash.add(time.nanos(), toPlace, RunEvent.FRAME, fromPlace, TraceDigest.of(frame));
    }

    @Override
    public void eventOccurred(int place, String what) {
        hash.add(time.nanos(), place, RunEvent.WORLD, 0, what.hashCode());
        lines.ifPresent(l -> l.worldEvent(time.nanos(), place == 0 ? "world" : "@" + place, what));
    }

    @Override
    public void invoked(ClientOperation operation) {
        clientEvent(operation, "invokes ");
    }

    @Override
    public void completed(ClientOperation operation) {
        counters.operationCompleted(operation);
        clientEvent(operation, "");
    }

    private void clientEvent(ClientOperation operation, String verb) {
        String what = verb + operation;
        hash.add(time.nanos(), 0, RunEvent.CLIENT, operation.client(), what.hashCode());
        lines.ifPresent(l -> l.worldEvent(time.nanos(), "client", what));
    }

    /// Observes the host in one place.
    private final class NodeObserver implements HostObserver {
        private final int place;
        private int handledRequests;

        NodeObserver(int place) {
            this.place = place;
        }

        @Override
        public void inputHandled(ActorAddress address, Actor<?> actor, ActorInput<?> input) {
            counters.events++;
            if (input instanceof ActorInput.RequestReceived<?>(var request)
                    && !address.shard().isNone()
                    && !request.table().equals(TableId.SYSTEM)) handledRequests++;
            hash.add(
                    time.nanos(),
                    place,
                    TraceDigest.kind(input),
                    address.shard().value(),
                    TraceDigest.of(input));
            if (input
                            instanceof
                            ActorInput.FetchCompleted<?>(long ticket, FetchResult.Chunk(var chunk))
                    && chunk.number() == 0) counters.snapshotsSent++;
            if (replicaInvariants.isPresent()) replicaInvariants.get().stepped(address, actor);
            if (lines.isPresent())
                lines.get()
                        .actorEvent(time.nanos(), address, actor, TraceFormatter.describe(input));
        }

        @Override
        public void commandApplied(
                ActorAddress replica,
                Position at,
                HybridTime stamp,
                Command command,
                NodeOutcome outcome) {
            if (agreement.isPresent())
                agreement.get().applied(replica, at, stamp, command, outcome);
            if (commits.isPresent()) commits.get().applied(replica, command);
            if (failovers.isPresent() && at instanceof Position.LogIndex(long index))
                failovers.get().applied(replica, index, stamp);
            Resharding.commandApplied(replica.shard(), outcome, counters);
            if (allowedAnomalies.isPresent() && command instanceof Command.Merge merge)
                allowedAnomalies.get().applied(merge);
            if (triggeredFaults.isPresent()) triggeredFaults.get().commandApplied(replica);
        }

        @Override
        public void eventPublished(ActorAddress actor, ActorEvent actorEvent) {
            switch (actorEvent) {
                case ActorEvent.LeaderKnown(var leader, var node, long term) -> {
                    if (failovers.isPresent()) failovers.get().termKnown(actor, term);
                    if (leader.equals(actor.replica()) && !leader.isNone()) {
                        counters.leaderElected(actor.shard(), term, actor.node());
                        if (triggeredFaults.isPresent()) triggeredFaults.get().leaderElected(actor);
                    }
                }
                case ActorEvent.DescriptorInForce(var descriptor, boolean committed) -> {
                    if (committed)
                        counters.configurationCommitted(descriptor.shard(), descriptor.epoch());
                    if (allowedAnomalies.isPresent())
                        allowedAnomalies
                                .get()
                                .removedReplicas()
                                .descriptorApplied(actor.replica(), descriptor, time.nanos());
                    if (membershipPartitions.isPresent())
                        membershipPartitions
                                .get()
                                .configurationApplied(actor, descriptor, committed);
                }
                case ActorEvent.MarkReached(var mark) -> {
                    if (mark instanceof CallMark) handledRequests++;
                    counters.markReached(mark);
                    if (triggeredFaults.isPresent()) triggeredFaults.get().markReached(actor, mark);
                }
                case ActorEvent.LieDetected(var liar, var lie) ->
                        writeLine(actor, "saw that " + liar + " " + lie.description());
                case ActorEvent.EpochProposed _ -> writeLine(actor, "proposed an epoch row");
                case ActorEvent.LeadershipOffered _ -> {}
                case ActorEvent.RowsCompared _ -> writeLine(actor, "compared its rows with all");
                case ActorEvent.RowsRepaired(int rows, var from) ->
                        writeLine(actor, "repaired " + rows + " rows from " + from);
                case ActorEvent.TraceRecorded(var event) -> {
                    writeLine(actor, event.toString());
                    if (triggeredFaults.isPresent() && event.kind().equals(ELECTION_STARTED))
                        triggeredFaults.get().electionStarted(actor);
                }
                case ActorEvent.LivenessChanged(var node, var liveness, var why) ->
                        writeLine(actor, "considers " + node + " " + liveness + ": " + why);
            }
        }

        private void writeLine(ActorAddress actor, String what) {
            lines.ifPresent(l -> l.worldEvent(time.nanos(), actor.toString(), what));
        }

        @Override
        public void snapshotInstalled(ActorAddress replica, long index) {
            counters.snapshotsInstalled++;
            if (failovers.isPresent()) failovers.get().snapshotInstalled(replica);
            if (triggeredFaults.isPresent()) triggeredFaults.get().snapshotInstalled(replica);
            writeLine(replica, "snapshot installed up to " + index);
        }

        @Override
        public void actorStopped(ActorAddress actor, Throwable why) {
            counters.replicasStopped++;
            writeLine(actor, "has stopped: " + why.getMessage());
            if (!expectedToStop.test(actor) && replicaInvariants.isPresent())
                violations.report(
                        ViolationCollector.REPLICA_INVARIANT,
                        actor + " has stopped: " + why.getMessage());
        }

        @Override
        public void frameRefused(NodeId from, String why) {
            counters.framesRefused++;
        }
    }
}
