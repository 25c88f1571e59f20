package io.capstan.sql.function.aggregate;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.AggregateState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionBody;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.function.json.JsonConstruction;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.ByteaText;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.ValueLimits;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The aggregates that gather their rows into a text, an array or a JSON value.
final class CollectingAggregates {
    private CollectingAggregates() {}

    static void register(FunctionRegistry withNulls) {
        withNulls.aggregate(
                "array_agg(anynonarray) anyarray",
                () -> new Elements(row -> row.nullable(0), ArrayValue::of));
        withNulls.aggregate(
                "array_agg(anyarray) anyarray",
                () -> new Elements(CollectingAggregates::subArray, ArrayValue::stack));
        withNulls.aggregate(
                "string_agg(text, text) text",
                () ->
                        new Joining(
                                row -> (String) row.nullable(0),
                                row -> row.textOr(1, ""),
                                (text, _) -> text));
        withNulls.aggregate(
                "string_agg(bytea, bytea) bytea",
                () ->
                        new Joining(
                                row -> row.has(0) ? ByteaText.asCharacters(row.bytes(0)) : null,
                                row -> row.has(1) ? ByteaText.asCharacters(row.bytes(1)) : "",
                                (text, _) -> ByteaText.ofCharacters(text)));
        FunctionRegistry stable = withNulls.stable();
        stable.aggregate("json_agg(anyelement) json", () -> jsonArray((text, _) -> text));
        stable.aggregate("jsonb_agg(anyelement) jsonb", () -> jsonArray(JsonConstruction::parse));
        stable.aggregate("json_object_agg(any, any) json", () -> jsonObject((text, _) -> text));
        stable.aggregate(
                "jsonb_object_agg(any, any) jsonb", () -> jsonObject(JsonConstruction::parse));
    }

    private static Joining jsonArray(BiFunction<String, TypeContext, Object> finish) {
        return new Joining(
                row -> JsonConstruction.value(row, 0),
                row ->
                        row.nullable(0) instanceof RecordValue
                                        || row.nullable(0) instanceof ArrayValue
                                ? ", \n "
                                : ", ",
                (items, context) -> finish.apply("[" + items + "]", context));
    }

    private static Joining jsonObject(BiFunction<String, TypeContext, Object> finish) {
        return new Joining(
                row -> JsonConstruction.member(row, 0),
                _ -> ", ",
                (members, context) -> finish.apply("{ " + members + " }", context));
    }

    private static ArrayValue subArray(Arguments row) {
        if (row.isNull(0))
            throw new SqlException(
                    SqlState.NULL_VALUE_NOT_ALLOWED, "cannot accumulate null arrays");
        if (row.array(0).size() == 0)
            throw new SqlException(
                    SqlState.ARRAY_SUBSCRIPT_ERROR, "cannot accumulate empty arrays");
        return row.array(0);
    }

    /// Keeps one value for each row.
    private static final class Elements implements AggregateState {
        private final FunctionBody.Scalar element;
        private final Function<List<@Nullable Object>, ArrayValue> finish;
        private final List<@Nullable Object> elements = new ArrayList<>();
        private long bytes;

        Elements(FunctionBody.Scalar element, Function<List<@Nullable Object>, ArrayValue> finish) {
            this.element = element;
            this.finish = finish;
        }

        @Override
        public void add(Arguments row) {
            elements.add(element.apply(row));
            bytes += Values.sizeBytes(elements.getLast());
            ValueLimits.checkElements(elements.size());
            ValueLimits.checkHeap(bytes);
        }

        @Override
        public @Nullable Object result() {
            return elements.isEmpty() ? null : finish.apply(elements);
        }

        @Override
        public long sizeBytes() {
            return AggregateState.super.sizeBytes() + bytes;
        }
    }

    /// Appends the text of each row that has one, after that row's separator.
    private static final class Joining implements AggregateState {
        private final Function<Arguments, @Nullable String> piece;
        private final Function<Arguments, String> separator;
        private final BiFunction<String, TypeContext, Object> finish;
        private final StringBuilder text = new StringBuilder();

        /// Null until there is a row.
        private @Nullable TypeContext context;

        Joining(
                Function<Arguments, @Nullable String> piece,
                Function<Arguments, String> separator,
                BiFunction<String, TypeContext, Object> finish) {
            this.piece = piece;
            this.separator = separator;
            this.finish = finish;
        }

        @Override
        public void add(Arguments row) {
            String next = piece.apply(row);
            if (next == null) return;
            if (context != null) text.append(separator.apply(row));
            context = row.context();
            ValueLimits.checkLength(text.append(next).length());
        }

        @Override
        public @Nullable Object result() {
            return context == null ? null : finish.apply(text.toString(), context);
        }

        @Override
        public long sizeBytes() {
            return AggregateState.super.sizeBytes() + 2L * text.length();
        }
    }
}
