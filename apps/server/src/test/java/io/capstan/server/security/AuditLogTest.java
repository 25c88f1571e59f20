package io.capstan.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
    @TempDir Path folder;

    private void run() {
        try (var log = new AuditLog(folder)) {
            log.record(AuditLog.Event.CHANGE, Caller.INTERNAL, "a change");
        }
    }

    @Test
    void onlyARunThatWasNotClosedIsFollowedByAGap() throws IOException {
        run();
        run();
        assertThat(folder.resolve("audit.log")).content().hasLineCount(2);
        Files.createFile(folder.resolve("audit.open"));
        run();
        assertThat(Files.readAllLines(folder.resolve("audit.log")).get(2)).contains("\"gap\"");
    }
}
