package io.capstan.sql.table.write;

/// A rule of one statement for the rows that it writes, beyond the table's constraints. It sees the
/// rows after the BEFORE triggers, and throws to refuse one.
public interface RowCheck {
    /// Comes before the table's constraints.
    default void beforeWrite(RowChange change) {}

    /// Comes after the table's constraints.
    default void afterWrite(RowChange change) {}
}
