package io.capstan.sql.syntax;

/// How FETCH and MOVE use their count. A negative count reverses the direction.
public enum FetchDirection {
    /// That many following rows. BACKWARD and PRIOR are negative counts.
    FORWARD,
    /// The row with that number. FIRST is 1, and LAST is -1.
    ABSOLUTE,
    /// The row at that distance from the current one.
    RELATIVE
}
