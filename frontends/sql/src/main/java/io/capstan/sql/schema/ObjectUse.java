package io.capstan.sql.schema;

/// A part of a relation that uses a type, routine or other object.
///
/// @param id the number of the column, or the oid of the constraint, index or view
public record ObjectUse(int relationOid, Part part, int id, int usedOid) {
    /// The places in a definition that have a type or an expression.
    public enum Part {
        COLUMN,
        DEFAULT,
        CHECK,
        INDEX,
        VIEW
    }
}
