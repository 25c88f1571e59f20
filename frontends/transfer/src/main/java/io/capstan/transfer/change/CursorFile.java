package io.capstan.transfer.change;

import io.capstan.transfer.write.RowSink;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// A file with a feed's cursor. After a crash it has the old cursor or the new one.
public record CursorFile(Path path) {
    /// A cursor has about 25 characters and two keys for each shard.
    private static final long MAX_BYTES = 64 << 20;

    /// Empty if there is no such file yet.
    public Optional<String> read() throws IOException {
        if (!Files.exists(path)) return Optional.empty();
        if (!Files.isRegularFile(path) || Files.size(path) > MAX_BYTES)
            throw new IOException("it is no file with a cursor");
        return Optional.of(new String(Files.readAllBytes(path), StandardCharsets.US_ASCII).strip());
    }

    void write(String cursor) throws IOException {
        try (RowSink sink =
                RowSink.of(
                        path.toAbsolutePath().toString(), new PrintWriter(Writer.nullWriter()))) {
            sink.out().write((cursor + "\n").getBytes(StandardCharsets.US_ASCII));
            sink.keep();
        }
    }
}
