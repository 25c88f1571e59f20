package io.capstan.lua.library;

import static io.capstan.lua.value.Nil.NIL;

import io.capstan.lua.value.Budget;
import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.Table;
import io.capstan.lua.value.TextBuffer;
import io.capstan.lua.value.Values;
import io.capstan.lua.vm.Arguments;
import io.capstan.lua.vm.Builtin;
import io.capstan.lua.vm.LuaFunction;

/// The library `table`. Lua 5.1 reference manual 5.5.
public final class TableLibrary {
    private TableLibrary() {}

    public static Table create() {
        return new Library("table")
                .function("concat", TableLibrary::concat)
                .function("foreach", TableLibrary::forEach)
                .function("foreachi", TableLibrary::forEachItem)
                .function("getn", args -> (double) args.table(1).length())
                .function("insert", TableLibrary::insert)
                .function("maxn", TableLibrary::maxIndex)
                .function("remove", TableLibrary::remove)
                .function("setn", TableLibrary::setLength)
                .function("sort", TableLibrary::sort)
                .build();
    }

    private static Object concat(Arguments args) {
        String separator = args.string(2, "");
        Table table = args.table(1);
        Budget budget = args.budget();
        long last = args.integer(4, table.length());
        var joined = new TextBuffer(budget);
        for (long i = args.integer(3, 1); i <= last; i++) {
            budget.steps(2);
            Object item = table.at(i, budget);
            String text = Values.toText(item, budget);
            if (text == null) {
                throw LuaError.library(
                        "invalid value ("
                                + Values.typeName(item)
                                + ") at index "
                                + i
                                + " in table for 'concat'");
            }
            joined.append(text);
            if (i < last) joined.append(separator);
        }
        return joined.toString();
    }

    private static Object forEach(Arguments args) {
        Table table = args.table(1);
        LuaFunction action = args.function(2);
        Budget budget = args.budget();
        for (var entry = table.next(NIL, budget);
                entry != null;
                entry = table.next(entry.key(), budget)) {
            Object result = args.machine().callForValue(action, entry.key(), entry.value());
            if (result != NIL) return result;
        }
        return Builtin.NOTHING;
    }

    private static Object forEachItem(Arguments args) {
        Table table = args.table(1);
        LuaFunction action = args.function(2);
        int length = table.length();
        for (int i = 1; i <= length; i++) {
            Object result =
                    args.machine().callForValue(action, (double) i, table.at(i, args.budget()));
            if (result != NIL) return result;
        }
        return Builtin.NOTHING;
    }

    private static Object insert(Arguments args) {
        Table table = args.table(1);
        Budget budget = args.budget();
        if (args.count() != 2 && args.count() != 3) {
            throw LuaError.library("wrong number of arguments to 'insert'");
        }
        long end = table.length() + 1L;
        long position = args.count() == 2 ? end : args.integer(2);
        budget.steps(Math.max(0, end - position));
        for (long i = end; i > position; i--) table.setAt(i, table.at(i - 1, budget), budget);
        table.setAt(position, args.get(args.count()), budget);
        return Builtin.NOTHING;
    }

    private static Object remove(Arguments args) {
        Table table = args.table(1);
        Budget budget = args.budget();
        int last = table.length();
        int position = args.integer(2, last);
        if (position < 1 || position > last) return Builtin.NOTHING;
        budget.steps(last - position);
        Object removed = table.at(position, budget);
        for (int i = position; i < last; i++) table.setAt(i, table.at(i + 1L, budget), budget);
        table.setAt(last, NIL, budget);
        return removed;
    }

    private static Object maxIndex(Arguments args) {
        Table table = args.table(1);
        Budget budget = args.budget();
        double max = 0;
        for (var entry = table.next(NIL, budget);
                entry != null;
                entry = table.next(entry.key(), budget)) {
            if (entry.key() instanceof Double index && index > max) max = index;
        }
        return max;
    }

    private static Object setLength(Arguments args) {
        args.table(1);
        throw LuaError.library("'setn' is obsolete");
    }

    /// Unless the run follows the reference interpreter, a bottom-up merge sort: it needs no
    /// recursion, and ends whatever the comparator answers. The JDK's sort is free to compare in
    /// another order in another release.
    private static Object sort(Arguments args) {
        Table table = args.table(1);
        Budget budget = args.budget();
        if (!args.isNil(2)) args.function(2);
        int length = table.length();
        if (budget.followsReference()) {
            new Quicksort(table, budget, (first, second) -> precedes(first, second, args))
                    .sort(1, length);
            return Builtin.NOTHING;
        }
        budget.allocate(16L * length);
        var items = new Object[length];
        var merged = new Object[length];
        for (int i = 0; i < length; i++) items[i] = table.at(i + 1L, budget);
        for (int width = 1; width < length; width *= 2) {
            budget.steps(2L * length);
            for (int from = 0; from < length; from += 2 * width)
                merge(items, merged, from, width, args);
            System.arraycopy(merged, 0, items, 0, length);
        }
        for (int i = 0; i < length; i++) table.setListItem(i + 1, items[i], budget);
        return Builtin.NOTHING;
    }

    private static void merge(
            Object[] items, Object[] merged, int from, int width, Arguments args) {
        int middle = Math.min(from + width, items.length);
        int end = Math.min(middle + width, items.length);
        int left = from;
        int right = middle;
        for (int i = from; i < end; i++) {
            boolean takeRight =
                    left == middle || (right < end && precedes(items[right], items[left], args));
            merged[i] = takeRight ? items[right++] : items[left++];
        }
    }

    private static boolean precedes(Object first, Object second, Arguments args) {
        if (args.isNil(2)) return args.machine().operations().less(first, second);
        return Values.isTrue(args.machine().callForValue(args.get(2), first, second));
    }
}
