package io.capstan.sql.table.transaction;

import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.EnumDefinition;
import io.capstan.sql.schema.ExtensionType;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TypeDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.syntax.TableLockMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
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
    private final Set<Integer> changedOids = new TreeSet<>();

    /// The changed entries with their parts, and the objects that they belong to.
    private final Set<Integer> touchedOids = new TreeSet<>();

    /// The entries that may have lost something that others can refer to.
    private final Set<Integer> alteredOids = new TreeSet<>();

    /// Only new references count: whoever alters an object sees the others.
    private final Set<Integer> referencedOids = new TreeSet<>();

    private final Set<Integer> regroupedOids = new TreeSet<>();
    private final Set<String> names = new TreeSet<>();

    /// The schemas, types and routines whose names may now mean something else in an expression.
    private final List<CatalogEntry> redefined = new ArrayList<>();

    private boolean concernsAll;

    CatalogEdits(SqlCatalog before, SqlCatalog after) {
        this.before = before;
        this.after = after;
        for (CatalogEntry old : before.entries())
            if (after.entry(old.oid()).isEmpty()) add(old.oid(), old, null);
        for (CatalogEntry now : after.entries()) {
            CatalogEntry old = before.entry(now.oid()).orElse(null);
            if (!Objects.equals(old, now)) add(now.oid(), old, now);
        }
    }

    /// The new names, and those of changed sequences, which have no table lock.
    Set<String> names() {
        return names;
    }

    Set<Integer> referencedOids() {
        return referencedOids;
    }

    /// The tables that get or lose a partition or child.
    Set<Integer> regroupedOids() {
        return regroupedOids;
    }

    boolean conflictsWith(CatalogEdits other) {
        if (changedOids.isEmpty() || other.changedOids.isEmpty()) return false;
        return concernsAll
                || other.concernsAll
                || !Collections.disjoint(touchedOids, other.touchedOids)
                || !Collections.disjoint(names, other.names)
                || !Collections.disjoint(alteredOids, other.referencedOids)
                || !Collections.disjoint(referencedOids, other.alteredOids)
                || mayUse(other.redefined)
                || other.mayUse(redefined);
    }

    private boolean mayUse(List<CatalogEntry> used) {
        return !used.isEmpty() && !Collections.disjoint(changedOids, PossibleUsers.of(used, after));
    }

    /// The same edits of a later catalog. Throws if they conflict with those that have led to it.
    SqlCatalog applyTo(SqlCatalog later) {
        if (conflictsWith(new CatalogEdits(before, later))) throw SchemaChange.conflict();
        List<CatalogEntry> entries = new ArrayList<>(later.entries());
        entries.removeIf(entry -> changedOids.contains(entry.oid()));
        for (int oid : changedOids) after.entry(oid).ifPresent(entries::add);
        return new SqlCatalog(later.version(), entries);
    }

    private void add(int oid, @Nullable CatalogEntry old, @Nullable CatalogEntry now) {
        changedOids.add(oid);
        touch(old);
        touch(now);
        names.addAll(without(namesOf(now), namesOf(old)));
        if (old instanceof SequenceDefinition) names.addAll(namesOf(old));
        referencedOids.addAll(without(referencesOf(now, after), referencesOf(old, before)));
        if (!Objects.equals(placeOf(old), placeOf(now))) {
            regroup(old);
            regroup(now);
        }
        if (now instanceof TableDefinition table)
            for (ForeignKey key : table.foreignKeys())
                if (!(old instanceof TableDefinition earlier
                        && earlier.foreignKeys().contains(key))) touchedOids.add(key.parentOid());
        // A changed query may use further columns of the same relations.
        if (!before.storedQuery(oid).equals(after.storedQuery(oid)) || now instanceof SchemaObject)
            referencedOids.addAll(referencesOf(now, after));
        if (old == null && now instanceof RoutineDefinition added && mayTakeCalls(added))
            redefined.add(added);
        if (old == null || onlyAddsLabels(old, now)) return;
        if (!(old instanceof RelationDefinition relation)
                || SchemaLocks.modeFor(relation, after) == TableLockMode.ACCESS_EXCLUSIVE)
            alteredOids.add(oid);
        boolean losesName = old instanceof SchemaObject && !namesOf(old).equals(namesOf(now));
        if (old instanceof ExtensionType) concernsAll = true;
        else if (old instanceof SchemaDefinition
                || old instanceof TypeDefinition
                || (old instanceof RoutineDefinition && losesName)) redefined.add(old);
        else concernsAll |= losesName;
        if (losesName && now instanceof RoutineDefinition) redefined.add(now);
    }

    private static boolean onlyAddsLabels(CatalogEntry old, @Nullable CatalogEntry now) {
        return old instanceof EnumDefinition earlier
                && now instanceof EnumDefinition later
                && namesOf(old).equals(namesOf(now))
                && new LinkedHashSet<>(later.labels()).containsAll(earlier.labels());
    }

    /// Whether a new overload may change a call that another transaction is storing. Stored text
    /// has casts, so that takes a polymorphic parameter or a default.
    private boolean mayTakeCalls(RoutineDefinition added) {
        return before.named(RoutineDefinition.class, added.schemaOid(), added.name()).stream()
                .anyMatch(earlier -> fitsSeveralCalls(earlier) || fitsSeveralCalls(added));
    }

    private static boolean fitsSeveralCalls(RoutineDefinition routine) {
        return routine.isPolymorphic()
                || routine.parameters().stream().anyMatch(each -> each.defaultSql() != null);
    }

    private void touch(@Nullable CatalogEntry entry) {
        if (entry == null) return;
        touchedOids.add(entry.oid());
        if (entry instanceof ObjectComment comment) touchedOids.add(comment.objectOid());
        if (entry instanceof SchemaObject object && object.parentOid() != 0)
            touchedOids.add(object.parentOid());
        if (entry instanceof SequenceDefinition sequence && sequence.owner() != null)
            touchedOids.add(sequence.owner().tableOid());
        if (!(entry instanceof TableDefinition table)) return;
        touchedOids.addAll(table.constraintOids().values());
        table.indexes().forEach(index -> touchedOids.add(index.oid()));
    }

    private static @Nullable List<Object> placeOf(@Nullable CatalogEntry entry) {
        return entry instanceof TableDefinition table
                ? List.of(table.traits().parentOids(), Optional.ofNullable(table.traits().bound()))
                : null;
    }

    private void regroup(@Nullable CatalogEntry entry) {
        if (!(entry instanceof TableDefinition table)) return;
        regroupedOids.addAll(table.traits().parentOids());
        touchedOids.addAll(table.traits().parentOids());
    }

    private static Set<String> namesOf(@Nullable CatalogEntry entry) {
        Set<String> found = new TreeSet<>();
        if (entry instanceof RelationDefinition relation)
            found.add(relation.schemaOid() + "." + relation.name());
        if (entry instanceof TableDefinition table)
            table.indexes().forEach(index -> found.add(table.schemaOid() + "." + index.name()));
        if (entry instanceof SchemaObject object && object.schemaOid() != 0)
            found.add(object.schemaOid() + "." + object.name());
        return found;
    }

    static Set<Integer> referencesOf(@Nullable CatalogEntry entry, SqlCatalog catalog) {
        Set<Integer> oids = new TreeSet<>();
        if (entry == null) return oids;
        if (entry instanceof SchemaObject object)
            object.dependencies().forEach(each -> oids.add(each.oid()));
        catalog.storedQuery(entry.oid()).ifPresent(view -> addRelations(view, catalog, oids));
        List<TableColumn> columns =
                entry instanceof TableDefinition table
                        ? table.columns()
                        : entry instanceof ViewDefinition view ? view.columns() : List.of();
        for (TableColumn column : columns) {
            oids.add(SchemaObject.Dependency.on(column.type()).oid());
            if (column.defaultValue() instanceof ColumnDefault.Value value)
                addSequences(value, catalog, oids);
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

    /// Within a larger expression a sequence has only its name.
    private static void addSequences(
            ColumnDefault.Value value, SqlCatalog catalog, Set<Integer> oids) {
        String sql = value.expression().sql();
        if (value.sequenceOid() != 0) oids.add(value.sequenceOid());
        else if (sql.contains("nextval"))
            for (SequenceDefinition sequence : catalog.sequences())
                if (sql.contains(sequence.name())) oids.add(sequence.oid());
    }

    private static <T> Set<T> without(Set<T> some, Set<T> others) {
        some.removeAll(others);
        return some;
    }
}
