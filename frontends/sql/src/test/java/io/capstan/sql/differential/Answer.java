package io.capstan.sql.differential;

import java.util.Comparator;
import java.util.List;

/// What a database answered to one statement.
sealed interface Answer {
    String NULL = "<null>";

    /// A column of a result.
    record Column(String name, int typeOid, int typmod) {
        @Override
        public String toString() {
            return name + ":" + typeOid + (typmod < 0 ? "" : "/" + typmod);
        }
    }

    /// The command tag, and the rows as text.
    record Success(String tag, List<Column> columns, List<List<String>> rows) implements Answer {}

    /// An error. Its message is shown, but not compared.
    record Failure(String state, int position, String message) implements Answer {}

    /// The same answer with its rows in a fixed order.
    default Answer sorted() {
        if (!(this instanceof Success success)) return this;
        return new Success(
                success.tag,
                success.columns,
                success.rows.stream().sorted(Comparator.comparing(List::toString)).toList());
    }

    default boolean agreesWith(Answer other) {
        if (this instanceof Failure a && other instanceof Failure b)
            return a.state.equals(b.state) && a.position == b.position;
        return equals(other);
    }
}
