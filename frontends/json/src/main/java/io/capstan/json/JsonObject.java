package io.capstan.json;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// An object to print, made of plain Java values: fields in the order in which they were put.
///
/// It uses Jackson's generator and not its mapper, whose start would delay every short command.
public final class JsonObject {
    /// A value that is JSON already, and is printed as it is.
    public record Raw(String json) {}

    private final List<Consumer<JsonGenerator>> fields = new ArrayList<>();

    /// A number with exactly so many digits after the point.
    public static Raw decimal(double number, int digits) {
        return new Raw(String.format(Locale.ROOT, "%." + digits + "f", number));
    }

    /// `value`: null, a Boolean, a number, a [Raw], another object, or an `Optional`, a collection
    /// or a map of these. Anything else is printed as the string that `toString` returns.
    public JsonObject put(String name, @Nullable Object value) {
        return putFields(out -> write(value, Object::toString, out.writeName(name)));
    }

    /// Adds an array with one value for each item.
    public <T> JsonObject putEach(String name, Collection<T> items, Function<T, ?> value) {
        return put(name, items.stream().map(value).toList());
    }

    public JsonObject putAll(Map<?, ?> values) {
        values.forEach((name, value) -> put(name.toString(), value));
        return this;
    }

    /// Adds the fields that `writer` writes.
    public JsonObject putFields(Consumer<JsonGenerator> writer) {
        fields.add(writer);
        return this;
    }

    @Override
    public String toString() {
        return print(this);
    }

    /// The JSON of any value that [#put] takes.
    public static String print(@Nullable Object value) {
        return JsonOutput.ROWS.print(value);
    }

    static void write(@Nullable Object value, UnaryOperator<Object> convert, JsonGenerator out) {
        switch (value) {
            case null -> out.writeNull();
            case String text -> out.writeString(text);
            case Boolean flag -> out.writeBoolean(flag);
            case Number number -> out.writeNumber(number.toString());
            case Raw raw -> out.writeRawValue(raw.json());
            case Optional<?> optional -> write(optional.orElse(null), convert, out);
            case Map<?, ?> values -> {
                out.writeStartObject();
                values.forEach(
                        (name, item) -> write(item, convert, out.writeName(String.valueOf(name))));
                out.writeEndObject();
            }
            case Collection<?> items -> {
                out.writeStartArray();
                for (Object item : items) write(item, convert, out);
                out.writeEndArray();
            }
            case JsonObject object -> {
                out.writeStartObject();
                object.fields.forEach(field -> field.accept(out));
                out.writeEndObject();
            }
            default -> write(convert.apply(value), convert, out);
        }
    }
}
