package io.capstan.sql.ddl;

import io.capstan.core.access.Privilege;
import io.capstan.core.format.Feature;
import io.capstan.sql.access.Acls;
import io.capstan.sql.access.EditRules;
import io.capstan.sql.access.LargeObjectRights;
import io.capstan.sql.access.Rights;
import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.access.RoleMentions;
import io.capstan.sql.access.Securable;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.ddl.compat.RuleChanges;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.RoleRename;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.AccessDdl;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.RoleName;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.table.transaction.DatabaseAccess;
import io.capstan.sql.table.transaction.DatabaseRename;
import java.util.List;
import java.util.Optional;

/// OWNER TO, REASSIGN OWNED and DROP OWNED.
record Owners(SchemaEdit edit) {
    void run(AccessDdl statement) {
        switch (statement) {
            case AccessDdl.ChangePrivileges grant ->
                    new Grants(edit, grant.change()).run(grant.target(), grant.grantedBy());
            case AccessDdl.ChangeDefaults defaults -> new DefaultGrants(edit).change(defaults);
            case AccessDdl.SetOwner set when set.kind() == Ddl.ObjectKind.DATABASE ->
                    setOfDatabase(set.name(), set.owner());
            case AccessDdl.SetOwner set ->
                    set(new Schemas(edit).find(set.name(), false).orElseThrow(), set.owner());
            case AccessDdl.SetObjectOwner set ->
                    set(new ObjectLookup(edit).require(set.name()), set.owner());
            case AccessDdl.ReassignOwned reassign ->
                    reassign(
                            roles(reassign.roles(), "reassign ownership of"),
                            access().resolve(reassign.owner()));
            case AccessDdl.RenameRole rename -> renameRole(rename.role(), rename.newName());
            case AccessDdl.SetEarlierRules rules -> new RuleChanges(edit).set(rules.isOn());
            case AccessDdl.SetPublicKeyValueTables set ->
                    new RuleChanges(edit).setPublicKeyValueTables(set.isOn());
            case AccessDdl.SetOnPartition set ->
                    new PartitionChoices(edit).setOfDatabase(set.continues());
            case AccessDdl.SetStamps set -> new PartitionChoices(edit).setStamps(set.columns());
            case AccessDdl.ForgetRoles forget -> forget.roles().forEach(this::forget);
            case AccessDdl.DropOwned drop -> dropOwned(roles(drop.roles(), "drop"), drop.cascade());
        }
    }

    /// Empty, after a notice, if the owner stays the same.
    Optional<String> newOwner(RoleName name) {
        Optional<String> role = access().newOwner(name, edit::notice);
        if (role.isEmpty() || edit.allowsNewFormats()) return role;
        edit.notice(Notice.of("the owner stays the same: owners need cluster version 12"));
        return Optional.empty();
    }

    void setOfRelation(Ddl.AlterTable alter, RoleName name) {
        if (edit.find(alter.name()).isEmpty()
                && edit.context().names().findIndex(alter.name()).isPresent()) {
            edit.notice(
                    Notice.warning(
                                    SqlState.WRONG_OBJECT_TYPE,
                                    "cannot change owner of index \"" + alter.name().name() + '"')
                            .withHint("Change the ownership of the index's table, instead."));
            return;
        }
        edit.relation(alter.name(), alter.ifExists())
                .ifPresent(relation -> {
                    if (alter.kind() != Ddl.ObjectKind.TABLE)
                        SchemaEdit.requireKind(relation, alter.name(), alter.kind());
                    set(relation, name);
                });
    }

    void set(CatalogEntry entry, RoleName name) {
        Securable object = Securable.of(edit.catalog(), entry).orElseThrow();
        access().requireOwner(entry);
        String role = newOwner(name).orElse(null);
        if (role == null) return;
        if (!role.equals(object.owner())
                && entry instanceof SequenceDefinition sequence
                && sequence.owner() != null)
            throw SqlErrors.of(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "cannot change owner of sequence \"%s\"",
                            sequence.name())
                    .withDetail(
                            SqlErrors.format(
                                    "Sequence \"%s\" is linked to table \"%s\".",
                                    sequence.name(),
                                    edit.table(sequence.owner().tableOid()).name()));
        if (!access().isSuperuser()) requireRightToGive(entry, object, role);
        give(entry, role);
    }

