package io.capstan.node.host;

import io.capstan.core.actor.ActorAddress;
import io.capstan.core.actor.ActorStatus;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.NodeId;
import io.capstan.node.replica.ReplicaSlot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Builds a node's status from its components.
final class StatusBuilder {
    private StatusBuilder() {}

    static NodeStatus of(HostOptions options, HostComponents components, String stopped) {
        return new NodeStatus(
                components.identity.id(),
                options.name(),
                components.identity.cluster(),
                components.identity.incarnation(),
                components.catalog.version(),
                stopped,
                components.resources.diskLevel(),
                replicas(components),
                lost(components),
                peers(components),
                new VersionStatus(
                        components.versions.active(),
                        components.catalog.wantedVersion(),
                        components.versions.program()));
    }

    private static List<NodeStatus.ReplicaStatus> replicas(HostComponents components) {
        List<NodeStatus.ReplicaStatus> all = new ArrayList<>();
        for (ReplicaSlot<?> slot : components.replicas.all()) {
            ActorAddress address = slot.actor.address;
            ActorStatus status = slot.actor.actor.status();
            Throwable broken = slot.actor.failure();
            String failure = broken == null ? "" : String.valueOf(broken.getMessage());
            all.add(
                    new NodeStatus.ReplicaStatus(
                            address,
                            slot.store.descriptor(),
                            status,
                            failure,
                            components
                                    .catalog
                                    .table(slot.store.descriptor().table())
                                    .map(TableEntry::policy)));
        }
        return all;
    }

    private static List<NodeStatus.LostReplica> lost(HostComponents components) {
        return components.replicas.lost().all().entrySet().stream()
                .map(each -> new NodeStatus.LostReplica(each.getKey(), each.getValue().reason()))
                .toList();
    }

    private static List<NodeStatus.PeerStatus> peers(HostComponents components) {
        NodeId self = components.identity.id();
        List<NodeStatus.PeerStatus> peers = new ArrayList<>();
        for (NodeEntry node : components.catalog.nodes())
            if (!node.id().equals(self))
                peers.add(
                        new NodeStatus.PeerStatus(
                                node.id(),
                                node.name(),
                                node.address(),
                                node.adminAddress(),
                                components.actors.liveness.liveness(node.id()),
                                suspicion(components, node.id()),
                                components.messages.refusal(node.id())));
        return peers;
    }

    private static Optional<NodeStatus.Suspicion> suspicion(
            HostComponents components, NodeId node) {
        Function<NodeId, String> names = components.catalog::nameOf;
        return components
                .actors
                .liveness
                .suspicion(node)
                .map(why ->
                        new NodeStatus.Suspicion(
                                why.forMillis(),
                                why.describe(names),
                                why.phi(),
                                why.accusers(names)));
    }
}
