package io.capstan.sql.binder;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.parser.StoredExpressions;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Bindings;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Name;
import io.capstan.sql.syntax.SelectItem;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Binds expressions over rows that the caller supplies: defaults, checks, SET, RETURNING. A row is
/// the concatenation of the columns of the scope's tables.
public final class RowScope {
    private final BindingState state;
    private final Scope outer;
    private final VisibleNames names;
    private final SlotList slots;

    RowScope(BindingState state, Scope outer, VisibleNames names, SlotList slots) {
        this.state = state;
        this.outer = outer;
        this.names = names;
        this.slots = slots;
    }

    /// This scope with one more table, such as `excluded`.
    public RowScope and(String alias, List<Column> columns) {
        return and(alias, null, columns);
    }

    RowScope and(String alias, @Nullable BaseTable table, List<Column> columns) {
        List<SlotValue> values = state.newColumns(alias, columns);
        List<NamedValue> visible =
                ScopeTable.visible(columns, values, table == null ? 0 : table.oid());
        var added =
                new ScopeTable(alias, table, visible, visible, ScopeTable.WholeRow.RECORD, null);
        if (table != null) {
            added = added.withSystemColumns(table, values);
        }
        BitSet all = slots.toSet();
        values.forEach(value -> all.set(value.slot()));
        return new RowScope(state, outer, names.concat(VisibleNames.of(added)), SlotList.of(all));
    }

    /// This scope with a row of the target's base relation, which it sees through the target's
    /// views.
    public RowScope and(String alias, TargetRelation target) {
        List<SlotValue> values = state.newColumns(alias, target.base().columns());
        VisibleNames added = new TargetBinder(state, outer, target, alias).see(values).names();
        BitSet all = slots.toSet();
        values.forEach(value -> all.set(value.slot()));
        return new RowScope(state, outer, names.concat(added), SlotList.of(all));
    }

    /// For the RETURNING of INSERT, whose rows get one more value: the `xmax` of the only table. It
    /// tells a row that ON CONFLICT has updated from a new one, where it is 0.
    public RowScope andXmax() {
        ScopeTable table = names.tables().getFirst();
        SlotValue xmax = state.newColumn(table.name(), "xmax", SqlType.XID);
        var extended =
                new ScopeTable(
                        table.name(),
                        table.relation(),
                        table.columns(),
                        table.rowFields(),
                        table.wholeRow(),
                        table.presence(),
                        () ->
                                Stream.concat(
                                                table.systemColumns().get().stream(),
                                                Stream.of(
                                                        new NamedValue(
                                                                "xmax",
                                                                xmax,
                                                                SqlException.NO_POSITION)))
                                        .toList());
        BitSet all = slots.toSet();
        all.set(xmax.slot());
        return new RowScope(state, outer, VisibleNames.of(extended), SlotList.of(all));
    }

    /// This scope with a row whose columns keep their `alias` in the text of an expression, as
    /// `new.a` does.
    public RowScope andQualified(String alias, Relation relation) {
        List<SlotValue> values =
                state.newColumns(alias, relation.columns()).stream()
                        .map(value ->
                                new SlotValue(
                                        value.slot(),
                                        value.type(),
                                        null,
                                        alias + "." + Identifiers.quote(value.name()),
                                        value.position()))
                        .toList();
        VisibleNames added =
                new TargetBinder(
                                state,
                                outer,
                                new TargetRelation(relation, List.of(), List.of()),
                                alias)
                        .see(values)
                        .names();
        BitSet all = slots.toSet();
        values.forEach(value -> all.set(value.slot()));
        return new RowScope(state, outer, names.concat(added), SlotList.of(all));
    }

    /// A scope over the same rows, which start with one of `table`, with only that table's names.
    public RowScope onlyTable(BaseTable table) {
        List<SlotValue> values = new ArrayList<>();
        for (Column column : table.columns())
            values.add(
                    new SlotValue(
                            slots.get(values.size()),
                            column.type(),
                            table.name(),
                            column.name(),
                            SqlException.NO_POSITION));
        var target =
                new TargetBinder(
                        state,
                        outer,
                        new TargetRelation(table, List.of(), List.of()),
                        table.name());
        return new RowScope(state, outer, target.see(values).names(), slots);
    }

