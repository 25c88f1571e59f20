package io.capstan.json;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Reads the pages of nodes, which may run other releases: a missing field is empty or 0.
public final class JsonFields {
    private JsonFields() {}

    /// The fields of an object: whole numbers as `Long`, other plain values as text. Throws
    /// [MalformedJson].
    public static Map<String, Object> fields(String json) {
        return members(JsonText.parse(json));
    }

    private static Map<String, Object> members(Json value) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (value instanceof Json.Obj object)
            object.members().forEach((name, member) -> fields.put(name, plain(member)));
        return fields;
    }

    private static Object plain(Json value) {
        return switch (value) {
            case Json.Obj _ -> members(value);
            case Json.Arr array -> array.elements().stream().map(JsonFields::plain).toList();
            case Json.Str string -> string.value();
            case Json.Num number -> wholeOrText(number.text());
            case Json.Bool bool -> String.valueOf(bool.value());
            case Json.Null _ -> "null";
        };
    }

    private static Object wholeOrText(String number) {
        try {
            return Long.parseLong(number);
        } catch (NumberFormatException _) {
            return number;
        }
    }

    public static String text(Map<String, Object> fields, String name) {
        return String.valueOf(fields.getOrDefault(name, ""));
    }

    public static List<String> texts(Map<String, Object> fields, String name) {
        return fields.get(name) instanceof List<?> items
                ? items.stream().map(String::valueOf).toList()
                : List.of();
    }

    public static long number(Map<String, Object> fields, String name) {
        return fields.get(name) instanceof Long number ? number : 0;
    }

    public static List<Map<String, Object>> objects(Map<String, Object> fields, String name) {
        List<Map<String, Object>> objects = new ArrayList<>();
        if (fields.get(name) instanceof List<?> items)
            for (Object item : items) {
                Map<String, Object> each = new LinkedHashMap<>();
                if (item instanceof Map<?, ?> map)
                    map.forEach((key, value) -> each.put(String.valueOf(key), value));
                objects.add(each);
            }
        return objects;
    }
}
