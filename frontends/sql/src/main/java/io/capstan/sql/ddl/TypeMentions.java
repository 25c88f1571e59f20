package io.capstan.sql.ddl;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.binder.StandardBody;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.binder.TypeUses;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.parser.QueryText;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.View;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.CatalogTypes;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.CollationDefinition;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.CompositeDefinition;
import io.capstan.sql.schema.DomainDefinition;
import io.capstan.sql.schema.EnumDefinition;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.MaterializedQuery;
import io.capstan.sql.schema.PartitionKey;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.RowPolicy;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StatisticsObject;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.schema.TypeDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.ObjectDescriptions;
import io.capstan.sql.table.write.DomainConstraints;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.type.CompositeType;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps stored SQL in step with the types that it names. Views, defaults, checks and indexes are
/// stored as text, so a new name for a type, its schema or an enum's label changes their text.
/// Binding the text in the old catalog shows where.
record TypeMentions(SchemaEdit edit, CatalogNamespace before, boolean isNewText) {
    TypeMentions(SchemaEdit edit, CatalogNamespace before) {
        this(edit, before, false);
    }

    /// The query of a new view, in which every user's type has its schema, and every date and time
    /// a spelling that all sessions read alike.
    static String qualified(SchemaEdit edit, String query) {
        var mentions = new TypeMentions(edit, edit.context().names(), true);
        return mentions.rewritten(
                query,
                mentions.before(),
                (binder, text) -> binder.withoutPolicies().query(text.parse()));
    }

    /// Called after the statement has made all its edits.
    void update() {
        if (before.catalog().entries().stream()
                .noneMatch(old -> isSpelledDifferently(old) || hasOtherFields(old))) return;
        for (CatalogEntry old : before.catalog().entries()) {
            CatalogEntry now = edit.catalog().entry(old.oid()).orElse(null);
            CatalogEntry updated =
                    switch (now) {
                        case TableDefinition table -> updated(table, (TableDefinition) old);
                        case ViewDefinition view -> updated(view, (ViewDefinition) old);
                        case DomainDefinition domain -> updated(domain, (DomainDefinition) old);
                        case RowPolicy policy ->
                                policy.withExpressions(
                                        updated(policy.using(), policy),
                                        updated(policy.check(), policy),
                                        policy.dependencies());
                        case TriggerDefinition trigger -> updated(trigger);
                        case RoutineDefinition routine -> updated(routine, (RoutineDefinition) old);
                        case StatisticsObject statistics -> updated(statistics);
                        case null, default -> now;
                    };
            if (updated != null && !updated.equals(now)) edit.putUnchecked(updated);
        }
        edit.catalog().entries().forEach(this::requireStillValid);
    }

    private boolean isSpelledDifferently(CatalogEntry old) {
        CatalogEntry now = edit.catalog().entry(old.oid()).orElse(null);
        if (old instanceof EnumDefinition was
                && now instanceof EnumDefinition is
                && was.labels().size() == is.labels().size()
                && !was.labels().equals(is.labels())) return true;
        return now != null && !nameOf(before.catalog(), old).equals(nameOf(edit.catalog(), now));
    }

    private static List<Object> nameOf(SqlCatalog catalog, CatalogEntry entry) {
        return switch (entry) {
            case TypeDefinition type -> List.of(catalog.entry(type.schemaOid()), type.name());
            case CollationDefinition collation ->
                    List.of(catalog.entry(collation.schemaOid()), collation.name());
            case RelationDefinition relation ->
                    List.of(catalog.entry(relation.schemaOid()), relation.name());
            default -> List.of();
        };
    }

    /// A table's row type counts only if another definition stores it.
    private boolean hasOtherFields(CatalogEntry old) {
        CatalogEntry now = edit.catalog().entry(old.oid()).orElse(null);
        if (now == null || fieldNames(now).equals(fieldNames(old))) return false;
        return old instanceof CompositeDefinition
                || edit.catalog().entries().stream()
                        .filter(entry -> !(entry instanceof ViewDefinition))
                        .flatMap(entry ->
                                entry instanceof DomainDefinition domain
                                        ? Stream.of(domain.base())
                                        : CatalogTypes.columnsOf(entry).stream()
                                                .map(TableColumn::type))
                        .anyMatch(type -> type.relationOid() == old.oid());
    }

    private static List<String> fieldNames(CatalogEntry entry) {
        return CatalogTypes.columnsOf(entry).stream().map(TableColumn::name).toList();
    }

