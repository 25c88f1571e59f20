package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A constraint as written.
public sealed interface TableConstraint {
    @Nullable String name();

    int position();

    /// PRIMARY KEY.
    record PrimaryKey(
            @Nullable String name,
            List<String> columns,
            List<Option> options,
            KeyClauses clauses,
            int position)
            implements TableConstraint {}

    /// UNIQUE.
    record Unique(
            @Nullable String name,
            List<String> columns,
            boolean nullsNotDistinct,
            List<Option> options,
            KeyClauses clauses,
            int position)
            implements TableConstraint {}

    /// CHECK.
    record Check(@Nullable String name, SourceExpr condition, boolean noInherit, int position)
            implements TableConstraint {}

    /// `EXCLUDE USING method (element WITH operator, ...) WHERE condition`.
    record Exclude(
            @Nullable String name,
            String method,
            List<IndexElement> elements,
            List<String> operators,
            List<Option> options,
            @Nullable SourceExpr where,
            KeyClauses clauses,
            int position)
            implements TableConstraint {}

    /// FOREIGN KEY or REFERENCES. Without referenced columns it refers to the primary key.
    record ForeignKey(
            @Nullable String name,
            List<String> columns,
            QualifiedName referencedTable,
            List<String> referencedColumns,
            boolean matchFull,
            Action onUpdate,
            Action onDelete,
            List<String> setOnDelete,
            boolean deferrable,
            boolean initiallyDeferred,
            int position)
            implements TableConstraint {}

    /// What happens to a row when the row it refers to changes.
    enum Action {
        NO_ACTION,
        RESTRICT,
        CASCADE,
        SET_NULL,
        SET_DEFAULT
    }
}
