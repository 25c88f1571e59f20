package io.capstan.transfer.row;

import io.capstan.core.Bytes;
import io.capstan.json.JsonOutput;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/// Writes a row as the fields of an object: `"key":"k","value":"v"`. If the key or the value is not
/// UTF-8, both are base64, and `"encoding":"base64"` says so.
public final class RowJson {
    /// The one value of the field `encoding`.
    public static final String BASE64 = "base64";

    private RowJson() {}

    public static void writeFields(JsonGenerator out, Bytes key, Bytes value) {
        boolean text = isText(key) && isText(value);
        out.writeStringProperty("key", encoded(key, text));
        out.writeStringProperty("value", encoded(value, text));
        writeEncoding(out, text);
    }

    /// All concurrent values of a key, and the context that replaces them:
    /// `"key":"k","values":["v","w"],"context":"…"`.
    public static void writeFields(
            JsonGenerator out, Bytes key, List<Bytes> values, String context) {
        writeValues(out, key, values, Optional.of(context));
    }

    /// The same without a context.
    public static void writeFields(JsonGenerator out, Bytes key, List<Bytes> values) {
        writeValues(out, key, values, Optional.empty());
    }

    private static void writeValues(
            JsonGenerator out, Bytes key, List<Bytes> values, Optional<String> context) {
        boolean text = isText(key) && values.stream().allMatch(RowJson::isText);
        out.writeStringProperty("key", encoded(key, text));
        out.writeArrayPropertyStart("values");
        for (Bytes value : values) out.writeString(encoded(value, text));
        out.writeEndArray();
        context.ifPresent(given -> out.writeStringProperty("context", given));
        writeEncoding(out, text);
    }

    /// A key alone: `"key":"k"`.
    public static void writeFields(JsonGenerator out, Bytes key) {
        boolean text = isText(key);
        out.writeStringProperty("key", encoded(key, text));
        writeEncoding(out, text);
    }

    /// A key as an object of its own: `{"key":"k"}`.
    public static String writeKey(Bytes key) {
        return JsonOutput.ROWS.text(out -> {
            writeFields(out.writeStartObject(), key);
            out.writeEndObject();
        });
    }

    public static boolean isText(Bytes bytes) {
        try {
            StandardCharsets.UTF_8.newDecoder().decode(bytes.asBuffer());
            return true;
        } catch (CharacterCodingException e) {
            return false;
        }
    }

    private static String encoded(Bytes bytes, boolean text) {
        return text ? bytes.utf8() : Base64.getEncoder().encodeToString(bytes.toArray());
    }

    private static void writeEncoding(JsonGenerator out, boolean text) {
        if (!text) out.writeStringProperty("encoding", BASE64);
    }
}
