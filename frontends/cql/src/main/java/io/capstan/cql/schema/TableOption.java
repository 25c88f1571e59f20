package io.capstan.cql.schema;

import io.capstan.cql.syntax.Definition;
import io.capstan.cql.syntax.Definition.Property;
import io.capstan.cql.type.Scalar;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The options of tables, in the order in which `DESCRIBE` prints them. All are checked, kept and
/// shown; those that tune Cassandra's storage have no effect.
public enum TableOption {
    ADDITIONAL_WRITE_POLICY(Scalar.TEXT, "99p"),
    ALLOW_AUTO_SNAPSHOT(Scalar.BOOLEAN, "true"),
    BLOOM_FILTER_FP_CHANCE(Scalar.DOUBLE, "0.01"),
    CACHING("keys=ALL rows_per_partition=NONE"),
    CDC(Scalar.BOOLEAN, "false"),
    COMMENT(Scalar.TEXT, ""),
    COMPACTION(
            "class=org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy max_threshold=32 min_threshold=4"),
    COMPRESSION("chunk_length_in_kb=16 class=org.apache.cassandra.io.compress.LZ4Compressor"),
    MEMTABLE(Scalar.TEXT, "default"),
    CRC_CHECK_CHANCE(Scalar.DOUBLE, "1.0"),
    DEFAULT_TIME_TO_LIVE(Scalar.INT, "0"),
    EXTENSIONS(""),
    GC_GRACE_SECONDS(Scalar.INT, "864000"),
    INCREMENTAL_BACKUPS(Scalar.BOOLEAN, "true"),
    MAX_INDEX_INTERVAL(Scalar.INT, "2048"),
    MEMTABLE_FLUSH_PERIOD_IN_MS(Scalar.INT, "0"),
    MIN_INDEX_INTERVAL(Scalar.INT, "128"),
    READ_REPAIR(Scalar.TEXT, "BLOCKING"),
    SPECULATIVE_RETRY(Scalar.TEXT, "99p");

    private final @Nullable Scalar scalar;
    private final String fallback;

    TableOption(@Nullable Scalar scalar, String fallback) {
        this.scalar = scalar;
        this.fallback = fallback;
    }

    TableOption(String entries) {
        this(null, entries);
    }

    /// Null for an option that is a map of texts.
    public @Nullable Scalar scalar() {
        return scalar;
    }

    public String text(Map<String, Property> options) {
        return options.get(toString()) instanceof Definition.Text(String value) ? value : fallback;
    }

    public int number(Map<String, Property> options) {
        return Integer.parseInt(text(options));
    }

    public Map<String, String> entries(Map<String, Property> options) {
        if (options.get(toString()) instanceof Definition.Entries(Map<String, String> values))
            return values;
        var entries = new TreeMap<String, String>();
        for (String entry : fallback.split(" ", -1)) {
            if (!entry.isEmpty())
                entries.put(
                        entry.substring(0, entry.indexOf('=')),
                        entry.substring(entry.indexOf('=') + 1));
        }
        return entries;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
