package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A column of CREATE TABLE or ADD COLUMN. The parser refuses clauses that contradict each other.
///
/// @param generated the expression of `GENERATED ALWAYS AS (...) STORED`
/// @param constraints those written after the column, with the column's name filled in
public record ColumnDefinition(
        String name,
        TypeName type,
        @Nullable QualifiedName collation,
        boolean notNull,
        @Nullable SourceExpr defaultValue,
        @Nullable Identity identity,
        @Nullable SourceExpr generated,
        List<TableConstraint> constraints,
        int position) {
    /// `GENERATED {ALWAYS | BY DEFAULT} AS IDENTITY (options)`.
    public record Identity(boolean always, List<SequenceOption> options) {}
}
