package io.capstan.sql.expression;

import static java.util.stream.Collectors.joining;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The expressions that build arrays and rows, or take them apart.
public sealed interface Composite extends Expression {
    private static String subscripted(Expression array) {
        return array instanceof SlotValue ? array.sql() : "(" + array.sql() + ")";
    }

    /// `ARRAY[...]`. Operands that are arrays add a dimension.
    record NewArray(List<Expression> operands, SqlType type) implements Composite {
        @Override
        public Object evaluate(Execution execution) {
            boolean nested = !operands.isEmpty() && operands.getFirst().type().isArray();
            return of(Arrays.asList(Expressions.evaluate(operands, execution)), nested);
        }

        public static ArrayValue of(List<@Nullable Object> elements, boolean nested) {
            if (!nested) {
                return ArrayValue.of(elements);
            }
            List<ArrayValue> arrays = new ArrayList<>();
            for (Object element : elements) {
                arrays.add(element instanceof ArrayValue array ? array : ArrayValue.EMPTY);
            }
            return ArrayValue.stack(arrays);
        }

        @Override
        public String sql() {
            return operands.isEmpty()
                    ? "ARRAY[]::" + type.format()
                    : "ARRAY[" + Expressions.sql(operands, ", ") + "]";
        }
    }

    /// `ROW(...)`, or the whole row of a table.
    ///
    /// @param storedText such as `t.*`, for a whole row in a definition. Unlike a list of today's
    ///   columns, it also means those that are added later.
    record NewRow(
            List<Expression> operands,
            SqlType type,
            boolean isWholeRow,
            @Nullable String storedText)
            implements Composite {
        /// Rows of rows can double in size with each subquery. More fields fail with 54011.
        private static final int MAX_NESTED_FIELDS = 4096;

        public NewRow {
            if (countFields(type) > MAX_NESTED_FIELDS) {
                throw new SqlException(
                        SqlState.TOO_MANY_COLUMNS,
                        "a row can have at most " + MAX_NESTED_FIELDS + " nested fields");
            }
        }

        public NewRow(List<Expression> operands, SqlType type) {
            this(operands, type, false, null);
        }

        /// The same row with converted fields.
        public NewRow as(List<Expression> fields, SqlType other, boolean isImplicit) {
            String text =
                    storedText == null || isImplicit
                            ? storedText
                            : "(" + storedText + ")::" + other.format();
            return new NewRow(
                    fields, other, isWholeRow && (isImplicit || other.relationOid() != 0), text);
        }

        public static boolean hasStoredText(Expression node) {
            return node instanceof NewRow row && row.storedText != null;
        }

        private static int countFields(SqlType type) {
            int count = 0;
            for (SqlType.Field field : type.fields()) {
                count += 1 + countFields(field.type());
            }
            return count;
        }

        @Override
        public Object evaluate(Execution execution) {
            return new RecordValue(
                    type.fields(), Arrays.asList(Expressions.evaluate(operands, execution)));
        }

        @Override
        public String sql() {
            if (storedText != null) return storedText;
            boolean needsType =
                    type.definition() != null
                            && !(isWholeRow
                                    && operands.stream().allMatch(SlotValue.class::isInstance));
            return operands.stream().map(NewRow::asField).collect(joining(", ", "ROW(", ")"))
                    + (needsType ? "::" + type.format() : "");
        }

        /// `ROW(t.*)` would have a field for each column.
        private static String asField(Expression operand) {
            return hasStoredText(operand) ? "COALESCE(" + operand.sql() + ")" : operand.sql();
        }
    }

    /// `(row).field`.
    record Field(Expression row, int index) implements Composite {
        public String name() {
            return row.type().fields().get(index).name();
        }

        @Override
        public SqlType type() {
            return row.type().fields().get(index).type();
        }

        @Override
        public @Nullable Object evaluate(Execution execution) {
            return row.evaluate(execution) instanceof RecordValue value
                    ? value.values().get(index)
                    : null;
        }

        @Override
        public List<Expression> operands() {
            return List.of(row);
        }

        @Override
        public Object attributes() {
            return index;
        }

        @Override
        public String sql() {
            return "(" + row.sql() + ")." + Identifiers.quote(name());
        }
    }

    /// `array[i][j]`.
    record Element(Expression array, List<Expression> subscripts) implements Composite {
        @Override
        public SqlType type() {
            return array.type().element();
        }

        @Override
        public @Nullable Object evaluate(Execution execution) {
            long[] at = new long[subscripts.size()];
            for (int i = 0; i < at.length; i++) {
                if (!(subscripts.get(i).evaluate(execution) instanceof Long subscript)) {
                    return null;
                }
                at[i] = subscript;
            }
            return array.evaluate(execution) instanceof ArrayValue value ? value.get(at) : null;
        }

        @Override
        public List<Expression> operands() {
            return Stream.concat(Stream.of(array), subscripts.stream()).toList();
        }

        @Override
        public String sql() {
            return subscripted(array) + "[" + Expressions.sql(subscripts, "][") + "]";
        }
    }

    /// `array[lower:upper]`, with one pair of bounds for each dimension.
    record Slice(Expression array, List<Expression> lower, List<Expression> upper)
            implements Composite {
        @Override
        public SqlType type() {
            return array.type().element().array();
        }

        @Override
        public @Nullable Object evaluate(Execution execution) {
            @Nullable Long[] from = new @Nullable Long[lower.size()];
            @Nullable Long[] to = new @Nullable Long[upper.size()];
            for (int i = 0; i < from.length; i++) {
                from[i] = (Long) lower.get(i).evaluate(execution);
                to[i] = (Long) upper.get(i).evaluate(execution);
                if (from[i] == null || to[i] == null) {
                    return null;
                }
            }
            return array.evaluate(execution) instanceof ArrayValue value
                    ? value.slice(from, to)
                    : null;
        }

        @Override
        public List<Expression> operands() {
            return Stream.of(List.of(array), lower, upper).flatMap(List::stream).toList();
        }

        @Override
        public String sql() {
            return subscripted(array)
                    + IntStream.range(0, lower.size())
                            .mapToObj(
                                    i -> "[" + lower.get(i).sql() + ":" + upper.get(i).sql() + "]")
                            .collect(joining());
        }
    }
}
