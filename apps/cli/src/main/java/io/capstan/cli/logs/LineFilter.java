package io.capstan.cli.logs;

import io.capstan.server.telemetry.LogLine;
import java.time.Instant;

/// Which lines the user wants: from this time on by their node's clock, and of at least this level.
record LineFilter(Instant since, LogLine.Severity level) {
    boolean admits(LogLine line) {
        return !line.time().isBefore(since) && line.severity().compareTo(level) >= 0;
    }
}
