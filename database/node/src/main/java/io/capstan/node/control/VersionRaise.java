package io.capstan.node.control;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.MemberVersions;
import io.capstan.node.catalog.SystemTableRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The wish for a higher cluster version as one conditional change of the system table. The nodes
/// then prepare their data folders, and [JobRunner] raises the version when all are ready.
record VersionRaise(int to, List<Condition> conditions) implements ClusterOperation {
    VersionRaise {
        conditions = List.copyOf(conditions);
    }

    /// Why the cluster cannot be raised to this version, by what is known here; empty if it can.
    /// Names every node that stands in the way.
    static Optional<Refusal> refusal(
            Catalog catalog, MemberVersions members, Predicate<NodeId> alive, int to) {
        if (to <= catalog.clusterVersion()) return Optional.empty();
        List<String> obstacles = new ArrayList<>();
        for (NodeEntry node : catalog.nodes()) {
            if (!alive.test(node.id()) || !members.knows(node.id()))
                obstacles.add("node " + node.name() + " is not alive; start or remove it");
            else if (members.newest(node.id()) < to)
                obstacles.add(
                        "node "
                                + node.name()
                                + " runs a program that supports versions up to "
                                + members.newest(node.id())
                                + "; start it with a newer Capstan");
        }
        if (obstacles.isEmpty()) return Optional.empty();
        return Refusal.refused(
                ErrorCode.INCOMPATIBLE_VERSION,
                "the cluster stays at version "
                        + catalog.clusterVersion()
                        + ": "
                        + String.join("; ", obstacles));
    }

    static VersionRaise of(Catalog catalog, int to) {
        return new VersionRaise(
                Math.max(to, catalog.wantedVersion()),
                List.of(
                        new Condition.Exists(CatalogKeys.CLUSTER_VERSION),
                        SystemTableRequests.unchanged(catalog, CatalogKeys.WANTED_VERSION)));
    }

    @Override
    public List<Mutation> mutations() {
        return List.of(new Mutation.Put(key(), value()));
    }

    @Override
    public Bytes key() {
        return CatalogKeys.WANTED_VERSION;
    }

    @Override
    public Bytes value() {
        return Bytes.ofLong(to);
    }

    @Override
    public Optional<Refusal> refusalAfterChange(Bytes changed, Optional<Bytes> actual) {
        return Optional.empty();
    }
}
