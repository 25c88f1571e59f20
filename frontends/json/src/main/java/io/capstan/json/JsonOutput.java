package io.capstan.json;

import java.io.OutputStream;
import java.io.StringWriter;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.SerializableString;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.io.CharacterEscapes;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;
import tools.jackson.core.json.JsonWriteFeature;

/// Writes JSON on one line. The styles differ only in how they escape characters.
public enum JsonOutput {
    STANDARD(JsonFactory.builder()),

    /// For rows and the output of commands. An import stores objects in this style, so the same
    /// file must always give the same bytes.
    ROWS(escapingByNumber("\b\f\r")),

    /// For a node's status: no control character has a short escape.
    STATUS(escapingByNumber("\b\t\n\f\r")),

    /// Safe within a script element of HTML: it is ASCII, and cannot end the element.
    SCRIPT(escapingByNumber("<&\"\\\b\t\n\f\r\177").enable(JsonWriteFeature.ESCAPE_NON_ASCII));

    @SuppressWarnings("ImmutableEnumChecker") // a built factory cannot be configured again
    private final JsonFactory factory;

    JsonOutput(JsonFactoryBuilder style) {
        factory =
                style.disable(StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
                        .rootValueSeparator("")
                        .build();
    }

    private static JsonFactoryBuilder escapingByNumber(String characters) {
        return JsonFactory.builder()
                .characterEscapes(new Escapes(characters))
                .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE);
    }

    /// The JSON of any value that [JsonObject#put] takes.
    public String print(@Nullable Object value) {
        return print(value, Object::toString);
    }

    /// `convert` replaces each value of a type that JSON does not have.
    public String print(@Nullable Object value, UnaryOperator<Object> convert) {
        return text(out -> JsonObject.write(value, convert, out));
    }

    /// Writes UTF-8, and nothing between two values. A flush empties only the generator's own
    /// buffer.
    public JsonGenerator to(OutputStream out) {
        return factory.createGenerator(ObjectWriteContext.empty(), out);
    }

    /// What `writer` writes.
    public String text(Consumer<JsonGenerator> writer) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = factory.createGenerator(ObjectWriteContext.empty(), text)) {
            writer.accept(out);
        }
        return text.toString();
    }

    private static final class Escapes extends CharacterEscapes {
        private static final long serialVersionUID = 1L;

        private final int[] codes = standardAsciiEscapesForJSON();

        Escapes(String characters) {
            characters.chars().forEach(c -> codes[c] = ESCAPE_STANDARD);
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