    private void requireRightToGive(CatalogEntry entry, Securable object, String role) {
        Rights rights = access().rights();
        if (!rights.owns(object)) throw access().audited(object.notOwner());
        if (role.equals(object.owner())) return;
        access().requireMemberOf(role);
        if (entry instanceof Publication publication) {
            new PublicationUpkeep(edit).requireFitOwner(publication, role);
            return;
        }
        CatalogEntry schema = edit.catalog().entry(EditRules.schemaOid(entry)).orElse(null);
        if (schema == null && !rights.hasOnDatabase(rights.currentDatabase(), SqlPrivilege.CREATE))
            throw access().audited(rights.currentDatabase().denial());
        if (schema != null
                && !SchemaDefinition.isTemporary(schema.oid())
                && !rights.of(access().identityOf(role)).has(schema, SqlPrivilege.CREATE))
            throw access().audited(Securable.of(edit.catalog(), schema).orElseThrow().denial());
    }

    /// For OWNED BY. A sequence that the statement creates has no owner yet.
    void requireSameOwner(SequenceDefinition sequence, TableDefinition table) {
        SqlCatalog before = edit.namesBefore().catalog();
        if (before.entry(table.oid()).isEmpty()
                || (access().roles().policy().isPresent()
                        && access().rights().hasByName(table, Privilege.ADMINISTER))) return;
        String owner =
                before.entry(sequence.oid()).isPresent()
                        ? Securable.ownerOf(before, sequence.oid())
                        : access().identity().role();
        if (!owner.equals(Securable.ownerOf(before, table.oid())))
            throw new SqlException(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "sequence must have same owner as table it is linked to");
    }

    /// The sequences of a table's columns go with it.
    private void give(CatalogEntry entry, String role) {
        AccessList own = Securable.listOf(edit.catalog(), entry.oid());
        String old = Securable.ownerIn(own);
        if (own.oid() == 0 && role.equals(old) && access().roles().policy().isEmpty()) return;
        edit.putAccess(renamed(own, old, role).withOwner(role, false));
        for (AccessList list : edit.catalog().childrenOf(AccessList.class, entry.oid()))
            if (list.parentColumn() != 0) edit.putAccess(renamed(list, old, role));
        edit.catalog().sequencesOf(entry.oid()).forEach(sequence -> give(sequence, role));
    }

    private static AccessList renamed(AccessList list, String old, String role) {
        return list.items() == null ? list : list.withItems(Acls.renamed(list.items(), old, role));
    }

    private void setOfDatabase(String name, RoleName owner) {
        if (!new DatabaseAccess(name).isKnown(edit.database().store()))
            throw DatabaseRename.undefined(name);
        TemporaryEdits.require(edit, false);
        Securable database = access().database(name);
        if (!access().rights().owns(database)) throw access().audited(database.notOwner());
        newOwner(owner)
                .filter(role -> !role.equals(database.owner()))
                .ifPresent(role -> {
                    access().requireMemberOf(role);
                    if (!access().isSuperuser()
                            && !access().roles()
                                    .graph()
                                    .has(access().identity().role(), "createdb"))
                        throw access().denial("permission denied to change owner of database");
                    giveDatabase(name, role);
                });
    }

    private void giveDatabase(String name, String role) {
        new DatabaseAccess(name)
                .change(
                        edit.context().transaction(),
                        list ->
                                renamed(list, Securable.ownerIn(list), role)
                                        .withOwner(role, false));
        access().beginStatement();
    }

    /// Before CREATE DATABASE. Empty if the database needs no entry.
    Optional<AccessList> ofNewDatabase(List<Option> options) {
        Optional<String> named =
                options.stream()
                        .filter(option -> option.name().equals("owner") && option.value() != null)
                        .findFirst()
                        .flatMap(option -> newOwner(RoleName.of(String.valueOf(option.value()))));
        named.ifPresent(access()::requireMemberOf);
        String user = access().identity().role();
        boolean byName = !access().isSuperuser() && !access().roles().graph().has(user, "createdb");
        return Optional.of(named.orElse(user))
                .filter(role -> !role.equals(RoleGraph.FIRST) && !byName && edit.allowsNewFormats())
                .map(role -> new AccessList(0, 0, 0, role, false, null));
    }

