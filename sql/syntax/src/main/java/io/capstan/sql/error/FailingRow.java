package io.capstan.sql.error;

import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The row that an error shows, kept apart so that some of its values can be hidden.
public record FailingRow(int relationOid, List<Value> values, boolean isWhole) {
    /// The text of one column.
    public record Value(int column, String name, String text) {}

    public FailingRow only(IntPredicate showsColumn) {
        List<Value> shown =
                values.stream().filter(value -> showsColumn.test(value.column())).toList();
        return new FailingRow(relationOid, shown, isWhole && shown.size() == values.size());
    }

    @Nullable String detail() {
        if (!isWhole && values.isEmpty()) return null;
        return "Failing row contains "
                + (isWhole ? "" : list(Value::name) + " = ")
                + list(Value::text)
                + ".";
    }

    private String list(Function<Value, String> part) {
        return values.stream().map(part).collect(Collectors.joining(", ", "(", ")"));
    }
}
