package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.syntax.PrivilegeClass;
import io.capstan.sql.syntax.SchemaObjectKind;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What ALTER DEFAULT PRIVILEGES has stored for the objects of one kind that a role creates.
///
/// @param parentOid a schema, in which the items are added to those for all schemas; or 0, and then
///   they replace the built-in ones
/// @param code that of a [PrivilegeClass]
public record DefaultPrivileges(int oid, String role, int parentOid, char code, List<AclItem> items)
        implements SchemaObject {
    static final int TAG = 56;

    public static Optional<DefaultPrivileges> find(
            SqlCatalog catalog, String role, int schemaOid, PrivilegeClass kind) {
        return catalog.childrenOf(DefaultPrivileges.class, schemaOid).stream()
                .filter(each -> each.role.equals(role) && each.code == kind.code())
                .findFirst();
    }

    static DefaultPrivileges read(int oid, WireReader in) {
        return new DefaultPrivileges(
                oid, in.text(), in.varintAsInt(), (char) in.u8(), AclItem.readAll(in));
    }

    @Override
    public void write(WireWriter out) {
        AclItem.writeAll(out.text(role).varint(parentOid).u8(code), items);
    }

    @Override
    public int tag() {
        return TAG;
    }

    @Override
    public SchemaObjectKind kind() {
        return SchemaObjectKind.PROPERTY;
    }

    public PrivilegeClass privilegeClass() {
        return Stream.of(PrivilegeClass.values())
                .filter(kind -> kind.code() == code)
                .findFirst()
                .orElseThrow();
    }
}
