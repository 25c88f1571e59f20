package io.capstan.sql.table.largeobject;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.LargeObject;
import io.capstan.sql.type.ValueLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// What a statement has overwritten in large objects, so that it still reads them as they were at
/// its start.
public final class OverwrittenBytes {
    /// Beyond this, the statement can no longer read the objects that it goes on to overwrite.
    private static final int MAX_BYTES = 1 << 20;

    private static final int PIECE_BYTES = 64;

    private record Piece(int offset, Bytes bytes) {}

    private static final class Earlier {
        final int length;
        final List<Piece> pieces = new ArrayList<>(0);
        boolean isComplete = true;

        Earlier(int length) {
            this.length = length;
        }
    }

    private final Map<Long, Earlier> byOid = new TreeMap<>();
    private int bytes;

    public void beforeChange(LargeObjects objects, LargeObject now, long from, long until) {
        Earlier earlier = byOid.computeIfAbsent(now.oid(), _ -> new Earlier(now.length()));
        int end = (int) Math.min(until, Math.min(now.length(), earlier.length));
        if (from >= end) return;
        earlier.isComplete &= bytes + (end - from) <= MAX_BYTES;
        if (!earlier.isComplete) return;
        earlier.pieces.add(new Piece((int) from, objects.read(now, (int) from, end)));
        bytes += PIECE_BYTES + end - (int) from;
    }

    /// Empty if the statement has not changed the object.
    public Optional<Bytes> read(LargeObjects objects, LargeObject now, long offset, int count) {
        Earlier earlier = byOid.get(now.oid());
        if (earlier == null) return Optional.empty();
        if (!earlier.isComplete)
            throw SqlException.unsupported(
                            "reading large object "
                                    + now.oid()
                                    + " in a statement that has overwritten more than 1 MiB")
                    .withHint("Read it in a statement of its own.");
        int from = (int) Math.min(offset, earlier.length);
        int until = from + Math.min(count, earlier.length - from);
        ValueLimits.checkLength(until - from);
        byte[] content = new byte[until - from];
        if (from < now.length())
            objects.read(now, from, Math.min(until, now.length())).copyTo(content, 0);
        for (Piece piece : earlier.pieces.reversed()) {
            int start = Math.max(from, piece.offset);
            int end = Math.min(until, piece.offset + piece.bytes.length());
            if (start < end)
                piece.bytes
                        .slice(start - piece.offset, end - piece.offset)
                        .copyTo(content, start - from);
        }
        return Optional.of(Bytes.wrap(content));
    }
}
