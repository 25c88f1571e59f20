package io.capstan.server.telemetry;

import io.capstan.core.time.HybridTime;
import java.util.concurrent.atomic.AtomicLong;

/// Stamps a node's log lines so that a cause has a smaller stamp than its effect on another node.
///
/// A stamp is the hybrid time just before that of the host's last turn. So it is at least the time
/// of every frame that the host has accepted, and below that of every frame that it sends later.
///
/// For example, a turn of n1 has the time 1500.0. It logs a line, stamped 1499.65535, and sends a
/// frame that carries 1500.0. The wall clock of n2 shows only 1200 when the frame arrives, but its
/// turn has the time 1500.1, and its next line the stamp 1500.0.
final class LogClock {
    private final AtomicLong sequence = new AtomicLong();
    private volatile long hybridTime =
            HybridTime.ofMillis(System.currentTimeMillis()).previous().value();

    void turnBegan(HybridTime now) {
        hybridTime = now.previous().value();
    }

    /// The stamp of a line that is logged now; from any thread.
    LogStamp stamp() {
        return new LogStamp(hybridTime, sequence.incrementAndGet());
    }
}
