package io.capstan.sqlstore.sink;

import io.capstan.core.time.HybridTime;
import io.capstan.sql.type.SqlType.Field;
import io.capstan.sqlstore.change.RowChange;
import java.util.List;
import java.util.Optional;

/// What a sink sends. Key and value are JSON.
public record SinkMessage(
        String topic, Kind kind, String key, String value, Optional<Document> document) {
    /// The change in parts, which only a search engine gets. `columns` has at least those of the
    /// row.
    public record Document(RowChange change, List<Field> columns) {}

    public SinkMessage(String topic, Kind kind, String key, String value) {
        this(topic, kind, key, value, Optional.empty());
    }

    public enum Kind {
        ROW,
        /// In Kafka a tombstone follows it.
        DELETION,
        /// It concerns all keys, so it goes to every partition.
        MARK
    }

    static SinkMessage of(String topic, RowChange change, long nowMillis) {
        String value = change.envelope(nowMillis);
        // A compacted topic takes no record without a key.
        if (change.op() == 't') return new SinkMessage(topic, Kind.MARK, "\"truncate\"", value);
        return new SinkMessage(
                topic, change.op() == 'd' ? Kind.DELETION : Kind.ROW, change.key(), value);
    }

    static SinkMessage resolved(String topic, HybridTime time) {
        return new SinkMessage(
                topic,
                Kind.MARK,
                "\"resolved\"",
                "{\"resolved\":\"" + time.value() + "\",\"ts_ms\":" + time.millis() + "}");
    }

    SinkMessage with(Document parts) {
        return new SinkMessage(topic, kind, key, value, Optional.of(parts));
    }

    int length() {
        return topic.length() + key.length() + value.length();
    }
}
