package io.capstan.node.message;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.NodeEntryCodec;
import io.capstan.core.compat.OutcomeSupplements;
import io.capstan.core.compat.RefusalWords;
import io.capstan.core.compat.ReleasedRequests;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.port.Network.Priority;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Request;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.LeaderHint;
import io.capstan.core.wire.LeaderHintCodec;
import io.capstan.core.wire.OutcomeCodec;
import io.capstan.core.wire.RequestCodec;
import io.capstan.core.wire.RequestIdCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.node.identity.BootstrapCodec;
import io.capstan.node.identity.BootstrapMessage;
import java.util.ArrayList;
import java.util.List;

/// Sends requests, outcomes and bootstrap answers to nodes and clients.
public final class MessageSender {
    /// The outcome of a request.
    public record RequestOutcome(RequestId id, NodeOutcome outcome) {}

    private final OutgoingFrames outgoing;
    private final ClusterVersion version;
    private final List<Envelope> supplements = new ArrayList<>();
    private final WireWriter scratch = new WireWriter(1024);

    public MessageSender(OutgoingFrames frame, ClusterVersion version) {
        this.version = version;
        this.outgoing = frame;
    }

    public void sendRequest(NodeId to, Request request, HybridTime now) {
        send(to, envelopeOf(request, now));
    }

    public Envelope envelopeOf(Request request, HybridTime now) {
        long remaining = request.tag().expiry().millis() - now.millis();
        return new Envelope(
                Envelope.REQUEST,
                request.shard(),
                ReplicaId.NONE,
                ReplicaId.NONE,
                request.epoch(),
                request.trace(),
                Math.max(1, remaining),
                RequestCodec.INSTANCE.encode(ReleasedRequests.toSend(request, version.active())));
    }

    public void sendOutcome(NodeId to, RequestId id, NodeOutcome outcome) {
        int active = version.active();
        NodeOutcome sent = RefusalWords.toSend(outcome, active);
        scratch.clear();
        RequestIdCodec.INSTANCE.write(id, scratch);
        OutcomeCodec.INSTANCE.write(
                to.isClient() ? OutcomeSupplements.split(sent, supplements) : sent, scratch);
        send(to, Envelope.OUTCOME, ShardId.NONE, active, TraceContext.NONE, 0, scratch.bytes());
        while (!supplements.isEmpty()) send(to, supplements.removeFirst());
    }

    public void send(NodeId to, Envelope envelope) {
        outgoing.add(to, Priority.DATA, envelope);
    }

    public void sendHint(NodeId client, LeaderHint hint) {
        Bytes body = LeaderHintCodec.INSTANCE.encode(hint);
        outgoing.add(client, Priority.DATA, Envelope.ofNode(Envelope.LEADER_HINT, body));
    }

    /// Tells a replica that it will receive an entry of a traced request.
    public void announceTrace(
            NodeId to, ShardId shard, ReplicaId replica, TraceContext trace, RequestId id) {
        Bytes body = RequestIdCodec.INSTANCE.encode(id);
        outgoing.add(
                to,
                Priority.DATA,
                new Envelope(Envelope.TRACE, shard, replica, ReplicaId.NONE, 0, trace, 0, body));
    }

    public void sendBootstrap(NodeId to, BootstrapMessage answer) {
        Bytes body = BootstrapCodec.INSTANCE.encode(answer);
        send(to, Envelope.BOOTSTRAP, ShardId.NONE, 0, TraceContext.NONE, 0, body);
    }

    public void sendStatistics(NodeId to, Bytes body) {
        outgoing.add(to, Priority.DATA, Envelope.ofNode(Envelope.STATISTICS, body));
    }

    /// Tells a node that it was removed from the cluster.
    public void sendRemoved(NodeEntry node) {
        Bytes body = NodeEntryCodec.INSTANCE.encode(node);
        send(node.id(), Envelope.REMOVED, ShardId.NONE, 0, TraceContext.NONE, 0, body);
    }

    public static RequestOutcome decodeOutcome(Envelope envelope) {
        WireReader in = new WireReader(envelope.body());
        RequestId id = RequestIdCodec.INSTANCE.read(in);
        NodeOutcome outcome = OutcomeCodec.INSTANCE.read(in);
        in.requireEnd();
        return new RequestOutcome(id, RefusalWords.received(outcome, envelope.epoch()));
    }

    private void send(
            NodeId to,
            int kind,
            ShardId shard,
            long epoch,
            TraceContext trace,
            long remaining,
            Bytes body) {
        outgoing.add(
                to,
                Priority.DATA,
                new Envelope(
                        kind,
                        shard,
                        ReplicaId.NONE,
                        ReplicaId.NONE,
                        epoch,
                        trace,
                        remaining,
                        body));
    }
}
