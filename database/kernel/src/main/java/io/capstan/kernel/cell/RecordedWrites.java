package io.capstan.kernel.cell;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.request.Mutation;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;

/// Writes of cells, as a batch log or a register stores them before they take effect. Replicas read
/// the record only on a full disk, which takes one that has nothing but deletions.
@Internal
public record RecordedWrites(long time, List<Part> parts) {
    private static final int FORMAT = 1;

    /// `role` has a meaning only for the writer.
    public record Part(String table, int role, List<Mutation.Put> rows) {}

    public Bytes encode() {
        WireWriter out = new WireWriter().u8(FORMAT).i64(time).varint(parts.size());
        for (Part part : parts) {
            out.text(part.table).u8(part.role).varint(part.rows.size());
            for (Mutation.Put row : part.rows) out.bytes(row.key()).bytes(row.value());
        }
        return out.take();
    }

    /// Throws [MalformedDataException] for any other value.
    public static RecordedWrites decode(Bytes encoded) {
        WireReader in = new WireReader(encoded);
        if (in.u8() != FORMAT) throw new MalformedDataException("not a record of writes");
        long time = in.i64();
        List<Part> parts = new ArrayList<>();
        for (int i = in.count(); i > 0; i--) parts.add(readPart(in));
        in.requireEnd();
        return new RecordedWrites(time, parts);
    }

    private static Part readPart(WireReader in) {
        String table = in.text();
        int role = in.u8();
        List<Mutation.Put> rows = new ArrayList<>();
        for (int i = in.count(); i > 0; i--) rows.add(new Mutation.Put(in.bytes(), in.bytes()));
        if (rows.isEmpty()) throw new MalformedDataException("a recorded write has no rows");
        return new Part(table, role, rows);
    }
}
