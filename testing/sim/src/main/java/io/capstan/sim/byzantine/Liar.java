package io.capstan.sim.byzantine;

import io.capstan.core.Bytes;
import io.capstan.core.attest.Statement;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.random.Randomness;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.Frame;
import io.capstan.core.wire.FrameCodec;
import io.capstan.node.host.NodeStatus;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Rewrites the frames of one node, by the faults that are in force.
final class Liar {
    private static final long MILLI = 1_000_000;

    /// How many of its messages a liar keeps for replays; beyond it a random one is replaced.
    private static final int MAX_RECORDED = 256;

    private record Sent(NodeId to, Envelope envelope) {}

    private final World world;
    private final SimNode node;
    private final Randomness random;
    private final FalseAnswers answers;
    private final PbftLies messages;
    private final List<Fault> faults = new ArrayList<>();
    private final Set<ShardId> shards = new TreeSet<>();
    private final List<Sent> recorded = new ArrayList<>();
    private final int generation;
    private final Map<ShardId, List<NodeId>> shutOut = new TreeMap<>();

    Liar(World world, SimNode node, KnownKeys keys, Randomness random) {
        this.world = world;
        this.node = node;
        this.random = random;
        generation = world.generation();
        answers = new FalseAnswers(node, keys, random);
        messages = new PbftLies(keys.keyringOf(node), random);
        node.interceptFrames(this::send);
    }

    /// Its replicas of tables that tolerate lies.
    static List<NodeStatus.ReplicaStatus> replicasOf(SimNode node) {
        return node.status().map(NodeStatus::replicas).orElse(List.of()).stream()
                .filter(replica ->
                        replica.policy().filter(its -> its.has(Trait.BYZANTINE)).isPresent())
                .toList();
    }

    void begin(Fault fault, List<NodeId> allLiars) {
        faults.add(fault);
        for (NodeStatus.ReplicaStatus replica : replicasOf(node)) {
            shards.add(replica.address().shard());
            List<NodeId> voters = Statement.voters(replica.descriptor());
            shutOut.put(
                    replica.address().shard(),
                    voters.stream()
                            .filter(voter -> !allLiars.contains(voter))
                            .limit(Statement.quorum(voters.size()) - 1)
                            .toList());
        }
    }

    /// Colluders keep f honest replicas behind, so that the true answer does not get f+1 votes
    /// first.
    private boolean isShutOut(NodeId to, ShardId shard) {
        return shutOut.getOrDefault(shard, List.of()).contains(to);
    }

    private void send(NodeId to, Bytes bytes) {
        faults.removeIf(fault ->
                generation != world.generation()
                        || world.now() > fault.atNanos() + fault.durationNanos());
        Frame frame = FrameCodec.decode(bytes);
        List<Envelope> envelopes = frame.envelopes();
        envelopes.forEach(envelope -> record(to, envelope));
        long delay = 0;
        for (Fault fault : faults) {
            List<Envelope> before = envelopes;
            envelopes = before.stream().flatMap(each -> rewrite(fault, to, each).stream()).toList();
            boolean isLate =
                    fault.kind() == FaultKind.SLOW_PRIMARY
                            && before.stream().anyMatch(this::isProposal);
            if (isLate) delay = (300 + fault.parameter() % 600) * MILLI;
            boolean isCounted =
                    fault.kind() != FaultKind.CORRUPT_SNAPSHOT
                            || before.stream().anyMatch(this::isSnapshot);
            if (isLate || (isCounted && !envelopes.equals(before))) world.countFault(fault.kind());
        }
        Bytes told =
                faults.isEmpty() ? bytes : FrameCodec.encode(new Frame(frame.header(), envelopes));
        NodeId from = node.id();
        Runnable transmit = () -> world.network().send(node.place(), from, to, told);
        if (delay == 0) transmit.run();
        else world.scheduler().at(world.now() + delay, transmit);
    }

    private void record(NodeId to, Envelope envelope) {
        answers.observe(envelope, shards);
        if (!isOfReplica(envelope)) return;
        if (recorded.size() < MAX_RECORDED) recorded.add(new Sent(to, envelope));
        else recorded.set(random.below(MAX_RECORDED), new Sent(to, envelope));
    }

    private boolean isOfReplica(Envelope envelope) {
        return isMessage(envelope) || envelope.kind() == Envelope.VOTER_ANSWER;
    }

    private boolean isMessage(Envelope envelope) {
        return envelope.kind() == Envelope.REPLICATION && shards.contains(envelope.shard());
    }

    private boolean isProposal(Envelope envelope) {
        return isMessage(envelope) && PbftLies.isProposal(envelope);
    }

    private boolean isSnapshot(Envelope envelope) {
        return isMessage(envelope) && PbftLies.isSnapshot(envelope);
    }

    private List<Envelope> rewrite(Fault fault, NodeId to, Envelope envelope) {
        // A fault divides the receivers into two sides, the same for all its messages.
        boolean isDeceived = new Randomness(fault.parameter()).stream(to.toString()).chance(0.5);
        boolean isMessage = isMessage(envelope);
        return switch (fault.kind()) {
            case SILENCE ->
                    isOfReplica(envelope) && (isDeceived || fault.parameter() % 2 == 0)
                            ? List.of()
                            : List.of(envelope);
            case REPLAY ->
                    isOfReplica(envelope)
                            ? withReplay(to, envelope)
                            : answers.withOldProof(to, envelope);
            case FALSE_ANSWER -> List.of(answers.asVoter(to, envelope, random.chance(0.7)));
            case COLLUDE ->
                    isMessage && isShutOut(to, envelope.shard())
                            ? List.of()
                            : List.of(answers.asVoter(to, envelope, true));
            case FORGE_ANSWER -> answers.asContact(to, envelope);
            case EQUIVOCATE ->
                    List.of(isMessage && isDeceived ? messages.equivocate(to, envelope) : envelope);
            case FORGE_MESSAGE ->
                    List.of(
                            isMessage && random.chance(0.4)
                                    ? messages.forge(to, envelope)
                                    : envelope);
            case CORRUPT_SNAPSHOT ->
                    List.of(isMessage ? messages.corruptTransfer(to, envelope) : envelope);
            default -> List.of(envelope);
        };
    }

    private List<Envelope> withReplay(NodeId to, Envelope envelope) {
        List<Sent> earlier = recorded.stream().filter(old -> old.to.equals(to)).toList();
        return earlier.isEmpty()
                ? List.of(envelope)
                : List.of(envelope, random.pick(earlier).envelope);
    }
}
