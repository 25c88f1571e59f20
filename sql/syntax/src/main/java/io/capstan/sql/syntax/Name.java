package io.capstan.sql.syntax;

import java.util.List;

/// An identifier that an error may have to point at.
///
/// @param path for the target of an assignment, the steps to a part of the column: field accesses,
///   subscripts and slices, each applied to a NULL that stands for what comes before
public record Name(String value, int position, List<Expr> path) {
    public Name(String value, int position) {
        this(value, position, List.of());
    }
}
