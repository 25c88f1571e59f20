package io.capstan.sql.execution;

import io.capstan.sql.expression.Expression;

/// The values that a query wants in one column of an index.
public sealed interface KeyValues {
    /// `column = value`.
    record One(Expression value) implements KeyValues {}

    /// `column = ANY (array)`.
    record AnyOf(Expression array) implements KeyValues {}

    /// `column IS NULL`.
    record Null() implements KeyValues {}
}
