package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.port.Network;
import io.capstan.core.shard.Member;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.Frame;
import io.capstan.core.wire.FrameCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Finds the system group for a node that cannot read the catalog, because the members that it
/// knows are gone: a new node knows only the founders, and one that was down for long only the
/// members of that time.
///
/// The node asks at the addresses of its join list, and at one known node in turn. Any node answers
/// with the rows of the group and of its members' nodes, as its own catalog has them. The
/// [CatalogFetcher] then reaches the group.
///
/// The node asks like a client, under an endpoint of its own, so that the answer reaches it before
/// anybody knows its address.
public final class SystemGroupLookup {

    /// How long the catalog must have been behind without progress before the first question, and
    /// the time between questions.
    private static final long INTERVAL_NANOS = 2_000_000_000L;

    private final Catalog catalog;
    private final Network network;
    private final ClusterId cluster;
    private final NodeEntry self;
    private final NodeId endpoint;
    private final List<String> joinAddresses;
    private final Supplier<Collection<NodeEntry>> knownNodes;
    private long versionSeen = -1;
    private long askAtNanos;
    private int rounds;

    /// `endpoint`: a client's id that no other process has.
    public SystemGroupLookup(
            Catalog catalog,
            Network network,
            ClusterId cluster,
            NodeEntry self,
            NodeId endpoint,
            List<String> joinAddresses,
            Supplier<Collection<NodeEntry>> knownNodes) {
        this.catalog = catalog;
        this.network = network;
        this.cluster = cluster;
        this.self = self;
        this.endpoint = endpoint;
        this.joinAddresses = joinAddresses;
        this.knownNodes = knownNodes;
    }

    /// Call it in every turn. `peerVersion`: the newest version that a peer has reported.
    public void askIfDue(long peerVersion, long nowNanos) {
        boolean stuck =
                catalog.version() == versionSeen && (peerVersion > versionSeen || isJoining());
        versionSeen = catalog.version();
        if (stuck && nowNanos < askAtNanos) return;
        askAtNanos = nowNanos + INTERVAL_NANOS;
        if (stuck) ask();
    }

    private boolean isJoining() {
        return catalog.version() == 0 && catalog.node(self.id()).isEmpty();
    }

    private void ask() {
        List<NodeEntry> known = List.copyOf(knownNodes.get());
        String inTurn = known.get(Math.floorMod(rounds++, known.size())).address();
        Stream.concat(joinAddresses.stream(), Stream.of(inTurn))
                .distinct()
                .filter(address -> !address.equals(self.address()))
                .forEach(address -> network.sendToAddress(address, frame(endpoint, Bytes.EMPTY)));
    }

    /// A question, or a node's answer.
    public void received(NodeId from, Bytes body) {
        if (from.isClient()) answer(from);
        else answerReceived(new WireReader(body));
    }

    private void answer(NodeId asker) {
        if (catalog.version() == 0) return;
        List<Bytes> keys = new ArrayList<>(List.of(CatalogKeys.shard(ShardId.SYSTEM)));
        for (Member member : catalog.shard(ShardId.SYSTEM).orElseThrow().members())
            keys.add(CatalogKeys.node(member.node()));
        keys.removeIf(key -> catalog.row(key).isEmpty());
        WireWriter out = new WireWriter();
        out.i64(catalog.version()).varint(keys.size());
        for (Bytes key : keys) out.bytes(key).bytes(catalog.row(key).orElseThrow());
        network.send(asker, Network.Priority.LIVENESS, frame(self.id(), out.bytes()));
    }

    private void answerReceived(WireReader in) {
        long version = in.i64();
        SortedMap<Bytes, Bytes> rows = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) rows.put(in.bytes(), in.bytes());
        in.requireEnd();
        rows.forEach((key, value) -> catalog.updateFromAnswer(key, Optional.of(value), version));
    }

    private Bytes frame(NodeId from, Bytes body) {
        Frame.Header header =
                new Frame.Header(Network.Priority.LIVENESS, cluster, from, 1, HybridTime.ZERO, 0);
        return FrameCodec.encode(
                new Frame(header, List.of(Envelope.ofNode(Envelope.SYSTEM_GROUP, body))));
    }
}
