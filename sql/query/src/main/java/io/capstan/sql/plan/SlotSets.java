package io.capstan.sql.plan;

import java.util.BitSet;

/// Operations on sets of slots that leave their arguments unchanged.
final class SlotSets {
    private SlotSets() {}

    static BitSet union(BitSet a, BitSet b) {
        var result = (BitSet) a.clone();
        result.or(b);
        return result;
    }

    static BitSet intersection(BitSet a, BitSet b) {
        var result = (BitSet) a.clone();
        result.and(b);
        return result;
    }

    static BitSet difference(BitSet a, BitSet b) {
        var result = (BitSet) a.clone();
        result.andNot(b);
        return result;
    }

    static boolean isSubset(BitSet part, BitSet whole) {
        for (int i = part.nextSetBit(0); i >= 0; i = part.nextSetBit(i + 1)) {
            if (!whole.get(i)) return false;
        }
        return true;
    }
}
