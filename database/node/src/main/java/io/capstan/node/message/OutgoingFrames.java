package io.capstan.node.message;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Network;
import io.capstan.core.port.Network.Priority;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.Frame;
import io.capstan.core.wire.FrameCodec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Collects the messages that leave the node in one turn, and sends one frame for each peer and
/// priority; more only if one would be too large.
///
/// A message that fits into no frame is dropped, as the network may drop any message. No message
/// within its own limits is that large.
public final class OutgoingFrames {
    /// A frame is closed at this size, so that the frames of a turn stay easy to transport.
    private static final int TARGET_BYTES = 2 << 20;

    private static final int FRAME_OVERHEAD_BYTES =
            FrameCodec.HEADER_BYTES + 2 * FrameCodec.ENVELOPE_BYTES + FrameOrigin.MAX_BYTES;

    /// Leaves room for a second frame around the first, in which a relay carries it.
    private static final int MAX_BODY_BYTES =
            FrameCodec.MAX_FRAME_BYTES - 2 * FRAME_OVERHEAD_BYTES - RelayedFrame.HEADER_BYTES;

    /// Leaves room for the [FrameOrigin], or for what completes a client's last outcome.
    private static final int MAX_MESSAGES = FrameCodec.MAX_ENVELOPES - 2;

    /// The most peers whose empty buffers are kept for the next turn.
    private static final int MAX_IDLE_BATCHES = 1_024;

    /// Knows which links to other nodes work.
    public interface Routes {
        /// The node sends the peer more than reports and probes.
        void used(NodeId peer);

        /// The peer itself, or the node that relays to it.
        NodeId nextHop(NodeId peer, Priority priority);

        void sentDirectly(NodeId peer, Priority priority, long lamport);
    }

    private record DirectFrame(NodeId to, Priority priority, Envelope envelope) {}

    /// The messages for one peer with one priority.
    private static final class PeerBatch {
        final NodeId to;
        final List<Envelope> envelopes = new ArrayList<>();

        PeerBatch(NodeId to) {
            this.to = to;
        }
    }

    /// All messages with one priority. `filled` holds the non-empty batches: a turn sends to few of
    /// the peers that the node has ever sent to.
    private static final class PriorityClass {
        final Priority priority;
        final SortedMap<NodeId, PeerBatch> batches = new TreeMap<>();
        final List<PeerBatch> filled = new ArrayList<>();

        PriorityClass(Priority priority) {
            this.priority = priority;
        }

        void add(NodeId to, Envelope envelope) {
            PeerBatch batch = batches.computeIfAbsent(to, PeerBatch::new);
            if (batch.envelopes.isEmpty()) filled.add(batch);
            batch.envelopes.add(envelope);
        }
    }

    private static final Comparator<PeerBatch> BY_PEER = Comparator.comparing(batch -> batch.to);

    private final Network network;
    private final Routes routes;
    private final List<DirectFrame> directFrames = new ArrayList<>();
    private final ClusterId cluster;
    private final NodeId self;

    private final Map<Priority, PriorityClass> byPriority = new EnumMap<>(Priority.class);
    private long incarnation;
    private @Nullable Function<NodeId, FrameOrigin> origins;
    private long lamport;
    private long sent;

    public OutgoingFrames(
            Network network, Routes routes, ClusterId cluster, NodeId self, long incarnation) {
        this.network = network;
        this.routes = routes;
        this.cluster = cluster;
        this.self = self;
        this.incarnation = incarnation;
        for (Priority priority : Priority.values())
            byPriority.put(priority, new PriorityClass(priority));
    }

    /// From now on frames carry this incarnation, and those to nodes begin with a [FrameOrigin].
    public void nameProcess(long processId, long ofIncarnation, LongSupplier logPosition) {
        incarnation = ofIncarnation;
        origins = to -> new FrameOrigin(to, processId, logPosition.getAsLong());
    }

    public void add(NodeId to, Priority priority, Envelope envelope) {
        if (envelope.body().length() > MAX_BODY_BYTES) return;
        Objects.requireNonNull(byPriority.get(priority)).add(to, envelope);
    }

    /// Adds a message that gets a frame of its own, and is never relayed.
    public void addDirectFrame(NodeId to, Priority priority, Envelope envelope) {
        if (envelope.body().length() <= FrameCodec.MAX_FRAME_BYTES - FRAME_OVERHEAD_BYTES)
            directFrames.add(new DirectFrame(to, priority, envelope));
    }

