package io.capstan.sql.access;

import io.capstan.core.access.Privilege;
import io.capstan.sql.relation.Need;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.PrivilegeClass;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.table.CatalogNamespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What a schema statement needs for each entry of the catalog that it changes.
///
/// As in PostgreSQL, an owner's DROP also takes the dependent objects of others. A grant by name
/// allows only what it names, also with CASCADE.
public final class EditRules {
    private final SessionAccess access;
    private final CatalogNamespace before;
    private @Nullable Ddl statement;
    private @Nullable Boolean cascades;

    /// `before`: the names when the statement began.
    public EditRules(SessionAccess access, CatalogNamespace before) {
        this.access = access;
        this.before = before;
    }

    public void applyTo(Ddl running) {
        statement = running;
    }

    /// The statement has checked all that it is going to change.
    public void allowAll() {
        cascades = true;
    }

    /// For the objects that a DROP names, if [StatementRules] do not know them.
    public void requireRightToDrop(List<? extends CatalogEntry> named) {
        if (access.isSuperuser()) return;
        if (named.stream().allMatch(this::mayDropWithDependents)) allowAll();
        else
            named.stream()
                    .filter(entry -> !mayDropWithDependents(entry))
                    .forEach(this::requireOwnerOfWhole);
    }

    public void requireOwnerOf(CatalogEntry entry) {
        if (!access.isSuperuser()) requireOwnerOfWhole(entry);
    }

    public void requireForRemoval(int oid) {
        if (isFree()) return;
        before.catalog()
                .entry(oid)
                .filter(entry -> !isOrphan(entry))
                .ifPresent(this::requireForChange);
    }

    public void requireForEdit(CatalogEntry entry) {
        if (isFree()) return;
        CatalogEntry old = before.catalog().entry(entry.oid()).orElse(null);
        if (statement instanceof Ddl.Truncate && old instanceof TableDefinition table) {
            if (table.traits().parentOids().isEmpty())
                access.require(table, SqlPrivilege.TRUNCATE.bit());
            return;
        }
        if (old != null) requireForChange(old);
        requireForUses(entry, old);
        if (old == null || isRenamed(old, entry)) requireForCreation(entry);
        if (entry instanceof TableDefinition table)
            requireForReferences(table, old instanceof TableDefinition was ? was : null);
    }

    /// For an entry of the session's temporary schema.
    public void requireForTemporary(CatalogEntry entry) {
        if (access.isSuperuser()) return;
        requireForUses(entry, before.catalog().entry(entry.oid()).orElse(null));
        if (schemaOid(entry) == 0) return;
        Rights rights = access.rights();
        if (rights.catalog().entry(entry.oid()).isEmpty()
                && !rights.hasOnDatabase(rights.currentDatabase(), SqlPrivilege.TEMPORARY))
            throw access.denial(
                    "permission denied to create temporary tables in database \""
                            + rights.database()
                            + '"');
        if (entry instanceof TableDefinition table)
            requireForReferences(
                    table,
                    before.catalog().object(TableDefinition.class, table.oid()).orElse(null));
    }

    private boolean isFree() {
        if (access.isSuperuser()) return true;
        if (cascades == null) cascades = namesOnlyOwnObjectsToDrop();
        return cascades;
    }

    private boolean namesOnlyOwnObjectsToDrop() {
        if (statement instanceof Ddl.Drop drop)
            return drop.names().stream()
                    .flatMap(name -> StatementRules.lookUp(before, drop.kind(), name).stream())
                    .allMatch(this::mayDropWithDependents);
        return statement instanceof Ddl.AlterTable alter
                && alter.actions().stream()
                        .allMatch(action ->
                                action instanceof AlterAction.DropColumn
                                        || action instanceof AlterAction.DropConstraint)
                && before.find(alter.name())
                        .filter(table ->
                                rights().owns(table)
                                        && before.catalog().children(table.oid()).stream()
                                                .allMatch(rights()::owns))
                        .isPresent();
    }

