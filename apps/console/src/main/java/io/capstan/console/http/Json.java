package io.capstan.console.http;

import io.capstan.json.JsonOutput;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// Converts records to JSON objects with the same fields, and back. Enums are words in lower case,
/// and an empty `Optional` is `null`.
public final class Json {
    private static final JsonFactory FACTORY = new JsonFactory();

    private static final ClassValue<List<RecordComponent>> COMPONENTS =
            new ClassValue<>() {
                @Override
                protected List<RecordComponent> computeValue(Class<?> type) {
                    List<RecordComponent> components = List.of(type.getRecordComponents());
                    components.forEach(component -> component.getAccessor().setAccessible(true));
                    return components;
                }
            };

    private Json() {}

    /// The value as one line.
    public static String print(Object value) {
        return JsonOutput.STANDARD.print(value, Json::plain);
    }

    private static Object plain(Object value) {
        if (value instanceof Enum<?>) return word(value);
        Map<String, Object> fields = new LinkedHashMap<>();
        try {
            for (RecordComponent field : COMPONENTS.get(value.getClass()))
                fields.put(field.getName(), field.getAccessor().invoke(value));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot read a record", e);
        }
        return fields;
    }

    /// Reads a record of strings, longs, booleans, enums, lists, optionals and such records.
    /// Ignores unknown fields. Throws a [RequestRefusedException] that names a missing or invalid
    /// one.
    public static <R extends Record> R parse(String text, Class<R> type) {
        try (JsonParser in = FACTORY.createParser(ObjectReadContext.empty(), text)) {
            in.nextToken();
            return type.cast(read(in, type, "the body"));
        } catch (JacksonException e) {
            throw RequestRefusedException.invalid(
                    "the body is not valid JSON: " + e.getOriginalMessage());
        }
    }

    private static Object read(JsonParser in, Type type, String name) {
        JsonToken token = in.currentToken();
        if (type instanceof ParameterizedType generic) {
            Type item = generic.getActualTypeArguments()[0];
            if (generic.getRawType().equals(Optional.class))
                return token == JsonToken.VALUE_NULL
                        ? Optional.empty()
                        : Optional.of(read(in, item, name));
            expect(token == JsonToken.START_ARRAY, name, "a list");
            List<Object> items = new ArrayList<>();
            while (in.nextToken() != JsonToken.END_ARRAY) items.add(read(in, item, name));
            return items;
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isRecord()) {
            expect(token == JsonToken.START_OBJECT, name, "a JSON object");
            return readRecord(in, plain);
        }
        if (plain == boolean.class) return in.getBooleanValue();
        if (plain == long.class || plain == Long.class) {
            expect(token == JsonToken.VALUE_NUMBER_INT, name, "a whole number");
            return in.getLongValue();
        }
        expect(token == JsonToken.VALUE_STRING, name, "a string");
        return plain.isEnum()
                ? constant(plain.getEnumConstants(), in.getString(), name)
                : in.getString();
    }

    private static Object constant(Object[] constants, String word, String name) {
        List<String> words = Arrays.stream(constants).map(Json::word).toList();
        expect(words.contains(word), name, "one of " + String.join(", ", words));
        return constants[words.indexOf(word)];
    }

    private static Object readRecord(JsonParser in, Class<?> type) {
        List<RecordComponent> fields = COMPONENTS.get(type);
        List<String> names = fields.stream().map(RecordComponent::getName).toList();
        Class<?>[] types = fields.stream().map(RecordComponent::getType).toArray(Class<?>[]::new);
        Object[] values = new Object[types.length];
        while (in.nextToken() == JsonToken.PROPERTY_NAME) {
            int index = names.indexOf(in.currentName());
            in.nextToken();
            if (index < 0) in.skipChildren();
            else values[index] = read(in, fields.get(index).getGenericType(), names.get(index));
        }
        for (int i = 0; i < values.length; i++) {
            if (values[i] != null) continue;
            expect(types[i] == Optional.class, names.get(i), "given");
            values[i] = Optional.empty();
        }
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(types);
            constructor.setAccessible(true);
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof RequestRefusedException invalid) throw invalid;
            throw new LinkageError("cannot create " + type, e);
        }
    }

    private static void expect(boolean holds, String name, String what) {
        if (!holds) throw RequestRefusedException.invalid(name + " must be " + what);
    }

    private static String word(Object constant) {
        return constant.toString().toLowerCase(Locale.ROOT);
    }
}
