package io.capstan.sql.ddl;

import io.capstan.core.access.Privilege;
import io.capstan.sql.access.AclChange;
import io.capstan.sql.access.Acls;
import io.capstan.sql.access.EditRules;
import io.capstan.sql.access.Rights;
import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.access.Securable;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.AclItem;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.DefaultPrivileges;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.syntax.AccessDdl;
import io.capstan.sql.syntax.PrivilegeClass;
import io.capstan.sql.syntax.RoleName;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.syntax.SqlPrivilege;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// ALTER DEFAULT PRIVILEGES, and the owners and privileges of the objects that a statement has
/// created.
record DefaultGrants(SchemaEdit edit) {
    void change(AccessDdl.ChangeDefaults statement) {
        SessionAccess access = edit.access();
        PrivilegeClass kind = statement.kind();
        if (statement.change().privileges().stream().anyMatch(named -> !named.columns().isEmpty()))
            throw new SqlException(
                    SqlState.INVALID_GRANT_OPERATION,
                    "default privileges cannot be set for columns");
        if (kind == PrivilegeClass.SCHEMA && !statement.schemas().isEmpty())
            throw new SqlException(
                    SqlState.INVALID_GRANT_OPERATION,
                    "cannot use IN SCHEMA clause when using GRANT/REVOKE ON SCHEMAS");
        var lists = new AclChange(access, statement.change(), edit::notice);
        int wanted =
                lists.onWhole(kind.all(), kind == PrivilegeClass.TABLE ? "relation" : kind.noun());
        List<Integer> schemas =
                statement.schemas().stream()
                        .map(name -> new Schemas(edit).find(name, false).orElseThrow().oid())
                        .toList();
        edit.rules().allowAll();
        for (RoleName name :
                statement.roles().isEmpty() ? List.of(RoleName.CURRENT_USER) : statement.roles()) {
            String role = access.resolve(name);
            access.requireMemberOf(role);
            for (int schemaOid : schemas.isEmpty() ? List.of(0) : schemas)
                store(
                        role,
                        schemaOid,
                        kind,
                        lists.merge(items(role, schemaOid, kind), wanted, role, role));
        }
    }

    private List<AclItem> items(String role, int schemaOid, PrivilegeClass kind) {
        return DefaultPrivileges.find(edit.catalog(), role, schemaOid, kind)
                .map(DefaultPrivileges::items)
                .orElse(builtIn(role, schemaOid, kind));
    }

    private static List<AclItem> builtIn(String role, int schemaOid, PrivilegeClass kind) {
        return schemaOid == 0 ? Acls.initial(kind, role) : List.of();
    }

    void store(String role, int schemaOid, PrivilegeClass kind, List<AclItem> items) {
        Optional<DefaultPrivileges> old =
                DefaultPrivileges.find(edit.catalog(), role, schemaOid, kind);
        List<AclItem> sorted = Acls.sorted(items, role);
        if (sorted.equals(builtIn(role, schemaOid, kind)))
            old.ifPresent(entry -> edit.remove(entry.oid()));
        else
            edit.put(
                    new DefaultPrivileges(
                            old.map(DefaultPrivileges::oid).orElseGet(edit::newId),
                            role,
                            schemaOid,
                            kind.code(),
                            sorted));
    }

    /// Gives the objects that the statement has created to the user. In an insecure cluster, those
    /// of the first superuser need no entry.
    void adoptNewObjects() {
        SqlCatalog before = edit.namesBefore().catalog();
        SessionAccess access = edit.access();
        String user = access.identity().role();
        if (user.equals(RoleGraph.FIRST)
                && access.roles().policy().isEmpty()
                && !edit.catalog().hasObjects()) return;
        for (CatalogEntry entry : edit.changes().later(CatalogEntry.class)) {
            CatalogEntry old = before.entry(entry.oid()).orElse(null);
            if (old == null && !entry.equals(SchemaDefinition.TEMPORARY))
                Securable.of(edit.catalog(), entry)
                        .filter(object -> object.stored().oid() == 0)
                        .ifPresent(object -> adopt(entry, object, user));
            else if (!access.isSuperuser()
                    && !entry.equals(old)
                    && runsAsOwner(entry)
                    && !access.rights().owns(entry)) takeOver(entry, user);
        }
    }

    void adopt(CatalogEntry entry, String owner) {
        adopt(entry, Securable.of(edit.catalog(), entry).orElseThrow(), owner);
    }

    private void adopt(CatalogEntry entry, Securable object, String user) {
        AccessList list = object.stored().withOwner(user, isCreatedByName(entry));
        if (entry instanceof SequenceDefinition sequence && sequence.owner() != null) {
            AccessList ofTable = Securable.listOf(edit.catalog(), sequence.owner().tableOid());
            if (edit.namesBefore().catalog().entry(ofTable.parentOid()).isPresent())
                list = list.withOwner(Securable.ownerIn(ofTable), ofTable.ownerByName());
        }
        PrivilegeClass kind = object.kind();
        if (kind != null && !list.ownerByName())
            list = list.withItems(firstItems(list.owner(), EditRules.schemaOid(entry), kind));
        boolean isUsual =
                list.items() == null
                        && edit.access().identity().role().equals(RoleGraph.FIRST)
                        && list.owner().equals(RoleGraph.FIRST)
                        && edit.access().roles().policy().isEmpty();
        if (!isUsual && edit.allowsNewFormats()) edit.putAccess(list);
    }

    private boolean isCreatedByName(CatalogEntry entry) {
        if (edit.access().isSuperuser() || SchemaDefinition.isTemporary(entry.oid())) return false;
        Rights rights = edit.access().rights();
        Securable container =
                edit.catalog()
                        .entry(EditRules.schemaOid(entry))
                        .flatMap(schema -> Securable.of(edit.catalog(), schema))
                        .orElseGet(rights::currentDatabase);
        return rights.hasByName(entry, Privilege.CREATE)
                && !rights.isListed(container, SqlPrivilege.CREATE.bit());
    }

    private static boolean runsAsOwner(CatalogEntry entry) {
        return entry instanceof ViewDefinition
                || (entry instanceof SchemaObject object
                        && object.kind().naming() == SchemaObjectKind.Naming.WITH_ARGUMENTS);
    }

    /// Otherwise a grant by name on a view or routine would lend the rights of its owner.
    private void takeOver(CatalogEntry entry, String user) {
        AccessList list = Securable.listOf(edit.catalog(), entry.oid());
        if (list.oid() != 0 && edit.access().rights().administers(entry))
            edit.putAccess(list.withOwner(user, true));
    }

    /// Null if they are the built-in ones.
    private @Nullable List<AclItem> firstItems(String owner, int schemaOid, PrivilegeClass kind) {
        List<AclItem> items = items(owner, 0, kind);
        if (schemaOid != 0)
            for (AclItem added : items(owner, schemaOid, kind)) items = Acls.plus(items, added);
        return items.equals(Acls.initial(kind, owner)) ? null : Acls.sorted(items, owner);
    }
}
