package io.capstan.sql.type;

import io.capstan.core.Invariant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A row as one value. It carries its own field types, because the type `record` need not know
/// them.
public record RecordValue(List<SqlType.Field> fields, List<@Nullable Object> values) {
    // Not the compact form, whose class file lacks the annotation.
    public RecordValue(List<SqlType.Field> fields, List<@Nullable Object> values) {
        this.fields = fields;
        this.values = values;
        Invariant.check(fields.size() == values.size(), "a record needs one value for each field");
        ValueLimits.checkRecordHeap(Values.sizeOfAll(values, 1));
    }
}
