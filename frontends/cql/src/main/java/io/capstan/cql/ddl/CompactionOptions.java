package io.capstan.cql.ddl;

import io.capstan.cql.error.CqlException;

/// Checks the form of the values in a table's option `compaction`. None of them has an effect.
/// Earlier releases took any text, so every spelling with a clear meaning passes.
final class CompactionOptions {
    private CompactionOptions() {}

    static void check(String name, String value) {
        switch (name) {
            case "sstable_size_in_mb",
                    "fanout_size",
                    "compaction_window_size",
                    "base_shard_count",
                    "min_threshold",
                    "max_threshold",
                    "tombstone_compaction_interval",
                    "expired_sstable_check_frequency_seconds" ->
                    require(name, value, "[-+]?\\d++", "a parsable int (base10)");
            case "bucket_low", "bucket_high", "tombstone_threshold" ->
                    require(
                            name,
                            value,
                            "[-+]?(\\d++\\.?\\d*+|\\.\\d++)([eE][-+]?\\d++)?[fFdD]?",
                            "a parsable float");
            case "enabled", "unchecked_tombstone_compaction", "log_all" ->
                    require(name, value, "(?i)true|false", "true or false");
            case "compaction_window_unit" ->
                    require(name, value, "(?i)MINUTES|HOURS|DAYS", "valid");
            default -> {}
        }
    }

    private static void require(String name, String value, String pattern, String expected) {
        if (!value.strip().matches(pattern))
            throw CqlException.configuration("{} is not {} for {}", value, expected, name);
    }
}
