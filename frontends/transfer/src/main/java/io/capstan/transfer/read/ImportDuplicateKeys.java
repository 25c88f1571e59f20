package io.capstan.transfer.read;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyHash;
import io.capstan.transfer.row.RowJson;
import java.util.Arrays;

/// Notices a key that a table has twice: only one of its rows could be stored, and nobody chose
/// which.
///
/// It keeps a hash of 64 bits for each key, and not the key. Bound: [#MAX_KEYS]; later keys are
/// compared with those before them.
final class ImportDuplicateKeys {
    /// Keys that are remembered, in 64 MiB.
    static final int MAX_KEYS = 1 << 22;

    private static final int FIRST_SLOTS = 1 << 10;

    /// Open addressing; 0 is an empty slot. At most half of the slots are taken.
    private long[] hashes = new long[FIRST_SLOTS];

    private int size;

    /// Throws a [MalformedRow] if the key was there before.
    void check(Bytes key, long line) {
        long hash = hash(key);
        int slot = slot(hashes, hash);
        if (hashes[slot] == hash)
            throw new MalformedRow(
                    line,
                    "the key "
                            + RowJson.writeKey(key)
                            + " again; choose a column with --key that tells all rows apart");
        if (size == MAX_KEYS) return;
        hashes[slot] = hash;
        if (++size * 2 > hashes.length) grow();
    }

    private void grow() {
        long[] more = new long[hashes.length * 2];
        Arrays.stream(hashes)
                .filter(hash -> hash != 0)
                .forEach(hash -> more[slot(more, hash)] = hash);
        hashes = more;
    }

    /// Where the hash is, or would be.
    private static int slot(long[] hashes, long hash) {
        int slot = (int) (hash >>> 32) & (hashes.length - 1);
        while (hashes[slot] != 0 && hashes[slot] != hash) slot = (slot + 1) & (hashes.length - 1);
        return slot;
    }

    /// Never 0.
    private static long hash(Bytes key) {
        long hash = KeyHash.of(key);
        return hash == 0 ? 1 : hash;
    }
}
