package io.capstan.sql.ddl;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.StoredText;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.type.Cast;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Casts;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// ALTER COLUMN TYPE. It rewrites the table, unless every stored value is valid as it is, as from
/// `int` to `bigint` or to a longer `varchar`.
record TypeChange(SchemaEdit edit, TableDefinition table, TableColumn column) {
    void run(SqlType type, @Nullable Expr using) {
        refuseDependents();
        NewColumns.requireStorable(column.name(), type);
        TableDefinition indexed = IndexMethods.afterTypeChange(edit, table, column.withType(type));
        StorageUpdate.ValueSource conversion = using == null ? cast(type) : evaluation(using, type);
        boolean keepsRows =
                using == null && keepsValues(type) && keepsKeys(type) && !isUsedInExpression();
        TableColumn changed =
                column.withType(type).withMissingValue(keepsRows ? column.missingValue() : null);
        edit.put(indexed.with(changed));
        adaptDefault(changed);
        rebindExpressions();
        requireMatchingForeignKeys();
        if (!keepsRows) new KeyConversion(edit, table, column, type, conversion).rewrite();
    }

    private void refuseDependents() {
        TriggerUpkeep.requireUnused(edit, table, column);
        new PublicationUpkeep(edit).requireUnused(table, column);
        List<ViewDefinition> views = new Views(edit).using(table, column);
        if (!views.isEmpty())
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "cannot alter type of a column used by a view or rule")
                    .withDetail(
                            SqlErrors.format(
                                    "rule _RETURN on view %s depends on column \"%s\"",
                                    views.getFirst().name(), column.name()));
        if (!table.columnsGeneratedFrom(column.number()).isEmpty())
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "cannot alter type of a column used by a generated column");
    }

    private StorageUpdate.ValueSource cast(SqlType type) {
        Cast cast =
                Casts.find(column.type(), type, CastContext.ASSIGNMENT)
                        .orElseThrow(() ->
                                notCastable("column", type)
                                        .withHint(
                                                SqlErrors.format(
                                                        "You might need to specify \"USING"
                                                                + " %s::%s\".",
                                                        Identifiers.quote(column.name()),
                                                        type.format())));
        int position = table.position(column.number());
        return row -> cast.apply(LargeValue.load(row[position]), edit.context().functions());
    }

    private StorageUpdate.ValueSource evaluation(Expr using, SqlType type) {
        var expressions = new TableExpressions(edit, table);
        RowExpression value =
                expressions.assignment(using, column.withType(type), Clause.TRANSFORM);
        Execution execution = expressions.start();
        return row -> value.evaluate(execution, row);
    }

    private boolean keepsValues(SqlType type) {
        SqlType old = column.type().base();
        if (type.domain() != null
                || !Collation.areAlike(old, type)
                || !ForeignKeys.areStoredAlike(old, type)) return false;
        if (type.isInteger()) return type.length() >= old.length();
        return type.typmod() < 0
                || type.equals(old)
                || (type.is(SqlType.VARCHAR) && old.typmod() >= 0 && type.typmod() >= old.typmod());
    }

    private boolean keepsKeys(SqlType type) {
        return table.indexes().stream()
                .flatMap(index -> index.parts().stream())
                .filter(part -> part.column() == column.number())
                .allMatch(part ->
                        Collation.areAlike(part.keyType(column.type()), part.keyType(type)));
    }

    private boolean isUsedInExpression() {
        return table.indexes().stream()
                .anyMatch(index -> !index.isSimple() && index.uses(column.number()));
    }

    private void adaptDefault(TableColumn changed) {
        if (changed.defaultValue() instanceof ColumnDefault.Identity identity) {
            NewColumns.requireIdentityType(changed.type());
            SequenceDefinition sequence = edit.catalog().sequence(identity.sequenceOid());
            edit.put(
                    sequence.withOptions(
                            new SequenceOptions(sequence.options())
                                    .changeType(changed.type())
                                    .apply(List.of())));
        } else if (changed.defaultValue() instanceof ColumnDefault.Value value
                && Casts.find(typeOf(value), changed.type(), CastContext.ASSIGNMENT).isEmpty()) {
            throw notCastable("default for column", changed.type());
        }
    }

    private SqlType typeOf(ColumnDefault.Value value) {
        return new TableExpressions(edit, table)
                .scope()
                .value(value.expression(), Clause.COLUMN_DEFAULT)
                .type();
    }

    /// With the new type, an expression may mean another function, or none.
    private void rebindExpressions() {
        var expressions = new TableExpressions(edit, edit.table(table.oid()));
        var changed =
                (TableDefinition)
                        StoredText.map(
                                edit.table(table.oid()),
                                edit.catalog(),
                                text ->
                                        text.content().reads(column.number())
                                                ? expressions.boundAgain(text.content())
                                                : text.content());
        var _ = edit.context().writable(changed);
        UnaryOperator<StoredExpression> rebind =
                old ->
                        !old.columns().contains(column.number())
                                ? old
                                : expressions.store(
                                        Indexes.immutable(
                                                expressions
                                                        .scope()
                                                        .value(
                                                                expressions.boundAgain(old),
                                                                Clause.INDEX_EXPRESSION),
                                                "expression"));
        for (IndexDefinition index : edit.table(table.oid()).indexes())
            changed = changed.with(index.mapExpressions(rebind));
        edit.put(changed);
    }

    private void requireMatchingForeignKeys() {
        TableDefinition changed = edit.table(table.oid());
        for (ForeignKey key : changed.foreignKeys())
            new ForeignKeys(edit).requireMatchingTypes(changed, key, edit.table(key.parentOid()));
        for (SqlCatalog.Reference reference : edit.catalog().referencesTo(table.oid()))
            new ForeignKeys(edit).requireMatchingTypes(reference.child(), reference.key(), changed);
    }

    private SqlException notCastable(String what, SqlType type) {
        return SqlErrors.of(
                SqlState.DATATYPE_MISMATCH,
                "%s \"%s\" cannot be cast automatically to type %s",
                what,
                column.name(),
                type.displayName());
    }
}
