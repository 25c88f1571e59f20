package io.capstan.acceptance.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.cli.status.AdminClient;
import io.capstan.cli.status.StatusQuery;
import io.capstan.client.net.Address;
import io.capstan.node.host.HostOptions;
import io.capstan.server.Addresses;
import io.capstan.server.BootstrapSource;
import io.capstan.server.NodeRunner;
import io.capstan.server.NodeSettings;
import io.capstan.server.health.ClusterReport;
import io.capstan.server.local.LocalPorts;
import io.capstan.server.port.network.Transport;
import io.capstan.server.telemetry.LogFormat;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests nodes whose admin address is not the default one.
@Tag("slow")
class StatusQueryIT {
    private static final long PATIENCE_NANOS = 30_000_000_000L;

    @TempDir Path folder;

    private static int freePort() {
        return LocalPorts.free(1).getFirst();
    }

    private NodeRunner start(InetSocketAddress listen, InetSocketAddress admin, Transport over) {
        String address = "127.0.0.1:" + listen.getPort();
        return NodeRunner.start(
                new NodeSettings(
                        HostOptions.named("n1", address)
                                .withAdminAddress("127.0.0.1:" + admin.getPort()),
                        new BootstrapSource.JoinList(List.of(address)),
                        listen,
                        admin,
                        folder,
                        false,
                        1,
                        LogFormat.AUTO,
                        Optional.empty(),
                        Map.of()),
                over);
    }

    private static Optional<ClusterReport> found(InetSocketAddress node) {
        long end = System.nanoTime() + PATIENCE_NANOS;
        Address contact = new Address("127.0.0.1", node.getPort());
        Optional<ClusterReport> report = new StatusQuery().of(List.of(contact));
        while (report.isEmpty() && System.nanoTime() < end) {
            LockSupport.parkNanos(100_000_000L);
            report = new StatusQuery().of(List.of(contact));
        }
        return report;
    }

    @Test
    void aNodeIsQueriedAtItsAdvertisedAdminAddress() {
        InetSocketAddress listen = Addresses.loopback(freePort());
        Transport transport = new Transport();
        try {
            for (int life = 1; life <= 2; life++) {
                InetSocketAddress admin = Addresses.loopback(freePort());
                try (NodeRunner _ = start(listen, admin, transport)) {
                    assertThat(found(listen))
                            .hasValueSatisfying(report -> {
                                assertThat(report.nodes()).hasSize(1);
                                assertThat(report.nodes().getFirst().admin().port())
                                        .isEqualTo(admin.getPort());
                            });
                }
            }
        } finally {
            transport.close();
        }
    }

    @Test
    void aNodesErrorIsReportedVerbatim() {
        String body =
                "{\"code\":\"CAP-1705\",\"message\":\"the node has not answered within 2 s\","
                        + "\"action\":\"Wait.\"}";
        assertThat(new AdminClient.AdminResponse(503, body).errorText())
                .isEqualTo("CAP-1705 the node has not answered within 2 s. Wait.");
        assertThat(new AdminClient.AdminResponse(502, "<html>").errorText()).isEqualTo("HTTP 502");
    }
}
