package io.capstan.cql.system;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.core.id.ClusterId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.cql.schema.Keys;
import io.capstan.cql.type.Addresses;
import io.capstan.cql.type.Uuids;
import io.capstan.serving.cluster.ClusterNode;
import io.capstan.serving.cluster.ClusterView;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A node that serves CQL, as drivers see it.
///
/// Its tokens only spread the drivers' requests over the nodes. Any node can coordinate any
/// request.
public record Peer(ClusterNode node, Address client, Address internal) {
    private static final int TOKENS = 16;

    /// An IP address and a port.
    public record Address(Bytes ip, int port) {
        /// Null if the host is a name.
        public static @Nullable Address parse(String hostAndPort) {
            int colon = hostAndPort.lastIndexOf(':');
            if (colon < 0) return null;
            String host = hostAndPort.substring(0, colon).replaceAll("[\\[\\]]|%.*", "");
            Bytes ip = Addresses.parse(host.equals("localhost") ? "127.0.0.1" : host);
            return ip == null
                    ? null
                    : new Address(ip, Integer.parseInt(hostAndPort.substring(colon + 1)));
        }
    }

    public static List<Peer> all(ClusterView view) {
        return view.nodes().stream()
                .flatMap(node ->
                        node
                                .address(GatewayKind.CQL)
                                .map(Address::parse)
                                .map(client -> of(node, client))
                                .stream())
                .toList();
    }

    static Peer of(ClusterNode node, Address client) {
        Address internal = Address.parse(node.peerAddress());
        return new Peer(node, client, internal == null ? client : internal);
    }

    public static String dataCenter(ClusterNode node) {
        return DeclaredReplicas.regionOf(node.locality());
    }

    String rack() {
        return node.locality().zone().isEmpty() ? "rack1" : node.locality().zone();
    }

    Bytes hostId(ClusterId cluster) {
        return Uuids.random(cluster.value(), node.id().value() << 2);
    }

    record TokenRange(long after, long last) {}

    /// The ranges that end at its tokens, in a ring with these nodes. The one that wraps around is
    /// cut in two.
    List<TokenRange> primaryRanges(List<Peer> ring) {
        var all = new TreeSet<>(tokens());
        ring.forEach(peer -> all.addAll(peer.tokens()));
        var ranges = new ArrayList<TokenRange>();
        for (long token : tokens()) {
            Long previous = all.lower(token);
            ranges.add(new TokenRange(previous == null ? Long.MIN_VALUE : previous, token));
            if (previous == null) ranges.add(new TokenRange(all.last(), Long.MAX_VALUE));
        }
        return ranges;
    }

    List<Long> tokens() {
        var tokens = new ArrayList<Long>();
        for (int i = 0; i < TOKENS; i++)
            tokens.add(Keys.token(Bytes.ofLong(node.id().value()).concat(Bytes.ofLong(i))));
        return tokens;
    }
}
