package io.capstan.core.directory;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.id.TableId;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// What the job that moves a partition does to the directory; the job's data. `before` and `after`
/// are values of the entry's row, empty for no entry.
@Internal
public record PartitionChange(TableId table, Bytes prefix, Bytes before, Bytes after) {
    public static final String JOB_KIND = "directory";

    public static PartitionChange decode(Bytes data) {
        WireReader in = new WireReader(data);
        return new PartitionChange(new TableId(in.i64()), in.bytes(), in.bytes(), in.bytes());
    }

    public Bytes encode() {
        return new WireWriter().i64(table.value()).bytes(prefix).bytes(before).bytes(after).bytes();
    }

    public Bytes entryKey() {
        return Directory.key(table).concat(prefix);
    }
}
