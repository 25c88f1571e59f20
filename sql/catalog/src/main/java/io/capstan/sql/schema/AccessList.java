package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.syntax.PrivilegeClass;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.syntax.SqlPrivilege;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The owner of an object and the privileges on it, or those on one column of a relation. An object
/// without such an entry belongs to the first superuser, and has the privileges of a new one.
///
/// @param owner [#NO_OWNER] for a column, and for an object that is older than owners
/// @param ownerByName whether the owner has created the object only through a grant by name, which
///   gives no further privilege
/// @param items null until the first GRANT or REVOKE
public record AccessList(
        int oid,
        int parentOid,
        int parentColumn,
        String owner,
        boolean ownerByName,
        @Nullable List<AclItem> items)
        implements SchemaObject {
    public static final String NO_OWNER = "";

    static final int TAG = 55;

    /// With the oid 0 if the catalog has none.
    public static AccessList of(SqlCatalog catalog, int objectOid, int column) {
        for (AccessList list : catalog.childrenOf(AccessList.class, objectOid))
            if (list.parentColumn == column) return list;
        return new AccessList(0, objectOid, column, NO_OWNER, false, null);
    }

    public static AccessList read(int oid, WireReader in) {
        return new AccessList(
                oid,
                in.varintAsInt(),
                in.varintAsInt(),
                in.text(),
                in.bool(),
                in.bool() ? AclItem.readAll(in) : null);
    }

    @Override
    public void write(WireWriter out) {
        out.varint(parentOid)
                .varint(parentColumn)
                .text(owner)
                .bool(ownerByName)
                .bool(items != null);
        if (items != null) AclItem.writeAll(out, items);
    }

    @Override
    public int tag() {
        return TAG;
    }

    @Override
    public SchemaObjectKind kind() {
        return SchemaObjectKind.PROPERTY;
    }

    public AccessList withItems(@Nullable List<AclItem> changed) {
        return new AccessList(oid, parentOid, parentColumn, owner, ownerByName, changed);
    }

    public AccessList withOwner(String role, boolean byName) {
        return new AccessList(oid, parentOid, parentColumn, role, byName, items);
    }

    public AccessList withOid(int newOid) {
        return new AccessList(newOid, parentOid, parentColumn, owner, ownerByName, items);
    }

    public boolean names(String role) {
        return items != null && items.stream().anyMatch(item -> item.names(role));
    }

    /// Whether some role may have lost a privilege that writing to the table needs. Its open
    /// writers must then fail, whereas a GRANT need not disturb them.
    public static boolean isNarrowedForWriters(
            SqlCatalog before, SqlCatalog after, TableDefinition table) {
        if (!after.hasObjects() && !before.hasObjects()) return false;
        for (TableColumn column : table.columns())
            if (column.defaultValue() instanceof ColumnDefault.Value value
                    && value.sequenceOid() != 0
                    && isNarrowed(before, after, value.sequenceOid(), PrivilegeClass.SEQUENCE))
                return true;
        return isNarrowed(before, after, table.oid(), PrivilegeClass.TABLE)
                || mayUse(before, table.schemaOid()).stream()
                        .anyMatch(role -> !mayUse(after, table.schemaOid()).contains(role));
    }

    /// The roles with USAGE of a schema.
    private static List<String> mayUse(SqlCatalog catalog, int schemaOid) {
        AccessList list = of(catalog, schemaOid, 0);
        if (list.items != null)
            return list.items.stream()
                    .filter(item -> (item.privileges() & SqlPrivilege.USAGE.bit()) != 0)
                    .map(AclItem::grantee)
                    .toList();
        return schemaOid == SchemaDefinition.PUBLIC.oid()
                ? List.of(AclItem.PUBLIC)
                : Stream.of(list.owner).filter(role -> !role.equals(NO_OWNER)).toList();
    }

    private static boolean isNarrowed(
            SqlCatalog before, SqlCatalog after, int objectOid, PrivilegeClass kind) {
        List<AccessList> old = before.childrenOf(AccessList.class, objectOid);
        if (old.equals(after.childrenOf(AccessList.class, objectOid))) return false;
        return Stream.concat(Stream.of(of(before, objectOid, 0)), old.stream())
                .anyMatch(list -> !of(after, objectOid, list.parentColumn).includes(list, kind));
    }

    private boolean includes(AccessList old, PrivilegeClass kind) {
        if (!owner.equals(old.owner)) return false;
        if (items == null) return old.items == null;
        List<AclItem> had =
                old.items != null
                        ? old.items
                        : owner.isEmpty()
                                ? List.of()
                                : List.of(new AclItem(owner, owner, kind.all(), 0));
        return had.stream()
                .allMatch(item ->
                        items.stream()
                                .anyMatch(now ->
                                        now.grantee().equals(item.grantee())
                                                && (item.privileges() & ~now.privileges()) == 0));
    }
}
