package io.capstan.lua.library;

import io.capstan.lua.value.Budget;
import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.Table;
import java.util.function.BiPredicate;

/// Sorts in place around the median of three, and so leaves ties in the order that the reference
/// interpreter gives them. It recurses only into the smaller part.
///
/// Sedgewick, "Implementing Quicksort programs".
record Quicksort(Table table, Budget budget, BiPredicate<Object, Object> precedes) {
    void sort(int first, int last) {
        int low = first;
        int high = last;
        while (low < high) {
            var _ = order(low, high);
            if (high - low == 1) return;
            int middle = (low + high) >>> 1;
            if (!order(low, middle)) {
                var _ = order(middle, high);
            }
            if (high - low == 2) return;
            int pivotAt = partition(low, middle, high);
            if (pivotAt - low < high - pivotAt) {
                sort(low, pivotAt - 1);
                low = pivotAt + 1;
            } else {
                sort(pivotAt + 1, high);
                high = pivotAt - 1;
            }
        }
    }

    private int partition(int low, int middle, int high) {
        Object pivot = at(middle);
        swap(middle, high - 1);
        int up = low;
        int down = high - 1;
        while (true) {
            while (precedes.test(at(++up), pivot)) requireValid(up <= high);
            while (precedes.test(pivot, at(--down))) requireValid(down >= low);
            if (down < up) break;
            swap(up, down);
        }
        swap(high - 1, up);
        return up;
    }

    private static void requireValid(boolean isWithin) {
        if (!isWithin) throw LuaError.library("invalid order function for sorting");
    }

    /// Tells whether it has swapped the two.
    private boolean order(int left, int right) {
        boolean isReversed = precedes.test(at(right), at(left));
        if (isReversed) swap(left, right);
        return isReversed;
    }

    private void swap(int one, int other) {
        Object moved = at(one);
        table.setAt(one, at(other), budget);
        table.setAt(other, moved, budget);
    }

    private Object at(int index) {
        budget.steps(2);
        return table.at(index, budget);
    }
}
