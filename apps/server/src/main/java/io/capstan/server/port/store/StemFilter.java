package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvBatch;
import java.util.BitSet;

/// Tells that some [PackedChanges] have no version of a row, without sorting them. It has a bit for
/// the hash of each key's stem, and follows the changes only when it is asked.
///
/// Between two appends, several loops may ask.
final class StemFilter {
    /// A full buffer of short rows sets about one in twenty.
    private static final int LOG_BITS = 18;

    private static final int GOLDEN_RATIO = 0x9e3779b9;

    private final PackedChanges changes;
    private final BitSet hashes = new BitSet(0);

    /// Written after the bits, so a reader that finds it at the end needs no lock.
    private volatile PackedChanges.Position endOfHashes = PackedChanges.Position.FIRST;

    StemFilter(PackedChanges changes) {
        this.changes = changes;
    }

    /// False only if no changed key has the stem of this one.
    boolean mayContain(Bytes key) {
        if (!endOfHashes.equals(changes.end())) addNewChanges();
        return hashes.get(bitOf(key));
    }

    private synchronized void addNewChanges() {
        if (endOfHashes.equals(changes.end())) return;
        for (KvBatch.Change change : changes.unpack(endOfHashes).changes())
            hashes.set(bitOf(BatchSorter.keyOf(change)));
        endOfHashes = changes.end();
    }

    private static int bitOf(Bytes key) {
        Bytes stem = key.slice(0, Math.max(0, key.length() - Long.BYTES));
        return (stem.hashCode() * GOLDEN_RATIO) >>> (Integer.SIZE - LOG_BITS);
    }
}
