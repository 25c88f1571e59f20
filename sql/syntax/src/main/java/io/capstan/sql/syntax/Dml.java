package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement that changes the rows of one table.
public sealed interface Dml extends Statement {
    @Nullable With with();

    FromItem.Table table();

    List<SelectItem> returning();

    /// INSERT. The source is null for DEFAULT VALUES.
    record Insert(
            @Nullable With with,
            FromItem.Table table,
            List<Name> columns,
            Overriding overriding,
            @Nullable Query source,
            @Nullable OnConflict onConflict,
            List<SelectItem> returning)
            implements Dml {}

    /// UPDATE.
    record Update(
            @Nullable With with,
            FromItem.Table table,
            List<Assignment> assignments,
            List<FromItem> from,
            @Nullable Expr where,
            List<SelectItem> returning)
            implements Dml {}

    /// DELETE.
    record Delete(
            @Nullable With with,
            FromItem.Table table,
            List<FromItem> using,
            @Nullable Expr where,
            List<SelectItem> returning)
            implements Dml {}

    /// MERGE.
    record Merge(
            @Nullable With with, FromItem.Table table, FromItem source, Expr on, List<When> clauses)
            implements Dml {
        @Override
        public List<SelectItem> returning() {
            return List.of();
        }
    }

    /// `WHEN [NOT] MATCHED [AND condition] THEN action`.
    record When(boolean matched, @Nullable Expr condition, MergeAction action) {}

    /// What MERGE does with a row.
    sealed interface MergeAction {
        /// INSERT. DEFAULT VALUES has no values.
        record Insert(List<Name> columns, Overriding overriding, List<Expr> values)
                implements MergeAction {}

        /// UPDATE.
        record Update(List<Assignment> assignments) implements MergeAction {}

        /// DELETE.
        record Delete() implements MergeAction {}

        /// DO NOTHING.
        record Nothing() implements MergeAction {}
    }

    /// `column = value`. There are several columns only in `(a, b) = (query)`, whose value is an
    /// [Expr.ScalarSubquery]; `(a, b) = (1, 2)` becomes two assignments.
    record Assignment(List<Name> columns, Expr value) {}

    /// `ON CONFLICT [(target) WHERE targetWhere | ON CONSTRAINT constraint] DO ...`. DO NOTHING has
    /// no assignments.
    record OnConflict(
            List<IndexElement> target,
            @Nullable Expr targetWhere,
            @Nullable String constraint,
            List<Assignment> assignments,
            @Nullable Expr where,
            int position) {}

    /// The OVERRIDING clause, for identity columns.
    enum Overriding {
        NONE,
        SYSTEM_VALUE,
        USER_VALUE
    }
}
