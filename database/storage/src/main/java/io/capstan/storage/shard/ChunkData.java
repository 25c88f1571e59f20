package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/// The content of a snapshot chunk: all rows of a state generation with keys in [from, until),
/// without shard and generation. An empty `until` marks the end of the snapshot. The encoded form
/// starts with a checksum.
///
/// Every chunk also has its state's [#GC_HORIZON], if there is one, and its cleared ranges. The
/// chunks of one installation can come from replicas that have removed different versions.
record ChunkData(Bytes from, Bytes until, List<Bytes> keys, List<Bytes> values) {
    static final Bytes GC_HORIZON = Bytes.wrap(new byte[] {StoreKeys.GC_HORIZON});

    static boolean isInEveryChunk(Bytes key) {
        return key.equals(GC_HORIZON) || key.at(0) == StoreKeys.CLEARED;
    }

    Optional<Bytes> gcHorizon() {
        int index = keys.indexOf(GC_HORIZON);
        return index < 0 ? Optional.empty() : Optional.of(values.get(index));
    }

    Bytes encode() {
        WireWriter out = new WireWriter(1024).i32(0).bytes(from).bytes(until);
        for (int i = 0; i < keys.size(); i++) out.bytes(keys.get(i)).bytes(values.get(i));
        out.patchI32(0, checksum(out.view(Integer.BYTES)));
        return out.bytes();
    }

    static ChunkData decode(Bytes data) {
        WireReader in = new WireReader(data);
        int stated = in.i32();
        if (stated != checksum(data.slice(Integer.BYTES, data.length())))
            throw new MalformedDataException("a snapshot chunk's checksum does not match");
        Bytes from = in.bytes();
        Bytes until = in.bytes();
        List<Bytes> keys = new ArrayList<>();
        List<Bytes> values = new ArrayList<>();
        while (in.remaining() > 0) {
            Bytes key = in.bytes();
            boolean inside =
                    key.compareTo(from) >= 0 && (until.isEmpty() || key.compareTo(until) < 0);
            if (key.isEmpty() || !(inside || isInEveryChunk(key)))
                throw new MalformedDataException("a snapshot chunk holds a row outside its bounds");
            keys.add(key);
            values.add(in.bytes());
        }
        return new ChunkData(from, until, keys, values);
    }

    private static int checksum(Bytes bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.asBuffer());
        return (int) crc.getValue();
    }
}
