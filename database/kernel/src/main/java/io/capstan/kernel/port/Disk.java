package io.capstan.kernel.port;

import io.capstan.core.Bytes;
import java.util.List;
import java.util.Optional;

/// Files in the node's data folder, addressed by plain name. Written data is durable only once a
/// [#sync] that began afterwards has completed; a crash may keep any part of the rest. File
/// creation, deletion, renaming and sizes become durable with the next sync of any file. Everything
/// that a disk holds when it is opened is durable. Since a killed process may have left data in the
/// system's cache, a real disk syncs its files before it is used.
public interface Disk {
    /// The result of a write.
    enum WriteResult {
        DONE,
        /// No space left: nothing was written.
        FULL,
        /// The device failed; the content at that place is unknown.
        FAILED
    }

    /// The device that holds the files, and the store beside them: how many bytes can still be
    /// written there, and how many it holds in all.
    record Space(long freeBytes, long totalBytes) {
        public static final Space UNLIMITED = new Space(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    default Space space() {
        return Space.UNLIMITED;
    }

    /// The system's error for the first write or sync that has failed.
    default Optional<String> failure() {
        return Optional.empty();
    }

    /// The names of all files, ascending.
    List<String> files();

    /// The size in bytes; -1 if the file does not exist.
    long size(String file);

    /// At most `length` bytes from `offset`: fewer at the end of the file, none if the file does
    /// not exist.
    Bytes read(String file, long offset, int length);

    /// Writes at `offset`. Creates the file if it does not exist and fills a gap with zeros.
    WriteResult write(String file, long offset, Bytes data);

    /// Starts to make everything written to the file so far durable. The host learns the result as
    /// `synced(ticket)` or `syncFailed(ticket)`.
    void sync(String file, long ticket);

    void truncate(String file, long size);

    void delete(String file);

    /// Renames a file, replacing `to` atomically.
    void rename(String from, String to);
}
