package io.capstan.transfer.write;

import io.capstan.core.Bytes;
import io.capstan.transfer.row.RowJson;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// Writes rows whose values are JSON objects as a CSV table: the inverse of `import --key`.
///
/// The first value names the columns. A later one may lack some; another field is an
/// [UnrepresentableRow]. Texts are written as they are, `null` as an empty field, and everything
/// else as JSON.
final class ColumnWriter {
    private static final JsonFactory JSON = new JsonFactory();

    /// Writes one row.
    interface Fields {
        void write(List<Bytes> fields) throws IOException;
    }

    private final Fields rows;
    private final String key;
    private List<String> names = List.of();
    private boolean begun;

    /// `key`: the name of the keys' column.
    ColumnWriter(Fields rows, String key) {
        this.rows = rows;
        this.key = key;
    }

    void write(Bytes key, Bytes value) throws IOException {
        Map<String, String> fields = fields(key, value);
        if (!begun) begin(key, fields);
        List<Bytes> row = new ArrayList<>(List.of(key));
        for (String name : names) {
            String field = fields.remove(name);
            row.add(Bytes.utf8(field == null ? "" : field));
        }
        if (!fields.isEmpty())
            throw new UnrepresentableRow(
                    key,
                    "has a field '"
                            + fields.keySet().iterator().next()
                            + "' that the first row lacks; export with --format json");
        rows.write(row);
    }

    private void begin(Bytes firstKey, Map<String, String> fields) throws IOException {
        begun = true;
        names = List.copyOf(fields.keySet());
        if (names.contains(key))
            throw new UnrepresentableRow(
                    firstKey, "has a field '" + key + "' too; name another --key");
        List<Bytes> header = new ArrayList<>(List.of(Bytes.utf8(key)));
        for (String name : names) header.add(Bytes.utf8(name));
        rows.write(header);
    }

    private static Map<String, String> fields(Bytes key, Bytes value) {
        Map<String, String> fields = new LinkedHashMap<>();
        try (JsonParser in = JSON.createParser(ObjectReadContext.empty(), value.utf8())) {
            if (!RowJson.isText(key) || in.nextToken() != JsonToken.START_OBJECT)
                throw notAnObject(key);
            while (in.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = in.currentName();
                if (fields.put(name, text(in)) != null) throw notAnObject(key);
            }
            if (in.nextToken() != null) throw notAnObject(key);
        } catch (JacksonException e) {
            throw notAnObject(key);
        }
        return fields;
    }

    private static String text(JsonParser in) {
        JsonToken token = in.nextToken();
        if (token == JsonToken.VALUE_NULL) return "";
        if (token == null || token.isScalarValue()) return String.valueOf(in.getString());
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
            out.copyCurrentStructureExact(in);
        }
        return text.toString();
    }

    private static UnrepresentableRow notAnObject(Bytes key) {
        return new UnrepresentableRow(
                key,
                "has a value that is not one JSON object; export without --key, or with --value"
                        + " COLUMN to write it as it is");
    }
}
