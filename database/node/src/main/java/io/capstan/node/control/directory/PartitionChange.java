package io.capstan.node.control.directory;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.directory.Directory;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import java.util.List;

/// What a [DirectoryJob] does to the directory; the job's data. `before` and `after` are values of
/// the entry's row, empty for no entry.
public record PartitionChange(TableId table, Bytes prefix, Bytes before, Bytes after) {
    static PartitionChange of(Job job) {
        WireReader in = new WireReader(job.data());
        return new PartitionChange(new TableId(in.i64()), in.bytes(), in.bytes(), in.bytes());
    }

    Bytes encode() {
        return new WireWriter().i64(table.value()).bytes(prefix).bytes(before).bytes(after).bytes();
    }

    Bytes entryKey() {
        return Directory.key(table).concat(prefix);
    }

    boolean isInEffect(Catalog catalog) {
        return catalog.row(entryKey()).orElse(Bytes.EMPTY).equals(after);
    }

    /// The table and the entry are as the catalog has them.
    List<Condition> conditions(Catalog catalog) {
        return List.of(
                SystemTableRequests.unchanged(catalog, Directory.key(table)),
                SystemTableRequests.unchanged(catalog, entryKey()));
    }

    Mutation write(Bytes value) {
        return value.isEmpty()
                ? new Mutation.Delete(entryKey())
                : new Mutation.Put(entryKey(), value);
    }
}
