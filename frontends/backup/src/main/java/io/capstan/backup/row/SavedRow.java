package io.capstan.backup.row;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import java.util.Comparator;
import java.util.List;

/// A key with all its values. No value stands for a deletion, several for siblings.
public record SavedRow(Bytes routingKey, List<Value> values) {
    private static final Comparator<Value> ORDER =
            Comparator.comparing(Value::bytes).thenComparing(Value::expiry);

    /// A value; its `expiry` is zero if it has none.
    public record Value(Bytes bytes, HybridTime expiry) {}

    public SavedRow {
        values = values.size() < 2 ? List.copyOf(values) : values.stream().sorted(ORDER).toList();
    }

    public boolean isDeleted() {
        return values.isEmpty();
    }

    SavedRow deleted() {
        return new SavedRow(routingKey, List.of());
    }
}
