package io.capstan.cql.store;

import io.capstan.core.Bytes;

/// The token of a partition key, as Cassandra and its drivers compute it: the first half of
/// MurmurHash3 (x64, 128 bits, seed 0), except that the bytes of the last block count as signed.
public final class Murmur3 {
    private static final long C1 = 0x87c37b91114253d5L;
    private static final long C2 = 0x4cf5ad432745937fL;
    private static final int BLOCK_BYTES = 16;

    private Murmur3() {}

    /// The smallest long is the token of the empty key only.
    public static long token(Bytes key) {
        if (key.isEmpty()) return Long.MIN_VALUE;
        long hash = hash(key);
        return hash == Long.MIN_VALUE ? Long.MAX_VALUE : hash;
    }

    private static long hash(Bytes key) {
        long h1 = 0;
        long h2 = 0;
        int at = 0;
        for (; at + BLOCK_BYTES <= key.length(); at += BLOCK_BYTES) {
            h1 ^= mixFirst(Long.reverseBytes(key.longAt(at)));
            h1 = (Long.rotateLeft(h1, 27) + h2) * 5 + 0x52dce729;
            h2 ^= mixSecond(Long.reverseBytes(key.longAt(at + Long.BYTES)));
            h2 = (Long.rotateLeft(h2, 31) + h1) * 5 + 0x38495ab5;
        }
        h1 ^= mixFirst(signedTail(key, at)) ^ key.length();
        h2 ^= mixSecond(signedTail(key, at + Long.BYTES)) ^ key.length();
        h1 += h2;
        h2 += h1;
        return finish(h1) + finish(h2);
    }

    private static long signedTail(Bytes key, int from) {
        long word = 0;
        for (int i = from; i < Math.min(from + Long.BYTES, key.length()); i++)
            word ^= (long) key.at(i) << (Byte.SIZE * (i - from));
        return word;
    }

    private static long mixFirst(long word) {
        return Long.rotateLeft(word * C1, 31) * C2;
    }

    private static long mixSecond(long word) {
        return Long.rotateLeft(word * C2, 33) * C1;
    }

    private static long finish(long hash) {
        long mixed = (hash ^ (hash >>> 33)) * 0xff51afd7ed558ccdL;
        mixed = (mixed ^ (mixed >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return mixed ^ (mixed >>> 33);
    }
}
