package io.capstan.core.wire;

import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.PackedPuts;
import java.util.Arrays;
import java.util.List;

/// Makes [PackedPuts]. Their bytes are those that [MutationCodec] writes for each, so a reader
/// cannot tell whether the writer had packed them.
public final class PutPacker {
    private final WireWriter out;
    private int[] bounds;
    private int size;
    private Bytes lastKey = Bytes.EMPTY;

    public PutPacker(int expectedPuts, int expectedBytes) {
        bounds = new int[PackedPuts.BOUNDS_PER_PUT * Math.max(1, expectedPuts)];
        out = new WireWriter(expectedBytes);
    }

    /// False, without an effect, unless the key follows the last one.
    public boolean add(Bytes key, Bytes value) {
        if (key.compareTo(lastKey) <= 0) return false;
        int keyEnd = out.u8(MutationCodec.PUT).bytes(key).size();
        note(key, keyEnd, value.length(), out.bytes(value).size());
        return true;
    }

    private void note(Bytes key, int keyEnd, int valueLength, int valueEnd) {
        int at = PackedPuts.BOUNDS_PER_PUT * size++;
        if (at == bounds.length) bounds = Arrays.copyOf(bounds, 2 * at);
        bounds[at] = keyEnd - key.length();
        bounds[at + 1] = keyEnd;
        bounds[at + 2] = valueEnd - valueLength;
        bounds[at + 3] = valueEnd;
        lastKey = key;
    }

    public int size() {
        return size;
    }

    /// Call it once, after the last put.
    public List<Mutation> finish() {
        return size == 0 ? List.of() : new PackedPuts(out.take().compact(), bounds, size);
    }

    static void write(List<Mutation> writes, WireWriter out) {
        if (writes instanceof PackedPuts packed) out.varint(packed.size()).raw(packed.encoded());
        else ListCodec.write(writes, MutationCodec.INSTANCE, out);
    }

    /// Reads a list of any mutations, and leaves it packed if it can.
    static List<Mutation> read(WireReader in) {
        var ahead = new WireReader(in.rest());
        int count = ahead.count();
        Bytes encoded = ahead.rest();
        var found = new PutPacker(Math.min(count, PackedPuts.MAX_PUTS), 0);
        while (found.size < count && ahead.u8() == MutationCodec.PUT) {
            Bytes key = ahead.bytes();
            if (key.compareTo(found.lastKey) <= 0) break;
            int keyEnd = encoded.length() - ahead.remaining();
            int valueLength = ahead.count();
            ahead.skip(valueLength);
            found.note(key, keyEnd, valueLength, encoded.length() - ahead.remaining());
        }
        if (count == 0 || found.size < count) return ListCodec.read(in, MutationCodec.INSTANCE);
        in.skip(in.remaining() - ahead.remaining());
        return new PackedPuts(
                encoded.slice(0, encoded.length() - ahead.remaining()), found.bounds, count);
    }
}
