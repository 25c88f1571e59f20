package io.capstan.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Clock;
import io.capstan.core.port.Network.Priority;
import io.capstan.core.time.HybridClock;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.TimeInterval;
import io.capstan.core.wire.Frame;
import io.capstan.core.wire.FrameCodec;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests the stamps of log lines beside a hybrid clock that is used as the host uses it.
class LogClockTest {
    private static final ClusterId CLUSTER = new ClusterId(7);
    private static final NodeId PEER = new NodeId(2);
    private static final long MAX_ERROR_MILLIS = 250;

    /// A node whose wall clock shows what the test says.
    private static final class Node implements Clock {
        private final HybridClock host = new HybridClock(3 * MAX_ERROR_MILLIS);
        private final LogClock log;
        private long wallMillis;

        Node(long wallMillis) {
            this.wallMillis = wallMillis;
            log = new LogClock(this, MAX_ERROR_MILLIS);
            log.setCluster(CLUSTER);
        }

        /// Takes a turn with a frame of this time, and returns the time of the frames that it
        /// sends.
        HybridTime turn(HybridTime received) {
            log.received(PEER, frame(CLUSTER, received));
            long now = log.wall().millis();
            host.observe(received, now);
            return host.tick(now);
        }

        long stamp() {
            return log.stamp().hybridTime();
        }

        @Override
        public long monotonicNanos() {
            return 0;
        }

        @Override
        public TimeInterval wall() {
            return TimeInterval.around(wallMillis, MAX_ERROR_MILLIS);
        }
    }

    private static Bytes frame(ClusterId cluster, HybridTime time) {
        Frame.Header header = new Frame.Header(Priority.DATA, cluster, PEER, 1, time, 1);
        return FrameCodec.encode(new Frame(header, List.of()));
    }

    @Test
    void stampsRiseAlongMessagesWhateverTheWallClocksShow() {
        List<Node> nodes = List.of(new Node(10_700), new Node(10_000), new Node(10_300));
        HybridTime sent = HybridTime.ZERO;
        long cause = 0;
        for (int hop = 0; hop < 9; hop++) {
            Node node = nodes.get(hop % nodes.size());
            node.wallMillis -= hop;
            sent = node.turn(sent);
            assertThat(node.stamp()).isGreaterThan(cause).isLessThan(sent.value());
            cause = node.stamp();
        }
    }

    @Test
    void aTimeThatTheHostRefusesDoesNotMoveTheStamps() {
        Node node = new Node(10_000);
        assertThat(node.turn(HybridTime.ofMillis(10_751)).value()).isGreaterThan(node.stamp());
    }

    @Test
    void framesOfAnotherClusterAndGarbageDoNotMoveTheStamps() {
        Node node = new Node(10_000);
        node.log.received(PEER, frame(new ClusterId(8), HybridTime.ofMillis(10_500)));
        node.log.received(PEER, Bytes.EMPTY);
        assertThat(node.turn(HybridTime.ZERO).value()).isGreaterThan(node.stamp());
    }
}
