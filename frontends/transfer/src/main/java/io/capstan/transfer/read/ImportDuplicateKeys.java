package io.capstan.transfer.read;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyHash;
import io.capstan.transfer.row.RowJson;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

/// Notices a key that a table has twice: only one of its rows could be stored, and nobody chose
/// which.
///
/// It keeps a hash of 64 bits for each key, and not the key. Beyond [#MAX_HEAP_SLOTS] they are in a
/// temporary file, of 16 to 32 bytes for each key.
final class ImportDuplicateKeys {
    /// 64 MiB.
    static final int MAX_HEAP_SLOTS = 1 << 23;

    private static final int FIRST_SLOTS = 1 << 10;

    /// Open addressing; 0 is an empty slot. At most half of the slots are taken.
    private MemorySegment hashes = MemorySegment.ofArray(new long[FIRST_SLOTS]);

    private long size;

    /// Throws a [MalformedRow] if the key was there before.
    void check(Bytes key, long line) throws IOException {
        long hash = hash(key);
        if (!add(hashes, hash))
            throw new MalformedRow(
                    line,
                    "the key "
                            + RowJson.writeKey(key)
                            + " again; choose a column with --key that tells all rows apart");
        if (++size * 2 > slots(hashes)) grow();
    }

    private void grow() throws IOException {
        MemorySegment more = allocate(2 * slots(hashes));
        for (long slot = 0; slot < slots(hashes); slot++) {
            long hash = hashes.getAtIndex(ValueLayout.JAVA_LONG, slot);
            if (hash != 0) add(more, hash);
        }
        hashes = more;
    }

    private static long slots(MemorySegment hashes) {
        return hashes.byteSize() / Long.BYTES;
    }

    /// Returns false if the hash is there already.
    private static boolean add(MemorySegment hashes, long hash) {
        long mask = slots(hashes) - 1;
        for (long slot = Long.rotateLeft(hash, 32) & mask; ; slot = (slot + 1) & mask) {
            long found = hashes.getAtIndex(ValueLayout.JAVA_LONG, slot);
            if (found == hash) return false;
            if (found != 0) continue;
            hashes.setAtIndex(ValueLayout.JAVA_LONG, slot, hash);
            return true;
        }
    }

    private static MemorySegment allocate(long slots) throws IOException {
        if (slots <= MAX_HEAP_SLOTS) return MemorySegment.ofArray(new long[(int) slots]);
        try (FileChannel file =
                FileChannel.open(
                        Files.createTempFile("capstan-keys", null),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE)) {
            // In a sparse file, a full disk would show only as a fault of memory.
            ByteBuffer zeros = ByteBuffer.allocate(1 << 20);
            while (file.position() < slots * Long.BYTES) file.write(zeros.clear());
            return file.map(FileChannel.MapMode.READ_WRITE, 0, slots * Long.BYTES, Arena.ofAuto());
        }
    }

    /// Never 0.
    private static long hash(Bytes key) {
        long hash = KeyHash.of(key);
        return hash == 0 ? 1 : hash;
    }
}
