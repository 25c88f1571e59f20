package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.CatalogTypes;
import io.capstan.sql.schema.DefaultPrivileges;
import io.capstan.sql.schema.EnumDefinition;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.InstalledExtension;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.PublicationSchema;
import io.capstan.sql.schema.PublicationTable;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TemporaryParts;
import io.capstan.sql.schema.TypeDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.syntax.TableLockMode;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What some [CatalogEdits] need for themselves, and what they share with others.
///
/// | claim | exclusive for whoever | shared by whoever |
/// | --- | --- | --- |
/// | name | gives it to an object | |
/// | entry | changes the entry, or gives the table a new version | |
/// | meaning | drops the object or part, or changes what its users rely on | uses it, or says something about it |
/// | columns | changes a relation under ACCESS EXCLUSIVE | stores a reference to its columns |
/// | overloads | adds a routine or operator of the same name | stores a call without casts |
/// | privileges | takes one from the table's writers | writes or locks the table |
/// | publications | creates or alters one, or adds a member | creates or changes a table |
///
/// Invariant: the claims that a statement [locks][CatalogLock#lock] are those that decide whether
/// edits can be merged. So a conflict is a wait, and fails a transaction only if it has lost a
/// lock, or has overlapped with the database's first publication.
final class CatalogClaims {
    /// `oid` is the object that the claim concerns, or 0.
    record Claim(int oid, String aspect) {
        Bytes key() {
            return StorageKeys.nameLock(oid + " " + aspect);
        }
    }

    /// What a schema change owes to publications depends on all of them, and on all tables.
    static final Claim PUBLICATIONS = new Claim(0, "publications");

    private final SqlCatalog before;
    private final SqlCatalog after;
    private final Set<Claim> exclusive = new LinkedHashSet<>();
    private final Set<Claim> shared = new LinkedHashSet<>();

    CatalogClaims(SqlCatalog before, SqlCatalog after, CatalogEdits edits) {
        this.before = before;
        this.after = after;
        for (int oid : edits.changes().oids())
            add(oid, before.entry(oid).orElse(null), after.entry(oid).orElse(null));
        edits.regroupedOids().forEach(oid -> exclusive.add(entry(oid)));
        for (int oid : edits.referencedOids())
            if (before.object(RelationDefinition.class, oid).isPresent()) shared.add(columns(oid));
        for (TableDefinition table : edits.changes().withAffected().earlier(TableDefinition.class))
            if (AccessList.isNarrowedForWriters(before, after, table))
                exclusive.addAll(List.of(privileges(table.oid()), entry(table.oid())));
        shared.removeAll(exclusive);
    }

    Set<Claim> exclusive() {
        return exclusive;
    }

    Set<Claim> shared() {
        return shared;
    }

    boolean conflictWith(CatalogClaims other) {
        return !Collections.disjoint(exclusive, other.exclusive)
                || !Collections.disjoint(exclusive, other.shared)
                || !Collections.disjoint(shared, other.exclusive);
    }

    private void add(int oid, @Nullable CatalogEntry old, @Nullable CatalogEntry now) {
        // Each commit derives these from the newest catalog.
        if ((now != null ? now : old) instanceof ObjectComment property
                && (ObjectProperty.ACCESS_GAINS.isIn(property)
                        || ObjectProperty.WRITE_CATALOGS.isIn(property))) return;
        exclusive.add(entry(oid));
        if (old instanceof TableDefinition earlier
                && now instanceof TableDefinition later
                && earlier.withVersion(later.version()).equals(later)) return;
        exclusive.addAll(CatalogEdits.without(namesOf(now), namesOf(old)));
        exclusive.addAll(CatalogEdits.without(partsOf(old), partsOf(now)));
        if (old != null) {
            addParent(old);
            if (now == null || changesMeaning(old, now)) exclusive.add(meaning(oid, 0));
        }
        if (old instanceof RelationDefinition relation
                && !(old instanceof SequenceDefinition)
                && SchemaLocks.modeFor(relation, after) == TableLockMode.ACCESS_EXCLUSIVE)
            exclusive.add(columns(oid));
        if (now == null) return;
        addParent(now);
        addUses(now);
        addPublications(old, now);
        addNewLinks(old, now);
        if (now instanceof SchemaObject object
                && object.schemaOid() != 0
                && (old == null || changesMeaning(old, now))) addOverload(object);
    }

    private void addParent(CatalogEntry entry) {
        switch (entry) {
            case AccessList list -> {
                exclusive.add(new Claim(list.parentOid(), "access"));
                shared.add(meaning(list.parentOid(), list.parentColumn()));
            }
            case DefaultPrivileges defaults ->
                    exclusive.add(
                            new Claim(
                                    defaults.parentOid(),
                                    "defaults " + defaults.code() + defaults.role()));
            case ObjectComment comment -> {
                int oid = comment.objectOid();
                exclusive.add(new Claim(oid, "comment " + comment.column()));
                shared.addAll(List.of(meaning(oid, 0), meaning(oid, comment.column())));
                if (ObjectProperty.isStoredIn(comment)) exclusive.add(entry(oid));
                if (ObjectProperty.REPLICA_IDENTITY.isIn(comment)
                        || ObjectProperty.UNLOGGED.isIn(comment)) shared.add(PUBLICATIONS);
            }
            case SchemaObject object when object.parentOid() != 0 ->
                    exclusive.add(entry(object.parentOid()));
            default -> {}
        }
    }

