package io.capstan.server.admin;

import io.capstan.core.actor.ActorStatus;
import io.capstan.node.host.NodeStatus;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/// A node's status as one line of JSON.
final class StatusJson {
    private static final char FIRST_PRINTABLE = 0x20;

    private StatusJson() {}

    static String of(NodeStatus status) {
        return "{"
                + text("id", status.id().toString())
                + ","
                + text("name", status.name())
                + ","
                + text("cluster", status.cluster().toString())
                + ","
                + number("incarnation", status.incarnation())
                + ","
                + number("catalog_version", status.catalogVersion())
                + ","
                + number("cluster_version", status.version().active())
                + ","
                + number("wanted_version", status.version().wanted())
                + ","
                + number("oldest_version", status.version().program().oldest())
                + ","
                + number("newest_version", status.version().program().newest())
                + ","
                + text("stopped", status.stopped())
                + ","
                + text("disk", status.disk().name().toLowerCase(Locale.ROOT))
                + ","
                + list("replicas", status.replicas(), StatusJson::replica)
                + ","
                + list("lost", status.lost(), StatusJson::lost)
                + ","
                + list("peers", status.peers(), StatusJson::peer)
                + "}";
    }

    private static String replica(NodeStatus.ReplicaStatus replica) {
        ActorStatus status = replica.status();
        return "{"
                + number("shard", replica.address().shard().value())
                + ","
                + number("table", replica.descriptor().table().value())
                + ","
                + number("replica", replica.address().replica().value())
                + ","
                + number("epoch", replica.descriptor().epoch())
                + ","
                + number("voters", replica.descriptor().configuration().voters().size())
                + ","
                + quoted("leaderless")
                + ":"
                + replica.isLeaderless()
                + ","
                + text("role", status.label())
                + ","
                + number("term", status.term())
                + ","
                + number("commit", status.commit())
                + ","
                + number("applied", status.applied())
                + ","
                + number("last", status.last())
                + ","
                + text("leader", status.leader().toString())
                + ","
                + text("detail", status.detail())
                + ","
                + text("failure", replica.failure())
                + ","
                + list("progress", status.peers(), StatusJson::progress)
                + "}";
    }

    private static String progress(ActorStatus.PeerProgress peer) {
        return "{"
                + text("node", peer.node().toString())
                + ","
                + number("match", peer.match())
                + "}";
    }

    private static String lost(NodeStatus.LostReplica lost) {
        return "{" + number("shard", lost.shard().value()) + "," + text("why", lost.why()) + "}";
    }

    private static String peer(NodeStatus.PeerStatus peer) {
        return "{"
                + text("id", peer.id().toString())
                + ","
                + text("name", peer.name())
                + ","
                + text("address", peer.address())
                + ","
                + text("admin", peer.admin())
                + ","
                + text("liveness", peer.liveness().name().toLowerCase(Locale.ROOT))
                + ","
                + text("refused", peer.refusedFrames())
                + peer.suspicion().map(StatusJson::suspicion).orElse("")
                + "}";
    }

    private static String suspicion(NodeStatus.Suspicion suspicion) {
        return ","
                + number("for_ms", suspicion.forMillis())
                + ","
                + text("why", suspicion.why())
                + ","
                + quoted("phi")
                + ":"
                + String.format(Locale.ROOT, "%.1f", suspicion.phi())
                + ","
                + quoted("accusers")
                + ":"
                + suspicion.accusers().stream()
                        .map(StatusJson::quoted)
                        .collect(Collectors.joining(",", "[", "]"));
    }

    private static <T> String list(String name, List<T> items, Function<T, String> form) {
        return quoted(name)
                + ":"
                + items.stream().map(form).collect(Collectors.joining(",", "[", "]"));
    }

    private static String text(String name, String value) {
        return quoted(name) + ":" + quoted(value);
    }

    private static String number(String name, long value) {
        return quoted(name) + ":" + value;
    }

    private static String quoted(String text) {
        StringBuilder out = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') out.append('\\').append(c);
            else if (c < FIRST_PRINTABLE) out.append("\\u00").append(hex(c));
            else out.append(c);
        }
        return out.append('"').toString();
    }

    private static String hex(char c) {
        return Integer.toHexString(0x100 | c).substring(1);
    }
}
