package io.capstan.sql.ddl;

import io.capstan.sql.binder.ExplicitViewText;
import io.capstan.sql.binder.StandardBody;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.StoredNames;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredText;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.TextMeaning;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Keeps stored SQL valid when what it names is renamed or moved. Expressions name types, routines
/// and collations in full, so their text is edited; the query of a view is printed anew.
///
/// @param before the names just before the rename
record NameUpdates(SchemaEdit edit, CatalogNamespace before) {
    /// Runs a change that renames or moves something, and then the updates.
    static void around(SchemaEdit edit, Runnable rename) {
        var updates = new NameUpdates(edit, edit.context().names());
        rename.run();
        updates.run();
    }

    private void run() {
        List<CatalogEntry> changed =
                edit
                        .catalog()
                        .changesSince(before.catalog())
                        .withAffected()
                        .earlier(CatalogEntry.class)
                        .stream()
                        .filter(this::hasOtherNames)
                        .toList();
        List<Integer> renamed = changed.stream().map(CatalogEntry::oid).toList();
        List<CatalogEntry> users = new ArrayList<>();
        for (CatalogEntry old : possibleUsers(changed, before.catalog())) {
            CatalogEntry entry = edit.catalog().entry(old.oid()).orElse(null);
            if (entry == null
                    || StoredText.in(old, before.catalog()).stream()
                            .noneMatch(text -> isAffected(text, renamed))) continue;
            CatalogEntry updated =
                    StoredText.map(
                            entry,
                            edit.catalog(),
                            text ->
                                    isAffected(text, renamed)
                                            ? text.content().mapSql(_ -> updated(text))
                                            : text.content());
            if (!updated.equals(entry)) edit.putUnchecked(updated);
            users.add(old);
        }
        users.forEach(this::requireStillValid);
    }

    /// The entries whose texts may have one of these names. Only for a relation whose row type
    /// nothing stores are they known without reading all texts.
    static Collection<CatalogEntry> possibleUsers(List<CatalogEntry> named, SqlCatalog catalog) {
        Set<Integer> oids = new TreeSet<>();
        for (CatalogEntry entry : named) {
            if (!(entry instanceof RelationDefinition)
                    || !catalog.usersOfRowType(entry.oid()).isEmpty()) return catalog.entries();
            oids.add(entry.oid());
            catalog.usersOf(CatalogEntry.class, entry.oid()).forEach(user -> oids.add(user.oid()));
        }
        return catalog.among(CatalogEntry.class, oids);
    }

    private boolean isAffected(StoredText text, List<Integer> renamed) {
        CatalogEntry owner = before.catalog().entry(text.ownerOid()).orElseThrow();
        return (owner instanceof SchemaObject object
                        && object.dependencies().stream()
                                .anyMatch(each -> renamed.contains(each.oid())))
                || before.catalog()
                        .storedQuery(owner.oid())
                        .filter(view -> renamed.stream().anyMatch(view::reads))
                        .isPresent()
                || TextMeaning.objectsOf(text, before).stream().anyMatch(renamed::contains)
                || !withCurrentNames(withCurrentLiterals(text.sql(), text), _ -> false)
                        .equals(text.sql());
    }

    private String updated(StoredText text) {
        int oid = text.ownerOid();
        String sql = text.sql();
        if (text.place() == StoredText.Place.QUERY)
            sql = reprinted(before.catalog().storedQuery(oid).orElseThrow());
        if (text.place() == StoredText.Place.BODY)
            sql =
                    before.catalog()
                            .entry(oid)
                            .flatMap(StandardBody::of)
                            .flatMap(
                                    body -> body.qualified(before.forBody(oid), currentRelations()))
                            .map(routine -> routine.body().text())
                            .orElse(sql);
        return withCurrentNames(
                withCurrentLiterals(sql, text), TextMeaning.objectsOf(text, before)::contains);
    }

    private String withCurrentLiterals(String sql, StoredText text) {
        return NameLiterals.renamed(
                sql, text.bindings().objects(), before.catalog(), edit.catalog());
    }

    /// Other texts follow renamed columns and fields later in the statement.
    private void requireStillValid(CatalogEntry old) {
        CatalogNamespace after = edit.context().names();
        ViewDefinition view = edit.catalog().storedQuery(old.oid()).orElse(null);
        if (view != null && !Views.isValid(view, after)) throw refusal(view);
        if (old instanceof RoutineDefinition
                && !TextMeaning.allBind(old.oid(), after)
                && TextMeaning.allBind(old.oid(), before)) throw refusal(old);
    }

    private boolean hasOtherNames(CatalogEntry old) {
        CatalogEntry now = edit.catalog().entry(old.oid()).orElse(null);
        return now != null
                && !(fullName(old, before.catalog()).equals(fullName(now, edit.catalog()))
                        && columnNames(old).equals(columnNames(now)));
    }

