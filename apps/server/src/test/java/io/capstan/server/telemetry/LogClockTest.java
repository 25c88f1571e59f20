package io.capstan.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.time.HybridTime;
import io.capstan.kernel.time.HybridClock;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogClockTest {
    /// A node that uses its hybrid clock as the host does.
    private record Node(long wallMillis, HybridClock host, LogClock log) {
        Node(long wallMillis) {
            this(wallMillis, new HybridClock(750), new LogClock());
        }

        /// Takes a turn with a frame of this time, and returns the time of the frames that it
        /// sends.
        HybridTime turn(HybridTime received) {
            host.observe(received, wallMillis);
            HybridTime now = host.tick(wallMillis);
            log.turnBegan(now);
            return now;
        }
    }

    @Test
    void stampsRiseAlongMessagesWhateverTheWallClocksShow() {
        List<Node> nodes = List.of(new Node(10_700), new Node(10_000), new Node(10_300));
        HybridTime sent = HybridTime.ZERO;
        long cause = 0;
        for (int hop = 0; hop < 9; hop++) {
            Node node = nodes.get(hop % nodes.size());
            sent = node.turn(sent);
            long stamp = node.log().stamp().hybridTime();
            assertThat(stamp).isGreaterThan(cause).isLessThan(sent.value());
            cause = stamp;
        }
    }
}
