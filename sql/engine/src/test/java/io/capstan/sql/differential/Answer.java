package io.capstan.sql.differential;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.session.TestDatabase;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/// What a database answered to one statement.
sealed interface Answer {
    String NULL = "<null>";

    /// A column of a result.
    record Column(String name, int typeOid, int typmod) {
        /// Each database chooses the oids of the user's types itself, so all of them count as one.
        public Column {
            if (Integer.toUnsignedLong(typeOid) > SqlCatalog.FIRST_USER_OID)
                typeOid = SqlCatalog.FIRST_USER_OID;
        }

        @Override
        public String toString() {
            return name + ":" + typeOid + (typmod < 0 ? "" : "/" + typmod);
        }
    }

    /// The command tag, and the rows as text.
    record Success(String tag, List<Column> columns, List<List<String>> rows) implements Answer {}

    /// An error. Its message is shown, but not compared.
    record Failure(String state, int position, String message) implements Answer {}

    static Answer of(TestDatabase capstan, String sql) {
        try {
            var result = capstan.execute(sql);
            var columns =
                    result.columns().stream()
                            .map(column ->
                                    new Column(
                                            column.name(),
                                            column.type().oid(),
                                            column.type().typmod()));
            var rows =
                    result.rows().stream()
                            .map(row ->
                                    row.stream()
                                            .map(value -> Objects.toString(value, NULL))
                                            .toList());
            return new Success(result.tag(), columns.toList(), rows.toList());
        } catch (SqlException error) {
            return new Failure(error.code(), error.position(), error.getMessage());
        } catch (RuntimeException bug) {
            return new Failure(
                    "bug", 0, bug + " at " + Arrays.stream(bug.getStackTrace()).limit(4).toList());
        }
    }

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
