package io.capstan.membership.liveness;

import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.actor.Actor;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.membership.swim.SwimMember;
import io.capstan.membership.swim.SwimMessage;
import io.capstan.membership.swim.SwimOptions;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Detects failed nodes. Each node has one such actor, which serves all its replication groups.
///
/// The host starts the actor by firing [#HEARTBEAT] once. Between steps it sets the node's peers
/// and catalog version and reads the state of each peer. All messages are sent with liveness
/// priority.
///
/// Invariants
/// 1. The actor sends one heartbeat per linked peer and interval, whatever the number of groups.
/// 2. A linked peer is declared dead only after it has been silent for `deadAfter` while this node
///    was awake.
/// 3. Every change of a peer's state is published once ([ActorEvent.LivenessChanged]), with its
///    reason.
///
/// If a link works in one direction only, both ends suspect each other: one because it hears
/// nothing, the other because the first one reports that. Only the end that hears nothing declares
/// its peer dead.
public final class LivenessActor implements Actor<LivenessMessage> {
    /// Fires once per interval. The host fires it the first time.
    public static final Timer HEARTBEAT = new Timer("heartbeat");

    /// If the timer fires more than this many intervals late, the node itself was paused. The delay
    /// is then not counted as silence of its peers.
    static final int PAUSE_INTERVALS = 2;

    /// In clusters with fewer peers than this, every node is linked to every other.
    public static final int SMALL_CLUSTER = 16;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final LivenessOptions options;
    private final PeerTable peers;
    private final SwimMember swim;
    private long incarnation;
    private long sequence;
    private long catalogVersion;
    private long unknownNodesCatalogVersion;
    private long lastHeartbeatNanos;
    private long nowNanos;

    public LivenessActor(
            NodeId self, long incarnation, LivenessOptions options, Randomness random) {
        this.incarnation = incarnation;
        this.options = options;
        peers = new PeerTable(self, options.silence());
        swim =
                new SwimMember(
                        self, incarnation, SwimOptions.ofTick(options.interval(), true), random);
    }

    /// Sets the other nodes of the cluster, as the catalog names them, and those of them that share
    /// a shard with this one. Takes effect with the next step. Nodes that are no longer named are
    /// forgotten.
    public void setPeers(Collection<NodeId> nodes, Collection<NodeId> sharing) {
        peers.setNodes(nodes, sharing);
    }

    /// The node continues under a higher incarnation, because its peers knew a later one than its
    /// data folder.
    public void setIncarnation(long raised) {
        incarnation = raised;
    }

    /// Sets the catalog version that is sent to the peers.
    public void setCatalogVersion(long version) {
        catalogVersion = version;
    }

    /// The newest catalog version that any node has reported. If it is newer than this node's own,
    /// the catalog must be read again.
    public long newestCatalogVersion() {
        long newest = Math.max(catalogVersion, unknownNodesCatalogVersion);
        for (PeerState peer : peers.all().values())
            newest = Math.max(newest, peer.catalogVersion());
        return newest;
    }

    /// The state of a node. This node itself and unknown nodes are alive.
    public Liveness liveness(NodeId node) {
        PeerState peer = peers.of(node);
        return peer == null ? Liveness.ALIVE : peer.liveness();
    }

    /// For how long this node has known the other one and has not considered it dead.
    public Duration aliveFor(NodeId node) {
        PeerState peer = peers.of(node);
        return Duration.ofNanos(peer == null ? 0 : peer.aliveForNanos(nowNanos));
    }

    /// For how long it has considered the other node dead.
    public Duration deadFor(NodeId node) {
        PeerState peer = peers.of(node);
        return Duration.ofNanos(
                peer == null || peer.liveness() != Liveness.DEAD
                        ? 0
                        : nowNanos - peer.sinceNanos());
    }

    /// The state of every peer, ascending by id.
    public SortedMap<NodeId, Liveness> allLiveness() {
        SortedMap<NodeId, Liveness> opinions = new TreeMap<>();
        peers.all().forEach((node, peer) -> opinions.put(node, peer.liveness()));
        return opinions;
    }

