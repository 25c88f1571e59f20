package io.capstan.server.health;

import static io.capstan.json.JsonFields.fields;
import static io.capstan.json.JsonFields.number;
import static io.capstan.json.JsonFields.objects;
import static io.capstan.json.JsonFields.text;
import static io.capstan.json.JsonFields.texts;

import io.capstan.kernel.actor.ReplicaRole;
import io.capstan.node.host.QuorumNeeds;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The status that a node reports at `/status` ([StatusJson]).
///
/// `disk`: `normal`, `stalled` or `full`; empty from an older program, which does not report it.
public record NodeReport(
        String id,
        String name,
        String cluster,
        String stopped,
        String disk,
        List<ReplicaReport> replicas,
        List<LostReport> lost,
        List<PeerReport> peers,
        VersionsReport version,
        List<AccusationReport> accusations,
        OverloadReport overload,
        String clockProblem) {
    /// `voters`: the number of voters of the shard, as far as this replica knows; 0 if the replica
    /// is not initialized yet. `lags`: at a leader, how many committed entries each other node
    /// lacks, by node id. `leaderless`: whether the node says that the table works without leaders;
    /// an older program does not say.
    public record ReplicaReport(
            long shard,
            long table,
            long voters,
            ReplicaRole role,
            long term,
            long applied,
            String leader,
            String failure,
            Map<String, Long> lags,
            boolean leaderless,
            QuorumNeeds needs) {
        /// Whether it only stores writes for other replicas, and has no rows.
        public boolean isSpare() {
            return role.isSpare();
        }

        public boolean leads() {
            return role.leads();
        }
    }

    /// A lie that the node says it has seen, of the shard's replica on the node with this id.
    public record AccusationReport(long shard, String node, String lie) {}

    /// A replica that stays closed because it has lost records.
    public record LostReport(long shard, String why) {}

    /// `why`: the reason for a suspicion, empty if there is none. `forMillis`: how long the peer
    /// has been in this state. `accusers`: the names of the nodes that have probed it without an
    /// answer. `refused`: why its frames are refused, empty if they are accepted. `linkFault`: what
    /// is wrong with the link to it, empty if nothing is.
    public record PeerReport(
            String id,
            String name,
            String address,
            String admin,
            String liveness,
            long forMillis,
            String why,
            List<String> accusers,
            String refused,
            String linkFault) {}

    /// The cluster version that the node uses, the one to which the cluster is being raised, and
    /// the newest that the node's program supports. A program that states none knows version 1.
    /// `timeZones`: see [TimeZoneData]; empty from an older program.
    public record VersionsReport(long active, long wanted, long newest, String timeZones) {
        public static final VersionsReport FIRST = new VersionsReport(1, 1, 1, "");

        private static VersionsReport of(Map<String, Object> top) {
            return number(top, "newest_version") == 0
                    ? FIRST
                    : new VersionsReport(
                            number(top, "cluster_version"),
                            number(top, "wanted_version"),
                            number(top, "newest_version"),
                            text(top, "time_zone_data"));
        }
    }

    /// Whether other nodes run, as their reports show, and this one hears none of its peers.
    boolean isCutOffFrom(Collection<NodeReport> all) {
        return peers.stream()
                        .allMatch(peer -> List.of("suspected", "dead").contains(peer.liveness()))
                && all.stream()
                        .filter(other -> other.stopped.isEmpty())
                        .anyMatch(
                                other -> peers.stream().anyMatch(peer -> peer.id.equals(other.id)));
    }

    /// Ignores unknown fields. Throws [MalformedJson] if the text is not JSON.
    public static NodeReport parse(String json) {
        return of(fields(json));
    }

    /// The report with these fields. A node that is shutting down counts as stopped.
    public static NodeReport of(Map<String, Object> top) {
        return new NodeReport(
                text(top, "id"),
                text(top, "name"),
                text(top, "cluster"),
                top.containsKey(StatusJson.STOPPING)
                        ? "its shutdown has begun"
                        : text(top, "stopped"),
                text(top, "disk"),
                objects(top, "replicas").stream().map(NodeReport::replica).toList(),
                objects(top, "lost").stream().map(NodeReport::lost).toList(),
                objects(top, "peers").stream().map(NodeReport::peer).toList(),
                VersionsReport.of(top),
                objects(top, "accusations").stream().map(NodeReport::accusation).toList(),
                OverloadReport.of(top),
                text(top, "clock_problem"));
    }

    private static AccusationReport accusation(Map<String, Object> fields) {
        return new AccusationReport(
                number(fields, "shard"), text(fields, "node"), text(fields, "lie"));
    }

    private static ReplicaReport replica(Map<String, Object> fields) {
        return new ReplicaReport(
                number(fields, "shard"),
                number(fields, "table"),
                number(fields, "voters"),
                ReplicaRole.ofLetter(text(fields, "role")),
                number(fields, "term"),
                number(fields, "applied"),
                text(fields, "leader"),
                text(fields, "failure"),
                lags(fields),
                Boolean.parseBoolean(text(fields, "leaderless")),
                needs(fields));
    }

    private static QuorumNeeds needs(Map<String, Object> replica) {
        Map<String, String> regions = new TreeMap<>();
        for (Map<String, Object> each : objects(replica, "regions"))
            regions.put(text(each, "node"), text(each, "region"));
        return new QuorumNeeds((int) number(replica, "needs"), regions);
    }

    private static Map<String, Long> lags(Map<String, Object> replica) {
        Map<String, Long> lags = new TreeMap<>();
        for (Map<String, Object> peer : objects(replica, "progress"))
            lags.put(
                    text(peer, "node"),
                    Math.max(0, number(replica, "commit") - number(peer, "match")));
        return lags;
    }

    private static LostReport lost(Map<String, Object> fields) {
        return new LostReport(number(fields, "shard"), text(fields, "why"));
    }

    private static PeerReport peer(Map<String, Object> fields) {
        return new PeerReport(
                text(fields, "id"),
                text(fields, "name"),
                text(fields, "address"),
                text(fields, "admin"),
                text(fields, "liveness"),
                number(fields, "for_ms"),
                text(fields, "why"),
                texts(fields, "accusers"),
                text(fields, "refused"),
                text(fields, "link_fault"));
    }
}
