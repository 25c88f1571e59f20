package io.capstan.sql.system;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.relation.Column;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableTuning;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Anything with a row in `pg_attribute`.
record PgAttributeRow(RelationInfo relation, TableColumn definition) {
    private static final List<TableColumn> OF_SEQUENCE =
            List.of(
                    TableColumn.of(1, "last_value", SqlType.INT8).withNotNull(true),
                    TableColumn.of(2, "log_cnt", SqlType.INT8).withNotNull(true),
                    TableColumn.of(3, "is_called", SqlType.BOOL).withNotNull(true));

    static Stream<PgAttributeRow> all(CatalogObjects objects) {
        return objects.relations().flatMap(relation -> of(objects, relation));
    }

    static Stream<PgAttributeRow> of(CatalogObjects objects, RelationInfo relation) {
        List<TableColumn> columns =
                switch (relation) {
                    case RelationInfo.BuiltIn builtIn -> builtIn.columns();
                    case RelationInfo.Table table -> table.definition().columns();
                    case RelationInfo.View view -> view.definition().columns();
                    case RelationInfo.Sequence _ -> OF_SEQUENCE;
                    case RelationInfo.Index index ->
                            IntStream.rangeClosed(1, index.allParts().size())
                                    .mapToObj(number -> indexColumn(objects, index, number))
                                    .toList();
                };
        return columns.stream().map(column -> new PgAttributeRow(relation, column));
    }

    String name() {
        return definition.name();
    }

    int number() {
        return definition.number();
    }

    SqlType type() {
        return definition.type();
    }

    Map<String, String> tuning(CatalogObjects objects) {
        return TableTuning.ofColumn(objects.catalog(), relation.oid(), number());
    }

    @Nullable List<String> options(CatalogObjects objects) {
        List<String> options =
                tuning(objects).entrySet().stream()
                        .map(Object::toString)
                        .filter(option -> option.startsWith("n_distinct"))
                        .toList();
        return options.isEmpty() ? null : options;
    }

    boolean isGenerated() {
        return definition.defaultValue() instanceof ColumnDefault.Generated;
    }

    Optional<ColumnDefault.Identity> identity() {
        return definition.defaultValue() instanceof ColumnDefault.Identity identity
                ? Optional.of(identity)
                : Optional.empty();
    }

    @Nullable String shownExpression(CatalogObjects objects) {
        String stored = expression();
        return stored == null ? null : new ShownNames(objects).in(stored);
    }

    /// The default, or the expression of a generated column.
    @Nullable String expression() {
        return switch (definition.defaultValue()) {
            case ColumnDefault.Value value -> value.expression().sql();
            case ColumnDefault.Generated generated -> generated.expression().sql();
            case ColumnDefault.None _, ColumnDefault.Identity _ -> null;
        };
    }

    private static TableColumn indexColumn(
            CatalogObjects objects, RelationInfo.Index index, int number) {
        TableDefinition table = index.table().definition();
        IndexDefinition.Part part = index.allParts().get(number - 1);
        if (part.expression() == null) {
            TableColumn column = table.column(part.column());
            return TableColumn.of(number, column.name(), column.type());
        }
        Expr key = Parser.parseExpression(part.expression().sql());
        return TableColumn.of(
                number,
                key instanceof Expr.FunctionCall call ? call.name().name() : "expr",
                typeOf(objects, table, key));
    }

    private static SqlType typeOf(CatalogObjects objects, TableDefinition table, Expr key) {
        StatementBinder binder = StatementBinder.forDefinitions(objects.session().names());
        List<Column> columns =
                table.columns().stream()
                        .map(column -> new Column(column.name(), column.type(), column.number()))
                        .toList();
        return binder.scope(table.name(), columns).value(key, Clause.INDEX_EXPRESSION).type();
    }
}
