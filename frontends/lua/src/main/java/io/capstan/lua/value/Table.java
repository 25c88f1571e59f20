package io.capstan.lua.value;

import static io.capstan.lua.value.Nil.NIL;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A Lua table. Its methods are raw: they ignore the metatable.
///
/// Invariants
/// 1. The array part holds the keys from 1 to `length`. It may have holes, but its last value is
///    not nil, and the hash part does not have the next key. So the length is a border.
/// 2. A traversal visits the array part, then the other keys in the order of their insertion.
/// 3. Reading changes nothing, so threads can share a table after [#freeze].
public final class Table extends Reference {
    /// A key with a value that is not nil.
    public record Entry(Object key, Object value) {}

    private static final int TABLE_BYTES = 96;

    /// An array element and a boxed number.
    private static final int ELEMENT_BYTES = 24;

    private static final Object[] EMPTY = {};

    private final HashPart hash;
    private Object[] array = EMPTY;
    private int length;
    private @Nullable Table metatable;
    private boolean frozen;
    private @Nullable TableShape shape;

    /// Whether it may have a hole, and so several borders.
    private boolean isIrregular;

    public Table(Budget budget) {
        this(budget.allocateObject(TABLE_BYTES), new HashPart());
        if (budget.followsReference()) {
            budget.allocate(TABLE_BYTES);
            shape = new TableShape(this, budget);
        }
    }

    private Table(int number, HashPart hash) {
        super(number);
        this.hash = hash;
    }

    /// A table that belongs to no run.
    public static Table named(String name) {
        return new Table(name.hashCode(), new HashPart());
    }

    /// A writable table with the same entries and metatable.
    public Table copy(Budget budget) {
        int number = budget.allocateObject(TABLE_BYTES + (long) ELEMENT_BYTES * length);
        var copy = new Table(number, hash.copy(budget));
        copy.array = Arrays.copyOf(array, length);
        copy.length = length;
        copy.metatable = metatable;
        return copy;
    }

    @Override
    public String typeName() {
        return "table";
    }

    /// From now on every change is a Lua error.
    public Table freeze() {
        frozen = true;
        return this;
    }

    public @Nullable Table metatable() {
        return metatable;
    }

    public void setMetatable(@Nullable Table metatable) {
        requireWritable();
        this.metatable = metatable;
    }

    public int length() {
        return isIrregular && shape != null ? shape.border() : length;
    }

    /// Its constructor has so many items, without a last call, and so many entries with keys.
    public void expect(int items, int entries) {
        if (shape != null && items + entries > 0) shape.reserve(items, entries);
    }

    /// Its constructor is about to set the items up to this one.
    public void expectItems(int last) {
        if (shape != null) shape.extendArray(last);
    }

    public Object get(Object key, Budget budget) {
        int index = index(key);
        return index >= 1 && index <= length ? array[index - 1] : hash.get(key, budget);
    }

    public Object at(long index, Budget budget) {
        if (index >= 1 && index <= length) return array[(int) index - 1];
        return hash.get((double) index, budget);
    }

    public void set(Object key, Object value, Budget budget) {
        requireWritable();
        int index = index(key);
        if (shape != null && key != NIL && !(key instanceof Double given && given.isNaN()))
            shape.place(key);
        isIrregular |= value == NIL ? index >= 1 && index < length : index > length + 1;
        if (index >= 1 && index <= length) {
            array[index - 1] = value;
            while (length > 0 && array[length - 1] == NIL) length--;
        } else if (index == length + 1) {
            if (value != NIL) append(value, budget);
        } else {
            if (key == NIL) throw LuaError.runtime("table index is nil");
            if (key instanceof Double number && number.isNaN()) {
                throw LuaError.runtime("table index is NaN");
            }
            hash.put(key, value, budget);
        }
    }

    public void setAt(long index, Object value, Budget budget) {
        set((double) index, value, budget);
    }

    /// Sets an item of a list whose items come in order. Earlier nils become holes in the array
    /// part, so that `#{1, nil, 3}` is 3, as scripts expect.
    public void setListItem(int index, Object value, Budget budget) {
        requireWritable();
        isIrregular |= length < index - 1;
        while (value != NIL && length < index - 1) append(NIL, budget);
        setAt(index, value, budget);
    }

    /// The entry after a key, the first one after nil, or null at the end.
    public @Nullable Entry next(Object key, Budget budget) {
        for (int position = positionAfter(key, budget); ; position++) {
            budget.step();
            if (position < length) {
                if (array[position] != NIL) return new Entry(position + 1.0, array[position]);
                continue;
            }
            int inHash = position - length;
            if (inHash >= hash.used()) return null;
            Object value = hash.valueAt(inHash);
            if (value != NIL) return new Entry(hash.keyAt(inHash), value);
        }
    }

    private int positionAfter(Object key, Budget budget) {
        if (key == NIL) return 0;
        int index = index(key);
        if (index >= 1 && index <= length) return index;
        int inHash = hash.find(key, budget);
        if (inHash != HashPart.ABSENT) return length + inHash + 1;
        // The traversal has removed the end of the array part.
        if (index >= 1 && index <= array.length) return length;
        throw LuaError.runtime("invalid key to 'next'");
    }

    /// Also moves the keys that now follow the array part into it.
    private void append(Object value, Budget budget) {
        push(value, budget);
        while (hash.used() > 0) {
            int position = hash.find(length + 1.0, budget);
            if (position == HashPart.ABSENT) return;
            Object following = hash.valueAt(position);
            hash.forget(position);
            if (following == NIL) return;
            push(following, budget);
        }
    }

    private void push(Object value, Budget budget) {
        budget.step();
        if (length == array.length) {
            int capacity = Math.max(4, 2 * length);
            budget.allocate((long) ELEMENT_BYTES * (capacity - length));
            array = Arrays.copyOf(array, capacity);
        }
        array[length++] = value;
    }

    public void requireWritable() {
        if (frozen) throw LuaError.runtime("Attempt to modify a readonly table");
    }

    /// The key as an integer, or 0 if it is none.
    static int index(Object key) {
        if (!(key instanceof Double number)) return 0;
        int index = number.intValue();
        return index == number.doubleValue() ? index : 0;
    }
}
