package io.capstan.node.catalog;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// What the members' heartbeats say about versions: the newest cluster version that each program
/// supports, and the one that each data folder requires.
///
/// Heartbeats say what runs now, so a node that went back to an older program is noticed with its
/// next one. Programs that know only version 1 state nothing, which counts as 1.
public final class MemberVersions {
    private record Stated(int newest, int required) {}

    private final SortedMap<NodeId, Stated> members = new TreeMap<>();

    /// A heartbeat of the node has arrived; 0 stands for nothing stated.
    public void heard(NodeId node, long newest, long required) {
        members.put(node, new Stated(version(newest), version(required)));
    }

    private static int version(long stated) {
        return Math.clamp(stated, ClusterVersion.FIRST, Integer.MAX_VALUE);
    }

    /// Whether this node has heard the other one since it started.
    public boolean knows(NodeId node) {
        return members.containsKey(node);
    }

    /// The newest version that the node's program is known to support.
    public int newest(NodeId node) {
        Stated stated = members.get(node);
        return stated == null ? ClusterVersion.FIRST : stated.newest;
    }

    /// Whether the node is known to run a program that does not support this version.
    public boolean isOlder(NodeId node, int version) {
        Stated stated = members.get(node);
        return stated != null && stated.newest < version;
    }

    /// Whether every member's program supports this version.
    public boolean allSupport(Catalog catalog, int version) {
        return catalog.nodes().stream().allMatch(node -> newest(node.id()) >= version);
    }

    /// The members whose data folders would still open to a program older than this version.
    public List<NodeEntry> notRequiring(Catalog catalog, int version) {
        List<NodeEntry> without = new ArrayList<>();
        for (NodeEntry node : catalog.nodes()) {
            Stated stated = members.get(node.id());
            if (stated == null || stated.required < version) without.add(node);
        }
        return without;
    }
}