    private List<String> roles(List<RoleName> names, String verb) {
        List<String> roles = names.stream().map(access()::resolve).toList();
        for (String role : roles) {
            if (!access().identity().hasPrivilegesOf(role))
                throw access().denial(
                                "permission denied to "
                                        + (verb.equals("drop") ? "drop" : "reassign")
                                        + " objects");
            if (role.equals(RoleGraph.FIRST) || RoleGraph.isPredefined(role))
                throw SqlErrors.of(
                        SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
                        "cannot %s objects owned by role %s because they are required by the database system",
                        verb,
                        access().roles().shown(role));
        }
        return roles;
    }

    private List<CatalogEntry> ownedBy(List<String> roles) {
        return edit.catalog().objects(AccessList.class).stream()
                .filter(list ->
                        roles.contains(list.owner())
                                && (access().isSuperuser() || !list.ownerByName()))
                .flatMap(list -> edit.catalog().entry(list.parentOid()).stream())
                .toList();
    }

    private void reassign(List<String> roles, String owner) {
        if (!access().identity().hasPrivilegesOf(owner))
            throw access().denial("permission denied to reassign objects");
        ownedBy(roles).forEach(entry -> give(entry, owner));
        roles.forEach(role -> largeObjects().reassign(role, owner));
        for (String name : databases())
            if (roles.contains(access().database(name).owner())) giveDatabase(name, owner);
    }

    private void dropOwned(List<String> roles, boolean cascade) {
        TemporaryEdits.require(edit, false);
        edit.rules().allowAll();
        List<CatalogEntry> owned =
                ownedBy(roles).stream()
                        .filter(entry -> !SchemaDefinition.isTemporary(entry.oid()))
                        .toList();
        var removal = new CascadingDrop(edit);
        roles.forEach(this::forgetPrivilegesOf);
        roles.forEach(largeObjects()::dropOwned);
        removal.removeAll(owned);
        removal.finish(cascade, null);
        for (String name : databases())
            for (String role : roles)
                if (access().database(name).stored().names(role))
                    new DatabaseAccess(name)
                            .change(
                                    edit.context().transaction(),
                                    list ->
                                            RoleMentions.withoutPrivilegesOf(
                                                    list, role, access().roles().graph()));
    }

    private void forgetPrivilegesOf(String role) {
        for (SchemaObject object : edit.catalog().objects()) {
            if (SchemaDefinition.isTemporary(object.oid())) continue;
            Optional<SchemaObject> rest =
                    RoleMentions.without(object, role, access().roles().graph());
            if (rest.isEmpty()) edit.remove(object.oid());
            else if (!rest.get().equals(object)) edit.put(rest.get());
        }
    }

    /// Its objects are left without an owner. With `root` as their owner, its views and routines
    /// would gain a superuser's rights.
    private void forget(String role) {
        largeObjects().reassign(role, RoleGraph.FIRST);
        largeObjects().dropOwned(role);
        forgetPrivilegesOf(role);
        for (AccessList list : edit.catalog().objects(AccessList.class))
            if (list.owner().equals(role)) edit.putAccess(withoutOwner(list, role));
        String name = edit.database().name();
        AccessList ofDatabase = access().database(name).stored();
        if (ofDatabase.owner().equals(role) || ofDatabase.names(role))
            new DatabaseAccess(name)
                    .change(
                            edit.context().transaction(),
                            list ->
                                    list.owner().equals(role)
                                            ? withoutOwner(list, role)
                                            : RoleMentions.withoutPrivilegesOf(
                                                    list, role, access().roles().graph()));
    }

    private static AccessList withoutOwner(AccessList list, String role) {
        return renamed(list, role, RoleGraph.FIRST).withOwner(AccessList.NO_OWNER, false);
    }

    private void renameRole(String role, String newName) {
        largeObjects().renameRole(role, newName);
        edit.rules().allowAll();
        if (edit.database().store().allows(Feature.RIGHTS_HISTORY))
            edit.put(RoleRename.newEntry(edit.catalog(), edit.newId(), role, newName));
        for (SchemaObject object : edit.catalog().objects()) {
            SchemaObject renamed = RoleMentions.renamed(object, role, newName);
            if (!renamed.equals(object)) edit.put(renamed);
        }
    }

    private List<String> databases() {
        return List.copyOf(KeyspaceNames.databases(edit.database().store().keyspaces()));
    }

    private LargeObjectRights largeObjects() {
        return new LargeObjectRights(edit.context().largeObjects(), access());
    }

    private SessionAccess access() {
        return edit.access();
    }
}
