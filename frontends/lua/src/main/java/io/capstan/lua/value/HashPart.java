package io.capstan.lua.value;

import static io.capstan.lua.value.Nil.NIL;

/// The entries of a [Table] that are not in its array part, in the order of their insertion.
///
/// A removed entry keeps its key and its position, with the value nil, until the arrays are full.
/// That lets a traversal remove entries. Every probe is charged, so colliding keys buy no time.
final class HashPart {
    static final int ABSENT = -1;

    /// Four array elements, and a boxed key and value.
    private static final int ENTRY_BYTES = 48;

    private Object[] keys = {};
    private Object[] values = {};

    /// The first position of each chain, and the next of each position; both plus one.
    private int[] buckets = {};

    private int[] links = {};
    private int used;

    HashPart copy(Budget budget) {
        budget.allocate((long) ENTRY_BYTES * keys.length);
        var copy = new HashPart();
        copy.keys = keys.clone();
        copy.values = values.clone();
        copy.buckets = buckets.clone();
        copy.links = links.clone();
        copy.used = used;
        return copy;
    }

    /// The number of positions, including those of removed entries.
    int used() {
        return used;
    }

    Object keyAt(int position) {
        return keys[position];
    }

    Object valueAt(int position) {
        return values[position];
    }

    /// Removes an entry so that its key no longer leads to its position.
    void forget(int position) {
        keys[position] = NIL;
        values[position] = NIL;
    }

    int find(Object key, Budget budget) {
        if (used == 0 || key == NIL) return ABSENT;
        int position = buckets[bucket(key, budget)] - 1;
        while (position != ABSENT && !Values.rawEquals(key, keys[position], budget)) {
            budget.step();
            position = links[position] - 1;
        }
        return position;
    }

    Object get(Object key, Budget budget) {
        int position = find(key, budget);
        return position == ABSENT ? NIL : values[position];
    }

    void put(Object key, Object value, Budget budget) {
        int position = find(key, budget);
        if (position != ABSENT) {
            values[position] = value;
        } else if (value != NIL) {
            if (used == keys.length) rebuild(budget);
            add(key, value, budget);
        }
    }

    private void add(Object key, Object value, Budget budget) {
        int bucket = bucket(key, budget);
        keys[used] = key;
        values[used] = value;
        links[used] = buckets[bucket];
        buckets[bucket] = ++used;
    }

    /// Drops the removed entries, and leaves at least a third of the new arrays free.
    private void rebuild(Budget budget) {
        budget.steps(used);
        int live = 0;
        for (int i = 0; i < used; i++) if (values[i] != NIL) live++;
        int capacity = Math.max(4, 2 * Integer.highestOneBit(live + live / 2));
        budget.allocate((long) ENTRY_BYTES * capacity);
        Object[] oldKeys = keys;
        Object[] oldValues = values;
        keys = new Object[capacity];
        values = new Object[capacity];
        buckets = new int[capacity];
        links = new int[capacity];
        used = 0;
        for (int i = 0; i < oldKeys.length; i++) {
            if (oldValues[i] != NIL) add(oldKeys[i], oldValues[i], budget);
        }
    }

    private int bucket(Object key, Budget budget) {
        int mixed = hash(key, budget) * 0x9E3779B9;
        return mixed >>> Integer.numberOfLeadingZeros(buckets.length - 1);
    }

    /// The JDK specifies the hashes of strings, doubles and booleans.
    private static int hash(Object key, Budget budget) {
        if (key instanceof String text) {
            budget.scan(text.length());
            return text.hashCode();
        }
        if (key instanceof Double number) return Double.hashCode(number + 0.0); // -0 is 0
        return key instanceof Reference reference ? reference.number() : key.hashCode();
    }
}