    private boolean mayDropWithDependents(CatalogEntry entry) {
        return wholeOf(entry).filter(rights()::owns).isPresent() || ownsSchemaOf(rights(), entry);
    }

    static boolean ownsSchemaOf(Rights rights, CatalogEntry entry) {
        return rights.catalog().entry(schemaOid(entry)).filter(rights::owns).isPresent();
    }

    private void requireForChange(CatalogEntry old) {
        if (isTrigger(old)
                && statement instanceof Ddl.Open open
                && open.command().startsWith("CREATE")) requireForCreation(old);
        else requireOwnerOfWhole(old);
    }

    private void requireOwnerOfWhole(CatalogEntry entry) {
        CatalogEntry whole = wholeOf(entry).orElse(null);
        if (whole == null) {
            if (parentOid(entry) < SqlCatalog.FIRST_USER_OID)
                access.requireDatabaseOwner(rights().database());
        } else if (!rights().administers(whole)) {
            throw access.audited(Securable.of(before.catalog(), whole).orElseThrow().notOwner());
        }
    }

    private void requireForCreation(CatalogEntry entry) {
        Rights now = access.rights();
        if (entry instanceof SchemaDefinition schema) {
            requireRightToCreateSchema(access, schema.name());
        } else if (entry instanceof SchemaObject object
                && object.kind() == SchemaObjectKind.EXTENSION) {
            if (!now.hasOnDatabase(now.currentDatabase(), SqlPrivilege.CREATE))
                throw access.denial(
                        "permission denied to create extension \"" + object.name() + '"');
        } else if (isTrigger(entry)) {
            wholeOf(entry).ifPresent(table -> access.require(table, SqlPrivilege.TRIGGER.bit()));
            if (entry instanceof TriggerDefinition trigger && trigger.origin() == 0)
                before.catalog()
                        .entry(trigger.action().functionOid())
                        .ifPresent(
                                function -> access.require(function, SqlPrivilege.EXECUTE.bit()));
        } else if (schemaOid(entry) == 0) {
            requireOwnerOfWhole(entry);
        } else if (!now.hasByName(entry, Privilege.CREATE)) {
            before.catalog()
                    .entry(schemaOid(entry))
                    .ifPresent(schema -> access.require(schema, SqlPrivilege.CREATE.bit()));
        }
    }

    static void requireRightToCreateSchema(SessionAccess access, String name) {
        Rights rights = access.rights();
        if (!rights.hasByName(rights.names().ofSchema(name), Privilege.CREATE)
                && !rights.hasOnDatabase(rights.currentDatabase(), SqlPrivilege.CREATE))
            throw access.audited(rights.currentDatabase().denial());
    }

    /// USAGE of the types that the entry begins to use, and EXECUTE of a new trigger's function.
    private void requireForUses(CatalogEntry entry, @Nullable CatalogEntry old) {
        if (entry instanceof RoutineDefinition routine
                && routine.options().isLeakproof()
                && !(old instanceof RoutineDefinition was
                        && was.options().isLeakproof()
                        && was.body().equals(routine.body())))
            throw access.denial("only superuser can define a leakproof function");
        List<Integer> added = new ArrayList<>(usedOids(entry));
        if (old != null) added.removeAll(usedOids(old));
        for (int oid : added) {
            if (!(before.catalog().wholeOf(oid).orElse(null) instanceof SchemaObject used))
                continue;
            PrivilegeClass kind =
                    Securable.of(before.catalog(), used).map(Securable::kind).orElse(null);
            if (kind == PrivilegeClass.TYPE
                    || (kind == PrivilegeClass.FUNCTION && isTrigger(entry)))
                access.require(used, kind.all());
            if (kind == PrivilegeClass.FUNCTION && namesFunctions(entry))
                access.requireReachable(List.of(oid));
        }
    }

