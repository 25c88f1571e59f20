package io.capstan.sql.function.json;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.memory.ValueEstimates;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.CompositeText;
import io.capstan.sql.type.Hstore;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.ValueLimits;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.json.JsonParser;
import io.capstan.sql.type.json.JsonText;
import io.capstan.sql.type.time.DateTimeText;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Turns SQL values into JSON text, with the spacing of PostgreSQL's `json` functions. The `jsonb`
/// functions parse that text.
public final class JsonConstruction {
    private JsonConstruction() {}

    public static void register(FunctionRegistry registry) {
        FunctionRegistry stable = registry.stable();
        both(stable, "to_T(anyelement) T", a -> value(a, 0));
        both(stable.acceptingNulls(), "T_build_array(any...?) T", JsonConstruction::buildArray);
        both(stable.acceptingNulls(), "T_build_object(any...?) T", JsonConstruction::buildObject);
        stable.scalar("row_to_json(record, bool?) json", JsonConstruction::inLines);
        stable.scalar("array_to_json(anyarray, bool?) json", JsonConstruction::inLines);
        both(registry, "T_object(text[]) T", JsonConstruction::ofPairs);
        both(registry, "T_object(text[], text[]) T", JsonConstruction::ofKeysAndValues);
        registry.scalar(
                "json_strip_nulls(json) json", a -> withoutNulls(a.text(0).strip(), a.context()));
    }

    public static String value(Arguments a, int index) {
        return toJson(a.type(index), a.nullable(index), a.context());
    }

    /// The member of an object whose key and value are two consecutive arguments.
    public static String member(Arguments a, int keyIndex) {
        if (a.isNull(keyIndex)) throw invalid("the key of a JSON object must not be null");
        SqlType type = a.type(keyIndex);
        if (type.hasElements()
                || type.is(SqlType.RECORD)
                || type.kind() == TypeKind.HSTORE
                || type.is(SqlType.JSON)
                || type.is(SqlType.JSONB))
            throw invalid("key value must be scalar, not array, composite, or json");
        String key = value(a, keyIndex);
        return (key.startsWith("\"") ? key : JsonText.quote(key)) + " : " + value(a, keyIndex + 1);
    }

    private static void both(
            FunctionRegistry registry, String signature, Function<Arguments, String> text) {
        registry.forTypes("json").scalar(signature, text::apply);
        registry.forTypes("jsonb").scalar(signature, a -> parse(text.apply(a), a.context()));
    }

    /// Fails if the node has no room for the value.
    public static Json parse(String text, TypeContext context) {
        context.reserveValue(ValueEstimates.ofParsed(text));
        return JsonParser.parse(text);
    }

    /// On request, each member or element of the outermost level gets a line.
    private static String inLines(Arguments a) {
        String json = value(a, 0);
        if (!a.has(1) || !a.bool(1)) return json;
        boolean isObject = json.startsWith("{");
        return JsonParser.children(json).stream()
                .map(child ->
                        (isObject ? JsonText.quote(child.getKey()) + ":" : "") + child.getValue())
                .collect(Collectors.joining(",\n ", isObject ? "{" : "[", isObject ? "}" : "]"));
    }

    private static String ofPairs(Arguments a) {
        ArrayValue pairs = a.array(0);
        requireShape(pairs.dimensions().size() <= 2, "wrong number of array subscripts");
        requireShape(
                pairs.dimensions().size() < 2 || pairs.dimensions().getLast().length() == 2,
                "array must have two columns");
        requireShape(pairs.size() % 2 == 0, "array must have even number of elements");
        return join(
                new StringJoiner(", ", "{", "}"),
                pairs.size() / 2,
                i -> textMember(pairs.elements().get(2 * i), pairs.elements().get(2 * i + 1)));
    }

