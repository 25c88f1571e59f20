package io.capstan.server.health;

import io.capstan.json.JsonObject;
import io.capstan.json.JsonOutput;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.node.host.NodeStatus;
import io.capstan.node.host.QuorumNeeds;
import io.capstan.node.keys.Accusation;
import io.capstan.node.overload.OverloadStatus;
import java.util.List;
import java.util.Locale;

/// A node's status as one line of JSON.
public final class StatusJson {
    /// Only a node that is shutting down has this field.
    static final String STOPPING = "stopping";

    private StatusJson() {}

    public static String of(NodeStatus status) {
        return JsonOutput.STATUS.print(node(status));
    }

    public static String ofStopping(NodeStatus status) {
        return JsonOutput.STATUS.print(node(status).put(STOPPING, true));
    }

    private static JsonObject node(NodeStatus status) {
        JsonObject out = new JsonObject();
        out.put("id", status.id().toString());
        out.put("name", status.name());
        out.put("cluster", status.cluster().toString());
        out.put("incarnation", status.incarnation());
        out.put("catalog_version", status.catalogVersion());
        out.put("cluster_version", status.version().active());
        out.put("wanted_version", status.version().wanted());
        out.put("oldest_version", status.version().program().oldest());
        out.put("newest_version", status.version().program().newest());
        out.put("time_zone_data", TimeZoneData.ofThisProcess());
        out.put("stopped", status.stopped());
        out.put("disk", status.disk().name().toLowerCase(Locale.ROOT));
        if (!status.clock().problem().isEmpty()) out.put("clock_problem", status.clock().problem());
        out.putEach("replicas", status.replicas(), StatusJson::replica);
        out.putEach("lost", status.lost(), StatusJson::lost);
        out.putEach("peers", status.peers(), StatusJson::peer);
        if (!status.accusations().isEmpty())
            out.putEach("accusations", status.accusations(), StatusJson::accusation);
        overload(status.overload(), out);
        return out;
    }

    private static void overload(OverloadStatus overload, JsonObject out) {
        if (!overload.openBreakers().isEmpty())
            out.putEach(
                    "open_breakers",
                    overload.openBreakers(),
                    peer -> new JsonObject().put("node", peer.toString()));
        if (overload.queues().isEmpty() && overload.refusals().isEmpty()) return;
        out.put("bottleneck", overload.bottleneck().description());
        out.put("paused_clients", overload.pausedClients());
        out.putEach("queues", overload.queues(), StatusJson::queue);
        out.putEach("refusals", overload.refusals(), StatusJson::refusals);
    }

    private static JsonObject queue(OverloadStatus.Queue queue) {
        return new JsonObject()
                .put("table", queue.table())
                .put("kind", queue.lane().kind().label())
                .put("waiting", queue.lane().waiting())
                .put("wait_ms", queue.lane().longestWaitMillis())
                .put("window", queue.lane().limit())
                .put("service_ms", queue.lane().serviceMillis())
                .put("shedding", queue.lane().isShedding());
    }

    private static JsonObject refusals(OverloadStatus.Refusals some) {
        return new JsonObject()
                .put("table", some.table())
                .put("kind", some.kind().label())
                .put("reason", some.reason().label())
                .put("limit", some.limit())
                .put("per_second", some.perSecond());
    }

    private static JsonObject accusation(Accusation accusation) {
        return new JsonObject()
                .put("shard", accusation.shard().value())
                .put("node", accusation.liar().toString())
                .put("lie", accusation.lie().description());
    }

    private static JsonObject replica(NodeStatus.ReplicaStatus replica) {
        ActorStatus status = replica.status();
        JsonObject out =
                new JsonObject()
                        .put("shard", replica.address().shard().value())
                        .put("table", replica.descriptor().table().value())
                        .put("replica", replica.address().replica().value())
                        .put("epoch", replica.descriptor().epoch())
                        .put("voters", replica.descriptor().configuration().voters().size())
                        .put("leaderless", replica.isLeaderless())
                        .put("role", status.label())
                        .put("term", status.term())
                        .put("commit", status.commit())
                        .put("applied", status.applied())
                        .put("last", status.last())
                        .put("leader", status.leader().toString())
                        .put("detail", status.detail())
                        .put("holds", new JsonObject().putAll(status.holds().counts()))
                        .put("failure", replica.failure())
                        .putEach("progress", status.peers(), StatusJson::progress);
        QuorumNeeds needs = replica.needs();
        return needs.equals(QuorumNeeds.NONE)
                ? out
                : out.put("needs", needs.replicas())
                        .putEach(
                                "regions",
                                List.copyOf(needs.regions().entrySet()),
                                each ->
                                        new JsonObject()
                                                .put("node", each.getKey())
                                                .put("region", each.getValue()));
    }

    private static JsonObject progress(ActorStatus.PeerProgress peer) {
        return new JsonObject().put("node", peer.node().toString()).put("match", peer.match());
    }

    private static JsonObject lost(NodeStatus.LostReplica lost) {
        return new JsonObject().put("shard", lost.shard().value()).put("why", lost.why());
    }

    private static JsonObject peer(NodeStatus.PeerStatus peer) {
        JsonObject out = new JsonObject();
        out.put("id", peer.id().toString());
        out.put("name", peer.name());
        out.put("address", peer.address());
        out.put("admin", peer.admin());
        out.put("liveness", peer.liveness().name().toLowerCase(Locale.ROOT));
        out.put("refused", peer.refusedFrames());
        peer.linkFault().ifPresent(fault -> out.put("link_fault", fault.describe()));
        peer.suspicion().ifPresent(suspicion -> suspicion(suspicion, out));
        return out;
    }

    private static void suspicion(NodeStatus.Suspicion suspicion, JsonObject out) {
        out.put("for_ms", suspicion.forMillis());
        out.put("why", suspicion.why());
        out.put("phi", JsonObject.decimal(suspicion.phi(), 1));
        out.put("accusers", suspicion.accusers());
    }
}
