package io.capstan.sql.function.json;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.memory.ValueEstimates;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.CompositeText;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.ValueLimits;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.json.JsonParser;
import io.capstan.sql.type.json.JsonText;
import io.capstan.sql.type.time.DateTimeText;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.IntFunction;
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
        stable.scalar("row_to_json(record) json", a -> value(a, 0));
        stable.scalar("array_to_json(anyarray) json", a -> value(a, 0));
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
