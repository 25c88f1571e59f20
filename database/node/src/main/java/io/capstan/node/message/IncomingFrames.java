package io.capstan.node.message;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.Request;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.Frame;
import io.capstan.core.wire.FrameCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.kernel.time.HybridClock;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Buffers incoming frames within limits, then decodes and checks them, and delivers their messages
/// one by one.
///
/// Refused, but never fatal: bytes that are no frame, frames of another cluster or of a sender's
/// older incarnation, and clocks too far ahead. A repeated frame is delivered again, but marked: a
/// request in it may have been answered already, and must not be carried out after that.
public final class IncomingFrames {
    /// The most frames that wait for a turn. Beyond it a data frame is dropped, as if the network
    /// had lost it.
    public static final int MAX_FRAMES = 16_384;

    /// The most bytes that wait for a turn, with the same effect.
    static final int MAX_BYTES = 64 << 20;

    /// How many liveness frames can wait in addition, so that a flood of data never makes live
    /// peers look dead.
    static final int MAX_LIVENESS_FRAMES = 1_024;

    /// The most senders remembered. Beyond it the client with the lowest id is forgotten, and a
    /// node only if there is no client: repeated frames of nodes are recognized however many
    /// clients there are.
    static final int MAX_SENDERS = 4_096;

    /// How far ahead a client's Lamport time may be and still move the node's own, which only
    /// traces use. One forged frame must not exhaust the node's numbers.
    static final long MAX_CLIENT_LAMPORT_JUMP = 1L << 32;

    /// No node ever reaches this Lamport time; a frame beyond it is refused.
    static final long MAX_LAMPORT = 1L << 62;

    private static final long SECOND = 1_000;

    /// Receives the messages of the frames.
    public interface Receiver {
        /// `request`: the envelope's, if that is decoded already.
        void envelope(
                Frame.Header header,
                Envelope envelope,
                @Nullable Request request,
                boolean repeated);

        void refused(NodeId from, String why);

        /// A message from a client of another cluster: its requests are answered, not carried out.
        void ofOtherCluster(Frame.Header header, Envelope envelope);
    }

    /// Decides which processes speak for their nodes.
    public interface SenderCheck {
        void handshakeReceived(NodeId from, HybridTime sent, Bytes body);

        /// Whether a node's frame is delivered. `origin`: null if the sender uses no handshakes.
        boolean accepts(Frame.Header header, @Nullable FrameOrigin origin);
    }

    /// Receives what concerns the links between nodes.
    public interface LinkListener {
        void arrivedDirectly(Frame.Header header);

        void reportReceived(NodeId from, Bytes body);

        /// Returns the frame if it is meant for this node.
        Optional<Bytes> takeOrPassOn(Frame.Header carrier, RelayedFrame relayed);
    }

    private final ClusterId cluster;
    private final LinkListener links;
    private final SenderCheck senderCheck;
    private final HybridClock hybrid;
    private final ArrayDeque<ArrivedFrame> liveness = new ArrayDeque<>();
    private final ArrayDeque<ArrivedFrame> data = new ArrayDeque<>();
    private final SortedMap<NodeId, SeenFrames> senders = new TreeMap<>();
    private int takenLiveness;
    private int takenData;
    private long waitingBytes;
    private long lamport;
    private long delivered;

    public IncomingFrames(
            ClusterId cluster, HybridClock hybrid, SenderCheck senderCheck, LinkListener links) {
        this.links = links;
        this.senderCheck = senderCheck;
        this.cluster = cluster;
        this.hybrid = hybrid;
    }

    /// Buffers a frame. Returns false if it is dropped. A client's frame never counts as liveness,
    /// whatever it says.
    public boolean offer(ArrivedFrame frame) {
        if (FrameCodec.isLiveness(frame.bytes) && !frame.from.isClient()) {
            if (liveness.size() >= MAX_LIVENESS_FRAMES) return false;
            liveness.add(frame);
            return true;
        }
        if (data.size() >= MAX_FRAMES || waitingBytes + frame.length() > MAX_BYTES) return false;
        data.add(frame);
        waitingBytes += frame.length();
        return true;
    }

    public boolean isEmpty() {
        return data.isEmpty() && liveness.isEmpty();
    }

    /// The number of frames delivered so far.
    public long delivered() {
        return delivered;
    }

    public int waitingFrames() {
        return data.size() + liveness.size();
    }

    public long waitingBytes() {
        return waitingBytes;
    }

    /// The greatest Lamport time received.
    public long lamport() {
        return lamport;
    }

    /// Assigns the waiting frames to this turn. The clock is read after this: a frame that arrives
    /// later waits for the next turn, and for a clock reading after its arrival.
    public void markTurn() {
        takenLiveness = liveness.size();
        takenData = data.size();
    }

    /// Delivers the frames of this turn, liveness first.
    public void drain(long wallMillis, Receiver to) {
        for (; takenLiveness > 0; takenLiveness--) decode(liveness.remove(), wallMillis, to);
        for (; takenData > 0; takenData--) {
            ArrivedFrame next = data.remove();
            waitingBytes -= next.bytes.length();
            decode(next, wallMillis, to);
        }
    }

