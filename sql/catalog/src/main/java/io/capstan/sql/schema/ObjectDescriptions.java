package io.capstan.sql.schema;

import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.stream.Collectors;

/// Names objects as PostgreSQL's messages about dependencies do: `function app.f(integer)`. A name
/// has its schema unless that is in the search path.
public record ObjectDescriptions(SqlCatalog catalog, List<String> searchPath) {

    public String of(CatalogEntry entry) {
        return switch (entry) {
            case SchemaDefinition schema -> "schema " + schema.name();
            case RelationDefinition relation ->
                    relation.kindName() + " " + name(relation.schemaOid(), relation.name());
            case SchemaObject object -> ofObject(object);
            case ObjectComment function when ObjectProperty.BUILT_IN_FUNCTION.isIn(function) ->
                    "function " + function.text().lines().findFirst().orElseThrow();
            case ObjectComment comment -> "comment on " + of(comment.objectOid(), comment.column());
        };
    }

    /// An entry, or one column of a relation.
    public String of(int oid, int column) {
        CatalogEntry entry = catalog.entry(oid).orElse(null);
        if (entry == null) return "object " + oid;
        List<TableColumn> columns =
                entry instanceof TableDefinition table
                        ? table.columns()
                        : entry instanceof ViewDefinition view ? view.columns() : List.of();
        return columns.stream()
                        .filter(each -> each.number() == column)
                        .findFirst()
                        .map(each -> "column " + each.name() + " of ")
                        .orElse("")
                + of(entry);
    }

    /// The part of an entry that has the use.
    public String of(ObjectUse use) {
        int oid = use.relationOid();
        return switch (use.part()) {
            case COLUMN -> of(oid, use.id());
            case DEFAULT -> "default value for " + of(oid, use.id());
            case CHECK ->
                    catalog.table(oid).checks().stream()
                            .filter(check -> check.oid() == use.id())
                            .map(check -> "constraint " + check.name() + " on " + of(oid, 0))
                            .findFirst()
                            .orElseThrow();
            case INDEX ->
                    catalog.table(oid).allIndexes().stream()
                            .filter(index -> index.oid() == use.id())
                            .map(index ->
                                    "index " + name(catalog.table(oid).schemaOid(), index.name()))
                            .findFirst()
                            .orElseThrow();
            case VIEW, WHOLE -> of(oid, 0);
        };
    }

    /// The shortest SQL that names something of a schema.
    public String name(int schemaOid, String name) {
        return catalog.object(SchemaDefinition.class, schemaOid)
                        .filter(schema -> !searchPath.contains(schema.name()))
                        .map(schema -> Identifiers.quote(schema.name()) + ".")
                        .orElse("")
                + Identifiers.quote(name);
    }

    private String ofObject(SchemaObject object) {
        if (object instanceof OperatorDefinition operator)
            return operator.identityArguments().stream()
                    .map(SqlType::displayName)
                    .collect(
                            Collectors.joining(
                                    ",",
                                    "operator "
                                            + name(operator.schemaOid(), "x").replaceFirst("x$", "")
                                            + operator.name()
                                            + (operator.operands().size() == 1 ? "(NONE," : "("),
                                    ")"));
        if (object instanceof PublicationTable member)
            return "publication of "
                    + of(member.tableOid(), 0)
                    + " in "
                    + of(member.publicationOid(), 0);
        if (object instanceof PublicationSchema member)
            return "publication of "
                    + of(member.publishedOid(), 0)
                    + " in "
                    + of(member.publicationOid(), 0);
        String name = name(object.schemaOid(), object.name());
        String noun = object.kind() == SchemaObjectKind.DOMAIN ? "type" : object.kind().noun();
        return switch (object.kind().naming()) {
            case IN_SCHEMA -> noun + " " + name;
            case IN_DATABASE -> noun + " " + object.name();
            case ON_RELATION -> noun + " " + object.name() + " on " + of(object.parentOid(), 0);
            case WITH_ARGUMENTS ->
                    object.identityArguments().stream()
                            .map(SqlType::displayName)
                            .collect(Collectors.joining(",", "function " + name + "(", ")"));
            case NONE -> of(object.parentOid(), object.parentColumn());
        };
    }
}
