package io.capstan.backup.job;

import io.capstan.backup.format.BackupWriter;
import java.util.concurrent.Executor;

/// The threads on which a command runs the parts of a backup or restore, and their memory.
@FunctionalInterface
public interface CommandThreads extends Executor {
    int MAX_PARTS_AT_ONCE = 4;

    /// What a part takes beside its open files: its pages and blocks of rows, and the copies that
    /// compressing or decompressing a file makes.
    long PART_BYTES = 32 << 20;

    /// The memory of the whole command.
    default long heapBytes() {
        return Long.MAX_VALUE;
    }

    /// How many parts may run at once, if each keeps so many data files in memory. With a heap of
    /// 128 MiB that is three for one file each, and one for ten.
    default int partsAtOnce(int openFiles) {
        long each = PART_BYTES + (long) openFiles * BackupWriter.FILE_BYTES;
        return Math.clamp(heapBytes() / each, 1, MAX_PARTS_AT_ONCE);
    }
}
