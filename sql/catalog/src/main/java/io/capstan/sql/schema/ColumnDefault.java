package io.capstan.sql.schema;

/// Where the value of a column comes from if a statement gives none.
public sealed interface ColumnDefault {
    ColumnDefault NONE = new None();

    /// The value is NULL.
    record None() implements ColumnDefault {}

    /// `DEFAULT expression`. A serial column has the expression `nextval(...)`.
    ///
    /// @param sequenceOid the sequence if the expression is just a call of `nextval`, otherwise 0
    record Value(StoredExpression expression, int sequenceOid) implements ColumnDefault {}

    /// `GENERATED ALWAYS AS IDENTITY`, or `BY DEFAULT`.
    record Identity(int sequenceOid, boolean always) implements ColumnDefault {}

    /// `GENERATED ALWAYS AS (expression) STORED`.
    record Generated(StoredExpression expression) implements ColumnDefault {}
}
