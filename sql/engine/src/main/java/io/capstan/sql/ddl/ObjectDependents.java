package io.capstan.sql.ddl;

import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.ObjectDescriptions;
import io.capstan.sql.schema.ObjectUse;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableType;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.ObjectUses;
import io.capstan.sql.table.TextMeaning;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The part of a [CascadingDrop] that concerns [SchemaObject]s: removes those that depend on
/// something dropped, and the parts of relations that use one of them.
final class ObjectDependents {
    private final SchemaEdit edit;
    private final CascadingDrop drop;
    private final ObjectDescriptions descriptions;
    private @Nullable List<ObjectUse> uses;

    ObjectDependents(SchemaEdit edit, CascadingDrop drop) {
        this.edit = edit;
        this.drop = drop;
        this.descriptions = edit.namesBefore().descriptions();
    }

    /// Removes all of them first, so that they do not count as dependents of each other.
    void remove(List<? extends SchemaObject> objects) {
        objects.forEach(object -> edit.remove(object.oid()));
        objects.forEach(this::removeDependentsOf);
    }

    void removeDependentsOf(SchemaObject removed) {
        String cause = descriptions.of(removed);
        boolean isType = removed.kind().systemTableOid() == SchemaObjectKind.TYPE.systemTableOid();
        for (int oid :
                Stream.concat(removed.partOids().stream(), Stream.of(removed.oid())).toList()) {
            String part = isType && oid != removed.oid() ? cause + "[]" : cause;
            removeDependents(oid, 0, part);
            if (removed.schemaOid() != 0) removeUsers(uses(), oid, part);
        }
    }

    /// `column` is 0 if the whole object has gone.
    void removeDependents(int oid, int column, String cause) {
        for (SchemaObject candidate : edit.catalog().dependentsOf(oid)) {
            if (candidate.parentOid() == oid
                    && (column == 0 || candidate.parentColumn() == column)
                    && isPresent(candidate.oid())) remove(List.of(candidate));
        }
        for (SchemaObject candidate : edit.catalog().dependentsOf(oid)) {
            for (SchemaObject.Dependency dependency : candidate.dependencies()) {
                if (dependency.oid() == oid && (column == 0 || dependency.column() == column))
                    edit.catalog()
                            .object(SchemaObject.class, candidate.oid())
                            .ifPresent(dependent -> cascadeTo(dependent, dependency, cause));
            }
        }
    }

    /// Removes the routines whose SQL-standard bodies name a column that the table has lost.
    void removeBrokenBodies(int tableOid, CatalogNamespace before, String cause) {
        var dependency = SchemaObject.Dependency.on(tableOid);
        for (RoutineDefinition routine : edit.catalog().objects(RoutineDefinition.class))
            if (routine.dependencies().contains(dependency)
                    && isPresent(routine.oid())
                    && !TextMeaning.allBind(routine.oid(), edit.context().names())
                    && TextMeaning.allBind(routine.oid(), before))
                cascadeTo(routine, dependency, cause);
    }

    void removeColumnsOfRowType(RelationDefinition removed) {
        for (TableDefinition table : edit.catalog().usersOf(TableDefinition.class, removed.oid())) {
            for (TableColumn column : table.columns()) {
                if (SchemaObject.Dependency.on(column.type()).oid() == removed.oid()
                        && isPresent(table.oid()))
                    removePart(
                            new ObjectUse(
                                    table.oid(),
                                    ObjectUse.Part.COLUMN,
                                    column.number(),
                                    removed.oid(),
                                    0),
                            "type "
                                    + descriptions.name(removed.schemaOid(), removed.name())
                                    + (column.type().isArray() ? "[]" : ""));
            }
        }
    }

    /// Removes what names the relation in a literal, as `nextval('ids')` does.
    void removeMentionsOf(int relationOid, String cause) {
        removeUsers(ObjectUses.ofLiterals(edit.namesBefore(), relationOid), relationOid, cause);
    }

    /// Removes what has these uses of objects that no longer exist.
    void removeUsers(List<ObjectUse> lost, String cause) {
        for (ObjectUse use : lost) {
            CatalogEntry user = edit.catalog().entry(use.relationOid()).orElse(null);
            if (user == null
                    || !ObjectUse.recordedIn(user, edit.catalog(), _ -> true).contains(use))
                continue;
            if (user instanceof SchemaObject object)
                cascadeTo(object, SchemaObject.Dependency.on(use.usedOid()), cause);
            else removePart(use, cause);
        }
    }

    /// Removes the parts of relations that use the object.
    private void removeUsers(List<ObjectUse> candidates, int oid, String cause) {
        for (ObjectUse use : candidates) {
            if (use.usedOid() == oid && isPresent(use.relationOid())) removePart(use, cause);
        }
    }

    private List<ObjectUse> uses() {
        if (uses == null) uses = ObjectUses.in(edit.namesBefore());
        return uses;
    }

    private void cascadeTo(
            SchemaObject dependent, SchemaObject.Dependency dependency, String cause) {
        SchemaObject.Loss loss = dependent.without(dependency).orElse(null);
        if (dependency.strength() == SchemaObject.Strength.NORMAL)
            drop.noteDependent(
                    loss == null ? descriptions.of(dependent) : loss.description(), cause);
        if (dependent instanceof TableType typed)
            drop.removeRelations(
                    edit.catalog().object(TableDefinition.class, typed.parentOid()).stream()
                            .toList());
        else if (loss == null) remove(List.of(dependent));
        else edit.put(loss.rest());
    }

    private void removePart(ObjectUse use, String cause) {
        Optional<ViewDefinition> view = edit.catalog().storedQuery(use.relationOid());
        if (view.isPresent() && use.part() == ObjectUse.Part.DEFAULT) {
            TableColumn column = view.get().columns().get(use.id() - 1);
            drop.noteDependent(descriptions.of(use), cause);
            edit.put(view.get().with(column.withDefault(ColumnDefault.NONE)));
            return;
        }
        if (view.isPresent() && use.part() != ObjectUse.Part.INDEX) {
            drop.removeViews(List.of(view.get()), cause);
            return;
        }
        TableDefinition table = edit.table(use.relationOid());
        switch (use.part()) {
            case COLUMN, DEFAULT -> {
                if (table.position(use.id()) >= 0)
                    removeFromColumn(table, table.column(use.id()), use.part(), cause);
            }
            case CHECK -> {
                if (!table.constraintOids().containsValue(use.id())) return;
                drop.noteDependent(descriptions.of(use), cause);
                edit.put(table.without(use.id()));
            }
            case INDEX ->
                    table.indexes().stream()
                            .filter(index -> index.oid() == use.id())
                            .forEach(index -> {
                                drop.noteDependent(descriptions.of(use), cause);
                                drop.removeIndex(table.oid(), index);
                            });
            case WHOLE -> {
                drop.noteDependent(descriptions.of(table), cause);
                drop.removeRelations(List.of(table));
            }
            case VIEW -> {}
        }
    }

    private void removeFromColumn(
            TableDefinition table, TableColumn column, ObjectUse.Part part, String cause) {
        String description = descriptions.of(table.oid(), column.number());
        if (part == ObjectUse.Part.COLUMN) {
            drop.noteDependent(description, cause);
            drop.removeColumn(table, column);
        } else if (column.defaultValue() instanceof ColumnDefault.Value) {
            drop.noteDependent("default value for " + description, cause);
            edit.put(table.with(column.withDefault(ColumnDefault.NONE)));
        }
    }

    private boolean isPresent(int oid) {
        return edit.catalog().entry(oid).isPresent();
    }
}
