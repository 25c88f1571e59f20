package io.capstan.cli.common;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;

/// Where a command prints: results to `out`, everything else to `err`.
///
/// Both write UTF-8 whatever the locale. `err` is flushed after each line. The creator of a
/// terminal flushes `out` at the end; a command flushes it only if the output must appear at once.
/// `colour` is true only if `out` is a terminal and `NO_COLOR` is not set. The launcher determines
/// it, since the JVM cannot tell which of its streams is a terminal.
public record Terminal(PrintWriter out, PrintWriter err, boolean colour) {
    public static Terminal ofProcess() {
        return new Terminal(
                writer(FileDescriptor.out, false),
                writer(FileDescriptor.err, true),
                Boolean.getBoolean("capstan.colour"));
    }

    private static PrintWriter writer(FileDescriptor descriptor, boolean flushLines) {
        return new PrintWriter(
                new OutputStreamWriter(new FileOutputStream(descriptor), StandardCharsets.UTF_8),
                flushLines);
    }
}
