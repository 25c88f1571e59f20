package io.capstan.core.crdt;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The value of a key or of a field in a table with `conflict=crdt`. Sets and maps are never empty:
/// a key or field that has lost its last element has no value.
public sealed interface CrdtValue {
    /// The value as JSON: a number, a string, an array or an object. A plain get returns this text.
    default String toJson() {
        return CrdtJson.print(this);
    }

    /// Reads what [#toJson] has written. Throws [IllegalArgumentException] for other text.
    static CrdtValue fromJson(String json) {
        return CrdtJson.parse(json);
    }

    /// The sum of all increments that were not deleted.
    record Counter(long value) implements CrdtValue {}

    /// The text that was assigned last.
    record Register(String text) implements CrdtValue {}

    /// The elements that were added and not removed.
    record Set(SortedSet<String> elements) implements CrdtValue {
        public Set {
            elements = Collections.unmodifiableSortedSet(new TreeSet<>(elements));
        }
    }

    /// Named fields, each with a type of its own.
    record Map(SortedMap<String, CrdtValue> fields) implements CrdtValue {
        public Map {
            fields = Collections.unmodifiableSortedMap(new TreeMap<>(fields));
        }
    }

    /// Values of different types that clients created concurrently in one place. Each can still be
    /// updated, and a deletion removes them all.
    record Mixed(List<CrdtValue> values) implements CrdtValue {
        public Mixed {
            values = List.copyOf(values);
        }
    }
}