    /// This scope for the text of a new definition, in which a whole row must go on meaning all
    /// columns.
    public RowScope namingWholeRows() {
        List<ScopeTable> tables = names.tables().stream().map(ScopeTable::withNamedRecord).toList();
        return new RowScope(state, outer, new VisibleNames(tables, names.columns()), slots);
    }

    /// This scope for an expression of the catalog, whose meaning the session must not change.
    public RowScope forStoredText(Bindings bindings) {
        return new RowScope(
                state, Scope.root(outer.namespace().forStoredText(bindings)), names, slots);
    }

    public RowExpression value(StoredExpression stored, Clause clause) {
        return forStoredText(stored.bindings()).value(parse(stored), clause);
    }

    public RowExpression value(Expr expr, Clause clause) {
        return new RowExpression(
                state.coercions.textIfUnknown(binder(clause).operand(expr)), slots);
    }

    public RowExpression condition(StoredExpression stored, Clause clause) {
        return forStoredText(stored.bindings()).condition(parse(stored), clause);
    }

    public RowExpression condition(Expr expr, Clause clause) {
        return new RowExpression(binder(clause).condition(expr), slots);
    }

    public RowExpression assignment(StoredExpression stored, Column column, Clause clause) {
        return forStoredText(stored.bindings()).assignment(parse(stored), column, clause);
    }

    /// The expression, converted for storing in `column`.
    public RowExpression assignment(Expr expr, Column column, Clause clause) {
        Operand operand = binder(clause).operand(expr);
        Optional<Expression> converted =
                state.coercions.convert(operand, column.type(), CastContext.ASSIGNMENT);
        return new RowExpression(
                converted.orElseThrow(() -> cannotAssign(operand, column, clause)), slots);
    }

    private static SqlException cannotAssign(Operand operand, Column column, Clause clause) {
        if (clause == Clause.TRANSFORM) {
            return noAutomaticCast("result of USING clause for column", column)
                    .withHint("You might need to add an explicit cast.");
        }
        if (clause == Clause.PARTITION_BOUND) {
            return SqlErrors.of(
                            SqlState.DATATYPE_MISMATCH,
                            "specified value cannot be cast to type %s for column \"%s\"",
                            column.type().displayName(),
                            column.name())
                    .at(operand.position());
        }
        boolean isDefault = clause == Clause.COLUMN_DEFAULT || clause == Clause.GENERATED_COLUMN;
        return isDefault
                ? Coercions.cannotAssign("default expression", operand, column)
                : Coercions.cannotAssign("expression", operand, column).at(operand.position());
    }

    private static SqlException noAutomaticCast(String subject, Column column) {
        return new SqlException(
                SqlState.DATATYPE_MISMATCH,
                subject
                        + " \""
                        + column.name()
                        + "\" cannot be cast automatically to type "
                        + column.type().displayName());
    }

    public Assignments assignments(Relation table, List<Dml.Assignment> clauses) {
        return new AssignmentBinder(binder(Clause.UPDATE), table).bind(clauses, slots);
    }

    public Projection returning(List<SelectItem> items) {
        List<NamedValue> columns =
                new SelectListBinder(binder(Clause.RETURNING))
                        .bind(items).stream()
                                .map(column ->
                                        column.with(
                                                state.coercions.textIfUnknown(column.operand())))
                                .toList();
        return new Projection(NamedValue.describe(columns), NamedValue.values(columns), slots);
    }

    /// The VALUES of MERGE's INSERT. `written` is its list of columns, if it has one.
    public List<RowExpression> insertedValues(
            List<Expr> row, List<Column> targets, List<Name> written) {
        ExpressionBinder binder = binder(Clause.VALUES);
        return new InsertSourceBinder(state, binder.scope(), targets, written)
                .assign(new SelectListBinder(binder).expandWithDefaults(row)).stream()
                        .map(value -> new RowExpression(value, slots))
                        .toList();
    }

    private ExpressionBinder binder(Clause clause) {
        return new ExpressionBinder(state, outer.nest(names, List.of()), clause);
    }

    /// The table may have an alias here.
    private Expr parse(StoredExpression stored) {
        List<String> visible = names.tables().stream().map(ScopeTable::name).toList();
        return Parser.parseExpression(
                visible.isEmpty()
                        ? stored.sql()
                        : StoredExpressions.renameWholeRows(
                                stored.sql(),
                                name -> visible.contains(name) ? name : visible.getFirst()));
    }
}
