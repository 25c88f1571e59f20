package io.capstan.server.sink;

import io.capstan.core.Bytes;
import io.capstan.core.keys.Digests;
import io.capstan.json.Json;
import io.capstan.json.JsonText;
import io.capstan.sql.type.SqlType;
import io.capstan.sqlstore.sink.SinkMessage.Document;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// How rows become documents. Existing indexes depend on the ids, so these must never change.
final class SearchDocuments {
    /// The engines refuse a longer id, so it is hashed.
    private static final int MAX_ID_BYTES = 512;

    /// A key of one column with a whole number or a plain text. All other ids begin with a brace.
    private static final Pattern PLAIN_KEY =
            Pattern.compile("\\{\"(?!_row\")([^\"\\\\]+)\":(?:(-?\\d+)|\"([^\"\\\\{]+)\")\\}");

    private static final Json TEXT =
            JsonText.parse(
                    "{\"type\":\"text\",\"fields\":{\"keyword\":{\"type\":\"keyword\",\"ignore_above\":256}}}");

    /// Takes any JSON, and keeps it in `_source` only.
    private static final Json UNINDEXED = field("object").put("enabled", false);

    private SearchDocuments() {}

    static String idOf(Document document) {
        String key = document.change().key();
        Matcher plain = PLAIN_KEY.matcher(key);
        // A `jsonb` key could be both 1 and "1".
        boolean isPlain =
                plain.matches()
                        && document.columns().stream()
                                .noneMatch(column ->
                                        column.name().equals(plain.group(1))
                                                && column.type().containsJsonb());
        String id = isPlain ? plain.group(plain.start(2) < 0 ? 3 : 2) : key;
        return Bytes.utf8(id).length() <= MAX_ID_BYTES ? id : "{" + hash(key) + "}";
    }

    static String hash(String text) {
        return Digests.sha256(Bytes.utf8(text)).hex();
    }

    /// An array has the mapping of its elements.
    static Json mappingOf(SqlType type) {
        return switch (type.kind()) {
            case BOOL -> field("boolean");
            case INT2, INT4, INT8 -> field("long");
            case NUMERIC, FLOAT4, FLOAT8 -> field("double");
            case DATE, TIMESTAMP, TIMESTAMPTZ -> field("date");
            case TEXT, VARCHAR, BPCHAR, NAME, CITEXT -> TEXT;
            case UUID, ENUM, TIME, TIMETZ, INTERVAL, INET, CIDR, MACADDR -> field("keyword");
            case ARRAY_DOMAIN -> mappingOf(type.element());
            default -> UNINDEXED;
        };
    }

    private static Json.Obj field(String type) {
        return new Json.Obj().put("type", type);
    }
}
