package io.capstan.cql.store;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.CellKeys;
import io.capstan.kernel.cell.Cells;
import io.capstan.kernel.cell.ForgottenDeletions;
import io.capstan.kernel.cell.Increments;
import io.capstan.kernel.cell.RecordedWrites;
import io.capstan.kernel.cell.RowRoom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Encoded cells for rows of one partition, as many as one request takes. Writing them again
/// changes nothing, unless they are increments.
record RowWrite(String table, Role role, List<Mutation.Put> rows) {
    /// The ordinals are stored.
    enum Role {
        ROWS,
        INDEX_ENTRIES,
        INCREMENTS
    }

    Bytes firstKey() {
        return rows.getFirst().key();
    }

    boolean mayFillARow() {
        return rows.stream().anyMatch(row -> RowRoom.mayGrow(Cells.decode(row.value())));
    }

    RowWrite withContext(Bytes context) {
        return new RowWrite(
                table,
                role,
                rows.stream()
                        .map(row -> new Mutation.Put(row.key(), row.value(), context))
                        .toList());
    }

    /// The writes of the updates and of their indexes.
    static List<RowWrite> of(List<PartitionUpdate> updates) {
        List<RowWrite> writes = new ArrayList<>(updates.size());
        for (PartitionUpdate update : updates) {
            Bytes head = headOf(update.partitionKey());
            List<Mutation.Put> rows = new ArrayList<>(update.rows().size());
            IndexEntries entries =
                    update.table().indexes().isEmpty()
                            ? null
                            : new IndexEntries(update.table().indexes());
            boolean counts = false;
            for (Map.Entry<Bytes, List<Cell>> row : update.rows().entrySet()) {
                Bytes key = row.getKey().isEmpty() ? head : head.concat(row.getKey());
                Cells cells = Cells.of(row.getValue());
                counts |= Increments.areIn(cells);
                rows.add(new Mutation.Put(key, cells.encode()));
                if (entries != null) entries.add(key, cells);
            }
            if (entries != null) entries.addWritesTo(writes);
            addInParts(update.table().name(), counts ? Role.INCREMENTS : Role.ROWS, rows, writes);
        }
        return writes;
    }

    static Bytes headOf(Bytes partitionKey) {
        return CellKeys.head(Murmur3.token(partitionKey), partitionKey);
    }

    static void addInParts(
            String table, Role role, List<Mutation.Put> rows, List<RowWrite> writes) {
        int from = 0;
        long bytes = 0;
        for (int i = 0; i < rows.size(); i++) {
            int size = rows.get(i).key().length() + rows.get(i).value().length();
            if (i > from
                    && (i - from == Command.MAX_PARTS
                            || bytes + size > RequestLimits.MAX_REQUEST_BYTES / 2)) {
                writes.add(new RowWrite(table, role, rows.subList(from, i)));
                from = i;
                bytes = 0;
            }
            bytes += size;
        }
        if (from < rows.size())
            writes.add(
                    new RowWrite(table, role, from == 0 ? rows : rows.subList(from, rows.size())));
    }

    /// Why one of the writes can never succeed; null if there is no such reason.
    static StoreOutcome.@Nullable Invalid refusal(List<RowWrite> writes) {
        for (RowWrite write : writes)
            for (Mutation.Put row : write.rows) {
                if (row.key().length() > RequestLimits.MAX_KEY_BYTES)
                    return tooLong("Key", row.key(), RequestLimits.MAX_KEY_BYTES);
                if (row.value().length() > RequestLimits.MAX_VALUE_BYTES)
                    return tooLong("Row", row.value(), RequestLimits.MAX_VALUE_BYTES);
            }
        return null;
    }

    static StoreOutcome.Invalid tooLong(String what, Bytes bytes, int most) {
        return new StoreOutcome.Invalid(
                what + " length of " + bytes.length() + " is longer than maximum of " + most);
    }

    /// As batches and registers store them, with a time whose meaning is theirs.
    @SuppressWarnings("EnumOrdinal") // golden bytes keep the order
    record Stored(long time, List<RowWrite> writes) {
        Bytes encode() {
            return new RecordedWrites(
                            time,
                            writes.stream()
                                    .map(write ->
                                            new RecordedWrites.Part(
                                                    write.table, write.role.ordinal(), write.rows))
                                    .toList())
                    .encode();
        }

        /// Null for bytes that somebody else has put into the table.
        static @Nullable Stored decode(Bytes encoded) {
            try {
                RecordedWrites record = RecordedWrites.decode(encoded);
                return new Stored(
                        record.time(), record.parts().stream().map(Stored::writeOf).toList());
            } catch (MalformedDataException _) {
                return null;
            }
        }

        static RowWrite writeOf(RecordedWrites.Part part) {
            if (part.role() > Role.INDEX_ENTRIES.ordinal())
                throw new MalformedDataException("not a stored write");
            return new RowWrite(part.table(), Role.values()[part.role()], part.rows());
        }
    }

    boolean isLate(long nowMillis) {
        return rows.stream()
                .anyMatch(row -> ForgottenDeletions.isLate(Cells.decode(row.value()), nowMillis));
    }
}
