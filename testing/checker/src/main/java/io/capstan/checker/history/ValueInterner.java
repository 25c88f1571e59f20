package io.capstan.checker.history;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Assigns a number to each distinct value, counted from 0 in the order of first appearance.
final class ValueInterner {
    /// Heap of one entry without the value itself: map entry, table slot, boxed number and list
    /// slot.
    private static final long ENTRY_BYTES = 96;

    private final Map<Value, Integer> numbers = new LinkedHashMap<>();
    private final List<Value> values = new ArrayList<>();
    private long bytes;

    int number(Value value) {
        Integer known = numbers.get(value);
        if (known != null) {
            return known;
        }
        int number = values.size();
        numbers.put(value, number);
        values.add(value);
        bytes += ENTRY_BYTES + value.heapBytes();
        return number;
    }

    boolean contains(Value value) {
        return numbers.containsKey(value);
    }

    Value value(int number) {
        return values.get(number);
    }

    int size() {
        return values.size();
    }

    long bytes() {
        return bytes;
    }
}
