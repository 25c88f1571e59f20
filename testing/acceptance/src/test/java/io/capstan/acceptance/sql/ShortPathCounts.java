package io.capstan.acceptance.sql;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedMethod;
import jdk.jfr.consumer.RecordingFile;

/// Counts how often the nodes in this JVM take their short paths. The flight recorder counts the
/// calls, so a node needs no counters that only a test would read.
final class ShortPathCounts implements AutoCloseable {
    private static final String EVENT = "jdk.MethodTiming";
    private static final String METHODS =
            "io.capstan.sql.session.ShortRun::<init>;io.capstan.sql.session.ShortRun::finishOnThread;"
                    + "io.capstan.sql.session.PlannedStatement::sharing";

    record Counts(long endedOnLoop, long withSharedPlan) {}

    private final Recording recording = new Recording();

    ShortPathCounts() {
        recording.enable(EVENT).with("filter", METHODS).with("period", "endChunk");
        recording.start();
    }

    Counts stop() throws IOException {
        Path file = Files.createTempFile("calls", ".jfr");
        recording.stop();
        recording.dump(file);
        Map<String, Long> calls = new TreeMap<>();
        for (RecordedEvent event : RecordingFile.readAllEvents(file))
            if (event.getEventType().getName().equals(EVENT))
                calls.merge(
                        event.<RecordedMethod>getValue("method").getName(),
                        event.getLong("invocations"),
                        Math::max);
        Files.delete(file);
        return new Counts(
                calls.getOrDefault("<init>", 0L) - calls.getOrDefault("finishOnThread", 0L),
                calls.getOrDefault("sharing", 0L));
    }

    @Override
    public void close() {
        recording.close();
    }
}
