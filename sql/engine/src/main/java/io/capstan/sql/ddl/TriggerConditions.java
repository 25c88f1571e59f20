package io.capstan.sql.ddl;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Checks the WHEN of a new trigger, and gives it its stored form.
final class TriggerConditions {
    private final RelationDefinition definition;
    private final NewTexts texts;
    private final Relation relation;
    private final TriggerDefinition.Event event;
    private final SchemaEdit edit;
    private final StatementBinder binder;
    private final Set<Integer> columns = new TreeSet<>();

    TriggerConditions(
            SchemaEdit edit, RelationDefinition definition, TriggerDefinition.Event event) {
        this.edit = edit;
        this.definition = definition;
        this.relation = edit.context().names().relation(definition);
        this.event = event;
        texts = new NewTexts(edit);
        binder = StatementBinder.forDefinitions(edit.context().names());
    }

    StoredExpression store(Expr condition) {
        String sql =
                binder.emptyScope()
                        .andQualified("old", relation)
                        .andQualified("new", relation)
                        .namingWholeRows()
                        .condition(condition, Clause.TRIGGER_WHEN)
                        .sql();
        edit.access().requireReachable(binder.namedRoutines());
        Exprs.forEach(condition, this::check);
        return texts.expression(sql, List.copyOf(columns), binder.usedObjects());
    }

    List<Integer> usedOids() {
        return binder.usedObjects().stream()
                .filter(oid -> oid >= SqlCatalog.FIRST_USER_OID && oid != relation.oid())
                .toList();
    }

    private void check(Expr part) {
        if (part instanceof Expr.Star star)
            check(star.qualifier().getLast(), null, star.position());
        if (!(part instanceof Expr.ColumnRef column)) return;
        if (column.qualifier().isEmpty()) check(column.name(), null, column.position());
        else check(column.qualifier().getLast(), column.name(), column.position());
    }

    /// `name` is null for the whole row.
    private void check(String row, @Nullable String name, int position) {
        boolean isNew = row.equals("new");
        if (!event.forEachRow())
            throw TriggerCreation.invalid(
                            "statement trigger's WHEN condition cannot reference column values")
                    .at(position);
        if (event.includes(isNew ? WriteOperation.DELETE : WriteOperation.INSERT))
            throw TriggerCreation.invalid(
                            isNew
                                    ? "DELETE trigger's WHEN condition cannot reference NEW values"
                                    : "INSERT trigger's WHEN condition cannot reference OLD values")
                    .at(position);
        TableDefinition table = (TableDefinition) definition;
        if (name != null) table.column(name).ifPresent(column -> columns.add(column.number()));
        if (isNew && event.timing() == TriggerDefinition.Timing.BEFORE)
            requireKnownBefore(table, name, position);
    }

    private static void requireKnownBefore(
            TableDefinition table, @Nullable String name, int position) {
        if (name != null && table.column(name).isEmpty())
            throw TriggerCreation.unsupported(
                            "BEFORE trigger's WHEN condition cannot reference NEW system columns")
                    .at(position);
        for (TableColumn column : table.columns()) {
            if (column.defaultValue() instanceof ColumnDefault.Generated
                    && (name == null || name.equals(column.name())))
                throw TriggerCreation.invalid(
                                "BEFORE trigger's WHEN condition cannot reference NEW generated columns")
                        .withDetail(
                                name == null
                                        ? "A whole-row reference is used and the table contains generated columns."
                                        : "Column \"" + name + "\" is a generated column.")
                        .at(position);
        }
    }
}
