package io.capstan.replication.multiprimary;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.RequestTag;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.LatestWrites;
import io.capstan.core.version.VersionedRow;
import io.capstan.core.wire.CommandCodec;
import io.capstan.core.wire.LatestWritesCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.replication.merge.LocalLog;
import java.util.List;

/// One entry of a replica's log, other than a descriptor. `merge` goes to the store. `past`: the
/// writes, in any shard, that its rows depend on. `body`: all this encoded, once for disk and
/// network.
@SuppressWarnings("EnumOrdinal") // golden bytes fix the order
record Delivery(
        Kind kind, Command.Merge merge, VersionVector vector, LatestWrites past, Bytes body) {
    /// The order of the constants is part of the format.
    enum Kind {
        /// A client's write, which `vector` names. Only these entries are sent to other replicas.
        WRITE,
        /// Rows from a comparison with a replica that had the writes in `vector` at most.
        COPIED_ROWS,
        /// A comparison is complete: the rows include all writes in `vector`.
        CAUGHT_UP,
        /// A write of this replica that stands for all rows that it has copied. Other replicas can
        /// get it only by a comparison.
        ANNOUNCEMENT
    }

    static Delivery write(
            RequestTag tag, VersionVector.Latest name, List<VersionedRow> rows, LatestWrites past) {
        // As a covered mutation, the store keeps no list of its keys: the log has them.
        DotSet dot = new DotSet();
        dot.add(name.dot());
        return of(
                Kind.WRITE,
                new Command.Merge(tag, List.of(), rows, dot),
                VersionVector.of(name),
                past);
    }

    static Delivery copiedRows(List<VersionedRow> rows, VersionVector source, LatestWrites past) {
        return of(
                Kind.COPIED_ROWS,
                new Command.Merge(LocalLog.NO_CLIENT, List.of(), rows),
                source,
                past);
    }

    static Delivery withoutRows(Kind kind, VersionVector vector, LatestWrites past) {
        return of(
                kind,
                new Command.Merge(LocalLog.NO_CLIENT, List.of(), List.of(), vector.dots()),
                vector,
                past);
    }

    private static Delivery of(
            Kind kind, Command.Merge merge, VersionVector vector, LatestWrites past) {
        WireWriter out = new WireWriter(512);
        CommandCodec.INSTANCE.write(merge, out);
        vector.write(out.u8(kind.ordinal()));
        LatestWritesCodec.INSTANCE.write(past, out);
        return new Delivery(kind, merge, vector, past, out.bytes());
    }

    static Delivery decode(Bytes body) {
        WireReader in = new WireReader(body);
        if (!(CommandCodec.INSTANCE.read(in) instanceof Command.Merge merge))
            throw new MalformedDataException("a multi-primary entry is not a merge");
        int kind = in.u8();
        if (kind >= Kind.values().length)
            throw new MalformedDataException("unknown kind of multi-primary entry: " + kind);
        Delivery decoded =
                new Delivery(
                        Kind.values()[kind],
                        merge,
                        VersionVector.read(in),
                        LatestWritesCodec.INSTANCE.read(in),
                        body);
        in.requireEnd();
        if (decoded.kind == Kind.WRITE && decoded.vector.entries().size() != 1)
            throw new MalformedDataException("a write has the origins " + decoded.vector);
        return decoded;
    }

    /// Origin, number and time of a [Kind#WRITE].
    VersionVector.Latest name() {
        return vector.entries().getFirst();
    }
}
