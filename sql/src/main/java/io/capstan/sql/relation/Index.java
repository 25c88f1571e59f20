package io.capstan.sql.relation;

import java.util.List;

/// An index as the planner sees it.
///
/// @param primary whether the rows themselves are stored under this key
/// @param ordered whether ranges can be scanned; otherwise only whole unique keys can be looked up
public record Index(
        String name, List<Part> parts, boolean primary, boolean unique, boolean ordered) {
    /// One column of the key, by its position in the table's rows.
    public record Part(int column, boolean descending, boolean nullsFirst) {}
}
