package io.capstan.transfer.postgres;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

/// Lines of `COPY` that wait in a temporary file, which only its owner can read.
final class SpooledRows implements AutoCloseable {
    private static final int PIECE_BYTES = 64 << 10;

    private final FileChannel file;

    SpooledRows() {
        try {
            file =
                    FileChannel.open(
                            Files.createTempFile("capstan-migration", null),
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE,
                            StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    void add(byte[] line) {
        try {
            Channels.newOutputStream(file).write(line);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    void insert(Session target, SourceTable table) {
        var writer = new RowWriter(target, table);
        try {
            InputStream in = Channels.newInputStream(file.position(0));
            for (byte[] piece = in.readNBytes(PIECE_BYTES);
                    piece.length > 0;
                    piece = in.readNBytes(PIECE_BYTES)) writer.add(piece);
        } catch (IOException e) {
            throw failure(e);
        }
        writer.finish();
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private static MigrationFailure failure(IOException cause) {
        return new MigrationFailure("cannot use a temporary file: " + cause.getMessage());
    }
}