    /// Calls in the texts of other entries are checked when those are bound.
    private static boolean namesFunctions(CatalogEntry entry) {
        if (entry instanceof TriggerDefinition trigger) return trigger.origin() == 0;
        return entry instanceof SchemaObject object
                && (object.kind() == SchemaObjectKind.AGGREGATE
                        || object.kind() == SchemaObjectKind.OPERATOR);
    }

    private static List<Integer> usedOids(CatalogEntry entry) {
        if (entry instanceof SchemaObject object)
            return object.dependencies().stream().map(SchemaObject.Dependency::oid).toList();
        List<TableColumn> columns =
                entry instanceof TableDefinition table
                        ? table.columns()
                        : entry instanceof ViewDefinition view ? view.columns() : List.of();
        return columns.stream().map(column -> column.type().oid()).toList();
    }

    private void requireForReferences(TableDefinition table, @Nullable TableDefinition old) {
        // A foreign key reveals the parent's keys, and keeps others from deleting them.
        for (ForeignKey key : table.foreignKeys())
            if ((old == null || !old.constraintOids().containsValue(key.oid()))
                    && table.traits().of(key.oid()).parentOid() == 0)
                before.catalog()
                        .object(TableDefinition.class, key.parentOid())
                        .ifPresent(parent ->
                                access.require(
                                        Need.of(SqlPrivilege.REFERENCES, before.relation(parent))
                                                .onColumns(key.parentColumns())
                                                .withinPolicies()));
        // Who writes to a table by a grant on its name draws from its sequences without a further
        // check.
        if (rights().owns(table) || rights().who().byName().grants().isEmpty()) return;
        for (int oid : defaultSequences(table))
            if (old == null || !defaultSequences(old).contains(oid))
                before.catalog()
                        .entry(oid)
                        .ifPresent(sequence -> access.require(sequence, SqlPrivilege.bits("wU")));
    }

    private static List<Integer> defaultSequences(TableDefinition table) {
        List<Integer> oids = new ArrayList<>();
        for (TableColumn column : table.columns())
            if (column.defaultValue() instanceof ColumnDefault.Value value
                    && value.sequenceOid() != 0) oids.add(value.sequenceOid());
        return oids;
    }

    /// The entry itself if it has an owner, and otherwise what it is a part of. Empty if the
    /// statement itself has created that.
    private Optional<CatalogEntry> wholeOf(CatalogEntry entry) {
        SqlCatalog catalog = before.catalog();
        if (Securable.of(catalog, entry).isPresent()) return Optional.of(entry);
        return catalog.wholeOf(parentOid(entry)).flatMap(this::wholeOf);
    }

    private boolean isOrphan(CatalogEntry entry) {
        int parent = parentOid(entry);
        return parent >= SqlCatalog.FIRST_USER_OID
                && !access.rights().catalog().hasObjectOrPart(parent);
    }

    private boolean isRenamed(CatalogEntry old, CatalogEntry entry) {
        if (old instanceof SchemaObject was && entry instanceof SchemaObject now)
            return was.schemaOid() != 0
                    && (was.schemaOid() != now.schemaOid() || !was.name().equals(now.name()));
        return !rights().names().ofEntry(old).equals(access.rights().names().ofEntry(entry));
    }

    private static boolean isTrigger(CatalogEntry entry) {
        return entry instanceof SchemaObject object && object.kind() == SchemaObjectKind.TRIGGER;
    }

    private static int parentOid(CatalogEntry entry) {
        return entry instanceof ObjectComment comment
                ? comment.objectOid()
                : entry instanceof SchemaObject object ? object.parentOid() : 0;
    }

    /// 0 if it is in no schema.
    public static int schemaOid(CatalogEntry entry) {
        return entry instanceof RelationDefinition relation
                ? relation.schemaOid()
                : entry instanceof SchemaObject object ? object.schemaOid() : 0;
    }

    private Rights rights() {
        return access.rights().in(before.catalog());
    }
}
