package io.capstan.sql.ddl;

import io.capstan.core.format.Feature;
import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.relation.Column;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.table.StoredTable;
import java.util.List;
import java.util.Optional;

/// Binds the expressions of a table's definition, and gives them their stored form.
final class TableExpressions {
    private final SchemaEdit edit;
    private final StoredTable table;
    private final StatementBinder binder;
    private final RowScope scope;

    TableExpressions(SchemaEdit edit, TableDefinition definition) {
        this.edit = edit;
        this.table =
                new StoredTable(edit.catalog().schema(definition.schemaOid()).name(), definition);
        this.binder = StatementBinder.forDefinitions(edit.context().names());
        this.scope = binder.scope(table.name(), table.columns());
    }

    RowScope scope() {
        return edit.allows(Feature.WHOLE_ROWS) ? scope.namingWholeRows() : scope;
    }

    /// For what a later column must not change, such as a row's partition.
    RowScope scopeOfPresentColumns() {
        return scope;
    }

    /// For an expression that an older node could not bind.
    void requireNewFormats() {
        edit.database().store().require(Feature.SQL_OBJECTS, "a key with this collation");
    }

    /// Ends the binding, so that the expressions can be evaluated.
    Execution start() {
        return binder.finish().start(edit.context(), new Object[0]);
    }

    StoredExpression store(RowExpression expression) {
        edit.access().requireReachable(binder.namedRoutines());
        List<Integer> columns =
                expression.namedColumns().stream()
                        .map(position -> table.columns().get(position).number())
                        .toList();
        return withOwnObjects(
                new NewTexts(edit).expression(expression.sql(), columns, binder.usedObjects()));
    }

    /// The same text, in which each name gets the meaning that it would have in a new definition.
    StoredExpression boundAgain(StoredExpression old) {
        return withOwnObjects(
                old.with(
                        new NewTexts(edit)
                                .bindings(
                                        edit.catalog().childrenOf(SchemaObject.class, 0).stream()
                                                .map(SchemaObject::oid)
                                                .toList())));
    }

    /// After a change of the table's columns. Release 0.5 stored a whole row as `ROW(id, body)`,
    /// which no longer converts to the table's type once that has other columns.
    void requireRowsToFit(TableDefinition definition) {
        for (CheckConstraint check : definition.checks())
            requireRowsToFit(check.condition(), "constraint \"" + check.name() + '"');
        for (IndexDefinition index : definition.indexes()) {
            var _ =
                    index.mapExpressions(part -> {
                        requireRowsToFit(part, "index \"" + index.name() + '"');
                        return part;
                    });
        }
    }

    private void requireRowsToFit(StoredExpression stored, String user) {
        if (!stored.sql().contains("ROW(")) return;
        try {
            var _ = scope.value(stored, Clause.CHECK);
        } catch (SqlException error) {
            throw brokenBy(user, error);
        }
    }

    static SqlException brokenBy(String user, SqlException cause) {
        return new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "this change of columns would break " + user)
                .withDetail(cause.getMessage())
                .withHint("Drop it first, and create it again afterwards.");
    }

    /// Leaves in the bindings exactly what this text names.
    private StoredExpression withOwnObjects(StoredExpression stored) {
        if (!stored.bindings().areRecorded()) return stored;
        StatementBinder own = StatementBinder.forDefinitions(edit.context().names());
        try {
            var _ = own.scope(table.name(), table.columns()).value(stored, Clause.CHECK);
        } catch (SqlException error) {
            throw error.withoutPosition();
        }
        return stored.with(stored.bindings().with(own.usedObjects()));
    }

    RowExpression assignment(Expr value, TableColumn column, Clause clause) {
        RowScope visible = clause == Clause.COLUMN_DEFAULT ? binder.emptyScope() : scope;
        return visible.assignment(
                value, new Column(column.name(), column.type(), column.number()), clause);
    }

    ColumnDefault defaultValue(Expr value, TableColumn column) {
        RowExpression bound = assignment(value, column, Clause.COLUMN_DEFAULT);
        if (value instanceof Expr.NullLiteral && !column.type().isDomain())
            return ColumnDefault.NONE;
        return calledSequence(value, bound)
                .map(sequence -> nextValueOf(sequence, edit.catalog()))
                .orElseGet(() -> new ColumnDefault.Value(store(bound), 0));
    }

    static ColumnDefault nextValueOf(SequenceDefinition sequence, SqlCatalog catalog) {
        String schema = catalog.schema(sequence.schemaOid()).name();
        String prefix =
                schema.equals(SchemaDefinition.PUBLIC.name())
                        ? ""
                        : Identifiers.quote(schema) + ".";
        String sql =
                "nextval("
                        + Identifiers.quoteLiteral(prefix + Identifiers.quote(sequence.name()))
                        + "::regclass)";
        return new ColumnDefault.Value(new StoredExpression(sql, List.of()), sequence.oid());
    }

    private Optional<SequenceDefinition> calledSequence(Expr value, RowExpression bound) {
        if (!(value instanceof Expr.FunctionCall call && call.name().name().equals("nextval"))
                || callsUserRoutine(bound)) return Optional.empty();
        Expr argument = call.arguments().getFirst();
        // As text, the name is looked up at each use.
        if (argument instanceof Expr.Cast cast
                && !cast.type().name().name().equals("regclass")
                && !edit.access().hasEarlierRules()) return Optional.empty();
        Expr name = argument instanceof Expr.Cast cast ? cast.operand() : argument;
        if (!(name instanceof Expr.StringLiteral literal)) return Optional.empty();
        return edit.find(Parser.parseQualifiedName(literal.value()))
                .filter(SequenceDefinition.class::isInstance)
                .map(SequenceDefinition.class::cast);
    }

    private static boolean callsUserRoutine(RowExpression bound) {
        return Expressions.anyMatch(
                bound.expression(),
                node ->
                        node instanceof Call call
                                && call.function().definition().body() instanceof UserRoutine.Body);
    }

    ColumnDefault generated(Expr value, TableColumn column) {
        RowExpression bound = assignment(value, column, Clause.GENERATED_COLUMN);
        if (!bound.isImmutable())
            throw new SqlException(
                    SqlState.INVALID_OBJECT_DEFINITION, "generation expression is not immutable");
        return new ColumnDefault.Generated(store(bound));
    }
}
