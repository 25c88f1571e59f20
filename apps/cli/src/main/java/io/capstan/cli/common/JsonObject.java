package io.capstan.cli.common;

import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.SerializableString;
import tools.jackson.core.io.CharacterEscapes;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/// One line of a command's JSON output: fields in the order in which they were put, without blanks.
///
/// It uses Jackson's generator and not its mapper, whose start would delay every short command.
public final class JsonObject {
    private static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .characterEscapes(new Escapes())
                    .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
                    .build();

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
        StringWriter text = new StringWriter();
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            write(value, out);
        }
        return text.toString();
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

    /// Only the line feed and the tab have short escapes.
    private static final class Escapes extends CharacterEscapes {
        private static final long serialVersionUID = 1L;

        private final int[] codes = standardAsciiEscapesForJSON();

        Escapes() {
            codes['\b'] = ESCAPE_STANDARD;
            codes['\f'] = ESCAPE_STANDARD;
            codes['\r'] = ESCAPE_STANDARD;
        }

        @Override
        public int[] getEscapeCodesForAscii() {
            return codes;
        }

        @Override
        public @Nullable SerializableString getEscapeSequence(int character) {
            return null;
        }
    }
}