    /// A field that stored SQL selects can be neither dropped nor renamed.
    private void requireStillValid(CatalogEntry entry) {
        CatalogNamespace names = edit.context().names();
        try {
            if (entry instanceof TableDefinition table) {
                var _ = new WritableTable(names, table);
            }
            if (entry instanceof DomainDefinition domain)
                domain.checks()
                        .forEach(check -> {
                            var _ = DomainConstraints.violationOf(domain, check, edit.context());
                        });
            if (entry instanceof RoutineDefinition routine)
                StandardBody.of(routine)
                        .ifPresent(body -> {
                            var _ =
                                    body.bind(
                                            StandardBody.binder(names),
                                            new QueryText(routine.body().text()));
                        });
            if (entry instanceof ViewDefinition view
                    && names.relation(view) instanceof View relation) {
                var _ = StatementBinder.forDefinitions(names.forView(relation)).viewQuery(relation);
            }
        } catch (SqlException error) {
            if (error.state() != SqlState.UNDEFINED_COLUMN) return;
            throw SqlErrors.of(
                            SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
                            "cannot drop or rename a field that %s depends on",
                            new ObjectDescriptions(names).of(entry))
                    .withDetail(error.getMessage());
        }
    }

    private TableDefinition updated(TableDefinition table, TableDefinition old) {
        List<Column> columns = before.relation(old).columns();
        UnaryOperator<StoredExpression> rewrite =
                expression -> rewritten(expression, binder -> binder.scope(old.name(), columns));
        TableDefinition changed =
                table.withColumns(
                        table.columns().stream().map(column -> updated(column, rewrite)).toList());
        for (IndexDefinition index : table.allIndexes())
            changed = changed.with(index.mapExpressions(rewrite));
        for (CheckConstraint check : table.checks())
            changed = changed.with(check.withCondition(rewrite.apply(check.condition())));
        ViewDefinition query = MaterializedQuery.viewOf(table).orElse(null);
        if (query != null)
            changed =
                    MaterializedQuery.define(
                            changed,
                            updated(query, MaterializedQuery.viewOf(old).orElseThrow()),
                            MaterializedViews.isPopulated(table));
        PartitionKey key = table.traits().key();
        return key == null
                ? changed
                : changed.with(changed.traits().withKey(key.mapExpressions(rewrite)));
    }

    private static TableColumn updated(
            TableColumn column, UnaryOperator<StoredExpression> rewrite) {
        return switch (column.defaultValue()) {
            case ColumnDefault.Value value ->
                    column.withDefault(
                            new ColumnDefault.Value(
                                    rewrite.apply(value.expression()), value.sequenceOid()));
            case ColumnDefault.Generated generated ->
                    column.withDefault(
                            new ColumnDefault.Generated(rewrite.apply(generated.expression())));
            case ColumnDefault.None _, ColumnDefault.Identity _ -> column;
        };
    }

    private ViewDefinition updated(ViewDefinition view, ViewDefinition old) {
        Relation stored = before.relation(old);
        var relation =
                new View(
                        stored.schema(),
                        stored.name(),
                        stored.oid(),
                        stored.columns(),
                        Parser.parseQuery(old.sql()));
        return view.withSql(
                rewritten(
                        view.sql(),
                        before.forView(relation),
                        (binder, text) ->
                                binder.viewQuery(
                                        new View(
                                                relation.schema(),
                                                relation.name(),
                                                relation.oid(),
                                                relation.columns(),
                                                text.parse()))));
    }

    private @Nullable String updated(@Nullable String condition, RowPolicy policy) {
        if (condition == null) return null;
        var table = (BaseTable) before.relation(before.catalog().table(policy.parentOid()));
        return rewritten(
                condition,
                before,
                (binder, _) ->
                        binder.withoutPolicies()
                                .scope(table.name(), table)
                                .condition(Parser.parseExpression(condition), Clause.POLICY));
    }

    private TriggerDefinition updated(TriggerDefinition trigger) {
        StoredExpression condition = trigger.condition();
        if (condition == null) return trigger;
        List<Column> columns =
                before.relation(
                                before.catalog()
                                        .object(RelationDefinition.class, trigger.relationOid())
                                        .orElseThrow())
                        .columns();
        return trigger.withCondition(
                rewritten(condition, binder -> binder.scope("old", columns).and("new", columns)));
    }

    private RoutineDefinition updated(RoutineDefinition routine, RoutineDefinition old) {
        RoutineDefinition changed =
                routine.mapDefaults(sql ->
                        rewritten(new StoredExpression(sql, List.of()), StatementBinder::emptyScope)
                                .sql());
        return StandardBody.of(old)
                .map(body ->
                        changed.withBodyText(
                                rewritten(
                                        routine.body().text(),
                                        StandardBody.binder(before),
                                        body::bind)))
                .orElse(changed);
    }

