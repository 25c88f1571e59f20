package io.capstan.client;

import io.capstan.core.Bytes;
import io.capstan.core.attest.Attestation;
import io.capstan.core.attest.AttestationCodec;
import io.capstan.core.attest.Roster;
import io.capstan.core.attest.RosterCodec;
import io.capstan.core.compat.OutcomeSupplements;
import io.capstan.core.compat.RefusalWords;
import io.capstan.core.compat.ReleasedRequests;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.port.Network;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.Frame;
import io.capstan.core.wire.FrameCodec;
import io.capstan.core.wire.LeaderHint;
import io.capstan.core.wire.LeaderHintCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.OutcomeCodec;
import io.capstan.core.wire.RequestCodec;
import io.capstan.core.wire.RequestIdCodec;
import io.capstan.core.wire.RequestMarks;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Packs a session's requests into frames, one per contact if they fit, and unpacks the answers.
///
/// The cluster is unknown until its first frame; from then on frames of other clusters are dropped.
/// Malformed frames are dropped and counted: the network can lose a frame at any time, so the
/// session handles that anyway.
final class FramePacker {
    /// A frame is closed at this size.
    private static final int FRAME_BYTES = 1 << 20;

    /// What most requests need at most, besides their keys and values.
    private static final int USUAL_HEADER_BYTES = 224;

    /// Each session draws its own endpoint, which has only one incarnation.
    private static final long INCARNATION = 1;

    /// The answer to the request `id`.
    record RequestOutcome(RequestId id, NodeOutcome outcome) {}

    /// The sender and time of a frame, the newest time the sender knew, and the answers and hints
    /// in it; or why the node refuses this session.
    record ReceivedFrame(
            NodeId node,
            long lamport,
            HybridTime hybrid,
            List<RequestOutcome> answers,
            List<LeaderHint> hints,
            List<Attestation> attestations,
            List<Roster> rosters,
            Optional<Refusal> refusal) {}

    private record Addressed(NodeId to, Envelope envelope) {}

    private final NodeId endpoint;
    private final Set<Addressed> addedOnce = new LinkedHashSet<>();
    private final Map<NodeId, List<Envelope>> batches = new LinkedHashMap<>();
    private ClusterId cluster = ClusterId.UNKNOWN;

    private long lamport;
    private long dropped;

    /// The highest that a node has stated.
    private long clusterVersion = ClusterVersion.FIRST;

    FramePacker(NodeId endpoint) {
        this.endpoint = endpoint;
    }

    /// Adds an attempt of the request. All attempts under its number have the same bytes.
    void add(NodeId to, PendingRequest pending, RequestMarks marks, long remainingMillis) {
        if (pending.encoded.isEmpty())
            pending.encoded =
                    encode(
                            ReleasedRequests.toSend(pending.numbered(), clusterVersion),
                            Requests.sizeBytes(pending.operation()));
        Envelope envelope =
                new Envelope(
                        Envelope.REQUEST,
                        ShardId.NONE,
                        marks.asField(),
                        ReplicaId.NONE,
                        pending.hintTag(),
                        pending.request.trace(),
                        remainingMillis,
                        pending.encoded);
        add(to, envelope);
    }

    private static Bytes encode(Request request, long payloadBytes) {
        WireWriter out = new WireWriter(USUAL_HEADER_BYTES + (int) payloadBytes);
        RequestCodec.INSTANCE.write(request, out);
        return out.take();
    }

    void add(NodeId to, Envelope envelope) {
        batches.computeIfAbsent(to, unused -> new ArrayList<>()).add(envelope);
    }

    /// Adds it unless it waits to be sent there already.
    void addOnce(NodeId to, Envelope envelope) {
        if (addedOnce.add(new Addressed(to, envelope))) add(to, envelope);
    }

    /// Sends a frame there, even without requests. A node closes a connection that brings none.
    void introduce(NodeId to) {
        batches.putIfAbsent(to, new ArrayList<>());
    }

    /// All requests added since the last call.
    List<OutboundFrame> drainFrames(HybridTime seen) {
        List<OutboundFrame> frames = new ArrayList<>();
        batches.forEach((to, envelopes) -> pack(to, envelopes, seen, frames));
        batches.clear();
        if (!addedOnce.isEmpty()) addedOnce.clear();
        return frames;
    }

