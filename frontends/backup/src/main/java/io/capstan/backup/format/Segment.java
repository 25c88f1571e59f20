package io.capstan.backup.format;

import io.capstan.backup.row.SavedRow;
import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// One file of the change log: the tables between two times, and the changes that arrived then.
///
/// Invariants
/// 1. `from` is the `until` of the `previous` segment, and earlier than this one's.
/// 2. No change is later than `until`. Those of a table that lags are earlier than `from`.
/// 3. Along the chain a key's changes are in order, but a new runner may repeat the last of them.
///
/// @param previous the name of its file; empty in the first segment of a chain
/// @param chainStart a backup from this time on can be continued by the chain
/// @param complete the last moment that is restorable; `chainStart` while there is none
/// @param nextTableId the cluster's counter at its end
/// @param lacksTable whether a table was both created and dropped within it, so that the log never
///   saw it
public record Segment(
        String name,
        String previous,
        HybridTime from,
        HybridTime until,
        HybridTime chainStart,
        HybridTime complete,
        long nextTableId,
        boolean lacksTable,
        List<LoggedTable> tables,
        Bytes encodedChanges) {
    /// A put or, without a value, a deletion.
    public record Change(
            TableId table, Bytes key, HybridTime time, Optional<SavedRow.Value> value) {
        public void write(WireWriter out) {
            out.varint(table.value()).bytes(key).i64(time.value()).bool(value.isPresent());
            value.ifPresent(its -> out.bytes(its.bytes()).varint(its.expiry().value()));
        }

        private static Change read(WireReader in) {
            return new Change(
                    new TableId(in.varint()),
                    in.bytes().compact(),
                    new HybridTime(in.i64()),
                    in.bool()
                            ? Optional.of(
                                    new SavedRow.Value(
                                            in.bytes().compact(), new HybridTime(in.varint())))
                            : Optional.empty());
        }
    }

    public Segment with(HybridTime newComplete, Bytes changes) {
        return new Segment(
                name,
                previous,
                from,
                until,
                chainStart,
                newComplete,
                nextTableId,
                lacksTable,
                tables,
                changes);
    }

    public List<Change> changes() {
        List<Change> changes = new ArrayList<>();
        for (var in = new WireReader(encodedChanges); in.remaining() > 0; )
            changes.add(Change.read(in));
        return changes;
    }

    void write(WireWriter out) {
        out.text(previous)
                .i64(from.value())
                .i64(until.value())
                .i64(chainStart.value())
                .i64(complete.value())
                .varint(nextTableId)
                .bool(lacksTable);
        ManifestFile.writeList(out, tables, table -> table.write(out));
        out.bytes(encodedChanges);
    }

    static Segment read(String name, WireReader in) {
        return new Segment(
                name,
                in.text(),
                new HybridTime(in.i64()),
                new HybridTime(in.i64()),
                new HybridTime(in.i64()),
                new HybridTime(in.i64()),
                in.varint(),
                in.bool(),
                ManifestFile.readList(in, () -> LoggedTable.read(in)),
                in.bytes());
    }
}
