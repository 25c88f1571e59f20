package io.capstan.sql.ddl;

import io.capstan.core.format.Feature;
import io.capstan.sql.binder.ExplicitViewText;
import io.capstan.sql.binder.StandardBody;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.StoredNames;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.ObjectUse;
import io.capstan.sql.schema.OperatorDefinition;
import io.capstan.sql.schema.PartitionKey;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StatisticsObject;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewBindings;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.ObjectDescriptions;
import io.capstan.sql.table.ObjectUses;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;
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

    /// Fixes the meaning of a new view, for whose query the binder has chosen `usedObjects`. All
    /// operators count, because IN, USING and others apply some without naming them.
    static void bind(SchemaEdit edit, int viewOid, List<Integer> usedObjects) {
        Stream<Integer> operators =
                edit.catalog().objects(OperatorDefinition.class).stream()
                        .map(OperatorDefinition::oid);
        var bindings =
                new ViewBindings(
                        edit.context().names().existingSearchPath().stream()
                                .filter(schema -> !SchemaDefinition.namesTemporary(schema))
                                .toList(),
                        Stream.concat(usedObjects.stream(), operators).distinct().toList());
        Consumer<List<String>> store =
                words -> new Comments(edit).set(ObjectProperty.VIEW_BINDINGS, viewOid, words);
        boolean isKept = edit.allows(Feature.VIEW_BINDINGS);
        if (isKept || !usedObjects.isEmpty()) store.accept(bindings.words(edit.catalog()));
        if (qualify(edit, viewOid)) bindings = bindings.withBuiltInsFirst();
        store.accept(isKept ? bindings.words(edit.catalog()) : List.of());
    }

    /// Writes the query in full if it uses a user's type or routine, or names a relation in a
    /// literal. Returns whether it did.
    private static boolean qualify(SchemaEdit edit, int viewOid) {
        ViewDefinition view = edit.catalog().storedQuery(viewOid).orElseThrow();
        boolean usesObjects = !ObjectUses.ofView(edit.context().names(), view).isEmpty();
        if (!usesObjects && !view.sql().contains("'")) return false;
        var updates = new NameUpdates(edit, edit.context().names());
        Optional<ViewDefinition> full =
                updates.reprinted(view)
                        .filter(printed -> usesObjects || printed.sql().contains("'::regclass"))
                        .filter(updates::isValid);
        full.ifPresent(edit::putUnchecked);
        return full.isPresent();
    }

    private void run() {
        List<Integer> renamed =
                before.catalog().entries().stream()
                        .filter(this::hasOtherNames)
                        .map(CatalogEntry::oid)
                        .toList();
        if (renamed.isEmpty()) return;
        List<ObjectUse> uses =
                ObjectUses.in(before).stream()
                        .filter(use -> renamed.contains(use.usedOid()))
                        .toList();
        for (TableDefinition table : edit.catalog().tables()) update(table, uses);
        for (SchemaObject object : edit.catalog().objects()) {
            List<Integer> used = usedBy(object);
            if (object instanceof RoutineDefinition routine
                    && renamed.stream().anyMatch(used::contains)) update(routine, used);
            else putIfChanged(object.mapSql(sql -> withCurrentNames(sql, used::contains)));
        }
        List<ViewDefinition> changed = new ArrayList<>();
        for (ViewDefinition view : before.catalog().storedQueries()) {
            if (renamed.stream().anyMatch(view::reads)
                    || uses.stream().anyMatch(use -> use.relationOid() == view.oid())
                    || !withCurrentNames(view.sql(), _ -> false).equals(view.sql()))
                changed.add(update(view));
        }
        for (ViewDefinition view : changed) if (!isValid(view)) throw refusal(view);
        List<ObjectUse> remaining = uses.isEmpty() ? uses : ObjectUses.in(edit.context().names());
        for (ObjectUse use : uses)
            if (!remaining.contains(use))
                throw refusal(before.catalog().entry(use.relationOid()).orElseThrow());
        for (RoutineDefinition routine : edit.catalog().objects(RoutineDefinition.class))
            if (renamed.stream().anyMatch(usedBy(routine)::contains)
                    && !hasValidBody(routine, edit.context().names())
                    && hasValidBody(before.catalog().entry(routine.oid()).orElseThrow(), before))
                throw refusal(routine);
    }

    private static boolean hasValidBody(CatalogEntry routine, CatalogNamespace names) {
        return StandardBody.of(routine).map(body -> body.isValid(names)).orElse(true);
    }

    private List<Integer> usedBy(SchemaObject object) {
        return before.catalog().entry(object.oid()).orElse(null)
                        instanceof StatisticsObject statistics
                ? ObjectUses.ofStatistics(before, statistics)
                : object.dependencies().stream().map(SchemaObject.Dependency::oid).toList();
    }

    private void update(RoutineDefinition routine, List<Integer> used) {
        RoutineDefinition printed =
                StandardBody.of(routine)
                        .flatMap(body -> body.qualified(before.forStoredText(), currentRelations()))
                        .orElse(routine);
        putIfChanged(printed.mapSql(sql -> withCurrentNames(sql, used::contains)));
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

    private void update(TableDefinition table, List<ObjectUse> uses) {
        IntFunction<UnaryOperator<StoredExpression>> inPart =
                id ->
                        old ->
                                new StoredExpression(
                                        withCurrentNames(
                                                old.sql(),
                                                oid ->
                                                        uses.stream()
                                                                .anyMatch(use ->
                                                                        use.usedOid() == oid
                                                                                && use.relationOid()
                                                                                        == table
                                                                                                .oid()
                                                                                && (id == 0
                                                                                        || use.id()
                                                                                                == id))),
                                        old.columns());
        TableDefinition updated = table;
        for (IndexDefinition index : table.indexes())
            updated = updated.with(index.mapExpressions(inPart.apply(index.oid())));
        for (CheckConstraint check : table.checks())
            updated =
                    updated.with(
                            check.withCondition(
                                    inPart.apply(check.oid()).apply(check.condition())));
        for (TableColumn column : table.columns()) {
            UnaryOperator<StoredExpression> change = inPart.apply(column.number());
            if (column.defaultValue() instanceof ColumnDefault.Value value
                    && value.sequenceOid() == 0)
                updated =
                        updated.with(
                                column.withDefault(
                                        new ColumnDefault.Value(
                                                change.apply(value.expression()), 0)));
            if (column.defaultValue() instanceof ColumnDefault.Generated generated)
                updated =
                        updated.with(
                                column.withDefault(
                                        new ColumnDefault.Generated(
                                                change.apply(generated.expression()))));
        }
        PartitionKey key = table.traits().key();
        if (key != null)
            updated = updated.with(updated.traits().withKey(key.mapExpressions(inPart.apply(0))));
        putIfChanged(updated);
    }

    private void putIfChanged(CatalogEntry entry) {
        if (!entry.equals(edit.catalog().entry(entry.oid()).orElse(null))) edit.putUnchecked(entry);
    }

    private ViewDefinition update(ViewDefinition old) {
        ViewDefinition now = edit.catalog().storedQuery(old.oid()).orElseThrow();
        List<Integer> used = ObjectUses.ofView(before, old);
        ViewDefinition updated =
                reprinted(old)
                        .map(printed ->
                                now.withSql(withCurrentNames(printed.sql(), used::contains)))
                        .or(() -> Optional.of(now).filter(_ -> !readsRenamedColumn(old)))
                        .orElseThrow(() -> refusal(old));
        edit.putUnchecked(updated);
        return updated;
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

    private Optional<ViewDefinition> reprinted(ViewDefinition definition) {
        return ExplicitViewText.qualified(
                        before.view(definition), definition.sql(), before, currentRelations())
                .map(definition::withSql);
    }

    private UnaryOperator<Relation> currentRelations() {
        CatalogNamespace after = edit.context().names();
        return old ->
                after.catalog().entry(old.oid()).orElse(null) instanceof RelationDefinition now
                        ? after.relation(now)
                        : old;
    }

    private boolean isValid(ViewDefinition definition) {
        return Views.isValid(definition, edit.context().names());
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
                                                            && (use != StoredNames.Use.FUNCTION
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
                            .map(parts ->
                                    use == StoredNames.Use.OPERATOR
                                            ? StoredNames.operator(
                                                    parts.getFirst(), parts.getLast())
                                            : parts.stream()
                                                    .map(Identifiers::quote)
                                                    .collect(Collectors.joining(".")));
                });
    }

    private SqlException refusal(CatalogEntry user) {
        return SqlException.unsupported(
                        "this change of a name that "
                                + new ObjectDescriptions(before).of(user)
                                + " uses")
                .withHint(
                        "Drop what uses the name, rename, and create it again in one transaction.");
    }

    private static SqlException refusal(ViewDefinition view) {
        return SqlException.unsupported(
                        "this change of a name that view \"" + view.name() + "\" uses")
                .withHint("Drop the view, rename, and create the view again in one transaction.");
    }
}
