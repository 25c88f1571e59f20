package io.capstan.sql.function.json;

import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.json.JsonArray;
import io.capstan.sql.type.json.JsonObject;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Tests whether a `jsonb` document contains another one, or certain keys.
public final class JsonContainment {
    private JsonContainment() {}

    public static void register(FunctionRegistry registry) {
        registry.scalar(
                "@>(jsonb, jsonb) bool",
                a -> documentContains(a.jsonb(0), a.jsonb(1), a.context()));
        registry.scalar(
                "<@(jsonb, jsonb) bool",
                a -> documentContains(a.jsonb(1), a.jsonb(0), a.context()));
        registry.scalar("?(jsonb, text) bool", a -> keys(a.jsonb(0)).contains(a.text(1)));
        registry.scalar(
                "?|(jsonb, text[]) bool",
                a -> !Collections.disjoint(keys(a.jsonb(0)), texts(a.array(1))));
        registry.scalar(
                "?&(jsonb, text[]) bool", a -> keys(a.jsonb(0)).containsAll(texts(a.array(1))));
        // JDBC applications use these names, because the driver takes ? for a parameter.
        registry.alias("jsonb_contains", "@>");
        registry.alias("jsonb_exists", "?");
        registry.alias("jsonb_exists_any", "?|");
        registry.alias("jsonb_exists_all", "?&");
    }

    static Set<String> texts(ArrayValue array) {
        var texts = new LinkedHashSet<String>();
        for (Object element : array.elements()) {
            if (element instanceof String text) texts.add(text);
        }
        return texts;
    }

    static List<Json> itemsOrSelf(Json json) {
        return json instanceof JsonArray array ? array.items() : List.of(json);
    }

    private static Set<String> keys(Json json) {
        if (json instanceof JsonObject object) return object.members().keySet();
        var keys = new LinkedHashSet<String>();
        for (Json item : itemsOrSelf(json)) {
            if (item instanceof Json.Text(String text)) keys.add(text);
        }
        return keys;
    }

    /// Only at the top does an array contain its scalars themselves.
    private static boolean documentContains(Json whole, Json part, TypeContext context) {
        return anyContains(part.isScalar() ? itemsOrSelf(whole) : List.of(whole), part, context);
    }

    private static boolean anyContains(List<Json> candidates, Json part, TypeContext context) {
        context.checkInterrupt();
        for (Json candidate : candidates) {
            if (contains(candidate, part, context)) return true;
        }
        return false;
    }

    private static boolean contains(@Nullable Json whole, Json part, TypeContext context) {
        if (whole instanceof JsonObject object && part instanceof JsonObject wanted) {
            for (var member : wanted.members().entrySet()) {
                if (!contains(object.members().get(member.getKey()), member.getValue(), context))
                    return false;
            }
            return true;
        }
        if (whole instanceof JsonArray array && part instanceof JsonArray wanted) {
            for (Json item : wanted.items()) {
                if (!anyContains(array.items(), item, context)) return false;
            }
            return true;
        }
        if (whole instanceof Json.Numeric(BigDecimal a)
                && part instanceof Json.Numeric(BigDecimal b)) return a.compareTo(b) == 0;
        return part.equals(whole);
    }
}
