package io.capstan.sql.expression;

/// Markers that stand in a row in place of a value.
public enum RowMarkers {
    /// The keyword DEFAULT in the values of INSERT or UPDATE.
    DEFAULT
}
