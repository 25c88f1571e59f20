package io.capstan.sql.function.json;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.Domains;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.json.JsonText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Builds rows from JSON objects: each member goes to the field of its name. Nested objects and
/// arrays become nested rows and arrays. A document is what it is to [JsonAccess].
public final class JsonRecords {
    private final FunctionContext context;
    private final String function;

    private JsonRecords(Arguments a) {
        this.context = a.context();
        this.function = a.call().name();
    }

    public static void register(FunctionRegistry registry) {
        FunctionRegistry lenient = registry.stable().acceptingNulls();
        FunctionRegistry both = registry.stable().forTypes("json", "jsonb");
        for (String arguments :
                List.of(
                        "json_%s(anyelement, json, bool?) anyelement",
                        "jsonb_%s(anyelement, jsonb) anyelement")) {
            lenient.scalar(
                    arguments.replace("%s", "populate_record"),
                    a -> new JsonRecords(a).one(rowType(a), a.nullable(0), a.nullable(1)));
            lenient.setReturning(
                    arguments.replace("%s", "populate_recordset"),
                    a -> new JsonRecords(a).all(rowType(a), a.nullable(0), a.nullable(1)));
        }
        both.scalar(
                "T_to_record(T) record",
                a -> new JsonRecords(a).one(rowType(a), null, a.nullable(0)));
        both.setReturning(
                "T_to_recordset(T) record",
                a -> new JsonRecords(a).all(rowType(a), null, a.nullable(0)));
    }

    private static SqlType rowType(Arguments a) {
        SqlType type = a.call().resultType();
        if (!type.is(SqlType.RECORD))
            throw SqlErrors.of(
                    SqlState.DATATYPE_MISMATCH,
                    "first argument of %s must be a row type",
                    a.call().name());
        if (!type.equals(SqlType.RECORD)) return type;
        throw SqlErrors.of(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "could not determine row type for result of %s",
                        a.call().name())
                .withHint(
                        "Provide a non-null record argument, or call the function in the FROM clause using a column definition list.");
    }

    private @Nullable Object one(SqlType type, @Nullable Object base, @Nullable Object document) {
        return document == null ? base : Domains.check(type, row(type, base, document), context);
    }

    private Iterator<?> all(SqlType type, @Nullable Object base, @Nullable Object document) {
        if (document == null) return Collections.emptyIterator();
        if (!JsonAccess.isArray(document))
            throw invalid(
                    "cannot call "
                            + function
                            + " on "
                            + (document instanceof Json ? "a non-array" : kindOf(document)));
        return JsonAccess.items(document).stream()
                .map(item -> {
                    if (!JsonAccess.isObject(item))
                        throw invalid("argument of " + function + " must be an array of objects");
                    return Domains.check(type, row(type, base, item), context);
                })
                .iterator();
    }

    /// Fields that the object does not have keep their value in `base`.
    private RecordValue row(SqlType type, @Nullable Object base, Object document) {
        if (!JsonAccess.isObject(document))
            throw invalid("cannot call populate_composite on " + kindOf(document));
        context.checkInterrupt();
        Map<String, Object> members = new LinkedHashMap<>();
        JsonAccess.members(document)
                .forEach(member -> members.put(member.getKey(), member.getValue()));
        List<@Nullable Object> values = new ArrayList<>();
        for (SqlType.Field field : type.fields()) {
            Object old = base instanceof RecordValue row ? row.values().get(values.size()) : null;
            Object member = members.get(field.name());
            values.add(
                    member == null && base != null
                            ? old
                            : value(field.type(), old, member, field.name()));
        }
        return new RecordValue(type.fields(), values);
    }

    private @Nullable Object value(
            SqlType type, @Nullable Object old, @Nullable Object document, String key) {
        String text = JsonAccess.asText(document);
        if (document == null || text == null)
            return Domains.<@Nullable Object>check(type, null, context);
        if (type.is(SqlType.JSON) || type.is(SqlType.JSONB))
            return TextFormat.parse(
                    type,
                    document instanceof Json json ? JsonText.format(json) : (String) document,
                    context);
        boolean isString = JsonAccess.tree(document) instanceof Json.Text;
        if (type.is(SqlType.RECORD) && !isString)
            return Domains.check(type, row(type, old, document), context);
        if (!type.hasElements() || isString) return TextFormat.parse(type, text, context);
        ArrayValue array = array(type.element(), document, depthOf(document), key);
        return type.isDomain() ? Domains.check(type, array, context) : array;
    }

    private ArrayValue array(SqlType element, Object document, int depth, String key) {
        if (!JsonAccess.isArray(document))
            throw new SqlException(SqlState.INVALID_TEXT_REPRESENTATION, "expected JSON array")
                    .withHint("See the value of key \"" + key + "\".");
        List<@Nullable Object> items = new ArrayList<>();
        for (Object item : JsonAccess.items(document))
            items.add(
                    depth > 1
                            ? array(element, item, depth - 1, key)
                            : value(element, null, item, key));
        if (depth <= 1) return ArrayValue.of(items);
        if (items.stream()
                        .map(item -> ((ArrayValue) Objects.requireNonNull(item)).dimensions())
                        .distinct()
                        .count()
                > 1)
            throw new SqlException(SqlState.INVALID_TEXT_REPRESENTATION, "malformed JSON array")
                    .withDetail(
                            "Multidimensional arrays must have sub-arrays with matching dimensions.");
        return ArrayValue.stack(items);
    }

    /// The first items decide how many dimensions an array has.
    private static int depthOf(Object document) {
        return JsonAccess.isArray(document)
                ? 1
                        + JsonAccess.items(document).stream()
                                .findFirst()
                                .map(JsonRecords::depthOf)
                                .orElse(0)
                : 0;
    }

    private static String kindOf(Object document) {
        return JsonAccess.isArray(document)
                ? "an array"
                : JsonAccess.isObject(document) ? "an object" : "a scalar";
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }
}