    private static List<String> fullName(CatalogEntry entry, SqlCatalog catalog) {
        if (entry instanceof RelationDefinition relation)
            return List.of(catalog.schema(relation.schemaOid()).name(), relation.name());
        return entry instanceof SchemaObject object && object.schemaOid() != 0
                ? List.of(catalog.schema(object.schemaOid()).name(), object.name())
                : List.of();
    }

    private static List<String> columnNames(CatalogEntry entry) {
        List<TableColumn> columns =
                entry instanceof TableDefinition table
                        ? table.columns()
                        : entry instanceof ViewDefinition view ? view.columns() : List.of();
        return columns.stream().map(TableColumn::name).toList();
    }

    /// Whether text that cannot be printed anew might now mean other columns.
    private boolean readsRenamedColumn(ViewDefinition view) {
        return view.dependencies().stream()
                .anyMatch(read ->
                        edit.catalog().entry(read.oid()).isPresent()
                                && !knownNames(read, edit.catalog())
                                        .equals(knownNames(read, before.catalog())));
    }

    /// The query cannot name a column that was added later.
    private static List<String> knownNames(ViewDefinition.Dependency read, SqlCatalog catalog) {
        CatalogEntry entry = catalog.entry(read.oid()).orElseThrow();
        return entry instanceof TableDefinition table
                ? table.columns().stream()
                        .filter(column -> column.number() <= read.lastColumnNumber())
                        .map(TableColumn::name)
                        .toList()
                : columnNames(entry);
    }

    private String reprinted(ViewDefinition view) {
        return ExplicitViewText.qualified(before.view(view), view.sql(), before, currentRelations())
                .or(() -> Optional.of(view.sql()).filter(_ -> !readsRenamedColumn(view)))
                .orElseThrow(() -> refusal(view));
    }

    private UnaryOperator<Relation> currentRelations() {
        CatalogNamespace after = edit.context().names();
        return old ->
                after.catalog().entry(old.oid()).orElse(null) instanceof RelationDefinition now
                        ? after.relation(now)
                        : old;
    }

    /// `isUsed` tells which of several routines with one name the text calls.
    private String withCurrentNames(String sql, IntPredicate isUsed) {
        SqlCatalog old = before.catalog();
        return StoredNames.replace(
                sql,
                (use, name) -> {
                    if (name.schema() == null && use != StoredNames.Use.RELATION)
                        return Optional.empty();
                    SchemaDefinition schema =
                            old.schema(
                                            Objects.requireNonNullElse(
                                                    name.schema(), SchemaDefinition.PUBLIC.name()))
                                    .orElse(null);
                    if (schema == null) return Optional.empty();
                    Stream<CatalogEntry> named =
                            Stream.concat(
                                    old
                                            .named(SchemaObject.class, schema.oid(), name.name())
                                            .stream()
                                            .filter(object ->
                                                    use.fits(object.kind())
                                                            && ((use != StoredNames.Use.FUNCTION
                                                                            && use
                                                                                    != StoredNames
                                                                                            .Use
                                                                                            .OPERATOR)
                                                                    || isUsed.test(object.oid()))),
                                    old
                                            .relation(schema.oid(), name.name())
                                            .filter(_ ->
                                                    use == StoredNames.Use.RELATION
                                                            || use == StoredNames.Use.TYPE)
                                            .stream());
                    return named.findFirst()
                            .filter(this::hasOtherNames)
                            .flatMap(entry -> edit.catalog().entry(entry.oid()))
                            .map(entry -> fullName(entry, edit.catalog()))
                            .or(() -> ofMovedExtension(use, name, isUsed))
                            .map(parts ->
                                    use == StoredNames.Use.OPERATOR
                                            ? StoredNames.operator(
                                                    parts.getFirst(), parts.getLast())
                                            : parts.stream()
                                                    .map(Identifiers::quote)
                                                    .collect(Collectors.joining(".")));
                });
    }

    /// The new schema and the name of an extension's function or operator.
    private Optional<List<String>> ofMovedExtension(
            StoredNames.Use use, QualifiedName name, IntPredicate isUsed) {
        if (use != StoredNames.Use.FUNCTION && use != StoredNames.Use.OPERATOR)
            return Optional.empty();
        return before.functions().extensionsOffering(name.schema(), name.name()).stream()
                .filter(owner -> isUsed.test(owner.oid()))
                .flatMap(owner -> edit.catalog().entry(owner.oid()).stream())
                .map(extension ->
                        List.of(fullName(extension, edit.catalog()).getFirst(), name.name()))
                .findFirst();
    }

    private SqlException refusal(CatalogEntry user) {
        return SqlException.unsupported(
                        "this change of a name that " + before.descriptions().of(user) + " uses")
                .withHint(
                        "Drop what uses the name, rename, and create it again in one transaction.");
    }

    private static SqlException refusal(ViewDefinition view) {
        return SqlException.unsupported(
                        "this change of a name that view \"" + view.name() + "\" uses")
                .withHint("Drop the view, rename, and create the view again in one transaction.");
    }
}