    private void pack(
            NodeId to, List<Envelope> envelopes, HybridTime seen, List<OutboundFrame> out) {
        List<Envelope> load = new ArrayList<>();
        long bytes = 0;
        for (Envelope envelope : envelopes) {
            boolean full =
                    load.size() == FrameCodec.MAX_ENVELOPES
                            || bytes + envelope.body().length() > FRAME_BYTES;
            if (full && !load.isEmpty()) {
                out.add(new OutboundFrame(to, encode(load, seen)));
                load = new ArrayList<>();
                bytes = 0;
            }
            load.add(envelope);
            bytes += envelope.body().length();
        }
        out.add(new OutboundFrame(to, encode(load, seen)));
    }

    private Bytes encode(List<Envelope> load, HybridTime seen) {

        Frame.Header header =
                new Frame.Header(
                        Network.Priority.DATA, cluster, endpoint, INCARNATION, seen, ++lamport);
        return FrameCodec.encode(new Frame(header, load));
    }

    /// The frame's content; empty and without a sender if the frame is dropped.
    ReceivedFrame unpack(Bytes bytes) {
        try {
            Frame frame = FrameCodec.decode(bytes);
            Frame.Header header = frame.header();
            if (header.from().isNone()) return refusal(frame);
            if (!isOwnCluster(header.cluster())) return droppedFrame();
            lamport = Math.max(lamport, header.lamport());
            return new ReceivedFrame(
                    header.from(),
                    header.lamport(),
                    header.hybrid(),
                    answers(frame.envelopes()),
                    hints(frame.envelopes()),
                    decoded(frame, Envelope.ATTESTATION, AttestationCodec.INSTANCE),
                    decoded(frame, Envelope.ROSTER, RosterCodec.INSTANCE),
                    Optional.empty());
        } catch (MalformedDataException e) {
            return droppedFrame();
        }
    }

    /// The cluster whose nodes have answered; [ClusterId#UNKNOWN] if none has yet.
    ClusterId cluster() {
        return cluster;
    }

    /// The Lamport time of the newest frame sent or received; the next one sent has a later one.
    long lamport() {
        return lamport;
    }

    long dropped() {
        return dropped;
    }

    private boolean isOwnCluster(ClusterId theirs) {
        if (cluster.equals(ClusterId.UNKNOWN)) cluster = theirs;
        return cluster.equals(theirs);
    }

    private ReceivedFrame droppedFrame() {
        dropped++;
        return withoutSender(Optional.empty());
    }

    private static ReceivedFrame withoutSender(Optional<Refusal> refusal) {
        return new ReceivedFrame(
                NodeId.NONE,
                0,
                HybridTime.ZERO,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                refusal);
    }

    private static ReceivedFrame refusal(Frame frame) {
        Optional<Refusal> why =
                frame.envelopes().stream()
                        .filter(envelope -> envelope.kind() == Envelope.REFUSED)
                        .map(envelope -> OutcomeCodec.INSTANCE.decode(envelope.body()))
                        .filter(Refusal.class::isInstance)
                        .map(Refusal.class::cast)
                        .findFirst();
        return withoutSender(why);
    }

    private static <T> List<T> decoded(Frame frame, int kind, Codec<T> codec) {
        List<T> all = new ArrayList<>();
        for (Envelope envelope : frame.envelopes())
            if (envelope.kind() == kind) all.add(codec.decode(envelope.body()));
        return all;
    }

    private static List<LeaderHint> hints(List<Envelope> envelopes) {
        List<LeaderHint> hints = new ArrayList<>();
        for (Envelope envelope : envelopes) {
            if (envelope.kind() != Envelope.LEADER_HINT) continue;
            try {
                hints.add(LeaderHintCodec.INSTANCE.decode(envelope.body()));
            } catch (MalformedDataException e) {
                // A newer node may know another partitioning. The answers do not depend on it.
            }
        }
        return hints;
    }

    private List<RequestOutcome> answers(List<Envelope> envelopes) {
        List<RequestOutcome> answers = new ArrayList<>();
        for (Envelope envelope : envelopes)
            if (envelope.kind() == Envelope.OUTCOME) answers.add(answer(envelope));
            else if (envelope.completesOutcome() && !answers.isEmpty()) {
                RequestOutcome last = answers.removeLast();
                answers.add(
                        new RequestOutcome(
                                last.id, OutcomeSupplements.join(last.outcome, envelope)));
            }
        return answers;
    }

    private RequestOutcome answer(Envelope envelope) {
        WireReader in = new WireReader(envelope.body());
        RequestId id = RequestIdCodec.INSTANCE.read(in);
        NodeOutcome outcome = OutcomeCodec.INSTANCE.read(in);
        in.requireEnd();
        clusterVersion = Math.max(clusterVersion, envelope.epoch());
        return new RequestOutcome(id, RefusalWords.received(outcome, envelope.epoch()));
    }
}
