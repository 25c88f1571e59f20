package io.capstan.sql.function;

/// For how long a function gives the same result for the same arguments.
public enum Volatility {
    /// For ever.
    IMMUTABLE,
    /// Within one statement.
    STABLE,
    /// Each call may give another.
    VOLATILE
}
