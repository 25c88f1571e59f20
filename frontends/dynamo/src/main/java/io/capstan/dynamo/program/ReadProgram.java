package io.capstan.dynamo.program;

import io.capstan.core.Bytes;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.dynamo.table.RowKeys;
import io.capstan.dynamo.table.Slots;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.dynamo.value.ValueCodec;
import io.capstan.kernel.program.Partitions;
import io.capstan.kernel.program.ProgramRows;
import io.capstan.kernel.program.ShardProgram;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Reads the items, or the entries of an index, between two keys. It walks from slot to slot until
/// its shard ends.
public final class ReadProgram implements ShardProgram {
    /// What to read.
    ///
    /// @param indexId 0 for the items
    /// @param isBackward only within one slot
    /// @param maxBytes no further row is read once the values have so many
    public record Range(
            int indexId, Bytes from, Bytes until, boolean isBackward, int maxRows, int maxBytes) {
        /// The most rows of one answer.
        public static final int MAX_ROWS = 4096;

        public static Range ofKey(Bytes rowKey) {
            return new Range(0, rowKey, RowKeys.after(rowKey), false, 1, 1);
        }
    }

    /// `rows` are encoded items; for a local index the whole items. `rest` is the bound that
    /// replaces `from`, or `until` if it was backward; empty if nothing is left.
    public record Page(List<Bytes> rows, Bytes rest) {}

    ReadProgram() {}

    public static SlotCall<Page> call(WriteRules rules, Range range) {
        WireWriter out =
                SlotCall.arguments(rules)
                        .varint(range.indexId())
                        .bytes(range.from())
                        .bytes(range.until());
        out.bool(range.isBackward()).varint(range.maxRows()).varint(range.maxBytes());
        KeyRange slots =
                new KeyRange(
                        Partitions.prefixOf(range.from()),
                        Partitions.around(range.until()).until());
        return new SlotCall<>(
                new ProgramCall(DynamoPrograms.READ, slots, out.take()),
                false,
                in -> new Page(ValueCodec.readList(in, WireReader::bytes), in.bytes()));
    }

    @Override
    public boolean runsOnFirstShard() {
        return true;
    }

    @Override
    public Bytes run(Bytes arguments, ProgramRows rows) {
        WireReader in = SlotCall.opened(arguments);
        long incarnation = in.i64();
        Range range =
                new Range(
                        in.varintAsInt(),
                        in.bytes(),
                        in.bytes(),
                        in.bool(),
                        in.varintAsInt(),
                        in.varintAsInt());
        Slot first = Slot.open(rows, Partitions.prefixOf(range.from()), incarnation);
        if (first == null || (range.indexId() != 0 && first.rules.index(range.indexId()).isEmpty()))
            return Bytes.EMPTY;
        Walk walk =
                new Walk(
                        rows,
                        range,
                        first.rules
                                .index(range.indexId())
                                .filter(index -> !index.isGlobal())
                                .isPresent());
        if (range.until().equals(RowKeys.after(range.from())))
            rows.value(range.from()).ifPresent(walk::add);
        else walk.through(first.rules.slots());
        return ValueCodec.writeList(SlotCall.output(), walk.found, WireWriter::bytes)
                .bytes(walk.rest)
                .take();
    }

    private static final class Walk {
        private final ProgramRows rows;
        private final Range range;
        private final boolean followsKeys;
        private final List<Bytes> found = new ArrayList<>();
        private Bytes rest = Bytes.EMPTY;
        private long bytes;

        Walk(ProgramRows rows, Range range, boolean followsKeys) {
            this.rows = rows;
            this.range = range;
            this.followsKeys = followsKeys;
        }

        void through(Slots slots) {
            for (int slot = slots.ofKey(range.from());
                    slot <= slots.ofKey(range.until()) && rest.isEmpty();
                    slot++) {
                Bytes space = slots.prefix(slot).concat(RowKeys.space(range.indexId()));
                Bytes from = Collections.max(List.of(space, range.from()));
                Bytes until = Collections.min(List.of(space.prefixEnd(), range.until()));
                if (from.compareTo(until) >= 0) continue;
                if (!rows.keys().contains(from)) rest = from;
                else if (range.isBackward())
                    rows.scanBackward(new KeyRange(from, until), this::visit);
                else rows.scan(new KeyRange(from, until), this::visit);
            }
        }

        private boolean visit(Row row) {
            add(row.value());
            if (found.size() < range.maxRows() && bytes < range.maxBytes()) return true;
            rest = range.isBackward() ? row.key() : RowKeys.after(row.key());
            return false;
        }

        void add(Bytes value) {
            found.add(followsKeys ? rows.value(value).orElseThrow() : value);
            bytes += found.getLast().length();
        }
    }
}
