package io.capstan.sql.ddl;

import io.capstan.core.format.Feature;
import io.capstan.sql.access.AclChange;
import io.capstan.sql.access.BuiltInFunctions;
import io.capstan.sql.access.EditRules;
import io.capstan.sql.access.GrantsByName;
import io.capstan.sql.access.Securable;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.access.compat.EarlierGrants;
import io.capstan.sql.binder.RoutineTypes;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.Signature;
import io.capstan.sql.relation.Column;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.AclItem;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.syntax.AccessDdl;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.ObjectName;
import io.capstan.sql.syntax.PrivilegeClass;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.RoleName;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.transaction.DatabaseAccess;
import io.capstan.sql.table.transaction.DatabaseRename;
import io.capstan.sql.type.TypeNames;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// GRANT and REVOKE on objects.
final class Grants {
    private final SchemaEdit edit;
    private final SessionAccess access;
    private final AccessDdl.Change change;
    private final AclChange lists;
    private final boolean usesLists;

    Grants(SchemaEdit edit, AccessDdl.Change change) {
        this.edit = edit;
        this.access = edit.access();
        this.change = change;
        this.usesLists = !access.grantsByName() && edit.allowsNewFormats();
        this.lists = new AclChange(access, change, edit::notice);
    }

    void run(AccessDdl.Target target, @Nullable RoleName grantedBy) {
        if (grantedBy != null && !access.resolve(grantedBy).equals(access.identity().role()))
            throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "grantor must be current user");
        switch (target) {
            case AccessDdl.ByName(PrivilegeClass kind, List<QualifiedName> names) ->
                    names.forEach(name -> onNamed(kind, name));
            case AccessDdl.OfObjects(List<ObjectName> names) -> names.forEach(this::onObjectNamed);
            case AccessDdl.AllIn(String plural, List<String> schemas) ->
                    schemas.forEach(schema -> onAllIn(plural, schema));
        }
        change.grantees().forEach(access::resolveOrPublic);
        access.audit(
                change.command()
                        + " "
                        + change.privileges().stream()
                                .map(AccessDdl.Named::word)
                                .collect(Collectors.joining(", "))
                        + (change.grants() ? " to " : " from ")
                        + change.grantees().stream()
                                .map(access::resolveOrPublic)
                                .map(role -> role.isEmpty() ? "PUBLIC" : role)
                                .collect(Collectors.joining(", ")));
    }

    private void onNamed(PrivilegeClass kind, QualifiedName name) {
        switch (kind) {
            case DATABASE -> onDatabase(name.name());
            case LANGUAGE -> {
                if (!List.of("sql", "plpgsql").contains(name.name()))
                    throw SqlErrors.of(
                            SqlState.UNDEFINED_OBJECT, "language \"%s\" does not exist", name);
                onBuiltIn("language " + name, SqlPrivilege.USAGE, kind);
            }
            case SCHEMA -> {
                if (CatalogNamespace.isSystemSchema(name.name())) {
                    onBuiltIn("schema " + name, SqlPrivilege.USAGE, kind);
                    return;
                }
                SchemaDefinition schema = new Schemas(edit).find(name.name(), false).orElseThrow();
                if (usesLists) onObject(schema);
                byName(new GrantsByName.Target(schema, "", true), !usesLists);
            }
            default -> onRelationNamed(kind, name);
        }
    }

    /// Everybody has `usual` on it, and nobody can get more.
    private void onBuiltIn(String object, SqlPrivilege usual, PrivilegeClass kind) {
        if (!change.grants()
                || lists.onWhole(kind.all(), kind.noun()) != usual.bit()
                || object.matches("table pg_(authid|shadow)"))
            throw SqlException.unsupported(
                    "this " + change.command() + " on the built-in " + object);
    }

    private void onObjectNamed(ObjectName name) {
        CatalogNamespace names = edit.context().names();
        String schema =
                Objects.requireNonNullElse(name.name().schema(), CatalogNamespace.SYSTEM_SCHEMA);
        boolean isRoutine = name.kind().naming() == SchemaObjectKind.Naming.WITH_ARGUMENTS;
        boolean isBuiltIn =
                (schema.equals(CatalogNamespace.SYSTEM_SCHEMA)
                                || (!names.functions()
                                                .extensionsOffering(schema, name.name().name())
                                                .isEmpty()
                                        && names.routines(schema, name.name().name()).isEmpty()))
                        && (isRoutine
                                ? !names.functions().overloads(name.name().name()).isEmpty()
                                        && (name.name().schema() != null
                                                || names.routines(null, name.name().name())
                                                        .isEmpty())
                                : TypeNames.find(name.name().name()).isPresent()
                                        && (name.name().schema() != null
                                                || names.typeBeforeBuiltIns(name.name().name())
                                                        .isEmpty())
                                        && name.kind() == SchemaObjectKind.TYPE);
        if (isBuiltIn && isRoutine) onBuiltInFunction(builtInFunction(name));
        else if (isBuiltIn
                || (name.kind() == SchemaObjectKind.TYPE && names.find(name.name()).isPresent()))
            onBuiltIn("type " + name.name(), SqlPrivilege.USAGE, PrivilegeClass.TYPE);
        else onObject(new ObjectLookup(edit).require(name));
    }

    private List<Signature> builtInFunction(ObjectName name) {
        CatalogNamespace names = edit.context().names();
        List<DeclaredType> types =
                name.arguments() == null
                        ? null
                        : name.arguments().stream()
                                .map(type -> RoutineTypes.resolve(type, names))
                                .toList();
        List<Signature> found =
                names.builtInFunctions().overloads(name.name().name()).stream()
                        .map(FunctionDefinition::signature)
                        .filter(each -> types == null || BuiltInFunctions.takes(each, types))
                        .toList();
        // PostgreSQL has further overloads, on which scripts grant what everybody has.
        if (found.isEmpty() && !change.grants())
            throw SqlErrors.of(
                    SqlState.UNDEFINED_FUNCTION,
                    "function %s does not exist with these arguments",
                    name.name());
        if (found.size() > 1 && types == null && !change.grants())
            throw SqlErrors.of(
                    SqlState.AMBIGUOUS_FUNCTION, "function name \"%s\" is not unique", name.name());
        return found;
    }

    private void onBuiltInFunction(List<Signature> overloads) {
        if (change.grants() && !edit.allows(Feature.BUILT_IN_PRIVILEGES)) return;
        edit.database()
                .store()
                .require(Feature.BUILT_IN_PRIVILEGES, "a privilege on a built-in function");
        TemporaryEdits.require(edit, false);
        for (Signature function : overloads) {
            if (BuiltInFunctions.entry(edit.catalog(), function).isEmpty())
                edit.putUnchecked(BuiltInFunctions.newEntry(edit.newId(), function));
            onObject(BuiltInFunctions.entry(edit.catalog(), function).orElseThrow());
        }
    }

    private void onDatabase(String name) {
        var stored = new DatabaseAccess(name);
        if (!stored.isKnown(edit.database().store())) throw DatabaseRename.undefined(name);
        TemporaryEdits.require(edit, false);
        int wanted = onWhole(PrivilegeClass.DATABASE);
        if (usesLists && wanted != 0)
            stored.change(
                    edit.context().transaction(),
                    list ->
                            list.withItems(
                                    lists.applyTo(Securable.ofDatabase(name, list), wanted)));
        byName(new GrantsByName.Target(null, name, true), !usesLists);
    }

    private void onRelationNamed(PrivilegeClass kind, QualifiedName name) {
        CatalogNamespace names = edit.context().names();
        if (names.relation(name.schema(), name.name())
                .filter(found -> CatalogNamespace.isSystemSchema(found.schema()))
                .isPresent()) {
            onBuiltIn("table " + name.name(), SqlPrivilege.SELECT, kind);
            return;
        }
        RelationDefinition relation =
                names.find(name)
                        .orElseThrow(() ->
                                names.findIndex(name).isPresent()
                                        ? SqlErrors.of(
                                                SqlState.WRONG_OBJECT_TYPE,
                                                "\"%s\" is an index",
                                                name.name())
                                        : edit.inMissingSchema(name)
                                                .orElse(CatalogNamespace.undefinedRelation(name)));
        access.requireUsage(relation.schemaOid());
        if (kind == PrivilegeClass.SEQUENCE && !(relation instanceof SequenceDefinition))
            throw SchemaEdit.wrongKind(name, Ddl.ObjectKind.SEQUENCE);
        boolean onlyByName = GrantsByName.isOnlyWayTo(relation) || !usesLists;
        if (!onlyByName) onRelation(relation, kind);
        byName(new GrantsByName.Target(relation, "", false), onlyByName);
    }

    private void onAllIn(String plural, String schemaName) {
        if (CatalogNamespace.isSystemSchema(schemaName) && change.grants()) return;
        SchemaDefinition schema = new Schemas(edit).find(schemaName, false).orElseThrow();
        access.requireUsage(schema.oid());
        boolean onlyByName = plural.equals("tables") && !usesLists;
        for (CatalogEntry entry : onlyByName ? List.<CatalogEntry>of() : edit.catalog().entries()) {
            if (EditRules.schemaOid(entry) != schema.oid() || !isAmong(plural, entry)) continue;
            if (entry instanceof RelationDefinition relation)
                onRelation(
                        relation,
                        plural.equals("tables") ? PrivilegeClass.TABLE : PrivilegeClass.SEQUENCE);
            else onObject(entry);
        }
        if (!plural.matches("tables|sequences|procedures")) onExtensionsIn(schema);
        if (plural.equals("tables")) byName(new GrantsByName.Target(schema, "", false), onlyByName);
    }

    /// Under the earlier rules, ALL FUNCTIONS leaves out those of extensions.
    private void onExtensionsIn(SchemaDefinition schema) {
        List<Signature> functions =
                edit.context().names().builtInFunctions().definitions().stream()
                        .filter(each ->
                                !each.isOperator()
                                        && each.extension() != null
                                        && each.extension().schemaOid() == schema.oid())
                        .map(FunctionDefinition::signature)
                        .toList();
        if (!functions.isEmpty() && !access.hasEarlierRules()) onBuiltInFunction(functions);
    }

    private static boolean isAmong(String plural, CatalogEntry entry) {
        if (!(entry instanceof SchemaObject object))
            return plural.equals(entry instanceof SequenceDefinition ? "sequences" : "tables");
        return object.kind().naming() == SchemaObjectKind.Naming.WITH_ARGUMENTS
                && (plural.equals("routines")
                        || plural.equals(
                                object.kind() == SchemaObjectKind.PROCEDURE
                                        ? "procedures"
                                        : "functions"));
    }

    private void onObject(CatalogEntry entry) {
        EarlierGrants.keptBefore(change, entry, access).forEach(edit::putAccess);
        Securable object = Securable.of(edit.catalog(), entry).orElseThrow();
        int wanted = onWhole(Objects.requireNonNull(object.kind()));
        if (wanted != 0) edit.putAccess(object.stored().withItems(lists.applyTo(object, wanted)));
    }

    private int onWhole(PrivilegeClass kind) {
        if (change.privileges().stream().anyMatch(named -> !named.columns().isEmpty()))
            throw new SqlException(
                    SqlState.INVALID_GRANT_OPERATION,
                    "column privileges are only valid for relations");
        return lists.onWhole(kind.all(), kind.noun());
    }

    /// ON TABLE also takes sequences.
    private void onRelation(RelationDefinition relation, PrivilegeClass written) {
        EarlierGrants.keptBefore(change, relation, access).forEach(edit::putAccess);
        Securable object = Securable.of(edit.catalog(), relation).orElseThrow();
        int named =
                written == PrivilegeClass.SEQUENCE
                        ? onWhole(written)
                        : lists.onWhole(written.all() | SqlPrivilege.USAGE.bit(), "relation");
        if (!lists.isAll() && (named & ~object.all()) != 0) {
            if (!(relation instanceof SequenceDefinition))
                throw new SqlException(
                        SqlState.INVALID_GRANT_OPERATION, "invalid privilege type USAGE for table");
            edit.notice(
                    Notice.warning(
                            SqlState.INVALID_GRANT_OPERATION,
                            "sequence \""
                                    + relation.name()
                                    + "\" only supports USAGE, SELECT, and UPDATE privileges"));
        }
        int wanted = named & object.all();
        if (wanted != 0) edit.putAccess(object.stored().withItems(lists.applyTo(object, wanted)));
        List<Column> columns = edit.context().names().relation(relation).columns();
        for (AccessDdl.Named privilege : change.privileges())
            for (String column : privilege.columns())
                if (columns.stream()
                        .noneMatch(each -> !each.hidden() && each.name().equals(column)))
                    throw SchemaEdit.undefinedColumn(relation, column);
        for (Column column : columns) if (!column.hidden()) onColumn(object, column, wanted);
    }

    /// A REVOKE on the relation is also one on each of its columns.
    private void onColumn(Securable relation, Column column, int onRelation) {
        AccessList stored = AccessList.of(edit.catalog(), relation.oid(), column.number());
        int wanted =
                change.grants() || stored.items() == null
                        ? 0
                        : onRelation & PrivilegeClass.COLUMN.all();
        for (AccessDdl.Named privilege : change.privileges())
            if (privilege.columns().contains(column.name()))
                wanted |= AclChange.bits(privilege.word(), PrivilegeClass.COLUMN.all(), "column");
        if (wanted == 0) return;
        List<AclItem> items =
                lists.applyToColumn(
                        relation,
                        column.name(),
                        Objects.requireNonNullElse(stored.items(), List.of()),
                        wanted);
        edit.putAccess(stored.withItems(items.isEmpty() ? null : items));
    }

    private void byName(GrantsByName.Target target, boolean only) {
        if (target.entry() == null
                || !SchemaDefinition.isTemporary(target.entry().oid())
                || GrantsByName.isOnlyWayTo(target.entry()))
            new GrantsByName(access, edit.context().names(), change)
                    .apply(target, only, edit::notice);
    }
}
