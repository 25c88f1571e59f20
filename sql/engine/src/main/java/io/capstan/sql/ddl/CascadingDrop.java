package io.capstan.sql.ddl;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.table.CatalogNamespace;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Removes objects together with everything that depends on them. At the end it fails the statement
/// if there were such dependents and CASCADE was not given.
final class CascadingDrop {
    private record Dependent(String object, String dependsOn) {}

    private final SchemaEdit edit;
    private final List<Dependent> dependents = new ArrayList<>();
    private final ObjectDependents objects;

    CascadingDrop(SchemaEdit edit) {
        this.edit = edit;
        this.objects = new ObjectDependents(edit, this);
    }

    void noteDependent(String object, String dependsOn) {
        dependents.add(new Dependent(object, dependsOn));
    }

    void removeObjects(List<? extends SchemaObject> removed) {
        objects.remove(removed);
    }

    /// Entries of any kinds, which do not count as dependents of each other.
    void removeAll(List<CatalogEntry> entries) {
        List<SchemaObject> others =
                entries.stream()
                        .filter(SchemaObject.class::isInstance)
                        .map(SchemaObject.class::cast)
                        .toList();
        others.forEach(object -> edit.remove(object.oid()));
        removeRelations(
                entries.stream()
                        .filter(RelationDefinition.class::isInstance)
                        .map(RelationDefinition.class::cast)
                        .toList());
        others.forEach(objects::removeDependentsOf);
        for (CatalogEntry entry : entries)
            if (entry instanceof SchemaDefinition schema) removeSchema(schema);
    }

    /// `target` describes what the statement names; null if it names several objects.
    void finish(boolean cascade, @Nullable String target) {
        if (dependents.isEmpty()) return;
        if (!cascade) {
            String message =
                    target == null
                            ? "cannot drop desired object(s) because other objects depend on them"
                            : "cannot drop " + target + " because other objects depend on it";
            throw new SqlException(SqlState.DEPENDENT_OBJECTS_STILL_EXIST, message)
                    .withDetail(lines(found -> found.object() + " depends on " + found.dependsOn()))
                    .withHint("Use DROP ... CASCADE to drop the dependent objects too.");
        }
        String dropped = lines(found -> "drop cascades to " + found.object());
        edit.notice(
                dependents.size() == 1
                        ? Notice.of(dropped)
                        : Notice.of("drop cascades to " + dependents.size() + " other objects")
                                .withDetail(dropped));
    }

    private String lines(Function<Dependent, String> line) {
        return dependents.stream().map(line).collect(Collectors.joining("\n"));
    }

    void removeSchema(SchemaDefinition schema) {
        List<RelationDefinition> content =
                edit.catalog().relations().stream()
                        .filter(relation -> relation.schemaOid() == schema.oid())
                        .filter(relation ->
                                !(relation instanceof SequenceDefinition sequence
                                        && sequence.owner() != null))
                        .toList();
        List<SchemaObject> others =
                edit.catalog().objects().stream()
                        .filter(object -> object.schemaOid() == schema.oid())
                        .toList();
        var descriptions = edit.namesBefore().descriptions();
        Stream.<CatalogEntry>concat(
                        content.stream().filter(relation -> !isPartitionOfOneOf(content, relation)),
                        others.stream().filter(CascadingDrop::standsAlone))
                .sorted(Comparator.comparingInt(CatalogEntry::oid))
                .forEach(entry -> noteDependent(descriptions.of(entry), "schema " + schema.name()));
        others.forEach(object -> edit.remove(object.oid()));
        removeRelations(content);
        others.forEach(objects::removeDependentsOf);
        objects.removeDependents(schema.oid(), 0, "schema " + schema.name());
        edit.remove(schema.oid());
    }

    private boolean isPartitionOfOneOf(
            List<RelationDefinition> parents, RelationDefinition relation) {
        return relation instanceof TableDefinition table
                && table.isPartition()
                && parents.contains(edit.table(table.traits().parentOids().getFirst()));
    }

    private static boolean standsAlone(SchemaObject object) {
        return object.parentOid() == 0
                && object.dependencies().stream()
                        .allMatch(each -> each.strength() == SchemaObject.Strength.NORMAL);
    }

    /// Removes all of them first, so that they do not count as dependents of each other.
    void removeRelations(List<? extends RelationDefinition> relations) {
        List<RelationDefinition> all = withDescendants(relations);
        all.forEach(relation -> edit.remove(relation.oid()));
        for (RelationDefinition relation : all) {
            switch (relation) {
                case TableDefinition table -> {
                    edit.requireNoDeferredChecks(table, "DROP TABLE");
                    removeReferences(table.oid(), _ -> true, describe(table));
                    if (table.isPartition()
                            && edit.catalog()
                                    .entry(table.traits().parentOids().getFirst())
                                    .isPresent())
                        for (TableDefinition above : edit.catalog().ancestors(table))
                            removeReferences(above.oid(), _ -> true, describe(table));
                    removeRelations(edit.catalog().sequencesOf(table.oid()));
                }
                case SequenceDefinition sequence ->
                        edit.catalog()
                                .usersOf(TableDefinition.class, sequence.oid())
                                .forEach(table -> removeDefaults(table, sequence));
                case ViewDefinition _ -> {}
            }
            removeViews(new Views(edit).reading(relation.oid()), describe(relation));
            objects.removeDependents(relation.oid(), 0, describe(relation));
            objects.removeColumnsOfRowType(relation);
            objects.removeMentionsOf(relation.oid(), describe(relation));
        }
    }

