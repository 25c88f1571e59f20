package io.capstan.sql.store;

/// The setting `capstan.pushdown`: when a scan uses the reader threads of its shards.
public enum PushdownMode {
    /// Never.
    OFF,
    /// After its first page, and from the start if it goes backwards or has several ranges.
    ON,
    /// From its first row.
    ALWAYS
}
