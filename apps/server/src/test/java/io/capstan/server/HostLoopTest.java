package io.capstan.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Network;
import io.capstan.core.port.Network.Priority;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.Frame;
import io.capstan.core.wire.FrameCodec;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.host.Host;
import io.capstan.node.host.HostMetrics;
import io.capstan.node.host.HostOptions;
import io.capstan.node.host.Ports;
import io.capstan.node.identity.InitialCluster;
import io.capstan.server.port.SystemClock;
import io.capstan.server.port.SystemEntropy;
import io.capstan.server.port.disk.FileDisk;
import io.capstan.server.port.network.EventLoops;
import io.capstan.server.port.network.Transport;
import io.capstan.server.port.store.RocksStore;
import io.capstan.server.telemetry.LatestStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostLoopTest {
    private static final NodeId CLIENT = NodeId.client(5);

    @TempDir private Path folder;

    private static final class SilentNetwork implements Network {
        @Override
        public void send(NodeId to, Network.Priority priority, Bytes frame) {}

        @Override
        public void sendToAddress(String address, Bytes frame) {}
    }

    private static Bytes frame(long lamport) {
        Frame.Header header =
                new Frame.Header(
                        Priority.DATA, ClusterId.UNKNOWN, CLIENT, 1, HybridTime.ZERO, lamport);
        return FrameCodec.encode(new Frame(header, List.of()));
    }

    /// Simulates a paused process: many clients have sent a few frames each.
    @Test
    void manyWaitingFramesAreAllProcessed() throws Exception {
        int many = Host.MAX_FRAMES + 1_000;
        SystemClock clock = new SystemClock(SystemClock.MAX_ERROR);
        try (Transport transport = new Transport();
                EventLoops loops = transport.loops("n1", 1)) {
            HostLoop loop = new HostLoop(loops.hostLoop(), clock, () -> {}, new LatestStatus());
            try (FileDisk disk = new FileDisk(Files.createDirectory(folder.resolve("log")), loop);
                    RocksStore store = new RocksStore(folder.resolve("store"), loop)) {
                Ports ports =
                        new Ports(
                                new SilentNetwork(),
                                disk,
                                store,
                                (_, _) -> {},
                                clock,
                                new SystemEntropy(),
                                ShardPrograms.BUILT_IN);
                Host host =
                        new Host(
                                HostOptions.named("n1", "here:1"),
                                Optional.of(
                                        new InitialCluster(
                                                new ClusterId(7),
                                                List.of(
                                                        new NodeEntry(
                                                                new NodeId(1), "n1", "here:1")))),
                                ports,
                                HostObserver.NONE);
                loop.start(host, () -> {});
                while (figures(loop, host).turns() == 0) Thread.onSpinWait();

                loops.hostLoop()
                        .submit(() -> {
                            for (int i = 1; i <= many; i++) loop.received(CLIENT, frame(i));
                        })
                        .get();
                while (loop.waitingBytes() > 0) Thread.onSpinWait();
                // The turn that took the last frames may still be running.
                loops.hostLoop().submit(() -> {}).get();

                assertThat(figures(loop, host).framesIn()).isEqualTo(many);
                loop.stop();
                loop.ended().get();
            }
        }
    }

    private static HostMetrics figures(HostLoop loop, Host host) throws Exception {
        return loop.query(host, Host::metrics).get();
    }
}