    private void decode(ArrivedFrame next, long wallMillis, Receiver to) {
        try {
            deliver(next, wallMillis, to);
        } catch (MalformedDataException e) {
            to.refused(next.from, String.valueOf(e.getMessage()));
        }
    }

    private void deliver(ArrivedFrame arrived, long wallMillis, Receiver to) {
        NodeId from = arrived.from;
        Frame frame = arrived.frame();
        Frame.Header header = frame.header();
        NodeId sender = header.from();
        if (!sender.equals(from)) {
            to.refused(from, "the frame claims to be from " + sender);
            return;
        }
        boolean isNewClient = sender.isClient() && header.cluster().equals(ClusterId.UNKNOWN);
        if (!isNewClient && !header.cluster().equals(cluster)) {
            to.refused(
                    from, "the frame is of cluster " + header.cluster() + ", this is " + cluster);
            if (sender.isClient()) frame.envelopes().forEach(e -> to.ofOtherCluster(header, e));
            return;
        }
        if (header.lamport() < 0 || header.lamport() > MAX_LAMPORT) {
            to.refused(from, "a Lamport time of " + header.lamport());
            return;
        }
        List<Envelope> envelopes = frame.envelopes();
        if (!isNewClient && beginsWith(envelopes, Envelope.HANDSHAKE)) {
            senderCheck.handshakeReceived(sender, header.hybrid(), envelopes.getFirst().body());
            return;
        }
        if (!hybrid.observe(header.hybrid(), wallMillis)) {
            to.refused(from, clockAheadMessage(header.hybrid().millis() - wallMillis));
            return;
        }
        // Rows of the catalog are true whichever process of a node sends them.
        if (!isNewClient && beginsWith(envelopes, Envelope.SYSTEM_GROUP)) {
            to.envelope(header, envelopes.getFirst(), null, false);
            return;
        }
        FrameOrigin origin =
                beginsWith(envelopes, Envelope.ORIGIN)
                        ? FrameOrigin.decode(envelopes.getFirst().body())
                        : null;
        if (sender.isClient() || senderCheck.accepts(header, origin))
            deliverMessages(arrived, frame, origin == null ? 0 : 1, wallMillis, to);
    }

    private static boolean beginsWith(List<Envelope> envelopes, int kind) {
        return !envelopes.isEmpty() && envelopes.getFirst().kind() == kind;
    }

    private void deliverMessages(
            ArrivedFrame arrived, Frame frame, int first, long wallMillis, Receiver to) {
        Frame.Header header = frame.header();
        NodeId sender = header.from();
        SeenFrames seen = senders.computeIfAbsent(sender, s -> new SeenFrames());
        if (senders.size() > MAX_SENDERS) forgetOneSender(sender);
        if (!seen.acceptsIncarnation(header.incarnation())) {
            to.refused(sender, "the frame is of old incarnation " + header.incarnation());
            return;
        }
        boolean leaps = sender.isClient() && header.lamport() - lamport > MAX_CLIENT_LAMPORT_JUMP;
        if (!leaps) lamport = Math.max(lamport, header.lamport());
        delivered++;
        boolean repeated = !seen.isNew(header.lamport());
        boolean ofNode = !sender.isClient();
        if (ofNode && !arrived.wasRelayed) links.arrivedDirectly(header);
        for (int i = first; i < frame.envelopes().size(); i++) {
            Envelope envelope = frame.envelopes().get(i);
            if (!ofNode || !envelope.concernsLink())
                to.envelope(header, envelope, arrived.requestAt(i), repeated);
            else if (!repeated) deliverToLinks(arrived, header, envelope, wallMillis, to);
        }
    }

    /// Not for repeated frames: a relay could carry the second copy to a receiver that has
    /// restarted and does not recognize it.
    private void deliverToLinks(
            ArrivedFrame arrived,
            Frame.Header header,
            Envelope envelope,
            long wallMillis,
            Receiver to) {
        if (envelope.kind() == Envelope.LINK_REPORT)
            links.reportReceived(header.from(), envelope.body());
        if (envelope.kind() != Envelope.RELAYED) return;
        if (arrived.wasRelayed) throw new MalformedDataException("a relayed frame inside another");
        links.takeOrPassOn(header, RelayedFrame.decode(envelope.body()))
                .ifPresent(inner -> decode(ArrivedFrame.relayed(inner), wallMillis, to));
    }

    /// Both sides see this message. Setting a clock back does not help a running node: its hybrid
    /// clock stays ahead, because it never goes back.
    private static String clockAheadMessage(long millis) {
        return String.format(
                Locale.ROOT,
                "it was sent %.1f s ahead of the receiver's clock; correct the wrong clock, and if"
                        + " it was the sender's, restart that node",
                (double) millis / SECOND);
    }

    private void forgetOneSender(NodeId newest) {
        SortedMap<NodeId, SeenFrames> clients = senders.tailMap(NodeId.client(0));
        NodeId lowest = clients.isEmpty() ? senders.firstKey() : clients.firstKey();
        if (lowest.equals(newest)) lowest = senders.lastKey();
        senders.remove(lowest);
    }
}
