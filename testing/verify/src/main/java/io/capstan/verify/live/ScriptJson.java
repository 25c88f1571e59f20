package io.capstan.verify.live;

import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.SerializableString;
import tools.jackson.core.io.CharacterEscapes;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/// Writes the data of a report's page as JSON that is safe within a script element: it is ASCII,
/// and cannot end the element.
public final class ScriptJson {
    private static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .characterEscapes(new Escapes())
                    .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
                    .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
                    .build();

    private ScriptJson() {}

    /// `data`: a string, a whole number, or an `Optional`, a list or a map of these.
    public static String of(Object data) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            write(data, out);
        }
        return text.toString();
    }

    private static void write(@Nullable Object data, JsonGenerator out) {
        switch (data) {
            case null -> out.writeNull();
            case Number number -> out.writeNumber(number.longValue());
            case Optional<?> optional -> write(optional.orElse(null), out);
            case List<?> items -> {
                out.writeStartArray();
                for (Object item : items) write(item, out);
                out.writeEndArray();
            }
            case Map<?, ?> fields -> {
                out.writeStartObject();
                fields.forEach((name, value) -> write(value, out.writeName(name.toString())));
                out.writeEndObject();
            }
            default -> out.writeString(data.toString());
        }
    }

    private static final class Escapes extends CharacterEscapes {
        private static final long serialVersionUID = 1L;

        private final int[] codes = standardAsciiEscapesForJSON();

        Escapes() {
            "<&\"\\\b\t\n\f\r\177".chars().forEach(c -> codes[c] = ESCAPE_STANDARD);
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
