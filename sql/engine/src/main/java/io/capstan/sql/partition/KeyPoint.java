package io.capstan.sql.partition;

import io.capstan.core.Bytes;
import io.capstan.sql.schema.PartitionBound;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// A place in the order of a range key: at the given values, or before or after all keys that begin
/// with them.
///
/// @param side negative for before, positive for after, and 0 for at a whole key
record KeyPoint(List<Object> values, int side) {
    static KeyPoint of(PartitionBound.Edge edge, List<SqlType> types) {
        List<Object> values = new ArrayList<>();
        for (Bytes value : edge.values())
            values.add(
                    Objects.requireNonNull(PartitionMap.decode(value, types.get(values.size()))));
        return new KeyPoint(values, values.size() == types.size() ? 0 : edge.high() ? 1 : -1);
    }

    int compareTo(KeyPoint other, List<SqlType> types) {
        int common = Math.min(values.size(), other.values.size());
        for (int i = 0; i < common; i++) {
            int order = Values.compare(types.get(i), values.get(i), other.values.get(i));
            if (order != 0) return order;
        }
        if (values.size() == other.values.size()) return Integer.compare(side, other.side);
        return values.size() < other.values.size() ? side : -other.side;
    }
}
