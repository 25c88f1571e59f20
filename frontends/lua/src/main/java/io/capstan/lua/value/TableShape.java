package io.capstan.lua.value;

import static io.capstan.lua.value.Nil.NIL;

import java.util.Arrays;

/// Where the reference interpreter would keep the keys of a [Table]. That decides which border it
/// takes for the length of a table with holes.
///
/// Keys up to `arraySize` need no place. The others are in a chained scatter table with Brent's
/// variation. When that is full, the array becomes the largest that is more than half used.
///
/// Ierusalimschy, de Figueiredo, Celes, "The Implementation of Lua 5.0", section 4.
final class TableShape {
    private static final int NONE = -1;
    private static final int PLACE_BYTES = 8;
    private static final int MAX_ARRAY_BITS = 26;

    private final Table table;
    private final Budget budget;
    private int arraySize;

    /// Nil in a place that was never used. A removed key stays until another takes its place.
    private Object[] keys = {};

    private int[] links = {};
    private int freeBelow;

    TableShape(Table table, Budget budget) {
        this.table = table;
        this.budget = budget;
    }

    /// A constructor's counts are rounded up to four significant bits.
    void reserve(int items, int entries) {
        resize(rounded(items), rounded(entries));
    }

    private static int rounded(int count) {
        int shift = Math.max(0, Integer.SIZE - Integer.numberOfLeadingZeros(count) - 4);
        return Math.ceilDiv(count, 1 << shift) << shift;
    }

    void extendArray(int size) {
        if (size > arraySize) resize(size, keys.length);
    }

    int border() {
        long present = 0;
        long absent = arraySize;
        if (arraySize == 0 || has(arraySize)) {
            present = arraySize;
            for (absent = present + 1; has(absent); absent *= 2) {
                if (absent > Integer.MAX_VALUE / 2) return firstBorder();
                present = absent;
            }
        }
        while (absent - present > 1) {
            long middle = (present + absent) / 2;
            if (has(middle)) present = middle;
            else absent = middle;
        }
        return (int) present;
    }

    private int firstBorder() {
        int border = 0;
        while (has(border + 1L)) border++;
        return border;
    }

    private boolean has(long index) {
        budget.step();
        return table.at(index, budget) != NIL;
    }

    private boolean isLive(Object key) {
        return table.get(key, budget) != NIL;
    }

    /// Call it before any value, even nil, is assigned to the key.
    void place(Object key) {
        int index = Table.index(key);
        if (index >= 1 && index <= arraySize) return;
        if (keys.length > 0 && tryPlace(key)) return;
        grow(key);
        place(key);
    }

    private boolean tryPlace(Object key) {
        int home = homeOf(key);
        for (int at = home; at != NONE; at = following(at))
            if (Values.rawEquals(key, keys[at], budget)) return true;
        if (!isLive(keys[home])) {
            keys[home] = key;
            return true;
        }
        while (freeBelow > 0 && keys[freeBelow - 1] != NIL) freeBelow--;
        if (freeBelow == 0) return false;
        int free = --freeBelow;
        int before = homeOf(keys[home]);
        links[free] = links[home];
        if (before == home) {
            keys[free] = key;
            links[home] = free;
            return true;
        }
        while (links[before] != home) before = following(before);
        links[before] = free;
        keys[free] = keys[home];
        keys[home] = key;
        links[home] = NONE;
        return true;
    }

    private int following(int at) {
        budget.step();
        return links[at];
    }

    private int homeOf(Object key) {
        int mask = keys.length - 1;
        if (key instanceof String text) return hash(text) & mask;
        if (key instanceof Boolean truth) return truth ? 1 & mask : 0;
        long bits =
                key instanceof Double number
                        ? Double.doubleToLongBits(number + 0.0)
                        : key instanceof Reference reference ? reference.number() : 0;
        return Integer.remainderUnsigned((int) bits + (int) (bits >>> 32), mask | 1);
    }

    private int hash(String text) {
        budget.scan(text.length());
        int hash = text.length();
        for (int i = text.length() - 1; i >= 0; i--)
            hash ^= (hash << 5) + (hash >>> 2) + text.charAt(i);
        return hash;
    }

    private void grow(Object added) {
        int[] byBits = new int[Integer.SIZE + 1];
        int all = 1;
        byBits[bitsOf(Table.index(added))]++;
        for (int index = 1; index <= arraySize; index++)
            if (has(index)) {
                byBits[bitsOf(index)]++;
                all++;
            }
        for (Object key : keys)
            if (isLive(key)) {
                byBits[bitsOf(Table.index(key))]++;
                all++;
            }
        int size = 0;
        int inArray = 0;
        for (int bits = 0, upToHere = 0; bits <= MAX_ARRAY_BITS; bits++) {
            upToHere += byBits[bits];
            if (upToHere > (1 << bits) / 2) {
                size = 1 << bits;
                inArray = upToHere;
            }
        }
        resize(size, all - inArray);
    }

    /// The least power of two that is no smaller than a positive number.
    private static int bitsOf(int number) {
        return number < 1 ? Integer.SIZE : Integer.SIZE - Integer.numberOfLeadingZeros(number - 1);
    }

    private void resize(int size, int entries) {
        int oldSize = arraySize;
        Object[] oldKeys = keys;
        arraySize = size;
        freeBelow = entries == 0 ? 0 : 1 << bitsOf(entries);
        budget.allocate((long) PLACE_BYTES * freeBelow);
        budget.steps(oldKeys.length);
        keys = new Object[freeBelow];
        links = new int[freeBelow];
        Arrays.fill(keys, NIL);
        Arrays.fill(links, NONE);
        for (int index = size + 1; index <= oldSize; index++) if (has(index)) place((double) index);
        for (int at = oldKeys.length - 1; at >= 0; at--)
            if (isLive(oldKeys[at])) place(oldKeys[at]);
    }
}
