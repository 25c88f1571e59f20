package io.capstan.server.health;

import java.util.Map;
import java.util.TreeMap;

/// The state of one shard as reported by its replicas, by node name.
public record ShardReport(long id, long table, TreeMap<String, NodeReport.ReplicaReport> replicas) {
    /// The name of the leader's node; `none` if no replica reports that it leads.
    String leader() {
        return replicas.entrySet().stream()
                .filter(r -> r.getValue().leads())
                .max(Map.Entry.comparingByValue((a, b) -> Long.compare(a.term(), b.term())))
                .map(Map.Entry::getKey)
                .orElse("none");
    }

    /// Like [#leader], but `-` if the shard has no leaders by design.
    public String leaderText() {
        return hasLeaders() ? leader() : "-";
    }

    /// Whether its replicas elect a leader; with `replication=quorum` they do not.
    boolean hasLeaders() {
        return replicas.values().stream()
                .noneMatch(each -> each.leaderless() || each.role().isLeaderless());
    }

    boolean missesLeader() {
        return hasLeaders() && leader().equals("none");
    }

    /// Whether it has no leaders by design, and every replica that answers is still catching up.
    boolean onlyCatchesUp() {
        return !hasLeaders()
                && replicas.values().stream().allMatch(each -> each.role().isCatchingUp());
    }

    public long term() {
        return replicas.values().stream().mapToLong(NodeReport.ReplicaReport::term).max().orElse(0);
    }

    /// The number of voters that answer and run.
    long working() {
        return replicas.values().stream()
                .filter(each -> each.failure().isEmpty() && each.voters() > 0)
                .filter(each -> !each.role().isCatchingUp() && !each.isSpare())
                .count();
    }
}
