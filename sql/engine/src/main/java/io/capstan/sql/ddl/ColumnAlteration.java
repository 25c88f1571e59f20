package io.capstan.sql.ddl;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.RowMarkers;
import io.capstan.sql.relation.Column;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.ReplicaIdentity;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.ColumnDefinition;
import io.capstan.sql.syntax.SourceExpr;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Changes the default, identity or nullability of one column.
record ColumnAlteration(SchemaEdit edit, TableDefinition table, TableColumn column) {
    /// Gives the existing rows their value of a new column. If it is the same for all, it is stored
    /// once in the catalog; otherwise the table is rewritten.
    void fillWithDefault() {
        if (column.defaultValue() instanceof ColumnDefault.None && !column.type().isDomain())
            return;
        if (column.defaultValue() instanceof ColumnDefault.Value value
                && value.sequenceOid() == 0) {
            var expressions = new TableExpressions(edit, table);
            RowExpression bound =
                    expressions
                            .scope()
                            .assignment(
                                    value.expression(),
                                    new Column(column.name(), column.type(), column.number()),
                                    Clause.COLUMN_DEFAULT);
            if (!bound.isVolatile()) {
                replace(
                        column.withMissingValue(
                                bound.evaluate(
                                        expressions.start(), new Object[bound.slots().size()])));
                return;
            }
        }
        new StorageUpdate(
                        edit,
                        new StorageUpdate.Recomputation(
                                table.oid(), column.number(), _ -> RowMarkers.DEFAULT))
                .run();
    }

    void setDefault(@Nullable SourceExpr value) {
        refuseIdentity();
        if (column.defaultValue() instanceof ColumnDefault.Generated)
            throw error(SqlState.SYNTAX_ERROR, "is a generated column");
        replace(
                column.withDefault(
                        value == null
                                ? ColumnDefault.NONE
                                : new TableExpressions(edit, table)
                                        .defaultValue(value.expr(), column)));
    }

    void setNotNull(boolean notNull) {
        if (!notNull) refuseIdentity();
        if (!notNull
                && table.declaredPrimaryKey()
                        .filter(key -> key.uses(column.number()))
                        .isPresent()) {
            throw SqlErrors.of(
                    SqlState.INVALID_TABLE_DEFINITION,
                    "column \"%s\" is in a primary key",
                    column.name());
        }
        if (!notNull
                && ReplicaIdentity.indexOf(edit.catalog(), table)
                        .filter(index -> index.columns().contains(column.number()))
                        .isPresent())
            throw SqlErrors.of(
                    SqlState.INVALID_TABLE_DEFINITION,
                    "column \"%s\" is in index used as replica identity",
                    column.name());
        replace(column.withNotNull(notNull));
    }

    void addIdentity(ColumnDefinition.Identity identity) {
        SqlState state = SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE;
        if (!column.notNull())
            throw error(state, "must be declared NOT NULL before identity can be added");
        if (column.defaultValue() instanceof ColumnDefault.Identity)
            throw error(state, "is already an identity column");
        if (!(column.defaultValue() instanceof ColumnDefault.None))
            throw error(state, "already has a default value");
        new NewColumns(edit, table.oid()).addIdentity(column, identity);
    }

    void setIdentityOptions(AlterAction.SetIdentityOptions change) {
        int sequenceOid = identitySequenceOid();
        if (change.always() != null)
            replace(column.withDefault(new ColumnDefault.Identity(sequenceOid, change.always())));
        if (!change.options().isEmpty())
            new SequenceChanges(edit).alter(edit.catalog().sequence(sequenceOid), change.options());
    }

    void dropExpression(boolean ifExists) {
        if (column.defaultValue() instanceof ColumnDefault.Generated)
            replace(column.withDefault(ColumnDefault.NONE));
        else
            edit.failUnless(
                    ifExists,
                    error(
                            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "is not a stored generated column"));
    }

    private int identitySequenceOid() {
        if (column.defaultValue() instanceof ColumnDefault.Identity identity)
            return identity.sequenceOid();
        throw error(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "is not an identity column");
    }

    void dropIdentity(boolean ifExists) {
        if (!(column.defaultValue() instanceof ColumnDefault.Identity identity)) {
            edit.failUnless(
                    ifExists,
                    error(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "is not an identity column"));
            return;
        }
        replace(column.withDefault(ColumnDefault.NONE));
        SequenceDefinition sequence = edit.catalog().sequence(identity.sequenceOid());
        var removal = new CascadingDrop(edit);
        removal.removeRelations(List.of(sequence));
        removal.finish(false, CascadingDrop.describe(sequence));
    }

    private void refuseIdentity() {
        if (column.defaultValue() instanceof ColumnDefault.Identity)
            throw error(SqlState.SYNTAX_ERROR, "is an identity column");
    }

    private void replace(TableColumn changed) {
        edit.put(table.with(changed));
    }

    private SqlException error(SqlState state, String predicate) {
        return SqlErrors.of(
                state,
                "column \"%s\" of relation \"%s\" %s",
                column.name(),
                table.name(),
                predicate);
    }
}