    private static String ofKeysAndValues(Arguments a) {
        int dimensions = a.array(0).dimensions().size();
        requireShape(
                dimensions <= 1 && dimensions == a.array(1).dimensions().size(),
                "wrong number of array subscripts");
        requireShape(a.array(0).size() == a.array(1).size(), "mismatched array dimensions");
        return join(
                new StringJoiner(", ", "{", "}"),
                a.array(0).size(),
                i -> textMember(a.array(0).elements().get(i), a.array(1).elements().get(i)));
    }

    private static String textMember(@Nullable Object key, @Nullable Object value) {
        if (key == null)
            throw new SqlException(
                    SqlState.NULL_VALUE_NOT_ALLOWED, "null value not allowed for object key");
        return JsonText.quote((String) key)
                + " : "
                + (value == null ? "null" : JsonText.quote((String) value));
    }

    private static void requireShape(boolean holds, String message) {
        if (!holds) throw new SqlException(SqlState.ARRAY_SUBSCRIPT_ERROR, message);
    }

    private static String withoutNulls(String json, TypeContext context) {
        if (json.startsWith("\"")) return JsonText.format(JsonParser.parse(json));
        boolean isObject = json.startsWith("{");
        if (!isObject && !json.startsWith("[")) return json;
        context.checkInterrupt();
        var out = new StringJoiner(",", isObject ? "{" : "[", isObject ? "}" : "]");
        for (Map.Entry<String, String> child : JsonParser.children(json)) {
            if (!isObject) out.add(withoutNulls(child.getValue(), context));
            else if (!child.getValue().equals("null"))
                out.add(
                        JsonText.quote(child.getKey())
                                + ":"
                                + withoutNulls(child.getValue(), context));
        }
        return out.toString();
    }

    private static String buildArray(Arguments a) {
        return join(new StringJoiner(", ", "[", "]"), a.count(), i -> value(a, i));
    }

    private static String buildObject(Arguments a) {
        if (a.count() % 2 != 0) throw invalid("argument list must have even number of elements");
        return join(new StringJoiner(", ", "{", "}"), a.count() / 2, i -> member(a, 2 * i));
    }

    /// As `to_json` writes it.
    public static String toJson(SqlType type, @Nullable Object value, TypeContext context) {
        if (value == null) return "null";
        if (value instanceof ArrayValue array)
            return CompositeText.nest(
                    array, '[', ']', element -> toJson(type.element(), element, context));
        return switch (type.kind()) {
            case BOOL, INT2, INT4, INT8, JSON -> value.toString();
            case JSONB -> JsonText.format((Json) value);
            case NUMERIC, FLOAT4, FLOAT8 ->
                    quoteUnlessFinite(TextFormat.format(type, value, context));
            case DATE -> JsonText.quote(DateTimeText.date((Long) value));
            case TIMESTAMP -> JsonText.quote(DateTimeText.isoTimestamp((Long) value, null));
            case TIMESTAMPTZ ->
                    JsonText.quote(DateTimeText.isoTimestamp((Long) value, context.timeZone()));
            case HSTORE -> ((Hstore) value).toJson(JsonText::quote);
            case RECORD -> object((RecordValue) value, context);
            default -> JsonText.quote(TextFormat.format(type, value, context));
        };
    }

    private static String object(RecordValue row, TypeContext context) {
        return join(
                new StringJoiner(",", "{", "}"),
                row.fields().size(),
                i -> {
                    SqlType.Field field = row.fields().get(i);
                    return JsonText.quote(field.name())
                            + ":"
                            + toJson(field.type(), row.values().get(i), context);
                });
    }

    private static String quoteUnlessFinite(String number) {
        return Character.isDigit(number.charAt(number.length() - 1))
                ? number
                : JsonText.quote(number);
    }

    private static String join(StringJoiner out, int count, IntFunction<String> part) {
        for (int i = 0; i < count; i++) ValueLimits.checkLength(out.add(part.apply(i)).length());
        return out.toString();
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }
}
