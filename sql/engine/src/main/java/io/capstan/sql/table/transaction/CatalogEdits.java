package io.capstan.sql.table.transaction;

import io.capstan.sql.schema.CatalogChanges;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What turns one catalog into another, and what that relies on. Two sets of edits of the same
/// catalog can be applied in either order unless they [conflict][#conflictsWith].
final class CatalogEdits {
    private final SqlCatalog before;
    private final SqlCatalog after;
    private final CatalogChanges changes;

    /// Only new references count: whoever alters an object sees the others.
    private final Set<Integer> referencedOids = new TreeSet<>();

    private final Set<Integer> regroupedOids = new TreeSet<>();

    CatalogEdits(SqlCatalog before, SqlCatalog after) {
        this(after.changesSince(before));
    }

    CatalogEdits(CatalogChanges changes) {
        this.changes = changes;
        before = changes.before();
        after = changes.after();
        for (int oid : changes.oids())
            add(oid, before.entry(oid).orElse(null), after.entry(oid).orElse(null));
    }

    CatalogChanges changes() {
        return changes;
    }

    CatalogClaims claims() {
        return new CatalogClaims(before, after, this);
    }

    Set<Integer> referencedOids() {
        return referencedOids;
    }

    /// The tables that get or lose a partition or child.
    Set<Integer> regroupedOids() {
        return regroupedOids;
    }

    boolean conflictsWith(CatalogEdits other) {
        if (changes.oids().isEmpty() || other.changes.oids().isEmpty()) return false;
        return claims().conflictWith(other.claims());
    }

    /// The same edits of a later catalog. Throws if they conflict with those that have led to it.
    SqlCatalog applyTo(SqlCatalog later) {
        if (conflictsWith(new CatalogEdits(before, later))) throw SchemaChange.conflict();
        return changes.applyTo(later);
    }

    private void add(int oid, @Nullable CatalogEntry old, @Nullable CatalogEntry now) {
        referencedOids.addAll(without(referencesOf(now, after), referencesOf(old, before)));
        if (!Objects.equals(placeOf(old), placeOf(now))) {
            regroup(old);
            regroup(now);
        }

        // A changed query may use further columns of the same relations.
        if (!before.storedQuery(oid).equals(after.storedQuery(oid)) || now instanceof SchemaObject)
            referencedOids.addAll(referencesOf(now, after));
    }

    private static @Nullable List<Object> placeOf(@Nullable CatalogEntry entry) {
        return entry instanceof TableDefinition table
                ? List.of(table.traits().parentOids(), Optional.ofNullable(table.traits().bound()))
                : null;
    }

    private void regroup(@Nullable CatalogEntry entry) {
        if (!(entry instanceof TableDefinition table)) return;
        regroupedOids.addAll(table.traits().parentOids());
    }

    static Set<Integer> referencesOf(@Nullable CatalogEntry entry, SqlCatalog catalog) {
        Set<Integer> oids = new TreeSet<>();
        if (entry == null) return oids;
        // A row type in a signature follows the changes of its relation.
        if (entry instanceof RoutineDefinition routine)
            routine.uses().forEach(each -> oids.add(each.oid()));
        else if (entry instanceof SchemaObject object)
            object.dependencies().forEach(each -> oids.add(each.oid()));
        catalog.storedQuery(entry.oid()).ifPresent(view -> addRelations(view, catalog, oids));
        List<TableColumn> columns =
                entry instanceof TableDefinition table
                        ? table.columns()
                        : entry instanceof ViewDefinition view ? view.columns() : List.of();
        for (TableColumn column : columns) {
            oids.add(SchemaObject.Dependency.on(column.type()).oid());
            if (column.defaultValue() instanceof ColumnDefault.Value value)
                oids.add(value.sequenceOid());
        }
        return oids;
    }

    /// A query also relies on the relations whose rows its routines return. Its text has only the
    /// routines' names.
    private static void addRelations(ViewDefinition view, SqlCatalog catalog, Set<Integer> oids) {
        view.dependencies().forEach(each -> oids.add(each.oid()));
        for (RoutineDefinition routine : catalog.objects(RoutineDefinition.class)) {
            int returned = routine.result().asType().relationOid();
            if (returned != 0
                    && (view.sql().contains(routine.name() + "(")
                            || view.sql().contains(routine.name() + "\"("))) oids.add(returned);
        }
    }

    static <T> Set<T> without(Set<T> some, Set<T> others) {
        some.removeAll(others);
        return some;
    }
}
