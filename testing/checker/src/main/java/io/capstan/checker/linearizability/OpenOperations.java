package io.capstan.checker.linearizability;

import io.capstan.checker.history.RegisterOperationKind;
import java.util.Arrays;

/// The open operations. Each occupies a slot from its invocation until no explanation depends on
/// it: until its completion or, if it crashed, until it has taken effect in every configuration.
///
/// Invariants
/// 1. `crashed`, `reads` and `liveWrites` lie within `open`; `liveWrites` are writes that have not
///    crashed.
/// 2. Crashed operations with the same effect are linked through `twinBefore`, in the order of
///    their slots.
final class OpenOperations {
    private static final int NONE = -1;

    int words;
    RegisterOperationKind[] kind;
    int[] first;
    int[] second;
    long[] open;
    long[] crashed;
    long[] reads;
    long[] liveWrites;
    private int[] twinBefore;

    OpenOperations() {
        words = 1;
        kind = new RegisterOperationKind[Long.SIZE];
        Arrays.fill(kind, RegisterOperationKind.READ);
        first = new int[Long.SIZE];
        second = new int[Long.SIZE];
        twinBefore = new int[Long.SIZE];
        Arrays.fill(twinBefore, NONE);
        open = new long[1];
        crashed = new long[1];
        reads = new long[1];
        liveWrites = new long[1];
    }

    private OpenOperations(OpenOperations other) {
        words = other.words;
        kind = other.kind.clone();
        first = other.first.clone();
        second = other.second.clone();
        twinBefore = other.twinBefore.clone();
        open = other.open.clone();
        crashed = other.crashed.clone();
        reads = other.reads.clone();
        liveWrites = other.liveWrites.clone();
    }

    OpenOperations copy() {
        return new OpenOperations(this);
    }

    /// Assigns a slot to the operation. Afterwards all sets may have more words.
    int occupy(RegisterOperationKind does, int from, int to) {
        int slot = vacantSlot();
        kind[slot] = does;
        first[slot] = from;
        second[slot] = to;
        BitSets.add(open, slot);
        switch (does) {
            case READ -> BitSets.add(reads, slot);
            case WRITE -> BitSets.add(liveWrites, slot);
            case CAS -> {}
        }
        return slot;
    }

    private int vacantSlot() {
        for (int w = 0; w < words; w++) {
            if (open[w] != -1L) {
                return w * Long.SIZE + Long.numberOfTrailingZeros(~open[w]);
            }
        }
        widen();
        return (words - 1) * Long.SIZE;
    }

    private void widen() {
        words++;
        int slots = words * Long.SIZE;
        kind = Arrays.copyOf(kind, slots);
        Arrays.fill(kind, slots - Long.SIZE, slots, RegisterOperationKind.READ);
        first = Arrays.copyOf(first, slots);
        second = Arrays.copyOf(second, slots);
        twinBefore = Arrays.copyOf(twinBefore, slots);
        Arrays.fill(twinBefore, slots - Long.SIZE, slots, NONE);
        open = Arrays.copyOf(open, words);
        crashed = Arrays.copyOf(crashed, words);
        reads = Arrays.copyOf(reads, words);
        liveWrites = Arrays.copyOf(liveWrites, words);
    }

    void vacate(int slot) {
        boolean hadTwins = BitSets.has(crashed, slot);
        twinBefore[slot] = NONE;
        BitSets.remove(open, slot);
        BitSets.remove(crashed, slot);
        BitSets.remove(reads, slot);
        BitSets.remove(liveWrites, slot);
        if (hadTwins) {
            linkTwins(slot);
        }
    }

    /// Marks the operation's outcome as unknown.
    void crash(int slot) {
        BitSets.add(crashed, slot);
        BitSets.remove(liveWrites, slot);
        linkTwins(slot);
    }

    /// Links the crashed operations with the same effect as this one.
    private void linkTwins(int like) {
        int before = NONE;
        for (int x = BitSets.next(crashed, 0); x >= 0; x = BitSets.next(crashed, x + 1)) {
            if (kind[x] == kind[like] && first[x] == first[like] && second[x] == second[like]) {
                twinBefore[x] = before;
                before = x;
            }
        }
    }

    /// Whether the operation does not change the register.
    boolean changesNothing(int slot) {
        return kind[slot] != RegisterOperationKind.WRITE && first[slot] == second[slot];
    }

    boolean isPossible(SearchConfiguration c, int slot) {
        return !c.isUsed(slot)
                && (kind[slot] == RegisterOperationKind.WRITE || first[slot] == c.state);
    }

    /// Whether an equal crashed operation in an earlier slot is unused; these are used in the order
    /// of their slots.
    boolean hasUnusedTwinBefore(SearchConfiguration c, int x) {
        return twinBefore[x] >= 0 && !c.isUsed(twinBefore[x]);
    }

    /// Moves used marks to the first slots among equal crashed operations, so that equal
    /// configurations are recognized as equal.
    void useFirstTwins(SearchConfiguration c) {
        for (int x = BitSets.last(crashed); x >= 0; x = BitSets.previous(crashed, x - 1)) {
            if (c.isUsed(x) && hasUnusedTwinBefore(c, x)) {
                int vacant = twinBefore[x];
                while (hasUnusedTwinBefore(c, vacant)) {
                    vacant = twinBefore[vacant];
                }
                BitSets.add(c.used, vacant);
                BitSets.remove(c.free, vacant);
                BitSets.remove(c.used, x);
                BitSets.add(c.free, x);
            }
        }
    }

    /// Applies an open operation that would not change the current value: a read becomes used, a
    /// write free.
    void applyWithoutChange(SearchConfiguration c, int y) {
        if (second[y] != c.state || c.isUsed(y)) {
            return;
        }
        if (changesNothing(y)) {
            BitSets.add(c.used, y);
            BitSets.remove(c.free, y);
        } else if (kind[y] == RegisterOperationKind.WRITE) {
            BitSets.add(c.free, y);
        }
    }
}
