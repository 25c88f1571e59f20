package io.capstan.dynamo.partiql;

import io.capstan.dynamo.expression.ItemCondition;
import io.capstan.dynamo.expression.Path;
import io.capstan.dynamo.expression.Update;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.Value;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A statement with the values of its parameters filled in.
public sealed interface Statement {
    String table();

    /// `columns` is empty for `*`.
    record Select(
            String table,
            @Nullable String index,
            List<Path> columns,
            ItemCondition where,
            List<Order> order)
            implements Statement {
        /// A nested value appears under the last name of its path.
        public Item project(Item item) {
            if (columns.isEmpty()) return item;
            SortedMap<String, Value> shown = new TreeMap<>();
            for (Path column : columns) {
                StringBuilder name = new StringBuilder();
                for (Path.Step step : column.steps()) {
                    switch (step) {
                        case Path.Member member -> name.replace(0, name.length(), member.name());
                        case Path.Element element ->
                                name.append('[').append(element.index()).append(']');
                    }
                }
                Value value = column.evaluate(item);
                if (value != null) shown.put(name.toString(), value);
            }
            return new Item(shown);
        }
    }

    record Order(String attribute, boolean isDescending) {}

    record Insert(String table, Item item) implements Statement {}

    /// `returned` is a value of `ReturnValues`
    record Change(String table, Update update, ItemCondition where, String returned)
            implements Statement {}

    record Delete(String table, ItemCondition where, String returned) implements Statement {}

    /// A check in a transaction.
    record Exists(String table, ItemCondition where) implements Statement {}
}
