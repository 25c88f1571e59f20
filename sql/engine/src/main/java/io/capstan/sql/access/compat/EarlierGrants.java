package io.capstan.sql.access.compat;

import io.capstan.sql.access.Acls;
import io.capstan.sql.access.Identity;
import io.capstan.sql.access.Rights;
import io.capstan.sql.access.Securable;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.AclItem;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.compat.EarlierRules;
import io.capstan.sql.syntax.AccessDdl;
import io.capstan.sql.syntax.PrivilegeClass;
import io.capstan.sql.syntax.RoleName;
import io.capstan.sql.syntax.SqlPrivilege;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Keeps the scripts of earlier releases working, in which a GRANT on a table needed no second one
/// on its schema or sequence. Only a secure cluster had GRANT then, so only there this applies, and
/// only in a database with the [EarlierRules].
public record EarlierGrants(Rights rights) {
    private static final int WRITING = SqlPrivilege.bits("awd");

    /// The first GRANT or REVOKE on an object ends what these rules imply for it. That must not
    /// lock out roles which it does not name, so these lists are stored first.
    public static List<AccessList> keptBefore(
            AccessDdl.Change change, CatalogEntry entry, SessionAccess access) {
        boolean endsImplied =
                (entry instanceof SchemaDefinition || entry instanceof SequenceDefinition)
                        && access.roles().policy().isPresent()
                        && access.hasEarlierRules()
                        && (change.grants()
                                || change.grantees().stream()
                                        .noneMatch(name -> name.kind() == RoleName.Kind.PUBLIC))
                        && access.rights().owns(entry);
        return endsImplied ? writtenOut(access, entry::equals) : List.of();
    }

    /// The lists of schemas and sequences that give each role what these rules imply.
    public static List<AccessList> writtenOut(
            SessionAccess access, Predicate<CatalogEntry> isWanted) {
        SqlCatalog catalog = access.rights().catalog();
        List<EarlierGrants> roles =
                access.roles().newest().all().stream()
                        .map(role -> new EarlierGrants(access.rights().of(access.identityOf(role))))
                        .toList();
        return Stream.concat(
                        catalog.schemas().stream()
                                .filter(isWanted)
                                .flatMap(schema ->
                                        listOf(
                                                schema,
                                                SqlPrivilege.USAGE.bit(),
                                                roles.stream()
                                                        .filter(role ->
                                                                !role.rights.mayUse(schema)
                                                                        && role.reachAnyIn(schema))
                                                        .toList())),
                        catalog.sequences().stream()
                                .filter(isWanted)
                                .flatMap(sequence ->
                                        listOf(
                                                sequence,
                                                PrivilegeClass.SEQUENCE.all(),
                                                roles.stream()
                                                        .filter(role ->
                                                                !role.rights.owns(sequence)
                                                                        && role.drawFrom(sequence))
                                                        .toList())))
                .toList();
    }

    /// A member of one of the roles gets nothing of its own, which would outlast its membership.
    private static Stream<AccessList> listOf(
            CatalogEntry entry, int privileges, List<EarlierGrants> relying) {
        if (relying.isEmpty() || SchemaDefinition.isTemporary(entry.oid())) return Stream.empty();
        Securable object = Securable.of(relying.getFirst().rights.catalog(), entry).orElseThrow();
        List<Identity> roles = relying.stream().map(each -> each.rights.who()).toList();
        List<AclItem> items = object.items();
        for (Identity who : roles)
            if (roles.stream().filter(other -> who.inherited().contains(other.role())).count() == 1)
                items = Acls.plus(items, new AclItem(who.role(), object.owner(), privileges, 0));
        return Stream.of(object.stored().withItems(items));
    }

    /// Whether a privilege on the whole relation stands in for USAGE of its schema. It does until
    /// the first GRANT or REVOKE on that schema, and never for the schema's routines and types.
    public boolean reach(RelationDefinition relation) {
        return AccessList.of(rights.catalog(), relation.schemaOid(), 0).items() == null
                && granted(relation) != 0;
    }

    public boolean reachAnyIn(SchemaDefinition schema) {
        return EarlierRules.areOn(rights.catalog())
                && rights.catalog().relations().stream()
                        .anyMatch(relation ->
                                relation.schemaOid() == schema.oid() && reach(relation));
    }

    /// INSERT, UPDATE and DELETE together were one privilege, which included the sequences of the
    /// table's columns. It does until the first GRANT or REVOKE on such a sequence.
    public boolean drawFrom(SequenceDefinition sequence) {
        return sequence.owner() != null
                && AccessList.of(rights.catalog(), sequence.oid(), 0).items() == null
                && rights.catalog()
                        .object(TableDefinition.class, sequence.owner().tableOid())
                        .filter(table -> (granted(table) & WRITING) == WRITING)
                        .isPresent();
    }

    /// Without PUBLIC, which did not exist, and without what an owner has.
    private int granted(RelationDefinition relation) {
        if (!EarlierRules.areOn(rights.catalog())) return 0;
        AccessList list = AccessList.of(rights.catalog(), relation.oid(), 0);
        List<AclItem> items = Objects.requireNonNullElse(list.items(), List.of());
        return Acls.privileges(
                items.stream()
                        .filter(item ->
                                !item.grantee().equals(AclItem.PUBLIC)
                                        && !item.grantee().equals(list.owner()))
                        .toList(),
                rights.who().inherited());
    }
}
