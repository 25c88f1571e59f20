package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.ShardChange;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Optional;

/// One attempt to split or merge, written to the system table before any shard hears of it.
///
/// Invariants
/// 1. The log of `left` accepts the change only in `epoch`, in which its row was when the intent
///    was written.
/// 2. The write that publishes the new bounds deletes the intent. So if the row of `left` has a
///    later epoch and the intent is still there, the change has not happened and never will.
public sealed interface BoundsIntent {
    TableId table();

    ShardId left();

    long epoch();

    ShardId right();

    /// The first routing key of `right`.
    Bytes boundary();

    /// Reserves the id `right`. `manual`: a user has asked for the boundary.
    record Split(
            TableId table, ShardId left, long epoch, ShardId right, Bytes boundary, boolean manual)
            implements BoundsIntent {
        private static final int KIND = 1;

        public ShardChange.Split change() {
            return new ShardChange.Split(boundary, right);
        }
    }

    /// `right` may be frozen, in `rightEpoch` only.
    record Merge(
            TableId table, ShardId left, long epoch, ShardId right, Bytes boundary, long rightEpoch)
            implements BoundsIntent {
        private static final int KIND = 2;
    }

    default Bytes key() {
        return BoundsKeys.intent(left());
    }

    default Bytes encode() {
        WireWriter out = new WireWriter().u8(this instanceof Split ? Split.KIND : Merge.KIND);
        out.i64(table().value()).i64(left().value()).varint(epoch());
        out.i64(right().value()).bytes(boundary());
        return switch (this) {
            case Split split -> out.bool(split.manual()).bytes();
            case Merge merge -> out.varint(merge.rightEpoch()).bytes();
        };
    }

    /// Empty for a row of a newer version.
    static Optional<BoundsIntent> decode(Bytes row) {
        try {
            WireReader in = new WireReader(row);
            int kind = in.u8();
            TableId table = new TableId(in.i64());
            ShardId left = new ShardId(in.i64());
            long epoch = in.varint();
            ShardId right = new ShardId(in.i64());
            Bytes boundary = in.bytes();
            return switch (kind) {
                case Split.KIND ->
                        Optional.of(new Split(table, left, epoch, right, boundary, in.bool()));
                case Merge.KIND ->
                        Optional.of(new Merge(table, left, epoch, right, boundary, in.varint()));
                default -> Optional.empty();
            };
        } catch (MalformedDataException e) {
            return Optional.empty();
        }
    }
}
