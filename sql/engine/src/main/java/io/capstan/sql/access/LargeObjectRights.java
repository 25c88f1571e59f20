package io.capstan.sql.access;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.LargeObject;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.PrivilegeClass;
import io.capstan.sql.syntax.RoleName;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.table.largeobject.LargeObjects;
import java.util.function.Consumer;

/// The owners and privileges of large objects. They lie in each object's row, since the catalog
/// could not hold millions.
public record LargeObjectRights(LargeObjects objects, SessionAccess access) {
    private static final PrivilegeClass KIND = PrivilegeClass.LARGE_OBJECT;

    private static Securable securable(LargeObject object) {
        return new Securable(KIND.noun(), Long.toString(object.oid()), KIND, object.access());
    }

    public void require(LargeObject object, SqlPrivilege privilege) {
        if (!access.rights().isListed(securable(object), privilege.bit()))
            throw access.audited(securable(object).denial());
    }

    /// For the object as it was, whose list says nothing about who belonged to its roles.
    public void requireKept(LargeObject object, SqlPrivilege privilege, PastRights past) {
        if (!access.rights().owns(securable(object))
                && !access.rights()
                        .of(past.kept(access.identity()))
                        .isListed(securable(object), privilege.bit()))
            throw access.audited(securable(object).denial());
    }

    public void requireOwner(LargeObject object) {
        if (!access.rights().owns(securable(object)))
            throw access.audited(securable(object).notOwner());
    }

    /// It checks before the lock too, so that not everybody can hold that.
    public LargeObject lock(long oid, Consumer<LargeObject> check) {
        if (!access.isSuperuser()) check.accept(objects.get(oid));
        LargeObject locked = objects.lock(oid);
        check.accept(locked);
        return locked;
    }

    public void run(Command.GrantOnLargeObjects grant, Consumer<Notice> notices) {
        RoleName grantor = grant.grantedBy();
        if (grantor != null && !access.resolve(grantor).equals(access.identity().role()))
            throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "grantor must be current user");
        if (grant.change().privileges().stream()
                .anyMatch(named -> !named.columns().isEmpty() || GrantsByName.isWord(named.word())))
            throw new SqlException(
                    SqlState.INVALID_GRANT_OPERATION,
                    "a large object has only the privileges SELECT and UPDATE");
        var change = new AclChange(access, grant.change(), notices);
        int wanted = change.onWhole(KIND.all(), KIND.noun());
        for (long oid : grant.oids()) {
            LargeObject object =
                    lock(
                            oid,
                            found ->
                                    new AclChange(access, grant.change(), _ -> {})
                                            .applyTo(securable(found), wanted));
            objects.put(
                    object.with(
                            object.access().withItems(change.applyTo(securable(object), wanted))));
            access.audit(grant.change().command() + " on large object " + oid);
        }
    }

    public void run(Command.SetLargeObjectOwner set, Consumer<Notice> notices) {
        LargeObject object = lock(set.oid(), this::requireOwner);
        String role = access.newOwner(set.owner(), notices).orElse(null);
        if (role == null) return;
        access.requireMemberOf(role);
        objects.put(
                object.with(RoleMentions.renamed(object.access(), object.access().owner(), role)));
        access.audit("ALTER LARGE OBJECT " + set.oid());
    }

    public void renameRole(String role, String newName) {
        forEachNaming(
                role,
                object ->
                        objects.put(
                                object.with(RoleMentions.renamed(object.access(), role, newName))));
    }

    public void reassign(String role, String owner) {
        forEachNaming(
                role,
                object -> {
                    if (object.access().owner().equals(role))
                        objects.put(
                                object.with(RoleMentions.renamed(object.access(), role, owner)));
                });
    }

    /// Removes the role's objects, and its privileges on others.
    public void dropOwned(String role) {
        forEachNaming(
                role,
                object -> {
                    if (object.access().owner().equals(role)) objects.remove(object);
                    else
                        objects.put(
                                object.with(
                                        RoleMentions.withoutPrivilegesOf(
                                                object.access(), role, access.roles().graph())));
                });
    }

    private void forEachNaming(String role, Consumer<LargeObject> change) {
        objects.forEach(object -> {
            if (object.names(role)) objects.lockIfPresent(object.oid()).ifPresent(change);
        });
    }
}
