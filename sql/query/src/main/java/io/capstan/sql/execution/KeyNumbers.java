package io.capstan.sql.execution;

import io.capstan.sql.expression.MemoryBudget;
import java.util.ArrayList;
import java.util.List;

/// Numbers the distinct keys of a group, a join or DISTINCT from 0, in the order in which they
/// come.
///
/// It is a hash table with linear probing. The keys lie as bytes in large arrays, so a million of
/// them are a few hundred objects for the garbage collector, and take much less memory than a map
/// with lists as its keys. It charges its budget for what it allocates.
final class KeyNumbers {
    static final int ABSENT = -1;

    /// A key's address is its block and its offset. A longer key has a block of its own.
    private static final int OFFSET_BITS = 15;

    private static final int BLOCK_BYTES = 1 << OFFSET_BITS;
    private static final int FIRST_BLOCK_BYTES = 64;
    private static final int FIRST_SLOTS = 4;

    private final MemoryBudget memory;

    /// A key's hash in the upper half and its address in the lower, which is never 0.
    private long[] slots = new long[FIRST_SLOTS];

    /// Each key follows its number.
    private final List<byte[]> blocks = new ArrayList<>(1);

    private byte[] lastBlock = new byte[0];
    private int usedBytes;
    private int size;

    KeyNumbers(MemoryBudget memory) {
        this.memory = memory;
    }

    int size() {
        return size;
    }

    int find(KeyBytes key) {
        long entry = slots[slotOf(key, key.hash())];
        return entry == 0 ? ABSENT : numberAt((int) entry);
    }

    /// The key's number, which is the former [#size] if the key is new.
    int add(KeyBytes key) {
        int hash = key.hash();
        int slot = slotOf(key, hash);
        if (slots[slot] != 0) return numberAt((int) slots[slot]);
        slots[slot] = (long) hash << Integer.SIZE | Integer.toUnsignedLong(store(key));
        if (++size > slots.length / 4 * 3) grow();
        return size - 1;
    }

    /// The slot that has the key, or else the free one where it belongs.
    private int slotOf(KeyBytes key, int hash) {
        int mask = slots.length - 1;
        for (int slot = hash & mask; ; slot = (slot + 1) & mask) {
            long entry = slots[slot];
            if (entry == 0 || ((int) (entry >>> Integer.SIZE) == hash && isAt((int) entry, key)))
                return slot;
        }
    }

    private boolean isAt(int address, KeyBytes key) {
        byte[] block = blocks.get(address >>> OFFSET_BITS);
        int from = address & (BLOCK_BYTES - 1);
        return key.length <= block.length - from && key.isAt(block, from);
    }

    private int numberAt(int address) {
        return (int)
                KeyBytes.INT.get(
                        blocks.get(address >>> OFFSET_BITS),
                        (address & (BLOCK_BYTES - 1)) - Integer.BYTES);
    }

    private int store(KeyBytes key) {
        int needed = Integer.BYTES + key.length;
        if (needed >= lastBlock.length - usedBytes) addBlock(needed + 1);
        KeyBytes.INT.set(lastBlock, usedBytes, size);
        int offset = usedBytes + Integer.BYTES;
        System.arraycopy(key.buffer, 0, lastBlock, offset, key.length);
        usedBytes += needed;
        return (blocks.size() - 1) << OFFSET_BITS | offset;
    }

    /// Blocks grow by an eighth of the table, so that a small budget is not overrun at one stroke.
    private void addBlock(int needed) {
        long planned = Math.clamp((long) size * needed / 8, FIRST_BLOCK_BYTES, BLOCK_BYTES);
        int bytes = (int) Math.max(needed, planned);
        memory.adjust(bytes);
        lastBlock = new byte[bytes];
        blocks.add(lastBlock);
        usedBytes = 0;
    }

    private void grow() {
        memory.adjust((long) Long.BYTES * slots.length);
        long[] larger = new long[2 * slots.length];
        int mask = larger.length - 1;
        for (long entry : slots) {
            if (entry == 0) continue;
            int slot = (int) (entry >>> Integer.SIZE) & mask;
            while (larger[slot] != 0) slot = (slot + 1) & mask;
            larger[slot] = entry;
        }
        slots = larger;
    }
}
