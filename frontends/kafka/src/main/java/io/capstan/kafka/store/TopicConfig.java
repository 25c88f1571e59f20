package io.capstan.kafka.store;

import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Rejection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Kafka's configs of a topic, with its types and defaults. Those that only tune Kafka's files are
/// kept, and have no effect.
public enum TopicConfig {
    CLEANUP_POLICY(Type.LIST, "delete", "compact", "delete"),
    COMPRESSION_GZIP_LEVEL(Type.INT, -1, -1),
    COMPRESSION_LZ4_LEVEL(Type.INT, 9, 1),
    COMPRESSION_TYPE(
            Type.STRING, "producer", "uncompressed", "gzip", "snappy", "lz4", "zstd", "producer"),
    COMPRESSION_ZSTD_LEVEL(Type.INT, 3, -131_072),
    DELETE_RETENTION_MS(Type.LONG, 86_400_000, 0),
    FILE_DELETE_DELAY_MS(Type.LONG, 60_000, 0),
    FLUSH_MESSAGES(Type.LONG, Long.MAX_VALUE, 1),
    FLUSH_MS(Type.LONG, Long.MAX_VALUE, 0),
    FOLLOWER_REPLICATION_THROTTLED_REPLICAS(Type.LIST, ""),
    INDEX_INTERVAL_BYTES(Type.INT, 4_096, 0),
    LEADER_REPLICATION_THROTTLED_REPLICAS(Type.LIST, ""),
    LOCAL_RETENTION_BYTES(Type.LONG, -2, -2),
    LOCAL_RETENTION_MS(Type.LONG, -2, -2),
    MAX_COMPACTION_LAG_MS(Type.LONG, Long.MAX_VALUE, 1),
    MAX_MESSAGE_BYTES(Type.INT, 1_048_588, 0),
    MESSAGE_TIMESTAMP_AFTER_MAX_MS(Type.LONG, 3_600_000, 0),
    MESSAGE_TIMESTAMP_BEFORE_MAX_MS(Type.LONG, Long.MAX_VALUE, 0),
    MESSAGE_TIMESTAMP_TYPE(Type.STRING, "CreateTime", "CreateTime", "LogAppendTime"),
    MIN_CLEANABLE_DIRTY_RATIO(Type.DOUBLE, "0.5"),
    MIN_COMPACTION_LAG_MS(Type.LONG, 0, 0),
    MIN_INSYNC_REPLICAS(Type.INT, 1, 1),
    PREALLOCATE(Type.BOOLEAN, "false", "false", "true"),
    REMOTE_LOG_COPY_DISABLE(Type.BOOLEAN, "false", "false", "true"),
    REMOTE_LOG_DELETE_ON_DISABLE(Type.BOOLEAN, "false", "false", "true"),
    REMOTE_STORAGE_ENABLE(Type.BOOLEAN, "false", "false"),
    RETENTION_BYTES(Type.LONG, -1, Long.MIN_VALUE),
    RETENTION_MS(Type.LONG, 604_800_000, -1),
    SEGMENT_BYTES(Type.INT, 1 << 30, 1 << 20),
    SEGMENT_INDEX_BYTES(Type.INT, 10 << 20, 4),
    SEGMENT_JITTER_MS(Type.LONG, 0, 0),
    SEGMENT_MS(Type.LONG, 604_800_000, 1),
    UNCLEAN_LEADER_ELECTION_ENABLE(Type.BOOLEAN, "false", "false");

    /// In the order of their numbers in the protocol.
    public enum Type {
        UNKNOWN,
        BOOLEAN,
        STRING,
        INT,
        SHORT,
        LONG,
        DOUBLE,
        LIST
    }

    private final Type type;
    private final String usual;
    private final long least;

    @SuppressWarnings("ImmutableEnumChecker") // `List.of` is immutable.
    private final List<String> choices;

    TopicConfig(Type type, long usual, long least) {
        this.type = type;
        this.usual = Long.toString(usual);
        this.least = least;
        choices = List.of();
    }

    /// Without choices, any text is accepted.
    TopicConfig(Type type, String usual, String... choices) {
        this.type = type;
        this.usual = usual;
        this.choices = List.of(choices);
        least = 0;
    }

    public static Optional<TopicConfig> named(String key) {
        return Stream.of(values()).filter(each -> each.key().equals(key)).findFirst();
    }

    public static List<String> itemsOf(String list) {
        return list.isBlank()
                ? List.of()
                : Stream.of(list.split(",", -1)).map(String::strip).toList();
    }

    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '.');
    }

    public Type type() {
        return type;
    }

    public String usual() {
        return usual;
    }

    /// The value as it is stored and shown. Rejects an invalid one.
    String normalize(String given) {
        String value = given.strip();
        try {
            return switch (type) {
                case INT, SHORT, LONG ->
                        number(type == Type.LONG ? Long.parseLong(value) : Integer.parseInt(value));
                case DOUBLE -> ratio(Double.parseDouble(value));
                case BOOLEAN -> choice(value.toLowerCase(Locale.ROOT));
                case LIST ->
                        itemsOf(value).stream()
                                .map(this::choice)
                                .distinct()
                                .collect(Collectors.joining(","));
                case STRING, UNKNOWN -> choice(value);
            };
        } catch (NumberFormatException _) {
            throw invalid(value, "a number");
        }
    }

    private String number(long value) {
        if (value < least) throw invalid(value, "at least " + least);
        return Long.toString(value);
    }

    private String ratio(double value) {
        if (value >= 0 && value <= 1) return Double.toString(value);
        throw invalid(value, "a number from 0 to 1");
    }

    private String choice(String value) {
        if (choices.isEmpty() || choices.contains(value)) return value;
        throw invalid(value, String.join(" or ", choices));
    }

    private Rejection invalid(Object value, String allowed) {
        return Code.INVALID_CONFIG.because(key() + " cannot be '" + value + "'; give " + allowed);
    }
}
