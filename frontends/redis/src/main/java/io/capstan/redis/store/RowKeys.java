package io.capstan.redis.store;

import io.capstan.client.gateway.LoadingMark;
import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.program.Partitions;

/// The keys of a database's rows. All lie in one partition.
///
/// | key after the partition | row |
/// | --- | --- |
/// | `s` | the [State], or a [LoadingMark] |
/// | `d`, generation, `h`, hash, name | the head of a key: its [Value] |
/// | `d`, generation, `p`, tree, page | a page of a [Tree] |
/// | `d`, generation, `x` | the root of the [Expiries] |
/// | `k`, letter | the root of a tree that `FLUSHDB` keeps; its pages are under `k`, `p` |
/// | `g`, number | a range of [Garbage] |
public final class RowKeys {
    private static final Bytes PARTITION = Bytes.ofLong(0);
    private static final int HASH_BYTES = 6;

    public static final KeyRange ALL = Partitions.around(PARTITION);

    static final Bytes STATE = LoadingMark.KEY;
    static final Bytes KEPT = under(PARTITION, 'k');

    private RowKeys() {}

    static Bytes generation(long number) {
        return numbered(PARTITION, 'd', number);
    }

    static Bytes garbage(long number) {
        return numbered(PARTITION, 'g', number);
    }

    static Bytes pages(Bytes area, long tree) {
        return numbered(area, 'p', tree);
    }

    static Bytes heads(Bytes generation) {
        return under(generation, 'h');
    }

    static Bytes under(Bytes prefix, char letter) {
        return new WireWriter(prefix.length() + 1).raw(prefix).u8(letter).take();
    }

    private static Bytes numbered(Bytes prefix, char letter, long number) {
        return new WireWriter(prefix.length() + 9).raw(prefix).u8(letter).i64(number).take();
    }

    /// Keys and members are ordered by a hash, so that a number can be the cursor of a scan. It has
    /// 48 bits, because JavaScript's clients keep cursors in doubles.
    static Bytes hashed(Bytes prefix, Bytes name) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < name.length(); i++) hash = (hash ^ name.at(i)) * 0x100000001b3L;
        hash = (hash ^ (hash >>> 32)) * 0x9e3779b97f4a7c15L;
        return atCursor(prefix, hash >>> 16, name);
    }

    static Bytes atCursor(Bytes prefix, long cursor, Bytes name) {
        return new WireWriter(prefix.length() + HASH_BYTES + name.length())
                .raw(prefix)
                .i32((int) (cursor >>> 16))
                .u8((int) (cursor >>> 8))
                .u8((int) cursor)
                .raw(name)
                .take();
    }

    static long cursorOf(Bytes prefix, Bytes hashed) {
        long cursor = 0;
        for (int i = 0; i < HASH_BYTES; i++)
            cursor = cursor << 8 | (hashed.at(prefix.length() + i) & 0xff);
        return cursor;
    }

    static Bytes nameOf(Bytes prefix, Bytes hashed) {
        return hashed.slice(prefix.length() + HASH_BYTES, hashed.length());
    }
}
