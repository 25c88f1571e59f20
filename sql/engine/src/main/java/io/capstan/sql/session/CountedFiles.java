package io.capstan.sql.session;

import io.capstan.core.Bytes;
import io.capstan.sql.memory.SqlMemory;
import io.capstan.sql.memory.TemporaryFiles;
import io.capstan.sql.table.statistics.DatabaseCounters;

/// Counts a session's temporary files, and the bytes written to them, for `pg_stat_database`.
record CountedFiles(TemporaryFiles files, DatabaseCounters counters) implements TemporaryFiles {
    static SqlMemory of(SqlMemory node, DatabaseCounters counters) {
        return new SqlMemory(
                node.budget(), node.files().map(files -> new CountedFiles(files, counters)));
    }

    @Override
    public TemporaryFiles.File create() {
        TemporaryFiles.File file = files.create();
        counters.add(DatabaseCounters.Counter.TEMPORARY_FILES, 1);
        return new TemporaryFiles.File() {
            @Override
            public void write(long position, Bytes bytes) {
                file.write(position, bytes);
                counters.add(DatabaseCounters.Counter.TEMPORARY_BYTES, bytes.length());
            }

            @Override
            public void read(long position, byte[] into) {
                file.read(position, into);
            }

            @Override
            public void close() {
                file.close();
            }
        };
    }
}
