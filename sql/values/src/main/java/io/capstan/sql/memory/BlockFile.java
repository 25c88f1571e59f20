package io.capstan.sql.memory;

import io.capstan.core.Bytes;
import java.util.BitSet;

/// The one temporary file of a statement, divided into blocks. Blocks that an operator has freed
/// are used again, so the file is only as large as the most that was needed at one time.
public final class BlockFile {
    public static final int BLOCK_BYTES = 8 << 10;

    private final TemporaryFiles.File file;
    private final BitSet used = new BitSet();
    private int lowestFree;

    BlockFile(TemporaryFiles.File file) {
        this.file = file;
    }

    /// Writes to adjacent free blocks, and returns the number of the first.
    public int write(Bytes bytes) {
        int count = blocksFor(bytes.length());
        lowestFree = used.nextClearBit(lowestFree);
        int first = lowestFree;
        while (count > 1 && !used.get(first, first + count).isEmpty())
            first = used.nextClearBit(used.nextSetBit(first));
        file.write((long) first * BLOCK_BYTES, bytes);
        used.set(first, first + count);
        return first;
    }

    public Bytes read(int firstBlock, int length) {
        byte[] bytes = new byte[length];
        file.read((long) firstBlock * BLOCK_BYTES, bytes);
        return Bytes.wrap(bytes);
    }

    public void free(BitSet blocks) {
        used.andNot(blocks);
        lowestFree = 0;
    }

    public static int blocksFor(int length) {
        return Math.ceilDiv(length, BLOCK_BYTES);
    }

    void close() {
        file.close();
    }
}
