package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A constraint as written. Only a foreign key can be deferred.
public sealed interface TableConstraint {
    @Nullable String name();

    int position();

    /// PRIMARY KEY.
    record PrimaryKey(
            @Nullable String name, List<String> columns, List<Option> options, int position)
            implements TableConstraint {}

    /// UNIQUE.
    record Unique(
            @Nullable String name,
            List<String> columns,
            boolean nullsNotDistinct,
            List<Option> options,
            int position)
            implements TableConstraint {}

    /// CHECK.
    record Check(@Nullable String name, SourceExpr condition, int position)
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
