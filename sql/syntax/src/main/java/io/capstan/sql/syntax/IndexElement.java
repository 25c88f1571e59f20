package io.capstan.sql.syntax;

import org.jspecify.annotations.Nullable;

/// One part of an index key. A plain column is an [Expr.ColumnRef].
public record IndexElement(
        SourceExpr key,
        @Nullable QualifiedName collation,
        @Nullable QualifiedName operatorClass,
        boolean descending,
        boolean nullsFirst) {
    /// The column's name, or null if the key is computed.
    public @Nullable String column() {
        return key.expr() instanceof Expr.ColumnRef column ? column.name() : null;
    }
}
