package io.capstan.console.access;

/// What a route of the console gives access to.
public enum Permission {
    /// The state of nodes and shards, and the names and policies of tables.
    STATUS,
    /// Reading and changing rows, and SQL.
    ROWS,
    /// The fault lab.
    FAULTS
}
