package io.capstan.sql.api;

import io.capstan.sql.type.SqlType;

/// One column of a result.
///
/// @param tableOid the table that the column comes from unchanged, or 0
/// @param attributeNumber the column's number in that table, or 0
public record ResultColumn(String name, SqlType type, int tableOid, int attributeNumber) {
    /// Clients see a domain as its base type.
    public ResultColumn {
        type = type.base();
    }
}
