package io.capstan.sql.schema;

import io.capstan.sql.relation.Bindings;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// One SQL text in a catalog entry. This is the only place that knows where entries have texts.
///
/// @param id the number of the column, or the oid of the constraint or index, where the text
///   belongs to one
public record StoredText(int ownerOid, Place place, int id, StoredExpression content) {
    /// What the text is, which decides the columns that it sees.
    public enum Place {
        DEFAULT,
        GENERATED,
        CHECK,
        INDEX,
        PARTITION_KEY,
        STATISTICS,
        DOMAIN,
        TRIGGER,
        ROW_FILTER,
        QUERY,
        USING,
        WITH_CHECK,
        PARAMETER,
        BODY;

        /// Where the bindings are, if the entry has only the SQL.
        public Optional<ObjectProperty> property() {
            return switch (this) {
                case QUERY, USING, BODY -> Optional.of(ObjectProperty.BINDINGS);
                case WITH_CHECK, PARAMETER -> Optional.of(ObjectProperty.INPUT_BINDINGS);
                case DEFAULT,
                        GENERATED,
                        CHECK,
                        INDEX,
                        PARTITION_KEY,
                        STATISTICS,
                        DOMAIN,
                        TRIGGER,
                        ROW_FILTER ->
                        Optional.empty();
            };
        }
    }

    public String sql() {
        return content.sql();
    }

    public Bindings bindings() {
        return content.bindings();
    }

    /// The bindings lack an index that a literal names.
    boolean listsAllObjects() {
        return bindings().areRecorded() && !sql().contains("regclass");
    }

    public StoredText with(Bindings other) {
        return new StoredText(ownerOid, place, id, content.with(other));
    }

    public static StoredText queryOf(ViewDefinition view, SqlCatalog catalog) {
        return withProperty(view.oid(), Place.QUERY, view.sql(), catalog);
    }

    private static StoredText withProperty(int oid, Place place, String sql, SqlCatalog catalog) {
        Bindings bindings = place.property().orElseThrow().bindings(catalog, oid);
        return new StoredText(oid, place, oid, new StoredExpression(sql, List.of(), bindings));
    }

    public static List<StoredText> in(CatalogEntry entry, SqlCatalog catalog) {
        List<StoredText> texts = new ArrayList<>();
        var _ =
                map(
                        entry,
                        catalog,
                        text -> {
                            texts.add(text);
                            return text.content();
                        });
        return texts;
    }

    /// The entry with each text changed. Bindings in a [Place#property] are not part of it.
    public static CatalogEntry map(
            CatalogEntry entry, SqlCatalog catalog, Function<StoredText, StoredExpression> change) {
        return new Mapping(entry.oid(), catalog, change).of(entry);
    }

    private record Mapping(
            int oid, SqlCatalog catalog, Function<StoredText, StoredExpression> change) {
        CatalogEntry of(CatalogEntry entry) {
            return switch (entry) {
                case TableDefinition table -> table(table);
                case ViewDefinition view ->
                        new ViewDefinition(
                                oid,
                                view.schemaOid(),
                                view.name(),
                                columns(view.columns()),
                                sql(Place.QUERY, view.sql()),
                                view.dependencies());
                case DomainDefinition domain -> domain.mapExpressions(at(Place.DOMAIN, 0));
                case StatisticsObject statistics ->
                        statistics.mapExpressions(at(Place.STATISTICS, 0));
                case TriggerDefinition trigger ->
                        trigger.condition() == null
                                ? trigger
                                : trigger.withCondition(
                                        at(Place.TRIGGER, 0).apply(trigger.condition()));
                case PublicationTable member -> member.mapFilter(at(Place.ROW_FILTER, 0));
                case RowPolicy policy ->
                        policy.withExpressions(
                                policy.using() == null ? null : sql(Place.USING, policy.using()),
                                policy.check() == null
                                        ? null
                                        : sql(Place.WITH_CHECK, policy.check()),
                                policy.dependencies());
                case RoutineDefinition routine -> routine(routine);
                default -> entry;
            };
        }

        private RoutineDefinition routine(RoutineDefinition routine) {
            RoutineDefinition changed = routine.mapDefaults(sql -> sql(Place.PARAMETER, sql));
            return routine.body().language() == RoutineDefinition.Language.STANDARD
                    ? changed.withBodyText(sql(Place.BODY, routine.body().text()))
                    : changed;
        }

        private TableDefinition table(TableDefinition table) {
            TableDefinition changed = table.withColumns(columns(table.columns()));
            for (CheckConstraint check : table.checks())
                changed =
                        changed.with(
                                check.withCondition(
                                        at(Place.CHECK, check.oid()).apply(check.condition())));
            for (IndexDefinition index : table.allIndexes())
                changed = changed.with(index.mapExpressions(at(Place.INDEX, index.oid())));
            ViewDefinition query = MaterializedQuery.viewOf(table).orElse(null);
            if (query != null)
                changed =
                        MaterializedQuery.define(
                                changed,
                                query.withSql(sql(Place.QUERY, query.sql())),
                                Objects.requireNonNull(table.traits().query()).populated());
            PartitionKey key = table.traits().key();
            return key == null
                    ? changed
                    : changed.with(
                            changed.traits()
                                    .withKey(key.mapExpressions(at(Place.PARTITION_KEY, 0))));
        }

        private List<TableColumn> columns(List<TableColumn> columns) {
            return columns.stream().map(column -> column.withDefault(defaultOf(column))).toList();
        }

        /// A plain call of `nextval` runs by the oid of its sequence, not by its text.
        private ColumnDefault defaultOf(TableColumn column) {
            return switch (column.defaultValue()) {
                case ColumnDefault.Value value when value.sequenceOid() == 0 ->
                        new ColumnDefault.Value(
                                at(Place.DEFAULT, column.number()).apply(value.expression()), 0);
                case ColumnDefault.Generated generated ->
                        new ColumnDefault.Generated(
                                at(Place.GENERATED, column.number()).apply(generated.expression()));
                case ColumnDefault.Value _, ColumnDefault.None _, ColumnDefault.Identity _ ->
                        column.defaultValue();
            };
        }

        private UnaryOperator<StoredExpression> at(Place place, int id) {
            return content -> change.apply(new StoredText(oid, place, id, content));
        }

        private String sql(Place place, String sql) {
            return change.apply(withProperty(oid, place, sql, catalog)).sql();
        }
    }
}
