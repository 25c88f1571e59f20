package io.capstan.server.telemetry;

import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// The format of a node's log lines.
public enum LogFormat {
    /// [#TEXT] if standard error is a terminal, otherwise [#JSON].
    AUTO,
    TEXT,
    JSON;

    private static final Path STANDARD_ERROR = Path.of("/proc/self/fd/2");

    LogFormatter formatter(String node) {
        return switch (this) {
            case TEXT -> new LogFormatter.Text();
            case JSON -> new LogFormatter.Json(node);
            case AUTO -> errorIsTerminal() ? new LogFormatter.Text() : new LogFormatter.Json(node);
        };
    }

    /// The JVM cannot examine standard error alone, but Linux can. On other systems this assumes
    /// that standard error is a terminal if the other two streams are.
    private static boolean errorIsTerminal() {
        if (Files.isSymbolicLink(STANDARD_ERROR)) {
            try {
                String to = Files.readSymbolicLink(STANDARD_ERROR).toString();
                return to.startsWith("/dev/pts/") || to.startsWith("/dev/tty");
            } catch (IOException e) {
                return false;
            }
        }
        return Optional.ofNullable(System.console()).map(Console::isTerminal).orElse(false);
    }
}
