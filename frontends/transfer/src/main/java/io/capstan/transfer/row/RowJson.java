package io.capstan.transfer.row;

import io.capstan.core.Bytes;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// Writes a row as one object on one line: `{"key":"k","value":"v"}`. If the key or the value is
/// not UTF-8, both are base64, and `"encoding":"base64"` says so.
public final class RowJson {
    /// The one value of the field `encoding`.
    public static final String BASE64 = "base64";

    private static final char FIRST_PRINTABLE = 0x20;

    private RowJson() {}

    public static String write(Bytes key, Bytes value) {
        if (isText(key) && isText(value))
            return "{\"key\":" + quoted(key.utf8()) + ",\"value\":" + quoted(value.utf8()) + "}";
        return "{\"key\":\""
                + base64(key)
                + "\",\"value\":\""
                + base64(value)
                + "\",\"encoding\":\"base64\"}";
    }

    /// All concurrent values of a key, and the context that replaces them:
    /// `{"key":"k","values":["v","w"],"context":"…"}`.
    public static String write(Bytes key, List<Bytes> values, String context) {
        boolean text = isText(key) && values.stream().allMatch(RowJson::isText);
        String all =
                values.stream()
                        .map(value -> text ? quoted(value.utf8()) : quoted(base64(value)))
                        .collect(Collectors.joining(","));
        return "{\"key\":"
                + quoted(text ? key.utf8() : base64(key))
                + ",\"values\":["
                + all
                + "],\"context\":"
                + quoted(context)
                + (text ? "}" : ",\"encoding\":\"base64\"}");
    }

    /// A key alone: `{"key":"k"}`.
    public static String writeKey(Bytes key) {
        return isText(key)
                ? "{\"key\":" + quoted(key.utf8()) + "}"
                : "{\"key\":\"" + base64(key) + "\",\"encoding\":\"base64\"}";
    }

    public static boolean isText(Bytes bytes) {
        try {
            StandardCharsets.UTF_8.newDecoder().decode(bytes.asBuffer());
            return true;
        } catch (CharacterCodingException e) {
            return false;
        }
    }

    private static String base64(Bytes bytes) {
        return Base64.getEncoder().encodeToString(bytes.toArray());
    }

    public static String quoted(String text) {
        StringBuilder out = new StringBuilder(text.length() + 2).append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') out.append('\\').append(c);
            else if (c == '\n') out.append("\\n");
            else if (c == '\t') out.append("\\t");
            else if (c < FIRST_PRINTABLE)
                out.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
            else out.append(c);
        }
        return out.append('"').toString();
    }
}
