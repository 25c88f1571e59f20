package io.capstan.sql.schema.compat;

import io.capstan.sql.function.compat.LaterBuiltIns;
import io.capstan.sql.parser.StoredNames;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.CatalogTypes;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.DomainDefinition;
import io.capstan.sql.schema.ExtensionType;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.OperatorClass;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.StoredText;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableTraits;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.TypeNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Tells which catalog entries need cluster version 12, because an older node could not read them.
public final class NewFormats {
    /// The oids of the types that columns could have before, without their arrays.
    private static final List<Integer> EARLIER_TYPES =
            List.of(
                    16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 28, 30, 114, 194, 700, 701, 705,
                    1033, 1042, 1043, 1082, 1083, 1114, 1184, 1186, 1700, 2202, 2205, 2206, 2249,
                    2278, 2279, 2950, 3802, 4089, 4096);

    private static final List<String> EARLIER_COLLATIONS =
            List.of("default", "C", "POSIX", "ucs_basic");

    private static final Pattern LATER_SYNTAX =
            Pattern.compile(
                    "::(xml|pg_lsn|regoper|regoperator)\\b(?!\\.)|XMLPARSE\\(|(?<![.\\w])(pg_catalog\\.)?xml_is_well_formed\\w*\\(");

    private NewFormats() {}

    public static boolean areUsedBy(CatalogEntry entry) {
        return switch (entry) {
            case SchemaObject _ -> true;
            case TableDefinition table ->
                    anyIsNew(table.columns())
                            || expressionsOf(table).anyMatch(each -> namesNew(each.sql()));
            case ViewDefinition view -> anyIsNew(view.columns()) || namesNew(view.sql());
            case SequenceDefinition _, SchemaDefinition _, ObjectComment _ -> false;
        };
    }

    /// Whether a cluster below version 12 could not hold the catalog.
    public static boolean areUsedIn(SqlCatalog catalog) {
        return catalog.entries().stream().anyMatch(NewFormats::areUsedBy)
                || catalog.tables().stream().anyMatch(NewFormats::needsTraits)
                || catalog.views().stream()
                        .anyMatch(view ->
                                !ObjectProperty.STORAGE_OPTIONS.of(catalog, view.oid()).isEmpty());
    }

    public static boolean hasVectors(SqlCatalog catalog) {
        return catalog.objects(ExtensionType.class).stream()
                .anyMatch(type -> type.typeKind().isVector());
    }

    /// Whether the entry has a type that came with cluster version 14.
    public static boolean hasLaterTypes(CatalogEntry entry, SqlCatalog catalog) {
        if (entry instanceof ExtensionType type) return type.tag() != ExtensionType.CITEXT_TAG;
        List<SqlType> types = new ArrayList<>();
        CatalogTypes.columnsOf(entry).forEach(column -> types.add(column.type()));
        if (entry instanceof DomainDefinition domain) types.add(domain.base());
        if (entry instanceof SchemaObject object) {
            var _ =
                    object.mapTypes(type -> {
                        types.add(type);
                        return type;
                    });
        }
        return types.stream().anyMatch(type -> type.kind().isLaterBuiltIn())
                || StoredText.in(entry, catalog).stream()
                        .anyMatch(text ->
                                LATER_SYNTAX
                                        .matcher(text.sql())
                                        .results()
                                        .anyMatch(found ->
                                                !isOfUser(
                                                        found.group().replaceAll("[:(]", ""),
                                                        catalog)));
    }

    /// The later built-in functions that the entry calls, and did not call before.
    public static SortedSet<String> newlyCalledLaterFunctions(
            CatalogEntry entry, SqlCatalog catalog) {
        SortedSet<String> names = laterFunctions(entry, catalog);
        if (!names.isEmpty())
            catalog.entry(entry.oid())
                    .ifPresent(old -> names.removeAll(laterFunctions(old, catalog)));
        return names;
    }

    private static SortedSet<String> laterFunctions(CatalogEntry entry, SqlCatalog catalog) {
        SortedSet<String> names = new TreeSet<>();
        for (StoredText text : StoredText.in(entry, catalog)) {
            var _ =
                    StoredNames.replace(
                            text.sql(),
                            (use, name) -> {
                                if (use == StoredNames.Use.FUNCTION
                                        && LaterBuiltIns.hasAllFunctions(name.name())
                                        && (name.schema() == null
                                                ? !isOfUser(name.name(), catalog)
                                                : name.schema().equals("pg_catalog")))
                                    names.add(name.name());
                                return Optional.empty();
                            });
        }
        return names;
    }

    /// Text that is still as its author wrote it names the user's objects without their schema.
    private static boolean isOfUser(String name, SqlCatalog catalog) {
        return catalog.schemas().stream()
                .anyMatch(schema ->
                        catalog.type(schema.oid(), name).isPresent()
                                || !catalog.named(RoutineDefinition.class, schema.oid(), name)
                                        .isEmpty());
    }

    public static boolean needsTraits(TableDefinition table) {
        return !table.traits().equals(TableTraits.NONE)
                || table.allIndexes().stream().anyMatch(IndexDefinition::isCheckedLater)
                || table.allIndexes().stream()
                        .flatMap(index -> index.parts().stream())
                        .anyMatch(part -> !part.operatorClass().equals(OperatorClass.ORDERED))
                || table.columns().stream()
                        .anyMatch(column -> column.type().kind() == TypeKind.TID);
    }

    private static Stream<StoredExpression> expressionsOf(TableDefinition table) {
        List<StoredExpression> all = new ArrayList<>();
        table.checks().forEach(check -> all.add(check.condition()));
        for (TableColumn column : table.columns()) {
            if (column.defaultValue() instanceof ColumnDefault.Value value)
                all.add(value.expression());
            if (column.defaultValue() instanceof ColumnDefault.Generated generated)
                all.add(generated.expression());
        }
        for (IndexDefinition index : table.allIndexes()) {
            var _ =
                    index.mapExpressions(expression -> {
                        all.add(expression);
                        return expression;
                    });
        }
        return all.stream();
    }

    /// An older node could not bind the text, and so could not use its table or view.
    private static boolean namesNew(String sql) {
        return !sql.equals(
                StoredNames.replace(
                        sql,
                        (use, name) ->
                                isNew(use, name.name()) ? Optional.of("") : Optional.empty()));
    }

    private static boolean isNew(StoredNames.Use use, String name) {
        return use == StoredNames.Use.COLLATION
                ? !EARLIER_COLLATIONS.contains(name)
                : use == StoredNames.Use.TYPE
                        && TypeNames.find(name)
                                .filter(type ->
                                        !type.isArray() && !EARLIER_TYPES.contains(type.oid()))
                                .isPresent();
    }

    private static boolean anyIsNew(List<TableColumn> columns) {
        return columns.stream()
                .map(column -> column.type().isArray() ? column.type().element() : column.type())
                .anyMatch(type -> !EARLIER_TYPES.contains(type.oid()) || type.collation() != null);
    }
}
