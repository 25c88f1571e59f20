package io.capstan.sql.system;

import io.capstan.sql.parser.CaseLayout;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.parser.StoredExpressions;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.PartTraits;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.syntax.Expr;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Writes indexes and constraints as the SQL that creates them.
///
/// @param pretty whether to leave out the schemas and parentheses that are not needed
record DefinitionPrinter(CatalogObjects objects, boolean pretty) {
    String expression(String stored) {
        String shown = new ShownNames(objects).in(stored);
        return CaseLayout.of(pretty ? StoredExpressions.withoutRedundantParentheses(shown) : shown);
    }

    String index(RelationInfo.Index index) {
        IndexDefinition definition = index.definition();
        String table = pretty ? objects.shortName(index.table()) : index.table().qualifiedName();
        String keys =
                definition.parts().stream()
                        .map(part ->
                                key(index, part) + IndexClasses.clause(objects, part) + order(part))
                        .collect(Collectors.joining(", "));
        return (definition.isDeclaredUnique() ? "CREATE UNIQUE INDEX " : "CREATE INDEX ")
                + Identifiers.quote(index.name())
                + (" ON "
                        + (index.table().definition().isPartitioned() ? "ONLY " : "")
                        + table
                        + " USING "
                        + IndexClasses.method(index).sqlName()
                        + " ("
                        + keys
                        + ")")
                + optionalColumns(" INCLUDE ", index.table(), index.traits())
                + nulls(definition)
                + options(index)
                + (definition.predicate() == null
                        ? ""
                        : " WHERE " + expression(definition.predicate().sql()));
    }

    private String options(RelationInfo.Index index) {
        List<String> options = ObjectProperty.STORAGE_OPTIONS.of(objects.catalog(), index.oid());
        if (options.isEmpty()) {
            return "";
        }
        return options.stream()
                .map(option -> option.split("=", 2))
                .map(parts -> parts[0] + "=" + wordOrString(parts[1]))
                .collect(Collectors.joining(", ", " WITH (", ")"));
    }

    private static String wordOrString(String value) {
        return Identifiers.quote(value).equals(value) ? value : "'" + value + "'";
    }

    /// One part of the key, counted from 1; empty if there is no such part.
    String indexKey(RelationInfo.Index index, int number) {
        List<IndexDefinition.Part> parts = index.allParts();
        return number < 1 || number > parts.size() ? "" : key(index, parts.get(number - 1));
    }

    String constraint(ConstraintInfo constraint) {
        String body =
                switch (constraint.rule()) {
                    case ConstraintInfo.Key(IndexDefinition index) when index.isExclusion() ->
                            exclusion(new RelationInfo.Index(constraint.table(), index));
                    case ConstraintInfo.Key(IndexDefinition index) ->
                            nulls(index)
                                    + " "
                                    + columns(constraint.table(), index.columns())
                                    + optionalColumns(
                                            " INCLUDE ", constraint.table(), constraint.traits());
                    case ConstraintInfo.Check(String condition) ->
                            " ("
                                    + expression(condition)
                                    + ")"
                                    + (constraint.traits().noInherit() ? " NO INHERIT" : "");
                    case ConstraintInfo.Reference(ForeignKey key) ->
                            " "
                                    + columns(constraint.table(), key.columns())
                                    + references(key)
                                    + optionalColumns(" ", constraint.table(), constraint.traits());
                };
        return constraint.keyword()
                + body
                + (constraint.deferrable() ? " DEFERRABLE" : "")
                + (constraint.initiallyDeferred() ? " INITIALLY DEFERRED" : "")
                + (constraint.validated() ? "" : " NOT VALID");
    }

    static String view(CatalogObjects objects, RelationInfo.View view) {
        return new DefinitionPrinter(objects, false).view(view, 0);
    }

    String view(RelationInfo.View view, int wrapColumn) {
        return new ShownNames(objects)
                        .in(objects.session().queryText(view.definition(), pretty, wrapColumn))
                + ";";
    }

    private String exclusion(RelationInfo.Index index) {
        List<IndexDefinition.Part> parts = index.definition().parts();
        StoredExpression predicate = index.definition().predicate();
        return " USING "
                + index.traits().exclusion().getFirst()
                + IntStream.range(0, parts.size())
                        .mapToObj(i ->
                                key(index, parts.get(i))
                                        + order(parts.get(i))
                                        + " WITH "
                                        + index.traits().exclusionOperators().get(i))
                        .collect(Collectors.joining(", ", " (", ")"))
                + optionalColumns(" INCLUDE ", index.table(), index.traits())
                + options(index)
                + (predicate == null ? "" : " WHERE (" + expression(predicate.sql()) + ")");
    }

    static String action(ForeignKey.Action action) {
        return action.name().replace('_', ' ');
    }

    private String key(RelationInfo.Index index, IndexDefinition.Part part) {
        if (part.expression() == null) {
            return Identifiers.quote(index.table().columnName(part.column()));
        }
        String sql = expression(part.expression().sql());
        Expr parsed = Parser.parseExpression(sql);
        if (!(parsed instanceof Expr.Collate collate)) return keyText(sql, parsed);
        String whole =
                sql.startsWith("(") && sql.endsWith(")") ? sql.substring(1, sql.length() - 1) : sql;
        int clause = whole.lastIndexOf(" COLLATE ");
        return keyText(whole.substring(0, clause), collate.operand()) + whole.substring(clause);
    }

    private static String keyText(String sql, Expr parsed) {
        return parsed instanceof Expr.FunctionCall
                        || parsed instanceof Expr.Conditional
                        || parsed instanceof Expr.ColumnRef
                ? sql
                : "(" + sql + ")";
    }

    private String references(ForeignKey key) {
        RelationInfo.Table parent = objects.table(key.parentOid());
        return " REFERENCES "
                + objects.shortName(parent)
                + columns(parent, key.parentColumns())
                + (key.matchFull() ? " MATCH FULL" : "")
                + on("UPDATE", key.onUpdate())
                + on("DELETE", key.onDelete());
    }

    private static String on(String event, ForeignKey.Action action) {
        return action == ForeignKey.Action.NO_ACTION ? "" : " ON " + event + " " + action(action);
    }

    private static String order(IndexDefinition.Part part) {
        if (part.descending()) {
            return part.nullsFirst() ? " DESC" : " DESC NULLS LAST";
        }
        return part.nullsFirst() ? " NULLS FIRST" : "";
    }

    private static String optionalColumns(
            String prefix, RelationInfo.Table table, PartTraits traits) {
        return traits.columns().isEmpty() ? "" : prefix + columns(table, traits.columns());
    }

    private static String nulls(IndexDefinition index) {
        return index.nullsDistinct() ? "" : " NULLS NOT DISTINCT";
    }

    private static String columns(RelationInfo.Table table, List<Integer> numbers) {
        return numbers.stream()
                .map(table::columnName)
                .map(Identifiers::quote)
                .collect(Collectors.joining(", ", "(", ")"));
    }
}