    /// Adds a frame for the next node on the way to its receiver.
    public void relay(Priority priority, RelayedFrame frame) {
        NodeId next = routes.nextHop(frame.receiver(), priority);
        routes.used(next);
        addDirectFrame(next, priority, frame.toEnvelope());
    }

    /// Relays a frame of this node if its link is broken, and returns whether it did.
    public boolean relayIfNeeded(NodeId to, Priority priority, Bytes frame) {
        if (routes.nextHop(to, priority).equals(to)) return false;
        relay(priority, new RelayedFrame(to, 1, frame));
        return true;
    }

    public boolean hasMessages(Priority priority) {
        return !Objects.requireNonNull(byPriority.get(priority)).filled.isEmpty();
    }

    /// The number of frames sent so far.
    public long sent() {
        return sent;
    }

    /// Sends all frames: first liveness, then data, then bulk, each in the order of the peers.
    /// `heardLamport`: the greatest Lamport time received so far.
    public void flush(HybridTime hybrid, long heardLamport) {
        lamport = Math.max(lamport, heardLamport);
        for (PriorityClass lane : byPriority.values())
            if (!lane.filled.isEmpty()) flush(lane, hybrid);
        if (directFrames.isEmpty()) return;
        for (DirectFrame each : directFrames)
            sendDirectly(
                    each.to,
                    each.priority,
                    encode(each.to, each.priority, List.of(each.envelope), hybrid));
        directFrames.clear();
    }

    private void flush(PriorityClass lane, HybridTime hybrid) {
        if (lane.filled.size() > 1) lane.filled.sort(BY_PEER);
        for (PeerBatch batch : lane.filled) send(lane.priority, batch, hybrid);
        lane.filled.clear();
        if (lane.batches.size() > MAX_IDLE_BATCHES) lane.batches.clear();
    }

    private void send(Priority priority, PeerBatch batch, HybridTime hybrid) {
        NodeId to = batch.to;
        int from = 0;
        long bytes = 0;
        for (int i = 0; i < batch.envelopes.size(); i++) {
            Bytes body = batch.envelopes.get(i).body();
            long grown = bytes + body.length() + FrameCodec.ENVELOPE_BYTES;
            boolean full = i > from && (grown > TARGET_BYTES || i - from >= MAX_MESSAGES);
            if (full && !batch.envelopes.get(i).completesOutcome()) {
                sendFrame(to, priority, batch.envelopes.subList(from, i), hybrid);
                from = i;
                grown = (long) body.length() + FrameCodec.ENVELOPE_BYTES;
            }
            bytes = grown;
        }
        sendFrame(to, priority, batch.envelopes.subList(from, batch.envelopes.size()), hybrid);
        batch.envelopes.clear();
    }

    private void sendFrame(
            NodeId to, Priority priority, List<Envelope> envelopes, HybridTime hybrid) {
        Bytes frame = encode(to, priority, envelopes, hybrid);
        if (to.isClient()) {
            network.send(to, priority, frame);
            return;
        }
        if (envelopes.size() > 1 || envelopes.getFirst().kind() != Envelope.LINK_REPORT)
            routes.used(to);
        if (!relayIfNeeded(to, priority, frame)) sendDirectly(to, priority, frame);
    }

    /// Sends the frame that was encoded last.
    private void sendDirectly(NodeId peer, Priority priority, Bytes frame) {
        routes.sentDirectly(peer, priority, lamport);
        network.send(peer, priority, frame);
    }

    private Bytes encode(
            NodeId to, Priority priority, List<Envelope> envelopes, HybridTime hybrid) {
        lamport++;
        sent++;
        Frame.Header header =
                new Frame.Header(priority, cluster, self, incarnation, hybrid, lamport);
        return FrameCodec.encode(new Frame(header, withOrigin(to, envelopes)));
    }

    private List<Envelope> withOrigin(NodeId to, List<Envelope> messages) {
        if (origins == null || to.isClient()) return messages;
        List<Envelope> all = new ArrayList<>(messages.size() + 1);
        all.add(origins.apply(to).toEnvelope());
        all.addAll(messages);
        return all;
    }
}
