package io.capstan.server.port.disk;

import io.capstan.core.Bytes;
import io.capstan.node.keys.NodeKeys;
import io.capstan.server.port.NoSpaceErrors;
import io.capstan.storage.log.NodeLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;

/// An open file of a [FileDisk] and its size, including this process's writes.
///
/// The log's newest segment has zeros ahead of its end. A sync of bytes that overwrite them takes
/// about half as long, because the file's length and blocks stay the same. The host's loop asks for
/// zeros, and the [SyncThread] writes them.
///
/// Invariant: zeros go only beyond the file's length, under the lock of the loop's writes. So they
/// never replace data.
final class OpenFile {
    private static final int REWRITE_BYTES = 1 << 20;
    private static final Bytes ZEROS = Bytes.wrap(new byte[512 << 10]);

    /// For larger writes the zeros cost more than they save.
    private static final int MAX_WRITE_BEFORE_ZEROS = 64 << 10;

    final Path path;
    final FileChannel channel;
    final boolean isSegment;

    private long size;

    /// The file is longer than `size`. It must be cut before the next write, or what follows the
    /// written bytes would belong to an earlier write.
    private boolean isTooLong;

    /// The end of the last zeros, also if they could not be written.
    private long zerosUntil;

    private boolean wantsZeros;

    /// Creates the file if it does not exist.
    OpenFile(Path path) throws IOException {
        this.path = path;
        Set<StandardOpenOption> options =
                EnumSet.of(
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.CREATE);
        channel =
                path.getFileName().toString().startsWith(NodeKeys.FILE)
                        ? FileChannel.open(
                                path,
                                options,
                                PosixFilePermissions.asFileAttribute(
                                        PosixFilePermissions.fromString("rw-------")))
                        : FileChannel.open(path, options);
        isSegment = NodeLog.isSegment(path.getFileName().toString());
        size = channel.size();
    }

    synchronized long size() {
        return size;
    }

    synchronized void extendTo(long newSize) {
        size = Math.max(size, newSize);
    }

    synchronized void truncate(long newSize) throws IOException {
        size = newSize;
        cut();
    }

    /// Removes everything after the size, such as the first half of a failed write. If the file
    /// system lacks the space for that, the next write does it. False for any other failure.
    synchronized boolean cutAtSize() {
        try {
            cut();
            return true;
        } catch (IOException e) {
            return NoSpaceErrors.OF_PROCESS.matches(e.getMessage());
        }
    }

    private void cut() throws IOException {
        isTooLong = true;
        wantsZeros = false;
        channel.truncate(size);
        isTooLong = false;
    }

    synchronized void write(long offset, Bytes data) throws IOException {
        if (isTooLong) cut();
        writeFully(offset, data);
        size = Math.max(size, offset + data.length());
    }

    /// Asks for zeros if those that are left do not suffice for two more writes of this length.
    synchronized void requestZeros(int writtenBytes) {
        wantsZeros =
                writtenBytes <= MAX_WRITE_BEFORE_ZEROS && size + 2L * writtenBytes > zerosUntil;
    }

    /// Returns whether zeros were requested and written.
    synchronized boolean writeRequestedZeros() {
        if (!wantsZeros) return false;
        wantsZeros = false;
        try {
            long end = Math.max(size, channel.size());
            zerosUntil = end + ZEROS.length();
            writeFully(end, ZEROS);
            return true;
        } catch (IOException e) {
            cutAtSize(); // the log works without them
            return false;
        }
    }

    /// Returns whether the file was truncated for it.
    synchronized boolean removeZeros() {
        wantsZeros = false;
        return zerosUntil > size && cutAtSize();
    }

    /// Writes the whole content again.
    void rewrite() throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate(REWRITE_BYTES);
        for (long at = 0; at < size(); at += chunk.limit()) {
            chunk.clear();
            if (channel.read(chunk, at) <= 0) return;
            writeFully(at, Bytes.wrap(chunk.array(), 0, chunk.flip().limit()));
        }
    }

    void writeFully(long offset, Bytes data) throws IOException {
        ByteBuffer source = data.asBuffer();
        long at = offset;
        while (source.hasRemaining()) at += channel.write(source, at);
    }
}
