package io.capstan.console.fault;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.node.host.HostOptions;
import io.capstan.server.Addresses;
import io.capstan.server.RestartableNode;

/// A node as a test sees it: where its clients connect, and its faults. A region or address that it
/// does not have is empty.
///
/// `settled`: whether the last change has taken effect. `tentative`: whether it commits
/// tentatively, or has not finished the replay.
public record LabNode(
        String name,
        String region,
        String address,
        String sql,
        String cql,
        String dynamodb,
        String etcd,
        String redis,
        String zookeeper,
        String kafka,
        NodeFaults.Report faults,
        boolean settled,
        boolean tentative) {
    static LabNode of(RestartableNode node, NodeFaults.Report faults, boolean settled) {
        HostOptions host = node.runner().settings().host();
        return new LabNode(
                host.name(),
                host.locality().region(),
                host.address(),
                node.ports().map(ports -> Addresses.print(ports.sql())).orElse(""),
                gateway(node, GatewayKind.CQL),
                gateway(node, GatewayKind.DYNAMODB),
                gateway(node, GatewayKind.ETCD),
                gateway(node, GatewayKind.REDIS),
                gateway(node, GatewayKind.ZOOKEEPER),
                gateway(node, GatewayKind.KAFKA),
                faults,
                settled,
                node.isReady() && node.runner().sqlSessions().side().tentativeDatabases() > 0);
    }

    private static String gateway(RestartableNode node, GatewayKind kind) {
        return node.ports()
                .map(ports -> ports.gateways().get(kind))
                .map(Addresses::print)
                .orElse("");
    }

    boolean isCutFrom(String peer) {
        return faults.links().stream().anyMatch(link -> link.cut() && link.to().equals(peer));
    }
}
