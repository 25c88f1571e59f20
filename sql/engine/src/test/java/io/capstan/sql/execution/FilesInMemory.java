package io.capstan.sql.execution;

import io.capstan.core.Bytes;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.memory.SqlMemory;
import io.capstan.sql.memory.TemporaryFiles;
import io.capstan.sql.session.Environment;
import java.util.Arrays;
import java.util.Optional;

/// An environment whose temporary files are arrays.
final class FilesInMemory implements Environment, TemporaryFiles {
    int openFiles;
    int largestFileBytes;
    int limitBytes = Integer.MAX_VALUE;

    @Override
    public SqlMemory memory() {
        return new SqlMemory(NodeMemory.UNLIMITED, Optional.of(this));
    }

    @Override
    public File create() {
        openFiles++;
        return new File() {
            private byte[] content = {};

            @Override
            public void write(long position, Bytes bytes) {
                int end = (int) position + bytes.length();
                if (end > limitBytes) throw new SqlException(SqlState.DISK_FULL, "no space");
                if (end > content.length) content = Arrays.copyOf(content, 2 * end);
                bytes.copyTo(content, (int) position);
                largestFileBytes = Math.max(largestFileBytes, end);
            }

            @Override
            public void read(long position, byte[] into) {
                System.arraycopy(content, (int) position, into, 0, into.length);
            }

            @Override
            public void close() {
                openFiles--;
            }
        };
    }

    @Override
    public long unixMicros() {
        return 1;
    }

    @Override
    public long randomLong() {
        return 1;
    }

    @Override
    public void sleep(long millis) {}
}
