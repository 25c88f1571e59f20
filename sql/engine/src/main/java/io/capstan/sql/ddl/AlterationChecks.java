package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.Column;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.TableConstraint;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Refuses, with PostgreSQL's errors, the actions of ALTER TABLE that can never work on their
/// column.
final class AlterationChecks {
    private AlterationChecks() {}

    static void require(List<AlterAction> actions, TableDefinition table) {
        Set<String> retyped = new TreeSet<>();
        for (AlterAction action : actions) {
            switch (action) {
                case AlterAction.DropColumn drop ->
                        refuseSystemColumn("drop", drop.column(), table);
                case AlterAction.RenameColumn rename ->
                        refuseSystemColumn("rename", rename.column(), table);
                case AlterAction.SetNotNull set -> refuseSystemColumn("alter", set.column(), table);
                case AlterAction.SetDefault set -> refuseSystemColumn("alter", set.column(), table);
                case AlterAction.SetType set -> {
                    refuseSystemColumn("alter", set.column(), table);
                    if (!retyped.add(set.column()))
                        throw SqlErrors.of(
                                SqlState.FEATURE_NOT_SUPPORTED,
                                "cannot alter type of column \"%s\" twice",
                                set.column());
                    if (set.using() != null
                            && table.column(set.column())
                                    .filter(AlterationChecks::isGenerated)
                                    .isPresent())
                        throw new SqlException(
                                        SqlState.INVALID_COLUMN_DEFINITION,
                                        "cannot specify USING when altering type of generated column")
                                .withDetail(
                                        "Column \"" + set.column() + "\" is a generated column.");
                }
                default -> {}
            }
        }
    }

    private static void refuseSystemColumn(String verb, String name, TableDefinition table) {
        if (Column.isSystemName(name) && table.column(name).isEmpty())
            throw SqlErrors.of(
                    SqlState.FEATURE_NOT_SUPPORTED, "cannot %s system column \"%s\"", verb, name);
    }

    /// An action must not assign to a generated column.
    static void requireAssignable(TableConstraint.ForeignKey key, TableDefinition child) {
        if (key.columns().stream()
                .noneMatch(name ->
                        child.column(name).filter(AlterationChecks::isGenerated).isPresent()))
            return;
        String event =
                key.onUpdate().name().matches("CASCADE|SET_.*")
                        ? "UPDATE"
                        : key.onDelete().name().startsWith("SET_") ? "DELETE" : null;
        if (event != null)
            throw SqlErrors.of(
                    SqlState.SYNTAX_ERROR,
                    "invalid ON %s action for foreign key constraint containing generated column",
                    event);
    }

    private static boolean isGenerated(TableColumn column) {
        return column.defaultValue() instanceof ColumnDefault.Generated;
    }
}
