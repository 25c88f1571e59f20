package io.capstan.transfer.read;

import io.capstan.core.Bytes;
import io.capstan.transfer.row.KeyValue;
import io.capstan.transfer.row.RowJson;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

/// Rows from JSON objects, one after another or in one array: `{"key":…,"value":…}` as [RowJson]
/// writes them, or any objects of which one field is named as the key.
///
/// JSON says what is text. So nothing is repaired here: a field that is there twice, `null`, and
/// half of a surrogate pair are refused.
final class JsonRows implements RowReader.Rows {
    private static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxStringLength(FieldReader.MAX_ROW_CHARS)
                                    .maxDocumentLength(-1)
                                    .build())
                    .build();

    private static final String FORM = "; a row is {\"key\":\"…\",\"value\":\"…\"}";

    private final JsonParser in;
    private final ReadSettings settings;
    private final ImportDuplicateKeys repeated = new ImportDuplicateKeys();
    private boolean begun;
    private boolean inArray;
    private long line = 1;

    JsonRows(DecodedInput text, ReadSettings settings) {
        this.in = FACTORY.createParser(ObjectReadContext.empty(), text);
        this.settings = settings;
    }

    @Override
    public long line() {
        return line;
    }

    @Override
    public Optional<KeyValue> next() throws IOException {
        try {
            while (true) {
                @Nullable JsonToken token = nextRow();
                if (token == null) return Optional.empty();
                if (token != JsonToken.START_OBJECT) throw bad("no JSON object" + FORM);
                Optional<KeyValue> row = settings.key().isPresent() ? columns() : pair();
                if (row.isPresent()) return row;
            }
        } catch (JacksonException e) {
            long at = e.getLocation() == null ? line : Math.max(line, e.getLocation().getLineNr());
            throw new MalformedRow(at, "no valid JSON: " + problem(e));
        }
    }

    /// Jackson's message without what it says of its own classes and of character codes.
    private static String problem(JacksonException e) {
        String message = String.valueOf(e.getOriginalMessage());
        return message.lines()
                .findFirst()
                .orElse("")
                .replaceFirst("^Duplicate.*?\"", "two fields named \"")
                .replaceFirst(" \\((start marker|not recognized).*", "")
                .replaceAll(" \\(code [^)]*\\)|, from `[^`]*`", "");
    }

    private @Nullable JsonToken nextRow() {
        JsonToken token = in.nextToken();
        if (!begun && token == JsonToken.START_ARRAY) {
            inArray = true;
            token = in.nextToken();
        }
        begun = true;
        if (inArray && token == JsonToken.END_ARRAY) {
            inArray = false;
            token = in.nextToken();
            if (token != null) throw bad("more after the end of the array");
        }
        if (token != null) line = in.currentTokenLocation().getLineNr();
        return token;
    }

    private Optional<KeyValue> pair() {
        @Nullable String key = null;
        @Nullable String value = null;
        String encoding = "";
        boolean nullValue = false;
        while (in.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = in.currentName();
            JsonToken token = in.nextToken();
            switch (name) {
                case "key" -> key = text(name, token);
                case "value" -> {
                    nullValue = token == JsonToken.VALUE_NULL;
                    value = nullValue ? "" : text(name, token);
                }
                case "encoding" -> encoding = text(name, token);
                default ->
                        throw bad(
                                "an unknown field '"
                                        + name
                                        + "'"
                                        + FORM
                                        + ", or any object if --key FIELD names the field with the"
                                        + " key");
            }
        }
        if (key == null || value == null) throw bad("no \"key\" and \"value\"" + FORM);
        if (nullValue && RowReader.skipsNull(settings.nulls(), line)) return Optional.empty();
        return Optional.of(
                new KeyValue(decoded(key, encoding, line), decoded(value, encoding, line)));
    }

    /// The object without the key's field is the value, written as JSON again.
    private Optional<KeyValue> columns() throws IOException {
        String keyName = settings.key().orElseThrow();
        @Nullable String key = null;
        @Nullable String one = null;
        boolean nullValue = false;
        StringWriter rest = new StringWriter();
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), rest)) {
            out.writeStartObject();
            while (in.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = in.currentName();
                JsonToken token = in.nextToken();
                if (name.equals(keyName)) {
                    key = text(name, token);
                } else if (settings.value().isEmpty()) {
                    out.writeName(name);
                    out.copyCurrentStructureExact(in);
                } else if (name.equals(settings.value().get())) {
                    nullValue = token == JsonToken.VALUE_NULL;
                    one = nullValue ? "" : text(name, token);
                } else {
                    in.skipChildren();
                }
            }
            out.writeEndObject();
        }
        if (key == null) throw bad("no field '" + keyName + "', which --key names");
        if (settings.value().isPresent() && one == null)
            throw bad("no field '" + settings.value().get() + "', which --value names");
        if (nullValue && RowReader.skipsNull(settings.nulls(), line)) return Optional.empty();
        Bytes stored = Bytes.utf8(key);
        repeated.check(stored, line);
        return Optional.of(new KeyValue(stored, Bytes.utf8(one == null ? whole(rest) : one)));
    }

    private String whole(StringWriter object) {
        return wellFormed("the value", object.toString());
    }

    private String text(String name, @Nullable JsonToken token) {
        if (token == JsonToken.VALUE_NULL) throw bad("\"" + name + "\" is null; it must be a text");
        if (token == null || !token.isScalarValue())
            throw bad(
                    "\""
                            + name
                            + "\" is not a text, but an object or array; write it as a text, or say"
                            + " --key FIELD");
        return wellFormed("\"" + name + "\"", in.getString());
    }

    /// Half of a surrogate pair is no character, and has no form in UTF-8.
    private String wellFormed(String what, String text) {
        if (StandardCharsets.UTF_8.newEncoder().canEncode(text)) return text;
        throw bad(what + " has half of a surrogate pair, as in \\ud83d, without the other half");
    }

    private MalformedRow bad(String what) {
        return new MalformedRow(line, what);
    }

    /// The bytes of a key or value in the encoding that its row names.
    private static Bytes decoded(String text, String encoding, long number) {
        if (encoding.isEmpty()) return Bytes.utf8(text);
        if (!encoding.equals(RowJson.BASE64))
            throw new MalformedRow(
                    number,
                    String.format(Locale.ROOT, "encoding '%s'; only base64 is known", encoding));
        try {
            return Bytes.wrap(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            throw new MalformedRow(number, "text that is not base64");
        }
    }
}
