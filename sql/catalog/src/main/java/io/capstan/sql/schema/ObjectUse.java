package io.capstan.sql.schema;

/// A part of a relation that uses a type, routine or other object.
///
/// @param id the number of the column, or the oid of the constraint, index or view
/// @param usedColumn 0 unless a view uses this column of a table
public record ObjectUse(int relationOid, Part part, int id, int usedOid, int usedColumn) {
    /// The places in a definition that have a type or an expression.
    public enum Part {
        COLUMN,
        DEFAULT,
        CHECK,
        INDEX,
        VIEW,

        /// The relation itself, through its partition key.
        WHOLE
    }
}