    private void addUses(CatalogEntry user) {
        if (user instanceof AccessList || user instanceof ObjectComment) return;
        if (user instanceof TemporaryParts marker)
            marker.usedOids().forEach(oid -> shared.addAll(List.of(meaning(oid, 0), columns(oid))));
        for (int oid : UsedObjects.of(user, after)) {
            if (after.entry(oid).isEmpty()) continue;
            shared.add(meaning(oid, 0));
            if (user instanceof SchemaObject && oid != user.oid()) shared.add(overloads(oid));
        }
    }

    private void addPublications(@Nullable CatalogEntry old, CatalogEntry now) {
        if (now instanceof Publication
                || now instanceof PublicationSchema
                || (now instanceof PublicationTable && old == null)) exclusive.add(PUBLICATIONS);
        if (now instanceof TableDefinition) shared.add(PUBLICATIONS);
    }

    private void addNewLinks(@Nullable CatalogEntry old, CatalogEntry now) {
        if (now instanceof TableDefinition table)
            for (ForeignKey key : table.foreignKeys())
                if (!(old instanceof TableDefinition earlier
                        && earlier.foreignKeys().contains(key)))
                    exclusive.add(entry(key.parentOid()));
        if (now instanceof SequenceDefinition sequence
                && sequence.owner() != null
                && !(old instanceof SequenceDefinition earlier
                        && sequence.owner().equals(earlier.owner())))
            exclusive.add(entry(sequence.owner().tableOid()));
    }

    /// A relation stores its calls with casts, so only a polymorphic parameter or a default can
    /// give one to another routine.
    private void addOverload(SchemaObject added) {
        for (SchemaObject earlier :
                before.named(SchemaObject.class, added.schemaOid(), added.name()))
            exclusive.add(
                    fitsSeveralCalls(earlier) || fitsSeveralCalls(added)
                            ? meaning(earlier.oid(), 0)
                            : overloads(earlier.oid()));
    }

    private static boolean fitsSeveralCalls(SchemaObject object) {
        return object instanceof RoutineDefinition routine
                && (routine.isPolymorphic()
                        || routine.parameters().stream()
                                .anyMatch(each -> each.defaultSql() != null));
    }

    private static boolean changesMeaning(CatalogEntry old, CatalogEntry now) {
        if (old instanceof TableDefinition || old instanceof ViewDefinition) return false;
        if (!namesOf(old).equals(namesOf(now))) return true;
        return switch (old) {
            case EnumDefinition type -> !labelsOf((EnumDefinition) now).containsAll(labelsOf(type));
            case RoutineDefinition routine ->
                    !callShape(routine).equals(callShape((RoutineDefinition) now));
            default -> old instanceof TypeDefinition;
        };
    }

    private static Set<String> labelsOf(EnumDefinition type) {
        return new TreeSet<>(
                type.labels().stream().map(label -> label.oid() + " " + label.text()).toList());
    }

    private static List<Boolean> callShape(RoutineDefinition routine) {
        return routine.parameters().stream().map(each -> each.defaultSql() != null).toList();
    }

    private static Set<Claim> namesOf(@Nullable CatalogEntry entry) {
        Set<Claim> names = new LinkedHashSet<>();
        if (entry instanceof SchemaDefinition schema) names.add(name(0, schema.name()));
        if (entry instanceof InstalledExtension extension)
            names.add(new Claim(0, "extension " + extension.name()));
        if (entry instanceof RelationDefinition relation)
            names.add(name(relation.schemaOid(), relation.name()));
        if (entry instanceof TableDefinition table)
            table.indexes().forEach(index -> names.add(name(table.schemaOid(), index.name())));
        if (entry instanceof RoutineDefinition routine)
            names.add(new Claim(routine.schemaOid(), "routine " + routine.name()));
        else if (entry instanceof SchemaObject object && object.schemaOid() != 0)
            names.add(name(object.schemaOid(), object.name()));
        return names;
    }

    private static Set<Claim> partsOf(@Nullable CatalogEntry entry) {
        Set<Claim> parts = new LinkedHashSet<>();
        if (entry == null) return parts;
        for (TableColumn column : CatalogTypes.columnsOf(entry))
            parts.add(meaning(entry.oid(), column.number()));
        if (entry instanceof SchemaObject object)
            object.partOids().forEach(oid -> parts.add(meaning(oid, 0)));
        if (entry instanceof TableDefinition table) {
            table.constraintOids().values().forEach(oid -> parts.add(meaning(oid, 0)));
            table.indexes().forEach(index -> parts.add(meaning(index.oid(), 0)));
        }
        return parts;
    }

    static Claim privileges(int tableOid) {
        return new Claim(tableOid, "privileges");
    }

    private static Claim name(int schemaOid, String name) {
        return new Claim(schemaOid, "name " + name);
    }

    private static Claim entry(int oid) {
        return new Claim(oid, "entry");
    }

    private static Claim meaning(int oid, int column) {
        return new Claim(oid, "meaning " + column);
    }

    private static Claim columns(int oid) {
        return new Claim(oid, "columns");
    }

    private static Claim overloads(int oid) {
        return new Claim(oid, "overloads");
    }
}
