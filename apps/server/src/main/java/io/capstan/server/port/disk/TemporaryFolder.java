package io.capstan.server.port.disk;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.memory.TemporaryFiles;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/// The temporary files of a node's SQL statements. Each loses its name as soon as it is open, so
/// the operating system removes it when the process ends, also in a crash.
public final class TemporaryFolder implements TemporaryFiles {
    /// Statements leave this much of the disk to the node's log and store, and fail with 53100.
    static final long KEPT_FREE_BYTES = 256L << 20;

    /// A file asks for space in steps of this size.
    private static final long STEP_BYTES = 1L << 20;

    private final Path folder;
    private final long limitBytes;
    private final AtomicLong usedBytes = new AtomicLong();

    public TemporaryFolder(Path folder, long limitBytes) {
        this.folder = folder;
        this.limitBytes = limitBytes;
    }

    @Override
    public File create() {
        Path path = folder.resolve("sql-" + UUID.randomUUID() + ".tmp");
        try {
            return new OpenFile(FileChannel.open(path, CREATE_NEW, READ, WRITE, DELETE_ON_CLOSE));
        } catch (IOException e) {
            throw failure("create", e);
        }
    }

    private static SqlException failure(String action, IOException cause) {
        boolean isFull = String.valueOf(cause.getMessage()).contains("No space left");
        return new SqlException(
                isFull ? SqlState.DISK_FULL : SqlState.SYSTEM_ERROR,
                "could not " + action + " a temporary file: " + cause.getMessage());
    }

    private final class OpenFile implements File {
        private final FileChannel channel;
        private long grantedBytes;

        OpenFile(FileChannel channel) {
            this.channel = channel;
        }

        @Override
        public void write(long position, Bytes bytes) {
            try {
                while (grantedBytes < position + bytes.length()) grow();
                ByteBuffer rest = bytes.asBuffer();
                while (rest.hasRemaining()) position += channel.write(rest, position);
            } catch (IOException e) {
                throw failure("write", e);
            }
        }

        private void grow() {
            grantedBytes += STEP_BYTES;
            if (usedBytes.addAndGet(STEP_BYTES) > limitBytes)
                throw new SqlException(
                                SqlState.CONFIGURATION_LIMIT_EXCEEDED,
                                "the node's temporary files exceed sql.temporary_files ("
                                        + (limitBytes >> 10)
                                        + " kB)")
                        .withHint(
                                "Sort, group or join fewer rows, or raise that setting of the node.");
            if (folder.toFile().getUsableSpace() < KEPT_FREE_BYTES)
                throw new SqlException(
                                SqlState.DISK_FULL,
                                "could not write a temporary file: the node's disk has less than "
                                        + (KEPT_FREE_BYTES >> 20)
                                        + " MiB free")
                        .withHint("Sort, group or join fewer rows, or free space on that disk.");
        }

        @Override
        public void read(long position, byte[] into) {
            try {
                for (ByteBuffer rest = ByteBuffer.wrap(into); rest.hasRemaining(); )
                    if (channel.read(rest, position + rest.position()) < 0)
                        throw new EOFException("it is too short");
            } catch (IOException e) {
                throw failure("read", e);
            }
        }

        @Override
        public void close() {
            usedBytes.addAndGet(-grantedBytes);
            grantedBytes = 0;
            try {
                channel.close();
            } catch (IOException _) {
                // Nothing in the file is needed any more.
            }
        }
    }
}