    /// The linked peers from which no heartbeat has come since this node started.
    public List<NodeId> neverHeard() {
        return peers.all().entrySet().stream()
                .filter(peer -> peer.getValue().isLinked() && peer.getValue().incarnation() == 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Why the node is suspected; empty if both this node and the SWIM members consider it alive.
    public Optional<SuspicionReport> suspicion(NodeId node) {
        PeerState peer = peers.of(node);
        if (peer == null) return Optional.empty();
        boolean doubted = swim.liveness(node) != Liveness.ALIVE;
        if (peer.liveness() == Liveness.ALIVE && !doubted) return Optional.empty();
        return Optional.of(
                new SuspicionReport(
                        peer.liveness(),
                        (nowNanos - peer.sinceNanos()) / NANOS_PER_MILLI,
                        peer.isLinked(),
                        peer.silenceNanos(nowNanos) / NANOS_PER_MILLI,
                        peer.phi(nowNanos),
                        peer.unheardNanos(nowNanos) / NANOS_PER_MILLI,
                        swim.lastProbe(node),
                        swim.suspicionDetail(node)));
    }

    @Override
    public void on(
            CurrentTime now, ActorInput<LivenessMessage> input, Outbox<LivenessMessage> out) {
        nowNanos = now.monotonicNanos();
        if (peers.applyChanges(nowNanos)) swim.setMembers(peers.all().keySet());
        excludeOwnPause(out);
        switch (input) {
            case ActorInput.MessageReceived<LivenessMessage>(
                            ActorAddress from,
                            LivenessMessage message) ->
                    received(from.node(), message, out);
            case ActorInput.TimerFired<LivenessMessage>(Timer timer) -> {
                if (timer.equals(HEARTBEAT)) sendHeartbeats(out);
            }
            case ActorInput.RequestReceived<LivenessMessage> _,
                    ActorInput.CallAnswered<LivenessMessage> _,
                    ActorInput.RecordsDurable<LivenessMessage> _,
                    ActorInput.EntriesApplied<LivenessMessage> _,
                    ActorInput.FetchCompleted<LivenessMessage> _,
                    ActorInput.PeerLivenessChanged<LivenessMessage> _,
                    ActorInput.DescriptorChanged<LivenessMessage> _,
                    ActorInput.PolicyChanged<LivenessMessage> _,
                    ActorInput.EpochChanged<LivenessMessage> _,
                    ActorInput.PressureChanged<LivenessMessage> _ -> {
                // It asks for nothing and persists nothing; a pressed disk does not make it mute.
            }
        }
    }

    private void received(NodeId from, LivenessMessage message, Outbox<LivenessMessage> out) {
        PeerState peer = peers.of(from);
        if (peer == null) receivedFromUnknownNode(message, out);
        else peer.catalogVersionReceived(message.catalogVersion());
        switch (message) {
            case LivenessMessage.Heartbeat heartbeat -> {
                if (peer == null) return;
                if (peer.isNewer(heartbeat)) heartbeatReceived(from, peer, heartbeat, out);
                else mark(LivenessMark.OLD_HEARTBEAT_IGNORED, out);
            }
            case LivenessMessage.SwimProbe(long _, SwimMessage probing) ->
                    swim.on(from, probing, nowNanos, new ActorSwimOutput(catalogVersion, out));
        }
    }

    /// Handles a message from a node that this one does not know: one of them has a newer catalog.
    private void receivedFromUnknownNode(LivenessMessage message, Outbox<LivenessMessage> out) {
        unknownNodesCatalogVersion = Math.max(unknownNodesCatalogVersion, message.catalogVersion());
        mark(LivenessMark.STRANGER_HEARD, out);
    }

    private void heartbeatReceived(
            NodeId node,
            PeerState peer,
            LivenessMessage.Heartbeat heartbeat,
            Outbox<LivenessMessage> out) {
        long silenceNanos = peer.silenceNanos(nowNanos);
        if (peer.incarnation() > 0 && heartbeat.incarnation() > peer.incarnation())
            mark(LivenessMark.PEER_RESTARTED, out);
        peer.heartbeatReceived(heartbeat, nowNanos);
        if (!peer.isLinked()) return;
        if (peer.unheardNanos(nowNanos) >= options.suspectAfter().toNanos()) {
            Supplier<String> why =
                    () -> "it has not heard this node for " + heartbeat.silenceMillis() + " ms";
            if (changeLiveness(node, peer, Liveness.SUSPECTED, why, out))
                mark(LivenessMark.ONE_WAY_LINK, out);
        } else {
            Supplier<String> why =
                    () -> "heard again after " + silenceNanos / NANOS_PER_MILLI + " ms";
            if (changeLiveness(node, peer, Liveness.ALIVE, why, out))
                mark(LivenessMark.PEER_BACK, out);
        }
    }

    private void sendHeartbeats(Outbox<LivenessMessage> out) {
        lastHeartbeatNanos = nowNanos;
        sequence++;
        swim.tick(nowNanos, new ActorSwimOutput(catalogVersion, out));
        for (var entry : peers.all().entrySet()) {
            PeerState peer = entry.getValue();
            if (peer.isLinked()) checkSilence(entry.getKey(), peer, out);
            else useSwimOpinion(entry.getKey(), peer, out);
            if (peer.wantsHeartbeats(nowNanos))
                out.send(ActorAddress.ofNode(entry.getKey()), heartbeatTo(peer));
        }
        out.schedule(HEARTBEAT, options.interval());
    }

    /// Takes over SWIM's opinion of a peer that has no link to this node.
    private void useSwimOpinion(NodeId node, PeerState peer, Outbox<LivenessMessage> out) {
        Supplier<String> why =
                () ->
                        swim.suspicionDetail(node)
                                .map(doubt -> "it did not answer probes of " + doubt.accusers())
                                .orElse("it answers probes");
        if (changeLiveness(node, peer, swim.liveness(node), why, out))
            mark(LivenessMark.HEARSAY_BELIEVED, out);
    }

    /// Runs before anything else in a step: messages that arrived during a pause must not be judged
    /// by a clock that continued to run.
    private void excludeOwnPause(Outbox<LivenessMessage> out) {
        long intervalNanos = options.interval().toNanos();
        long lateNanos = sequence == 0 ? 0 : nowNanos - lastHeartbeatNanos - intervalNanos;
        if (lateNanos <= PAUSE_INTERVALS * intervalNanos) return;
        lastHeartbeatNanos = nowNanos - intervalNanos;
        for (PeerState peer : peers.all().values()) peer.excludePause(lateNanos, nowNanos);
        mark(LivenessMark.OWN_PAUSE_FORGIVEN, out);
    }

    /// Silence can only worsen a peer's state; only a heartbeat improves it.
    private void checkSilence(NodeId node, PeerState peer, Outbox<LivenessMessage> out) {
        Liveness silence = peer.livenessBySilence(nowNanos);
        if (silence.compareTo(peer.liveness()) <= 0) return;
        Supplier<String> why =
                () ->
                        String.format(
                                Locale.ROOT,
                                "nothing heard for %d ms, phi %.1f",
                                peer.silenceNanos(nowNanos) / NANOS_PER_MILLI,
                                peer.phi(nowNanos));
        changeLiveness(node, peer, silence, why, out);
        mark(silence == Liveness.DEAD ? LivenessMark.PEER_DEAD : LivenessMark.PEER_SUSPECTED, out);
    }

    private LivenessMessage.Heartbeat heartbeatTo(PeerState peer) {
        return new LivenessMessage.Heartbeat(
                incarnation,
                sequence,
                catalogVersion,
                peer.silenceNanos(nowNanos) / NANOS_PER_MILLI,
                peer.isLinked());
    }

    private boolean changeLiveness(
            NodeId node,
            PeerState peer,
            Liveness next,
            Supplier<String> why,
            Outbox<LivenessMessage> out) {
        if (peer.liveness() == next) return false;
        peer.setLiveness(next, nowNanos);
        out.publish(new ActorEvent.LivenessChanged(node, next, why.get()));
        return true;
    }

    private static void mark(LivenessMark mark, Outbox<LivenessMessage> out) {
        out.publish(new ActorEvent.MarkReached(mark));
    }

    @Override
    public ActorStatus status() {
        StringJoiner detail = new StringJoiner(" ");
        peers.all()
                .forEach((node, peer) ->
                        detail.add(node + ":" + peer.liveness().name().toLowerCase(Locale.ROOT)));
        return new ActorStatus("liveness", incarnation, 0, 0, 0, NodeId.NONE, detail.toString());
    }

    @Override
    public void checkInvariants() {
        peers.checkInvariants(nowNanos);
        swim.checkInvariants();
    }
}
