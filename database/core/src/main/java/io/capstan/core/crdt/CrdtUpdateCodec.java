package io.capstan.core.crdt;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.Mutation;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Encodes a [CrdtUpdate] as the value of a put, whose context marks it ([UpdateRetries]). Any
/// other put holds the JSON of a whole value.
final class CrdtUpdateCodec {
    private static final int VERSION = 1;

    private CrdtUpdateCodec() {}

    static Bytes encode(CrdtUpdate update) {
        WireWriter out = new WireWriter().u8(VERSION);
        return writeIdAndChanges(update, out).bytes(update.context.orElse(Bytes.EMPTY)).take();
    }

    private static WireWriter writeIdAndChanges(CrdtUpdate update, WireWriter out) {
        out.text(update.id).varint(update.changes.size());
        for (Change change : update.changes) {
            Place.writePath(change.path(), out.u8(change.kind().number));
            if (change.kind() == Change.Kind.INCREMENT) out.i64(change.amount());
            else out.text(change.text());
        }
        return out;
    }

    /// What a put or a delete means. Throws [MalformedDataException] or [IllegalArgumentException]
    /// if it means nothing.
    static CrdtUpdate decode(Mutation write) {
        if (!(write instanceof Mutation.Put put))
            return CrdtUpdate.delete().withContext(write.context());
        if (!UpdateRetries.isUpdate(put)) {
            String json = put.value().utf8();
            if (!Bytes.utf8(json).equals(put.value()))
                throw new MalformedDataException("it is not UTF-8");
            return CrdtUpdate.replace(json).withContext(put.context());
        }
        WireReader in = new WireReader(put.value());
        if (in.u8() != VERSION) throw new MalformedDataException("its version is not " + VERSION);
        String id = in.text();
        List<Change> changes = new ArrayList<>();
        for (int i = in.count(); i > 0; i--) changes.add(readChange(in));
        CrdtUpdate update = new CrdtUpdate(changes, Optional.of(in.bytes()), id);
        in.requireEnd();
        return update;
    }

    private static Change readChange(WireReader in) {
        Change.Kind kind = Change.Kind.of(in.u8());
        List<String> path = Place.readPath(in);
        return kind == Change.Kind.INCREMENT
                ? new Change(kind, path, "", in.i64())
                : new Change(kind, path, in.text(), 0);
    }

    /// The name under which a row remembers an update that has an id. No request has the number 0.
    static RequestId nameOf(CrdtUpdate update) {
        try {
            byte[] bytes = writeIdAndChanges(update, new WireWriter()).take().toArray();
            Bytes hash = Bytes.wrap(MessageDigest.getInstance("SHA-256").digest(bytes));
            return new RequestId(new ClientId(hash.longAt(0)), 0);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
