package io.capstan.sql.memory;

import io.capstan.core.Bytes;

/// Where statements put rows that do not fit into memory. Many threads call it at once.
public interface TemporaryFiles {
    /// An empty file that only its caller can see.
    File create();

    /// A file that lasts until it is closed or its process ends. A method that fails throws a
    /// `SqlException`: 53400 at the limit for all files, 53100 on a full disk.
    interface File {
        void write(long position, Bytes bytes);

        void read(long position, byte[] into);

        /// Never fails.
        void close();
    }
}