    private StatisticsObject updated(StatisticsObject statistics) {
        TableDefinition table = before.catalog().table(statistics.tableOid());
        return statistics.mapExpressions(expression ->
                rewritten(
                        expression,
                        binder -> binder.scope(table.name(), before.relation(table).columns())));
    }

    private DomainDefinition updated(DomainDefinition domain, DomainDefinition old) {
        UnaryOperator<StoredExpression> rewrite =
                expression -> rewritten(expression, binder -> DomainConstraints.scope(binder, old));
        StoredExpression value = domain.defaultValue();
        return domain.withDefault(value == null ? null : rewrite.apply(value))
                .with(
                        domain.checks().stream()
                                .map(check -> check.withCondition(rewrite.apply(check.condition())))
                                .toList());
    }

    /// A stored expression has a cast wherever it has a literal or the name of a type.
    private StoredExpression rewritten(
            StoredExpression expression, Function<StatementBinder, RowScope> scope) {
        if (!expression.sql().contains("::") && !expression.sql().contains(" COLLATE "))
            return expression;
        String sql =
                rewritten(
                        expression.sql(),
                        before,
                        (binder, _) ->
                                scope.apply(binder)
                                        .value(
                                                Parser.parseExpression(expression.sql()),
                                                Clause.CHECK));
        return new StoredExpression(sql, expression.columns());
    }

    private String rewritten(
            String sql, Namespace names, BiFunction<StatementBinder, QueryText, Object> binding) {
        return rewritten(sql, StatementBinder.forDefinitions(names), binding);
    }

    private String rewritten(
            String sql,
            StatementBinder binder,
            BiFunction<StatementBinder, QueryText, Object> binding) {
        var text = new QueryText(sql);
        try {
            var _ = binding.apply(binder, text);
        } catch (SqlException _) {
            edit.context().functions().checkInterrupt();
            return sql; // A definition that is broken already must not block the statement.
        }
        TypeUses uses = binder.typeUses();
        List<TypeUses.Literal> times = isNewText ? uses.times() : uses.fixedTimes();
        if (uses.names().isEmpty()
                && uses.collations().isEmpty()
                && uses.literals().isEmpty()
                && times.isEmpty()
                && uses.rows().isEmpty()) return sql;
        CatalogTypes types = edit.catalog().types();
        // The binder may also have read other texts, such as policies, with positions of their own.
        for (TypeUses.Named named : uses.names()) {
            if (text.hasAt(
                    named.name().position(),
                    Objects.requireNonNullElse(named.name().schema(), named.name().name())))
                text.replaceQualifiedName(
                        named.name().position(), types.current(named.type()).format());
        }
        uses.collations()
                .forEach((name, oid) ->
                        types.collation(oid)
                                .filter(_ ->
                                        text.hasAt(
                                                name.position(),
                                                Objects.requireNonNullElse(
                                                        name.schema(), name.name())))
                                .ifPresent(collation ->
                                        text.replaceQualifiedName(
                                                name.position(), collation.sqlName())));
        for (TypeUses.Literal literal : uses.literals()) {
            SqlType type = types.current(literal.type());
            Object value =
                    Objects.requireNonNull(
                            CatalogTypes.carriedOver(literal.value(), literal.type(), type));
            String spelling = TextFormat.format(type, value, TypeContext.UTC);
            if (text.hasAt(literal.position(), literal.text())
                    && !spelling.equals(
                            TextFormat.format(literal.type(), literal.value(), TypeContext.UTC)))
                text.replaceName(literal.position(), Identifiers.quoteLiteral(spelling));
        }
        for (TypeUses.Literal time : times) {
            if (text.hasAt(time.position(), time.text()))
                text.replaceName(
                        time.position(),
                        Identifiers.quoteLiteral(
                                TextFormat.format(time.type(), time.value(), TypeContext.UTC)));
        }
        // A constructor comes before those that it contains.
        for (int position : new ArrayList<>(uses.rows().keySet()).reversed()) {
            SqlType old = Objects.requireNonNull(uses.rows().get(position));
            if (old.definition() instanceof CompositeType was
                    && types.current(old).definition() instanceof CompositeType now
                    && !was.numbers().equals(now.numbers()))
                text.replaceItems(
                        position,
                        was.numbers().stream().map(now.numbers()::contains).toList(),
                        (int)
                                now.numbers().stream()
                                        .filter(number -> !was.numbers().contains(number))
                                        .count());
        }
        return text.edited();
    }
}
