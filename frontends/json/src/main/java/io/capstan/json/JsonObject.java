package io.capstan.json;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// One line of a command's JSON output: fields in the order in which they were put, without blanks.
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
        return putFields(out -> write(value, out.writeName(name)));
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
        return JsonOutput.text(out -> write(value, out));
    }

    private static void write(@Nullable Object value, JsonGenerator out) {
        switch (value) {
            case null -> out.writeNull();
            case Boolean flag -> out.writeBoolean(flag);
            case Number number -> out.writeNumber(number.toString());
            case Raw raw -> out.writeRawValue(raw.json());
            case Optional<?> optional -> write(optional.orElse(null), out);
            case Map<?, ?> values -> write(new JsonObject().putAll(values), out);
            case Collection<?> items -> {
                out.writeStartArray();
                for (Object item : items) write(item, out);
                out.writeEndArray();
            }
            case JsonObject object -> {
                out.writeStartObject();
                object.fields.forEach(field -> field.accept(out));
                out.writeEndObject();
            }
            default -> out.writeString(value.toString());
        }
    }
}
