package io.capstan.transfer.read;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.OptionalDouble;

/// Where rows are read from: a file, which can be read twice and tells how far the reading is, or a
/// pipe.
public final class RowSource implements AutoCloseable {
    /// The name that stands for standard input.
    public static final String STANDARD_INPUT = "-";

    private final InputStream in;
    private final Optional<FileChannel> file;

    public static RowSource of(String name) throws IOException {
        if (name.equals(STANDARD_INPUT)) return new RowSource(System.in, Optional.empty());
        Path path = Path.of(name);
        FileChannel file = FileChannel.open(path, StandardOpenOption.READ);
        return new RowSource(
                Channels.newInputStream(file),
                Files.isRegularFile(path) ? Optional.of(file) : Optional.empty());
    }

    private RowSource(InputStream in, Optional<FileChannel> file) {
        this.in = in;
        this.file = file;
    }

    /// Unbuffered.
    public InputStream in() {
        return in;
    }

    /// Whether it is a file, and can be read again from its beginning.
    public boolean isFile() {
        return file.isPresent();
    }

    public void readAgain() throws IOException {
        file.orElseThrow().position(0);
    }

    /// How much of it has been read, from 0 to 1. Empty if the end is not known.
    public OptionalDouble partRead() {
        if (file.isEmpty()) return OptionalDouble.empty();
        try {
            return OptionalDouble.of(
                    (double) file.get().position() / Math.max(1, file.get().size()));
        } catch (IOException e) {
            return OptionalDouble.of(1); // closed at the end
        }
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
