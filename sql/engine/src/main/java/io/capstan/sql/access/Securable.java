package io.capstan.sql.access;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.AclItem;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.syntax.PrivilegeClass;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.syntax.SqlPrivilege;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// An object or column with its owner and privileges, whether or not the catalog has an entry for
/// them.
///
/// @param noun as in a message
/// @param kind null if it has an owner but no privileges
public record Securable(
        String noun, String name, @Nullable PrivilegeClass kind, AccessList stored) {
    /// As in PostgreSQL 15, everybody may use `public`, and the database's owner may create in it.
    private static final AccessList OF_PUBLIC_SCHEMA =
            new AccessList(
                    0,
                    SchemaDefinition.PUBLIC.oid(),
                    0,
                    RoleGraph.DATABASE_OWNER,
                    false,
                    List.of(
                            new AclItem(
                                    RoleGraph.DATABASE_OWNER,
                                    RoleGraph.DATABASE_OWNER,
                                    PrivilegeClass.SCHEMA.all(),
                                    0),
                            new AclItem(
                                    AclItem.PUBLIC,
                                    RoleGraph.DATABASE_OWNER,
                                    SqlPrivilege.USAGE.bit(),
                                    0)));

    /// Empty for an entry that belongs to another, such as a trigger or a comment.
    public static Optional<Securable> of(SqlCatalog catalog, CatalogEntry entry) {
        AccessList stored = listOf(catalog, entry.oid());
        return Optional.ofNullable(
                switch (entry) {
                    case SchemaDefinition schema ->
                            new Securable("schema", schema.name(), PrivilegeClass.SCHEMA, stored);
                    case SequenceDefinition sequence ->
                            new Securable(
                                    "sequence", sequence.name(), PrivilegeClass.SEQUENCE, stored);
                    case RelationDefinition relation ->
                            new Securable(
                                    relation.kindName(),
                                    relation.name(),
                                    PrivilegeClass.TABLE,
                                    stored);
                    case SchemaObject object
                            when object.schemaOid() != 0 || object instanceof Publication ->
                            new Securable(
                                    object.kind() == SchemaObjectKind.DOMAIN
                                            ? "type"
                                            : object.kind().noun(),
                                    object.name(),
                                    classOf(object.kind()),
                                    stored);
                    case ObjectComment property ->
                            BuiltInFunctions.nameIn(property)
                                    .map(name ->
                                            new Securable(
                                                    "function",
                                                    name,
                                                    PrivilegeClass.FUNCTION,
                                                    stored))
                                    .orElse(null);
                    case SchemaObject _ -> null;
                });
    }

    public static AccessList listOf(SqlCatalog catalog, int oid) {
        AccessList stored = AccessList.of(catalog, oid, 0);
        return oid == SchemaDefinition.PUBLIC.oid() && stored.oid() == 0
                ? OF_PUBLIC_SCHEMA
                : stored;
    }

    public static String ownerOf(SqlCatalog catalog, int oid) {
        return ownerIn(listOf(catalog, oid));
    }

    public static String ownerIn(AccessList list) {
        return list.owner().equals(AccessList.NO_OWNER) ? RoleGraph.FIRST : list.owner();
    }

    public static Securable ofDatabase(String name, AccessList stored) {
        return new Securable("database", name, PrivilegeClass.DATABASE, stored);
    }

    private static @Nullable PrivilegeClass classOf(SchemaObjectKind kind) {
        if (kind.systemTableOid() == SchemaObjectKind.TYPE.systemTableOid())
            return PrivilegeClass.TYPE;
        return kind.systemTableOid() == SchemaObjectKind.FUNCTION.systemTableOid()
                ? PrivilegeClass.FUNCTION
                : null;
    }

    public int oid() {
        return stored.parentOid();
    }

    public String owner() {
        return ownerIn(stored);
    }

    public int all() {
        return kind == null ? 0 : kind.all();
    }

    public List<AclItem> items() {
        if (stored.items() != null) return stored.items();
        if (kind == null) return List.of();
        return Acls.initial(kind, owner()).stream()
                .filter(item -> !(stored.ownerByName() && item.grantee().equals(owner())))
                .toList();
    }

    public SqlException denial() {
        return SqlErrors.of(
                SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for %s %s", noun, name);
    }

    public SqlException notOwner() {
        return SqlErrors.of(SqlState.INSUFFICIENT_PRIVILEGE, "must be owner of %s %s", noun, name);
    }
}
