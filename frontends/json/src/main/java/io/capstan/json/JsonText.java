package io.capstan.json;

import io.capstan.core.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;

/// Converts between [Json] and its text in UTF-8. Of two members with one name, the last counts.
public final class JsonText {
    /// Deeper texts are refused, so code may recurse over a tree.
    public static final int MAX_DEPTH = 200;

    /// A tree takes far more memory than its text. Texts with more tokens are refused.
    public static final int MAX_TOKENS = 2_000_000;

    private static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .disable(TokenStreamFactory.Feature.CHARSET_DETECTION)
                    .disable(TokenStreamFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNameLength(1 << 20)
                                    .maxTokenCount(MAX_TOKENS)
                                    .build())
                    .build();

    private JsonText() {}

    /// Throws [MalformedJson].
    public static Json parse(Bytes text) {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text.toArray())) {
            Json value = read(parser, parser.nextToken(), 1);
            if (parser.nextToken() != null) throw new MalformedJson("text after the value", false);
            return value;
        } catch (JacksonException e) {
            throw new MalformedJson(e.getOriginalMessage(), false);
        }
    }

    public static Json parse(String text) {
        return parse(Bytes.utf8(text));
    }

    private static Json read(JsonParser parser, @Nullable JsonToken token, int depth) {
        if (token == null) throw new MalformedJson("unexpected end of the text", false);
        if (depth > MAX_DEPTH)
            throw new MalformedJson("nested more than " + MAX_DEPTH + " levels deep", true);
        return switch (token) {
            case START_OBJECT -> {
                Json.Obj object = new Json.Obj();
                for (String name = parser.nextName(); name != null; name = parser.nextName())
                    object.members().put(name, read(parser, parser.nextToken(), depth + 1));
                yield object;
            }
            case START_ARRAY -> {
                List<Json> elements = new ArrayList<>();
                for (JsonToken next = parser.nextToken();
                        next != JsonToken.END_ARRAY;
                        next = parser.nextToken()) elements.add(read(parser, next, depth + 1));
                yield new Json.Arr(elements);
            }
            case VALUE_STRING -> new Json.Str(parser.getString());
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new Json.Num(parser.getString());
            case VALUE_TRUE, VALUE_FALSE -> new Json.Bool(token == JsonToken.VALUE_TRUE);
            case VALUE_NULL -> Json.NULL;
            default -> throw new MalformedJson("unexpected " + token, false);
        };
    }

    /// Without white space.
    public static Bytes print(Json value) {
        ByteArrayOutputStream text = new ByteArrayOutputStream(128);
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            write(out, value);
        }
        return Bytes.wrap(text.toByteArray());
    }

    private static void write(JsonGenerator out, Json value) {
        switch (value) {
            case Json.Null _ -> out.writeNull();
            case Json.Bool bool -> out.writeBoolean(bool.value());
            case Json.Num number -> out.writeNumber(number.text());
            case Json.Str string -> out.writeString(string.value());
            case Json.Arr array -> {
                out.writeStartArray();
                for (Json element : array.elements()) write(out, element);
                out.writeEndArray();
            }
            case Json.Obj object -> {
                out.writeStartObject();
                object.members().forEach((name, member) -> write(out.writeName(name), member));
                out.writeEndObject();
            }
        }
    }
}
