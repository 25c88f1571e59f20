package io.capstan.server.telemetry;

import io.capstan.sql.activity.StatementRun;
import java.time.Duration;
import java.util.List;

/// What the metrics show of a node's SQL statements. Any thread may ask.
public interface StatementCounts {
    /// The metrics count the statements that took longer than each of these.
    List<Duration> SLOW_BOUNDS =
            List.of(
                    Duration.ofMillis(1),
                    Duration.ofMillis(10),
                    Duration.ofMillis(100),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(10));

    long completedCount(StatementRun.Kind kind);

    double seconds(StatementRun.Kind kind);

    long slowerThan(Duration bound);

    long failures();
}