    /// Partitions go with their parent. Tables that inherit count as dependents.
    private List<RelationDefinition> withDescendants(List<? extends RelationDefinition> named) {
        List<RelationDefinition> all = new ArrayList<>(named);
        Set<Integer> oids =
                named.stream()
                        .map(RelationDefinition::oid)
                        .collect(Collectors.toCollection(TreeSet::new));
        for (int i = 0; i < all.size(); i++)
            for (TableDefinition child : edit.catalog().children(all.get(i).oid())) {
                if (!oids.add(child.oid())) continue;
                if (!child.isPartition())
                    dependents.add(new Dependent(describe(child), describe(all.get(i))));
                all.add(child);
            }
        return all;
    }

    void removeIndex(int tableOid, IndexDefinition index) {
        TableDefinition rest = edit.table(tableOid).without(index.oid());
        if (index.isPrimary())
            removeViews(new Views(edit).brokenBy(rest), describeConstraint(rest, index.name()));
        edit.put(rest);
        removeReferences(
                tableOid, key -> key.parentIndexOid() == index.oid(), "index " + index.name());
    }

    void removeColumn(TableDefinition table, TableColumn column) {
        int number = column.number();
        removeViews(new Views(edit).using(table, column), describe(table, column));
        objects.removeDependents(table.oid(), number, describe(table, column));
        for (TableColumn generated : table.columnsGeneratedFrom(number)) {
            dependents.add(new Dependent(describe(table, generated), describe(table, column)));
            removeColumn(edit.table(table.oid()), generated);
        }
        CatalogNamespace withColumn = edit.context().names();
        edit.put(edit.table(table.oid()).withoutColumnAndItsUses(number));
        objects.removeBrokenBodies(table.oid(), withColumn, describe(table, column));
        removeReferences(
                table.oid(), key -> key.parentColumns().contains(number), describe(table, column));
        var owner = new SequenceDefinition.Owner(table.oid(), number);
        removeRelations(
                edit.catalog().sequencesOf(table.oid()).stream()
                        .filter(sequence -> owner.equals(sequence.owner()))
                        .toList());
    }

    void removeViews(List<ViewDefinition> views, String cause) {
        List<RelationDefinition> relations =
                views.stream()
                        .map(view ->
                                (RelationDefinition) edit.catalog().entry(view.oid()).orElse(view))
                        .toList();
        relations.forEach(view -> dependents.add(new Dependent(describe(view), cause)));
        removeRelations(relations);
    }

    private void removeReferences(int parentOid, Predicate<ForeignKey> affected, String cause) {
        for (SqlCatalog.Reference reference : edit.catalog().referencesTo(parentOid)) {
            if (!affected.test(reference.key())) continue;
            edit.requireNoDeferredChecks(reference.child(), "ALTER TABLE");
            if (reference.child().traits().of(reference.key().oid()).parentOid() == 0)
                dependents.add(
                        new Dependent(
                                describeConstraint(reference.child(), reference.key().name()),
                                cause));
            edit.put(edit.table(reference.child().oid()).without(reference.key().oid()));
        }
    }

    private void removeDefaults(TableDefinition table, SequenceDefinition sequence) {
        for (TableColumn column : table.columns()) {
            if (column.defaultValue() instanceof ColumnDefault.Identity identity
                    && identity.sequenceOid() == sequence.oid())
                throw required(describe(sequence), describe(table, column));
            if (column.defaultValue() instanceof ColumnDefault.Value value
                    && value.sequenceOid() == sequence.oid()) {
                dependents.add(
                        new Dependent(
                                "default value for " + describe(table, column),
                                describe(sequence)));
                edit.put(edit.table(table.oid()).with(column.withDefault(ColumnDefault.NONE)));
            }
        }
    }

    /// For an object that is part of another one, so that even CASCADE cannot drop it.
    static SqlException required(String part, String whole) {
        return SqlErrors.of(
                        SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
                        "cannot drop %s because %s requires it",
                        part,
                        whole)
                .withHint("You can drop " + whole + " instead.");
    }

    static String describe(RelationDefinition relation) {
        return relation.kindName() + " " + Identifiers.quote(relation.name());
    }

    static String describe(TableDefinition table, TableColumn column) {
        return "column " + column.name() + " of " + describe(table);
    }

    static String describeConstraint(TableDefinition table, String name) {
        return "constraint " + name + " on " + describe(table);
    }
}
