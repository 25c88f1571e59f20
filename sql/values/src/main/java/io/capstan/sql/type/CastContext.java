package io.capstan.sql.type;

/// Where a cast is wanted. Each context allows the casts of those before it.
public enum CastContext {
    /// For an argument of a function or an operator.
    IMPLICIT,
    /// For a value that is stored in a column.
    ASSIGNMENT,
    /// `CAST` and `::`.
    EXPLICIT
}
