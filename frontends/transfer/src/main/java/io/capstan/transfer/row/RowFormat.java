package io.capstan.transfer.row;

import java.util.Locale;
import java.util.Optional;

/// How rows are written.
public enum RowFormat {
    /// `key<TAB>value`; all further tabs belong to the value.
    TAB,
    /// `key,value`, in quotes as RFC 4180 has them.
    CSV,
    /// `{"key":…,"value":…}`.
    JSON;

    /// The form that a file's name tells; empty if it tells none.
    public static Optional<RowFormat> ofName(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        if (lower.endsWith(".csv")) return Optional.of(CSV);
        if (lower.endsWith(".json") || lower.endsWith(".jsonl") || lower.endsWith(".ndjson"))
            return Optional.of(JSON);
        if (lower.endsWith(".tsv") || lower.endsWith(".tab")) return Optional.of(TAB);
        return Optional.empty();
    }
}
