package io.capstan.sql.table.statistics;

/// What statements have done to the rows of a table.
///
/// @param changedRows inserted, updated or deleted
/// @param addedRows inserted less deleted
record Changes(long changedRows, long addedRows) {
    static final Changes NONE = new Changes(0, 0);

    Changes plus(Changes other) {
        return new Changes(changedRows + other.changedRows, addedRows + other.addedRows);
    }

    /// Two analyses at once may both take away the same changes.
    Changes minus(Changes other) {
        return changedRows <= other.changedRows
                ? NONE
                : new Changes(changedRows - other.changedRows, addedRows - other.addedRows);
    }
}
