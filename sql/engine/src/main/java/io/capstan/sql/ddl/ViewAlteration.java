package io.capstan.sql.ddl;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.Column;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.SourceExpr;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// ALTER VIEW and ALTER TABLE of a view, which can rename a column, and change defaults and
/// options.
record ViewAlteration(SchemaEdit edit, int viewOid) {
    void apply(AlterAction action) {
        var view = (ViewDefinition) edit.catalog().entry(viewOid).orElseThrow();
        switch (action) {
            case AlterAction.SetDefault set -> setDefault(view, set);
            case AlterAction.RenameColumn rename -> rename(view, rename);
            case AlterAction.SetOptions set -> new ViewOptionChanges(edit, view).set(set.options());
            case AlterAction.ResetOptions reset ->
                    new StorageOptions(edit).reset(viewOid, reset.options());
            default -> {
                String name = tableOnlyName(action);
                throw name != null
                        ? notForKind(name, view)
                        : SqlErrors.of(
                                SqlState.WRONG_OBJECT_TYPE, "\"%s\" is not a table", view.name());
            }
        }
    }

    /// How PostgreSQL names an action on the columns, constraints or parents of a table; otherwise
    /// null.
    static @Nullable String tableOnlyName(AlterAction action) {
        return switch (action) {
            case AlterAction.AddColumn _ -> "ADD COLUMN";
            case AlterAction.DropColumn _ -> "DROP COLUMN";
            case AlterAction.SetDefault _ -> "ALTER COLUMN ... SET DEFAULT";
            case AlterAction.SetNotNull set ->
                    set.notNull()
                            ? "ALTER COLUMN ... SET NOT NULL"
                            : "ALTER COLUMN ... DROP NOT NULL";
            case AlterAction.SetType _ -> "ALTER COLUMN ... SET DATA TYPE";
            case AlterAction.AddIdentity _ -> "ALTER COLUMN ... ADD IDENTITY";
            case AlterAction.AddConstraint _ -> "ADD CONSTRAINT";
            case AlterAction.DropConstraint _ -> "DROP CONSTRAINT";
            case AlterAction.ValidateConstraint _ -> "VALIDATE CONSTRAINT";
            case AlterAction.SetLogged set -> set.logged() ? "SET LOGGED" : "SET UNLOGGED";
            case AlterAction.Inherit _ -> "INHERIT";
            case AlterAction.Attach _ -> "ATTACH PARTITION";
            default -> null;
        };
    }

    static SqlException notForKind(String action, RelationDefinition relation) {
        return SqlErrors.of(
                        SqlState.WRONG_OBJECT_TYPE,
                        "ALTER action %s cannot be performed on relation \"%s\"",
                        action,
                        relation.name())
                .withDetail("This operation is not supported for " + relation.kindName() + "s.");
    }

    private void setDefault(ViewDefinition view, AlterAction.SetDefault set) {
        TableColumn column = column(view, set.column());
        SourceExpr value = set.value();
        ColumnDefault stored = ColumnDefault.NONE;
        if (value != null && !(value.expr() instanceof Expr.NullLiteral)) {
            StatementBinder binder = StatementBinder.forDefinitions(edit.context().names());
            RowExpression bound =
                    binder.emptyScope()
                            .assignment(
                                    value.expr(),
                                    new Column(column.name(), column.type(), column.number()),
                                    Clause.COLUMN_DEFAULT);
            edit.access().requireReachable(binder.namedRoutines());
            stored =
                    new ColumnDefault.Value(
                            new NewTexts(edit)
                                    .expression(bound.sql(), List.of(), binder.usedObjects()),
                            0);
        }
        edit.put(view.with(column.withDefault(stored)));
    }

    private void rename(ViewDefinition view, AlterAction.RenameColumn rename) {
        TableColumn column = column(view, rename.column());
        if (view.columns().stream().anyMatch(other -> other.name().equals(rename.newName())))
            throw SqlErrors.of(
                    SqlState.DUPLICATE_COLUMN,
                    "column \"%s\" of relation \"%s\" already exists",
                    rename.newName(),
                    view.name());
        NameUpdates.around(edit, () -> edit.put(view.with(column.withName(rename.newName()))));
    }

    private static TableColumn column(ViewDefinition view, String name) {
        return view.columns().stream()
                .filter(column -> column.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        SqlErrors.of(
                                SqlState.UNDEFINED_COLUMN,
                                "column \"%s\" of relation \"%s\" does not exist",
                                name,
                                view.name()));
    }
}
