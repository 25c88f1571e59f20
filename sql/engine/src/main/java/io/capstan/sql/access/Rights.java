package io.capstan.sql.access;

import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.AclItem;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.PrivilegeClass;
import io.capstan.sql.syntax.SqlPrivilege;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/// What one role may do with the objects of one catalog: the union of what access lists and its
/// grants by name allow.
///
/// @param databaseAccess asked only where the answer depends on the database's owner or privileges
public record Rights(
        Identity who, SqlCatalog catalog, String database, Supplier<AccessList> databaseAccess) {
    private static final int WRITING = SqlPrivilege.bits("awd");

    public Rights of(Identity other) {
        return new Rights(other, catalog, database, databaseAccess);
    }

    public Rights in(SqlCatalog other) {
        return new Rights(who, other, database, databaseAccess);
    }

    /// Whether it has at least one of the privileges.
    public boolean hasAny(CatalogEntry entry, int privileges) {
        if (who.isSuperuser()) return true;
        if (isKeyValueTable(entry)) return (byName(entry, 0) & privileges) != 0;
        Securable object = Securable.of(catalog, entry).orElse(null);
        if (object == null) return false;
        int listed = Acls.privileges(object.items(), who.inherited()) | ofPredefinedRoles(object);
        return (listed & privileges) != 0
                || (byName(entry, listed) & privileges) != 0
                || isListed(object, privileges);
    }

    public boolean has(CatalogEntry entry, SqlPrivilege privilege) {
        return hasAny(entry, privilege.bit());
    }

    /// Whether the object's own list gives one of the privileges.
    public boolean isListed(Securable object, int privileges) {
        if (who.isSuperuser()) return true;
        for (AclItem item : object.items())
            if ((item.privileges() & privileges) != 0 && who.inherited().contains(item.grantee()))
                return true;
        return (Acls.privileges(object.items(), Collections.singleton(RoleGraph.DATABASE_OWNER))
                                & privileges)
                        != 0
                && actsAs(RoleGraph.DATABASE_OWNER);
    }

    /// Whether the column's own list gives one of the privileges.
    public boolean hasOnColumn(int relationOid, int column, int privileges) {
        List<AclItem> items = AccessList.of(catalog, relationOid, column).items();
        return column != 0
                && items != null
                && (Acls.privileges(items, who.inherited()) & privileges) != 0;
    }

    public boolean hasOnAnyColumn(int relationOid, int privileges) {
        return catalog.childrenOf(AccessList.class, relationOid).stream()
                .anyMatch(list -> hasOnColumn(relationOid, list.parentColumn(), privileges));
    }

    public boolean actsAs(String role) {
        return who.hasPrivilegesOf(role)
                || (role.equals(RoleGraph.DATABASE_OWNER)
                        && who.inherited().contains(Securable.ownerIn(databaseAccess.get())));
    }

    public boolean owns(Securable object) {
        return who.isSuperuser() || (!object.stored().ownerByName() && actsAs(object.owner()));
    }

    public boolean owns(CatalogEntry entry) {
        return who.isSuperuser()
                || (!isKeyValueTable(entry)
                        && Securable.of(catalog, entry).filter(this::owns).isPresent());
    }

    /// Whether it may change and drop the object.
    public boolean administers(CatalogEntry entry) {
        return owns(entry) || hasByName(entry, Privilege.ADMINISTER);
    }

    public boolean hasByName(CatalogEntry entry, Privilege privilege) {
        return !who.byName().grants().isEmpty()
                && !SchemaDefinition.isTemporary(entry.oid())
                && names().ofEntry(entry).filter(name -> hasByName(name, privilege)).isPresent();
    }

    public boolean hasByName(String name, Privilege privilege) {
        return who.byName().include(Grant.on(privilege, name));
    }

    /// A grant by name on anything in a schema includes USAGE of it.
    public boolean mayUse(SchemaDefinition schema) {
        return SchemaDefinition.isTemporary(schema.oid()) || has(schema, SqlPrivilege.USAGE);
    }

    public boolean hasOnDatabase(Securable object, SqlPrivilege privilege) {
        return isListed(object, privilege.bit())
                || hasByName(
                        GrantNames.allIn(object.name()),
                        privilege == SqlPrivilege.CREATE ? Privilege.CREATE : Privilege.ADMINISTER);
    }

    /// A grant by name on all tables, or on some of this database, includes CONNECT.
    public boolean mayConnect() {
        return databaseAccess.get().items() == null
                || isListed(currentDatabase(), SqlPrivilege.CONNECT.bit())
                || who.byName().grants().stream()
                        .map(Grant::tables)
                        .anyMatch(tables ->
                                tables.equals(Grant.ALL_TABLES)
                                        || tables.startsWith(Grant.sqlName(database) + "/"));
    }

    public boolean administersDatabase(Securable object) {
        return owns(object) || hasByName(GrantNames.allIn(object.name()), Privilege.ADMINISTER);
    }

    public Securable currentDatabase() {
        return Securable.ofDatabase(database, databaseAccess.get());
    }

    /// The privileges that it may grant.
    public int options(Securable object) {
        return owns(object) ? object.all() : Acls.options(object.items(), who.inherited());
    }

    GrantNames names() {
        return new GrantNames(database, catalog);
    }

    private int ofPredefinedRoles(Securable object) {
        boolean reads = who.inherited().contains(RoleGraph.READ_ALL_DATA);
        boolean writes = who.inherited().contains(RoleGraph.WRITE_ALL_DATA);
        if (object.kind() == PrivilegeClass.SCHEMA)
            return reads || writes ? SqlPrivilege.USAGE.bit() : 0;
        return ((reads ? SqlPrivilege.SELECT.bit() : 0) | (writes ? WRITING : 0)) & object.all();
    }

    /// `write` alone allows no UPDATE or DELETE, because their counts tell of the rows.
    private int byName(CatalogEntry entry, int listed) {
        if (who.byName().grants().isEmpty()) return 0;
        if (hasByName(entry, Privilege.ADMINISTER)) return -1;
        if (entry instanceof SchemaDefinition schema)
            return (hasByName(entry, Privilege.CREATE) ? SqlPrivilege.CREATE.bit() : 0)
                    | (hasGrantIn(schema) ? SqlPrivilege.USAGE.bit() : 0);
        int reading = hasByName(entry, Privilege.READ) ? SqlPrivilege.SELECT.bit() : 0;
        if (!hasByName(entry, Privilege.WRITE)) return reading;
        if (entry instanceof SequenceDefinition) return reading | SqlPrivilege.bits("wU");
        return reading
                | (((reading | listed) & SqlPrivilege.SELECT.bit()) == 0
                        ? SqlPrivilege.INSERT.bit()
                        : WRITING | SqlPrivilege.REFERENCES.bit());
    }

    private boolean hasGrantIn(SchemaDefinition schema) {
        String all = names().ofSchema(schema.name());
        return who.byName().grants().stream()
                .anyMatch(grant ->
                        grant.includes(Grant.on(grant.privilege(), all))
                                || Grant.on(grant.privilege(), all).includes(grant)
                                || (schema.name().equals("public")
                                        && !grant.tables().contains("/")));
    }

    static boolean isKeyValueTable(CatalogEntry entry) {
        return entry instanceof TableDefinition table && table.storage().isKeyValueTable();
    }
}
