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

    private static final int MAX_BODY_BYTES =
            FrameCodec.MAX_FRAME_BYTES
                    - FrameCodec.HEADER_BYTES
                    - 2 * FrameCodec.ENVELOPE_BYTES
                    - FrameOrigin.MAX_BYTES;

    /// Leaves room for the [FrameOrigin], or for what completes a client's last outcome.
    private static final int MAX_MESSAGES = FrameCodec.MAX_ENVELOPES - 2;

    /// The most peers whose empty buffers are kept for the next turn.
    private static final int MAX_IDLE_BATCHES = 1_024;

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
    private final ClusterId cluster;
    private final NodeId self;

    private final Map<Priority, PriorityClass> byPriority = new EnumMap<>(Priority.class);
    private long incarnation;
    private @Nullable Function<NodeId, FrameOrigin> origins;
    private long lamport;
    private long sent;

    public OutgoingFrames(Network network, ClusterId cluster, NodeId self, long incarnation) {
        this.network = network;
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
        lamport++;
        sent++;
        Frame.Header header =
                new Frame.Header(priority, cluster, self, incarnation, hybrid, lamport);
        network.send(to, priority, FrameCodec.encode(new Frame(header, withOrigin(to, envelopes))));
    }

    private List<Envelope> withOrigin(NodeId to, List<Envelope> messages) {
        if (origins == null || to.isClient()) return messages;
        List<Envelope> all = new ArrayList<>(messages.size() + 1);
        all.add(origins.apply(to).toEnvelope());
        all.addAll(messages);
        return all;
    }
}
